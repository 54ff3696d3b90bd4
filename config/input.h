/* input.h - reads a whole file up to a limit, so that an endless input cannot fill the memory.
 */
#ifndef CONFIG_INPUT_H
#define CONFIG_INPUT_H

#include <glib.h>

#define CONFIG_INPUT_MAX ((size_t)64 << 20) /* bytes of a scenario, a list or a table */

/* Works like g_file_get_contents(). A `path` of NULL is standard input. More than `limit`
 * bytes are refused with G_FILE_ERROR_NOSPC. The message of an error does not name the file. */
bool config_read_file(const char *path, size_t limit, char **text, size_t *size,
                      GError **error);

#endif
