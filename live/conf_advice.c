/* conf_advice.c - what a node says of itself when it starts: where it listens and keeps its
 * data, and what an operator probably did not mean.
 */

#include <glib.h>
#include <sys/stat.h>

#include "conf_private.h"
#include "log.h"

static bool
is_loopback(const OrrAddress *address)
{
    static const uint8_t v6[16] = {[15] = 1};
    static const uint8_t v4[13] = {[10] = 0xff, [11] = 0xff, [12] = 127};

    return memcmp(address->ip, v6, sizeof v6) == 0 || memcmp(address->ip, v4, sizeof v4) == 0;
}

static void
say_where(const LiveConf *conf, const LiveOptions *options)
{
    g_autofree char *folder = g_canonicalize_filename(options->directory, NULL);
    bool by_default = conf->path == NULL && conf->word_count == 0;

    live_log(LIVE_LOG_NOTICE, "ready for clients on port %u, data in %s%s", options->bind.port,
             folder, by_default ? "; --port and --dir choose others, --help lists all" : "");
}

static void
warn_of_open_doors(const LiveOptions *options)
{
    bool open = options->bind.port != 0 ||
                (options->tls.port != 0 && options->tls.clients != LIVE_TLS_CLIENTS_YES);
    bool local = is_loopback(&options->bind);

    for (size_t i = 0; i < options->more_bind_count; i++) {
        local &= is_loopback(&options->more_binds[i].address);
    }
    if (open && !local && options->node.settings.requirepass[0] == '\0') {
        live_log(LIVE_LOG_WARNING,
                 "every host that reaches this one may read and write all data: "
                 "set `requirepass`, or `bind: 127.0.0.1`");
    }
}

static void
warn_of_open_file(const char *path, const char *what)
{
    struct stat status;

    if (path != NULL && stat(path, &status) == 0 && (status.st_mode & S_IROTH) != 0) {
        live_log(LIVE_LOG_WARNING, "every user of this host can read %s in %s: chmod o-r %s",
                 what, path, path);
    }
}

void
live_conf_advise(const LiveConf *conf)
{
    const LiveOptions *options = live_conf_options(conf);
    const OrrSettings *settings = &options->node.settings;
    bool secrets = settings->requirepass[0] != '\0' ||
                   (settings->bus_key[0] != '\0' && options->bus_key_file == NULL);

    say_where(conf, options);
    warn_of_open_doors(options);
    if (secrets && conf->word_count == 0) { /* else they may be those of the command line */
        warn_of_open_file(conf->path, "the secrets");
    }
    warn_of_open_file(options->bus_key_file, "the bus key");
    warn_of_open_file(options->tls.key_file, "the private key");
    warn_of_open_file(options->tls.client_key_file, "the private key");
}
