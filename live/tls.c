#include "tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "log.h"

#define REASON_SIZE 160u
#define RECORD_SIZE ((size_t)SSL3_RT_MAX_PLAIN_LENGTH)
#define CIPHERS "ECDHE+AESGCM:ECDHE+CHACHA20" /* of TLS 1.2; 1.3 has good ones only */

struct LiveTls {
    SSL_CTX *contexts[3]; /* by LiveTlsRole; NULL: not wanted */
};

struct LiveTlsSession {
    LiveTlsRole role;
    SSL *ssl;
    BIO *in;
    BIO *out;
    GByteArray *waiting; /* plain bytes, until the handshake is done */
    char reason[REASON_SIZE];
};

/* Certificates and rules */

/* What OpenSSL has to say, in one line; its queue is empty afterwards. */
static void
take_reason(char *text, size_t size)
{
    unsigned long code = ERR_get_error();

    (void)g_strlcpy(text, "closed by the other end", size);
    if (code != 0) {
        ERR_error_string_n(code, text, size);
    }
    ERR_clear_error();
}

static bool
fail(char **why, const char *key, const char *path)
{
    char reason[REASON_SIZE];

    take_reason(reason, sizeof reason);
    *why = g_strdup_printf("%s: cannot use %s: %s", key, path, reason);
    return false;
}

/* OpenSSL would ask at the terminal, and a daemon would wait for ever. */
static int
refuse_password(char *buffer, int size, int writing, void *asked)
{
    (void)buffer;
    (void)size;
    (void)writing;
    *(bool *)asked = true;
    return 0;
}

static bool
load_key(SSL_CTX *context, const char *name, const char *path, char **why)
{
    bool encrypted = false;
    bool right;

    SSL_CTX_set_default_passwd_cb(context, refuse_password);
    SSL_CTX_set_default_passwd_cb_userdata(context, &encrypted);
    right = SSL_CTX_use_PrivateKey_file(context, path, SSL_FILETYPE_PEM) == 1 &&
            SSL_CTX_check_private_key(context) == 1;
    SSL_CTX_set_default_passwd_cb_userdata(context, NULL);
    if (encrypted) {
        ERR_clear_error();
        *why = g_strdup_printf("%s: %s is encrypted; `openssl pkey -in %s -out plain.pem` "
                               "writes one that is not",
                               name, path, path);
        return false;
    }
    return right || fail(why, name, path);
}

/* A certificate may say what it is for; then the other end refuses anything else. */
static void
check_purpose(SSL_CTX *context, LiveTlsRole role, const char *path)
{
    bool calls = role == LIVE_TLS_TO_PEER;
    X509 *certificate = SSL_CTX_get0_certificate(context);

    if (certificate != NULL &&
        X509_check_purpose(certificate,
                           calls ? X509_PURPOSE_SSL_CLIENT : X509_PURPOSE_SSL_SERVER, 0) != 1) {
        live_log(LIVE_LOG_WARNING,
                 calls
                     ? "%s is a certificate for servers only: other nodes will refuse it from "
                       "this one; tls-client-cert-file names one for clients"
                     : "%s is no certificate for servers: who connects here will refuse it",
                 path);
    }
}

static void
check_dates(SSL_CTX *context, const char *path)
{
    const X509 *certificate = SSL_CTX_get0_certificate(context);
    bool has_expired = X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0;

    if (has_expired || X509_cmp_current_time(X509_get0_notBefore(certificate)) > 0) {
        live_log(LIVE_LOG_WARNING,
                 "%s %s, so new connections will fail: replace it, and send SIGHUP", path,
                 has_expired ? "has expired" : "is not valid yet by this clock");
    }
}

