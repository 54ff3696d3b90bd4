/* boolean.h - the spellings of yes and no in YAML. */
#ifndef CONFIG_BOOLEAN_H
#define CONFIG_BOOLEAN_H

/* Returns "yes" for yes, true and on, and "no" for no, false and off, in any case of letters.
 * Any other text, and NULL, is returned as it is. */
const char *config_yes_no(const char *text);

#endif
