/* secret.h - keeps passwords and keys out of messages. */
#ifndef CONFIG_SECRET_H
#define CONFIG_SECRET_H

/* True if `text` begins with a key whose value is secret, here or in Redis. A misspelt key
 * counts, too, because its line is the one that an error shows. */
bool config_names_secret(const char *text);
/* Replaces each character by a star, so that columns stay. */
void config_hide(char *text);
/* Hides the rest of a line of YAML or of a redis.conf after the first secret key. */
void config_hide_secrets(char *line);

#endif
