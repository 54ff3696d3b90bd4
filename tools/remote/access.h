/* access.h - how a command reaches a cluster: address, user, password and TLS.
 *
 * All commands that connect have the same options. Those of TLS are named as in redis-cli. A
 * password can come from a file or from the variable REDISCLI_AUTH. On the command line other
 * users of the machine can see it, so a warning is printed.
 */
#ifndef SIM_REMOTE_ACCESS_H
#define SIM_REMOTE_ACCESS_H

#include <glib.h>
#include <orrery/types.h>

#include "cli/option.h"

/* Rows for the option table of a command. */
#define SIM_ACCESS_OPTIONS                                                                     \
    {"user", 0, "NAME", "User to log in as; by default the server's default user"},            \
        {"password", 'a', "TEXT", "Password; better by --password-file or REDISCLI_AUTH"},     \
        {"password-file", 0, "FILE", "Read the password from the first line of a file"},       \
        {"tls", 0, NULL, "Connect with TLS"},                                                  \
        {"cacert", 0, "FILE", "TLS: certificate of the authority that signed the servers'"},   \
        {"cacertdir", 0, "DIR", "TLS: folder with such certificates; default: the system's"},  \
        {"cert", 0, "FILE", "TLS: certificate to show to servers"},                            \
        {"key", 0, "FILE", "TLS: private key of --cert"},                                      \
        {"sni", 0, "NAME", "TLS: host name to ask for; certificates must have it"},            \
        {"insecure", 0, NULL, "TLS: accept any certificate"},                                  \
        {"timeout", 0, "TIME", "Longest wait for an answer; by default 5s"}

typedef struct SimAccess {
    char *user;     /* or NULL */
    char *password; /* or NULL */
    char *sni;      /* or NULL */
    void *tls;      /* an SSL_CTX; NULL: no TLS */
    char *words;    /* the options, each after a blank, for a command that is to be pasted */
    int64_t timeout_ns;
    bool timeout_given;
} SimAccess;

/* Reads the options. NULL: *error says what a person has to repair (fault.h). */
SimAccess *sim_access_new(const SimOptions *options, GError **error);
void sim_access_free(SimAccess *access);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimAccess, sim_access_free)

/* True for "HOST:PORT" or "[IPv6]:PORT". */
bool sim_access_is_address(const char *text);
/* True if both texts are equal but for the brackets around an IPv6 address. */
bool sim_access_same_address(const char *one, const char *other);
/* Reads HOST:PORT, HOST or :PORT, where the host is a name, IPv4, or IPv6 with or without
 * brackets. By default 127.0.0.1 and 6379. `*host` is owned by the caller. */
bool sim_access_read_address(const char *text, char **host, uint16_t *port, GError **error);

#endif
