/* redis_conf.h - the lines of a redis.conf, and the names of its settings. */
#ifndef CONFIG_REDIS_CONF_H
#define CONFIG_REDIS_CONF_H

/* Of cluster-replica-validity-factor: times the longest node timeout it still fits 64 bits. */
#define CONFIG_VALIDITY_FACTOR_MAX 100000u

/* Splits `key value`, which has no colon after the key. The key is in lower case. The caller
 * owns both texts. False: the line has another form. */
bool config_redis_split(const char *line, char **key, char **value);
/* Removes the quotes around a word, and reads its escapes as Redis does. The caller owns the
 * result. */
char *config_redis_unquote(const char *value);
/* True for a setting of Redis or Valkey that is no row of setting.h: it is about the process,
 * or about something that a node here does in another way. */
bool config_redis_is_other(const char *name);

#endif
