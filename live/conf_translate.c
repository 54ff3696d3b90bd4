/* conf_translate.c - `orreryd --translate`: writes the settings of a redis.conf as YAML. */
#include <errno.h>
#include <fcntl.h>
#include <input.h>
#include <unistd.h>

#include "conf_private.h"
#include "options_redis.h"

/* The file may hold a password, so only its owner can read it. Returns 0 or errno. */
static int
write_new_file(const char *path, const char *text)
{
    int descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    int failure = 0;

    if (descriptor < 0) {
        return errno;
    }
    if (dprintf(descriptor, "%s", text) < 0 || fsync(descriptor) != 0) {
        failure = errno;
        (void)unlink(path);
    }
    (void)close(descriptor);
    return failure;
}

LiveConfResult
live_conf_translate(int count, char **words)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *text = NULL;
    g_autofree char *yaml = NULL;
    ConfigProblems *problems;
    size_t size = 0;
    int failure;

    if (count != 2) {
        (void)fputs("usage: orreryd --translate redis.conf NEW.yaml\n", stderr);
        return LIVE_CONF_USAGE;
    }
    if (!config_read_file(words[0], LIVE_CONF_FILE_MAX, &text, &size, &error)) {
        (void)fprintf(stderr, "orreryd: %s: %s\n", words[0], error->message);
        return LIVE_CONF_NO_FILE;
    }
    problems = config_problems_new();
    yaml = live_options_translate_redis(config_problems_source(problems, words[0], text, size),
                                        problems);
    config_problems_print(problems, stderr, isatty(STDERR_FILENO) != 0);
    config_problems_free(problems);
    if (yaml == NULL) {
        (void)fprintf(stderr, "orreryd: nothing is written; change %s first\n", words[0]);
        return LIVE_CONF_BAD;
    }
    failure = write_new_file(words[1], yaml);
    if (failure != 0) {
        (void)fprintf(stderr, "orreryd: %s: %s; name another file\n", words[1],
                      g_strerror(failure));
        return LIVE_CONF_USAGE;
    }
    (void)printf("%s is written. Start the node with: orreryd %s\n", words[1], words[1]);
    return LIVE_CONF_DONE;
}
