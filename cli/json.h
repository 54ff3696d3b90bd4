/* json.h - writes JSON without blanks to the end of a GString.
 *
 *     GString *json = cli_json_begin();            {
 *     cli_json_text(json, "type", "seed");         "type":"seed"
 *     cli_json_array(json, "values");              ,"values":[
 *     cli_json_int(json, NULL, -7);                -7
 *     cli_json_end_array(json);                    ]
 *     cli_json_print(json, stdout);                }
 *
 * `name` is the name of a member of an object, or NULL for an item of an array. The text itself
 * is the only state: a comma comes first, unless the text is empty or ends with an opening
 * bracket or a newline. So a part can be written to a text of its own, and be added later with
 * cli_json_raw().
 *
 * Texts must be UTF-8; other bytes pass unchanged.
 */
#ifndef CLI_JSON_H
#define CLI_JSON_H

#include <glib.h>
#include <stdint.h>
#include <stdio.h>

/* A new text with an open object. */
GString *cli_json_begin(void);
/* Ends the object, prints it as one line, and frees the text. */
void cli_json_print(GString *json, FILE *out);

void cli_json_object(GString *json, const char *name);
void cli_json_end_object(GString *json);
void cli_json_array(GString *json, const char *name);
void cli_json_end_array(GString *json);
/* Ends the outermost object and its line. */
void cli_json_end_line(GString *json);

/* A `text` of NULL is written as null. */
void cli_json_text(GString *json, const char *name, const char *text);
/* An array of texts. `texts` may be NULL for none. */
void cli_json_texts(GString *json, const char *name, const GPtrArray *texts);
void cli_json_uint(GString *json, const char *name, uint64_t number);
void cli_json_int(GString *json, const char *name, int64_t number);
/* A text of 16 hexadecimal digits: many readers of JSON would round such a number. */
void cli_json_digest(GString *json, const char *name, uint64_t digest);
/* `format` is one conversion of printf(), such as "%.3f". NAN and infinities become null. */
void cli_json_real(GString *json, const char *name, const char *format, double number);
void cli_json_bool(GString *json, const char *name, bool value);
void cli_json_null(GString *json, const char *name);
/* Adds `part`, which is JSON already. */
void cli_json_raw(GString *json, const char *name, const char *part);

#endif