static bool
load_files(SSL_CTX *context, LiveTlsRole role, const LiveTlsOptions *options, char **why)
{
    bool own = role == LIVE_TLS_TO_PEER && options->client_cert_file != NULL;
    const char *cert = own ? options->client_cert_file : options->cert_file;

    /* A reload can remove the files while `tls-cluster` stays until the next start. */
    if (cert == NULL || options->key_file == NULL ||
        (role != LIVE_TLS_OF_CLIENT && options->ca_file == NULL)) {
        *why =
            g_strdup("this node runs with tls-cluster, and needs tls-cert-file, tls-key-file "
                     "and tls-ca-cert-file until it restarts");
        return false;
    }
    if (SSL_CTX_use_certificate_chain_file(context, cert) != 1) {
        return fail(why, own ? "tls-client-cert-file" : "tls-cert-file", cert);
    }
    if (!load_key(context, own ? "tls-client-key-file" : "tls-key-file",
                  own ? options->client_key_file : options->key_file, why)) {
        return false;
    }
    check_purpose(context, role, cert);
    check_dates(context, cert);
    if (options->ca_file == NULL) {
        return true;
    }
    if (SSL_CTX_load_verify_locations(context, options->ca_file, NULL) != 1) {
        return fail(why, "tls-ca-cert-file", options->ca_file);
    }
    SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(options->ca_file));
    return true;
}

static int
verify_mode(LiveTlsRole role, LiveTlsClients clients)
{
    if (role != LIVE_TLS_OF_CLIENT || clients == LIVE_TLS_CLIENTS_YES) {
        return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    }
    return clients == LIVE_TLS_CLIENTS_OPTIONAL ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
}

static SSL_CTX *
context_new(const LiveTlsOptions *options, LiveTlsRole role, char **why)
{
    static const unsigned char name[] = "orreryd";
    SSL_CTX *context =
        SSL_CTX_new(role == LIVE_TLS_TO_PEER ? TLS_client_method() : TLS_server_method());

    if (context == NULL) {
        g_error("out of memory");
    }
    (void)SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    (void)SSL_CTX_set_cipher_list(context, CIPHERS);
    (void)SSL_CTX_set_options(context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION |
                                           SSL_OP_CIPHER_SERVER_PREFERENCE |
                                           SSL_OP_IGNORE_UNEXPECTED_EOF);
    /* idle connections keep no buffers */
    (void)SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_AUTO_RETRY);
    (void)SSL_CTX_set_session_id_context(context, name, sizeof name - 1);
    SSL_CTX_set_verify(context, verify_mode(role, options->clients), NULL);
    if (!load_files(context, role, options, why)) {
        SSL_CTX_free(context);
        return NULL;
    }
    ERR_clear_error(); /* The next read of any connection would take such an error for its own.
                        */
    return context;
}

LiveTls *
live_tls_new(const LiveTlsOptions *options, char **why)
{
    LiveTls *tls = g_new0(LiveTls, 1);

    for (unsigned role = 0; role < G_N_ELEMENTS(tls->contexts); role++) {
        bool wanted = role == LIVE_TLS_OF_CLIENT ? options->port != 0 : options->cluster;

        if (!wanted) {
            continue;
        }
        tls->contexts[role] = context_new(options, (LiveTlsRole)role, why);
        if (tls->contexts[role] == NULL) {
            live_tls_free(tls);
            return NULL;
        }
    }
    return tls;
}

void
live_tls_free(LiveTls *tls)
{
    if (tls != NULL) {
        for (unsigned role = 0; role < G_N_ELEMENTS(tls->contexts); role++) {
            SSL_CTX_free(tls->contexts[role]);
        }
        g_free(tls);
    }
}

/* Sessions */

LiveTlsSession *
live_tls_session_new(LiveTls *tls, LiveTlsRole role)
{
    LiveTlsSession *session = g_new0(LiveTlsSession, 1);

    session->role = role;
    session->ssl = SSL_new(tls->contexts[role]);
    session->in = BIO_new(BIO_s_mem());
    session->out = BIO_new(BIO_s_mem());
    if (session->ssl == NULL || session->in == NULL || session->out == NULL) {
        g_error("out of memory");
    }
    (void)BIO_set_mem_eof_return(session->in, -1); /* an empty buffer is no end */
    SSL_set_bio(session->ssl, session->in, session->out);
    if (role == LIVE_TLS_TO_PEER) {
        SSL_set_connect_state(session->ssl);
    } else {
        SSL_set_accept_state(session->ssl);
    }
    return session;
}

