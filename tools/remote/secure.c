#include "secure.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>

#include "cli/fault.h"

struct SimSecure {
    SSL *ssl;
    char reason[160];
};

/* Copies OpenSSL's error text; its queue is empty afterwards. */
static void
take_reason(char *text, size_t size)
{
    unsigned long code = ERR_get_error();
    const char *reason = ERR_reason_error_string(code);

    (void)g_strlcpy(text, reason != NULL ? reason : "unknown reason", size);
    ERR_clear_error();
}

static void *
refuse(SSL_CTX *context, const char *option, const char *path, GError **error)
{
    char reason[160];

    take_reason(reason, sizeof reason);
    g_set_error(error, SIM_FAULT, SIM_FAULT_NO_FILE, "--%s: cannot use %s: %s", option, path,
                reason);
    SSL_CTX_free(context);
    return NULL;
}

/* OpenSSL takes an empty name for "any", and one that begins with a dot for a whole domain. */
static bool
expect_name(SSL_CTX *context, const char *name)
{
    X509_VERIFY_PARAM *rules = SSL_CTX_get0_param(context);

    return name[0] != '\0' && name[0] != '.' &&
           (X509_VERIFY_PARAM_set1_ip_asc(rules, name) == 1 ||
            X509_VERIFY_PARAM_set1_host(rules, name, 0) == 1);
}

void *
sim_secure_context(const SimSecureFiles *files, GError **error)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    bool named = files->ca_file != NULL || files->ca_folder != NULL;

    g_assert(context != NULL);
    (void)signal(SIGPIPE, SIG_IGN); /* OpenSSL writes to sockets without MSG_NOSIGNAL. */
    /* RESP shows where an answer ends, so a server that dies has simply closed. */
    (void)SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
    (void)SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    (void)SSL_CTX_set_mode(context,
                           SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_verify(context, files->insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, NULL);
    if (files->name != NULL && !expect_name(context, files->name)) {
        SSL_CTX_free(context);
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--sni wants a host name");
        return NULL;
    }
    if (!named) {
        (void)SSL_CTX_set_default_verify_paths(context);
    } else if (SSL_CTX_load_verify_locations(context, files->ca_file, files->ca_folder) != 1) {
        return refuse(context, files->ca_file != NULL ? "cacert" : "cacertdir",
                      files->ca_file != NULL ? files->ca_file : files->ca_folder, error);
    }
    if ((files->cert_file == NULL) != (files->key_file == NULL)) {
        SSL_CTX_free(context);
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--cert and --key belong together");
        return NULL;
    }
    if (files->cert_file != NULL &&
        SSL_CTX_use_certificate_chain_file(context, files->cert_file) != 1) {
        return refuse(context, "cert", files->cert_file, error);
    }
    if (files->key_file != NULL &&
        (SSL_CTX_use_PrivateKey_file(context, files->key_file, SSL_FILETYPE_PEM) != 1 ||
         SSL_CTX_check_private_key(context) != 1)) {
        return refuse(context, "key", files->key_file, error);
    }
    return context;
}

void
sim_secure_context_free(void *context)
{
    SSL_CTX_free(context);
}

SimSecure *
sim_secure_new(void *context, int fd, const char *sni)
{
    SimSecure *self = g_new0(SimSecure, 1);

    self->ssl = SSL_new(context);
    (void)SSL_set_fd(self->ssl, fd);
    if (sni != NULL) {
        g_autofree char *copy = g_strdup(sni); /* the macro casts const away */

        (void)SSL_set_tlsext_host_name(self->ssl, copy);
    }
    SSL_set_connect_state(self->ssl);
    return self;
}

void
sim_secure_free(SimSecure *secure)
{
    if (secure != NULL) {
        SSL_free(secure->ssl);
        g_free(secure);
    }
}

static SimSecureResult
result_of(SimSecure *self, int status)
{
    long verdict = X509_V_OK;

    switch (SSL_get_error(self->ssl, status)) {
    case SSL_ERROR_NONE:
        return SIM_SECURE_DONE;
    case SSL_ERROR_WANT_READ:
        return SIM_SECURE_READ;
    case SSL_ERROR_WANT_WRITE:
        return SIM_SECURE_WRITE;
    case SSL_ERROR_ZERO_RETURN:
        return SIM_SECURE_ENDED;
    case SSL_ERROR_SYSCALL:
        ERR_clear_error();
        return SIM_SECURE_ENDED;
    default:
        verdict = SSL_get_verify_result(self->ssl);
        take_reason(self->reason, sizeof self->reason);
        if (verdict == X509_V_ERR_HOSTNAME_MISMATCH ||
            verdict == X509_V_ERR_IP_ADDRESS_MISMATCH) {
            (void)g_strlcpy(self->reason, "the certificate is not for the name of --sni",
                            sizeof self->reason);
        } else if (verdict != X509_V_OK) {
            (void)g_strlcpy(self->reason, X509_verify_cert_error_string(verdict),
                            sizeof self->reason);
        }
        return SIM_SECURE_FAILED;
    }
}

SimSecureResult
sim_secure_read(SimSecure *secure, void *room, size_t size, size_t *used)
{
    return result_of(secure, SSL_read_ex(secure->ssl, room, size, used));
}

SimSecureResult
sim_secure_write(SimSecure *secure, const void *data, size_t size, size_t *used)
{
    return result_of(secure, SSL_write_ex(secure->ssl, data, size, used));
}

bool
sim_secure_has_more(const SimSecure *secure)
{
    return SSL_pending(secure->ssl) > 0;
}

const char *
sim_secure_reason(const SimSecure *secure)
{
    return secure->reason;
}
