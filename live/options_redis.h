/* options_redis.h - a redis.conf, given where YAML is wanted. */
#ifndef LIVE_OPTIONS_REDIS_H
#define LIVE_OPTIONS_REDIS_H

#include <problems.h>

/* Looks at the first line that says something: `port 6379` is Redis's way, `port: 6379` ours.
 * True, and a problem for each line with how it is written here, or why it is to be left out,
 * if the text is a redis.conf. */
bool live_options_refuse_redis(const ConfigSource *source, ConfigProblems *problems);
/* Returns the YAML for a redis.conf, owned by the caller, and adds a problem for each line that
 * is left out. Returns NULL if a line cannot be read, or if the node would lose its protection.
 */
char *live_options_translate_redis(const ConfigSource *source, ConfigProblems *problems);

#endif