void
live_tls_session_free(LiveTlsSession *session)
{
    if (session != NULL) {
        SSL_free(session->ssl); /* and both buffers */
        if (session->waiting != NULL) {
            g_byte_array_unref(session->waiting);
        }
        g_free(session);
    }
}

void
live_tls_feed(LiveTlsSession *session, OrrBytes bytes)
{
    size_t written = 0;

    if (bytes.size > 0 && (BIO_write_ex(session->in, bytes.data, bytes.size, &written) != 1 ||
                           written != bytes.size)) {
        g_error("out of memory");
    }
}

bool
live_tls_is_ready(const LiveTlsSession *session)
{
    return SSL_is_init_finished(session->ssl) != 0;
}

static void
drain(LiveTlsSession *session, GByteArray *out)
{
    char *data = NULL;
    long size = BIO_get_mem_data(session->out, &data);

    if (size > 0) {
        g_byte_array_append(out, (const guint8 *)data, (guint)size);
        (void)BIO_reset(session->out);
    }
}

/* OpenSSL's buffer never shrinks, and each reset clears all of it. So it gets only one record
 * at a time. A write is whole, or the session has ended. */
static void
write_records(LiveTlsSession *session, OrrBytes bytes, GByteArray *out)
{
    size_t written = 0;

    for (size_t at = 0; at < bytes.size; at += written) {
        if (SSL_write_ex(session->ssl, bytes.data + at, MIN(bytes.size - at, RECORD_SIZE),
                         &written) != 1) {
            take_reason(session->reason, sizeof session->reason);
            return;
        }
        drain(session, out);
    }
}

/* OpenSSL's error says only that a certificate was refused. */
static void
explain_refusal(LiveTlsSession *session)
{
    long verdict = SSL_get_verify_result(session->ssl);

    if (verdict != X509_V_OK) {
        (void)g_snprintf(session->reason, sizeof session->reason,
                         "its certificate is refused: %s",
                         X509_verify_cert_error_string(verdict));
    }
}

LiveTlsResult
live_tls_read(LiveTlsSession *session, void *room, size_t size, size_t *used)
{
    int status = SSL_read_ex(session->ssl, room, size, used);
    LiveTlsResult result = LIVE_TLS_SOME;

    if (status != 1) {
        switch (SSL_get_error(session->ssl, status)) {
        case SSL_ERROR_WANT_READ:
        case SSL_ERROR_WANT_WRITE:
            result = LIVE_TLS_NONE;
            break;
        case SSL_ERROR_ZERO_RETURN:
            result = LIVE_TLS_END;
            break;
        default:
            take_reason(session->reason, sizeof session->reason);
            explain_refusal(session);
            result = LIVE_TLS_BAD;
            break;
        }
        ERR_clear_error();
    }
    return result;
}

void
live_tls_write(LiveTlsSession *session, OrrBytes bytes, GByteArray *out)
{
    live_tls_take(session, out);
    if (live_tls_is_ready(session)) {
        write_records(session, bytes, out);
        return;
    }
    if (session->waiting == NULL) {
        session->waiting = g_byte_array_new();
    }
    g_byte_array_append(session->waiting, bytes.data, (guint)bytes.size);
}

void
live_tls_end(LiveTlsSession *session)
{
    if (live_tls_is_ready(session)) {
        (void)SSL_shutdown(session->ssl);
        ERR_clear_error();
    }
}

void
live_tls_take(LiveTlsSession *session, GByteArray *out)
{
    if (session->waiting != NULL && live_tls_is_ready(session)) {
        GByteArray *waiting = g_steal_pointer(&session->waiting);

        write_records(session, orr_bytes(waiting->data, waiting->len), out);
        g_byte_array_unref(waiting);
    }
    drain(session, out);
}

size_t
live_tls_waiting(const LiveTlsSession *session)
{
    return session->waiting == NULL ? 0 : session->waiting->len;
}

bool
live_tls_is_between_nodes(const LiveTlsSession *session)
{
    return session->role != LIVE_TLS_OF_CLIENT;
}

const char *
live_tls_reason(const LiveTlsSession *session)
{
    return session->reason;
}
