/* secure.h - TLS of a client, by OpenSSL, on a socket that does not block.
 *
 * The certificate of a server must be signed by a known authority. If the user names a host,
 * it must also be issued for that name. Otherwise no name is compared, as in redis-cli, because
 * the nodes of a cluster are known by their addresses.
 */
#ifndef SIM_REMOTE_SECURE_H
#define SIM_REMOTE_SECURE_H

#include <glib.h>

typedef struct SimSecureFiles {
    const char *ca_file;   /* NULL, and no folder: the authorities that the system trusts */
    const char *ca_folder; /* or NULL */
    const char *cert_file; /* or NULL */
    const char *key_file;  /* or NULL */
    const char *name;      /* a host or an address that certificates must have; or NULL */
    bool insecure;         /* accept any certificate */
} SimSecureFiles;

/* An SSL_CTX. NULL: *error says which file cannot be used, and why. The process ignores
 * SIGPIPE from now on. */
void *sim_secure_context(const SimSecureFiles *files, GError **error);
void sim_secure_context_free(void *context);

typedef struct SimSecure SimSecure;

SimSecure *sim_secure_new(void *context, int fd, const char *sni);
void sim_secure_free(SimSecure *secure);

typedef enum SimSecureResult {
    SIM_SECURE_DONE,  /* *used bytes were read or written */
    SIM_SECURE_READ,  /* wait until the socket can be read, and call again */
    SIM_SECURE_WRITE, /* wait until it can be written */
    SIM_SECURE_ENDED, /* the other end closed the connection */
    SIM_SECURE_FAILED,
} SimSecureResult;

/* Both begin the handshake or go on with it. */
SimSecureResult sim_secure_read(SimSecure *secure, void *room, size_t size, size_t *used);
SimSecureResult sim_secure_write(SimSecure *secure, const void *data, size_t size,
                                 size_t *used);
/* Bytes that were received and not read yet: poll() does not tell of them. */
bool sim_secure_has_more(const SimSecure *secure);
/* Why the last call failed; lent until the next one. */
const char *sim_secure_reason(const SimSecure *secure);

#endif
