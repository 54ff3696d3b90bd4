#include "link.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/fault.h"
#include "secure.h"

#define READ_SIZE 65536u
#define COMPACT_SIZE (1u << 20) /* answers that were taken leave the buffer from here on */

struct SimLink {
    const SimAccess *access;
    char *name;
    char *error; /* or NULL */
    struct addrinfo *addresses;
    const struct addrinfo *next; /* to try if the present one fails */
    int fd;                      /* -1: closed */
    bool connecting;
    bool write_waits_for_input; /* TLS: the handshake wants to hear something first */
    SimSecure *secure;          /* or NULL */
    GByteArray *out;
    size_t sent;
    GByteArray *in;
    size_t taken;
    OrrReplyScanner scanner;
    bool logging_in; /* the answer to AUTH comes first */
    bool password_accepted;
    unsigned due;
};

/* ---- life */

static void
hang_up(SimLink *self)
{
    sim_secure_free(self->secure);
    self->secure = NULL;
    if (self->fd >= 0) {
        (void)close(self->fd);
    }
    self->fd = -1;
    self->connecting = false;
}

void
sim_link_close(SimLink *link, const char *why)
{
    hang_up(link);
    if (link->error == NULL) {
        link->error = g_strdup(why);
    }
}

/* Tries the next address; the last failure is the reason if none is left. */
static void
connect_next(SimLink *self, int failure)
{
    while (self->next != NULL) {
        const struct addrinfo *address = self->next;
        int on = 1;

        hang_up(self);
        self->next = address->ai_next;
        self->fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (self->fd >= 0 && (connect(self->fd, address->ai_addr, address->ai_addrlen) == 0 ||
                              errno == EINPROGRESS)) {
            (void)setsockopt(self->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            self->connecting = true;
            return;
        }
        failure = errno;
    }
    sim_link_close(self, failure == ECONNREFUSED ? "refused" : g_strerror(failure));
}

static void
log_in(SimLink *self)
{
    const SimAccess *access = self->access;

    if (access->password == NULL) {
        return;
    }
    if (access->user != NULL) {
        sim_link_say(self, "AUTH", access->user, access->password, NULL);
    } else {
        sim_link_say(self, "AUTH", access->password, NULL);
    }
    self->due--;
    self->logging_in = true;
}

SimLink *
sim_link_new(const SimAccess *access, const char *host, uint16_t port)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    SimLink *self = g_new0(SimLink, 1);
    char service[8];

    self->access = access;
    self->name = g_strdup_printf(strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host, port);
    self->fd = -1;
    self->out = g_byte_array_new();
    self->in = g_byte_array_new();
    (void)g_snprintf(service, sizeof service, "%u", port);
    log_in(self);
    if (getaddrinfo(host, service, &hints, &self->addresses) != 0) {
        self->addresses = NULL;
        sim_link_close(self, "no such host");
        return self;
    }
    self->next = self->addresses;
    connect_next(self, 0);
    return self;
}

void
sim_link_free(SimLink *link)
{
    if (link == NULL) {
        return;
    }
    hang_up(link);
    if (link->addresses != NULL) {
        freeaddrinfo(link->addresses);
    }
    g_byte_array_unref(link->out);
    g_byte_array_unref(link->in);
    g_free(link->name);
    g_free(link->error);
    g_free(link);
}

/* ---- bytes */

static void
on_connected(SimLink *self)
{
    int error = 0;
    socklen_t size = sizeof error;

    (void)getsockopt(self->fd, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) {
        connect_next(self, error);
        return;
    }
    self->connecting = false;
    if (self->access->tls != NULL) {
        self->secure = sim_secure_new(self->access->tls, self->fd, self->access->sni);
    }
}

/* Translates the result of a plain socket into that of a TLS connection. */
static SimSecureResult
plain_result(ssize_t size, SimSecureResult again, size_t *used)
{
    *used = size > 0 ? (size_t)size : 0;
    if (size > 0) {
        return SIM_SECURE_DONE;
    }
    return size < 0 && (errno == EAGAIN || errno == EINTR) ? again : SIM_SECURE_ENDED;
}

/* False: nothing more can be done now, or the link is closed. */
static bool
went_on(SimLink *self, SimSecureResult result)
{
    if (result == SIM_SECURE_ENDED) {
        sim_link_close(self,
                       self->access->tls != NULL ? "the TLS connection was closed" : "closed");
    } else if (result == SIM_SECURE_FAILED) {
        g_autofree char *why = g_strdup_printf("TLS: %s", sim_secure_reason(self->secure));

        sim_link_close(self, why);
    }
    return result == SIM_SECURE_DONE;
}

static void
read_input(SimLink *self)
{
    uint8_t buffer[READ_SIZE];
    size_t used = 0;

    while (self->fd >= 0) {
        SimSecureResult result =
            self->secure != NULL ? sim_secure_read(self->secure, buffer, sizeof buffer, &used)
                                 : plain_result(recv(self->fd, buffer, sizeof buffer, 0),
                                                SIM_SECURE_READ, &used);

        if (!went_on(self, result)) {
            return;
        }
        g_byte_array_append(self->in, buffer, (guint)used);
        if (self->in->len - self->taken > SIM_ANSWER_MAX) {
            sim_link_close(self, "the answer is too large");
        }
    }
}

static void
write_output(SimLink *self)
{
    SimSecureResult result = SIM_SECURE_DONE;

    while (self->fd >= 0 && self->sent < self->out->len) {
        const uint8_t *data = self->out->data + self->sent;
        size_t size = self->out->len - self->sent;
        size_t used = 0;

        result = self->secure != NULL ? sim_secure_write(self->secure, data, size, &used)
                                      : plain_result(send(self->fd, data, size, MSG_NOSIGNAL),
                                                     SIM_SECURE_WRITE, &used);
        if (result == SIM_SECURE_ENDED) {
            read_input(self); /* The server may have said why it has closed. */
        }
        if (!went_on(self, result)) {
            break;
        }
        self->sent += used;
    }
    self->write_waits_for_input = result == SIM_SECURE_READ;
    if (self->sent == self->out->len) {
        g_byte_array_set_size(self->out, 0);
        self->sent = 0;
    }
}

static void
on_ready(SimLink *self)
{
    if (self->connecting) {
        on_connected(self);
    }
    if (!self->connecting && self->fd >= 0) {
        write_output(self);
        read_input(self);
        if (self->write_waits_for_input) {
            write_output(self); /* the handshake is done now, perhaps */
        }
    }
}

void
sim_link_flush(SimLink *link)
{
    if (link != NULL && !link->connecting) {
        write_output(link);
    }
}

void
sim_links_wait(SimLink *const *links, size_t count, int64_t wait_ns)
{
    g_autofree struct pollfd *list = g_new0(struct pollfd, count + 1);
    int wait_ms = (int)CLAMP((wait_ns + ORR_NS_PER_MS - 1) / ORR_NS_PER_MS, 0, 3600000);

    for (size_t i = 0; i < count; i++) {
        SimLink *link = links[i];

        list[i].fd = -1;
        if (link == NULL || link->fd < 0) {
            continue;
        }
        sim_link_flush(link); /* mostly it fits, and one poll() is saved */
        list[i].fd = link->fd;
        list[i].events = (short)(POLLIN | (link->connecting || (link->sent < link->out->len &&
                                                                !link->write_waits_for_input)
                                               ? POLLOUT
                                               : 0));
        if (link->secure != NULL && sim_secure_has_more(link->secure)) {
            wait_ms = 0;
        }
    }
    if (poll(list, count, wait_ms) < 0) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (list[i].revents != 0 ||
            (links[i] != NULL && links[i]->secure != NULL && list[i].fd >= 0)) {
            on_ready(links[i]);
        }
    }
}

/* ---- commands and answers */

static void
append(SimLink *self, const void *data, size_t size)
{
    if (size != 0) {
        g_byte_array_append(self->out, data, (guint)size);
    }
}

void
sim_link_send(SimLink *link, const OrrBytes *words, size_t count)
{
    char header[32];

    append(link, header, (size_t)g_snprintf(header, sizeof header, "*%zu\r\n", count));
    for (size_t i = 0; i < count; i++) {
        append(link, header,
               (size_t)g_snprintf(header, sizeof header, "$%zu\r\n", words[i].size));
        append(link, words[i].data, words[i].size);
        append(link, "\r\n", 2);
    }
    link->due++;
}

static void
say(SimLink *self, va_list texts)
{
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));

    for (const char *text = va_arg(texts, const char *); text != NULL;
         text = va_arg(texts, const char *)) {
        OrrBytes word = orr_bytes_of_string(text);

        g_array_append_val(words, word);
    }
    sim_link_send(self, (const OrrBytes *)(const void *)words->data, words->len);
}

void
sim_link_say(SimLink *link, ...)
{
    va_list texts;

    va_start(texts, link);
    say(link, texts);
    va_end(texts);
}

unsigned
sim_link_due(const SimLink *link)
{
    return link->due;
}

static void
compact(SimLink *self)
{
    if (self->taken == self->in->len || self->taken > COMPACT_SIZE) {
        g_byte_array_remove_range(self->in, 0, (guint)self->taken);
        self->taken = 0;
    }
}

/* A server without passwords refuses AUTH, and answers all the same. */
static void
on_logged_in(SimLink *self, const SimAnswer *answer)
{
    self->logging_in = false;
    self->password_accepted = !sim_answer_is_error(answer);
    if (sim_answer_is_error(answer) && (g_str_has_prefix(answer->text, "WRONGPASS") ||
                                        strstr(answer->text, "invalid password") != NULL)) {
        sim_link_close(self, answer->text);
    }
}

SimAnswer *
sim_link_take(SimLink *link)
{
    while (link->in->len > link->taken && (link->due > 0 || link->logging_in)) {
        OrrBytes bytes = orr_bytes(link->in->data + link->taken, link->in->len - link->taken);
        size_t used = 0;
        OrrStatus status = orr_reply_scan(&link->scanner, bytes, &used);
        g_autoptr(SimAnswer) answer = NULL;

        if (status == ORR_MALFORMED) {
            sim_link_close(link, "speaks no RESP");
            g_byte_array_set_size(link->in, 0);
            link->taken = 0;
        }
        if (status != ORR_OK) {
            return NULL;
        }
        answer = sim_answer_read(orr_bytes(bytes.data, used));
        link->taken += used;
        compact(link);
        if (answer->type == ORR_ITEM_PUSH) {
            continue;
        }
        if (!link->logging_in) {
            link->due--;
            return g_steal_pointer(&answer);
        }
        on_logged_in(link, answer);
        if (link->error != NULL) {
            return NULL;
        }
    }
    return NULL;
}

void
sim_link_send_bytes(SimLink *link, OrrBytes bytes)
{
    append(link, bytes.data, bytes.size);
}

OrrBytes
sim_link_take_bytes(SimLink *link)
{
    compact(link);
    g_assert(link->due == 0);
    sim_answer_free(sim_link_take(link)); /* reads the answer to AUTH */
    if (link->logging_in || link->taken == link->in->len) {
        return ORR_BYTES_EMPTY;
    }

    OrrBytes bytes = orr_bytes(link->in->data + link->taken, link->in->len - link->taken);

    link->taken = link->in->len;
    return bytes;
}

bool
sim_link_password_accepted(const SimLink *link)
{
    return link->password_accepted;
}

const char *
sim_link_error(const SimLink *link)
{
    return link->error;
}

const char *
sim_link_name(const SimLink *link)
{
    return link->name;
}

SimAnswer *
sim_link_await(SimLink *link, GError **error)
{
    int64_t until_us = g_get_monotonic_time() + link->access->timeout_ns / ORR_NS_PER_US;
    SimAnswer *answer = sim_link_take(link);

    while (answer == NULL && link->error == NULL) {
        int64_t left_us = until_us - g_get_monotonic_time();

        if (left_us <= 0) {
            sim_link_close(link, "no answer");
            break;
        }
        sim_links_wait(&link, 1, left_us * ORR_NS_PER_US);
        answer = sim_link_take(link);
    }
    if (answer == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s: %s", link->name, link->error);
    }
    return answer;
}

SimAnswer *
sim_link_ask(SimLink *link, GError **error, ...)
{
    g_autoptr(SimAnswer) answer = NULL;
    va_list texts;

    g_return_val_if_fail(link->due == 0, NULL);
    va_start(texts, error);
    say(link, texts);
    va_end(texts);
    answer = sim_link_await(link, error);
    if (answer != NULL && sim_answer_is_error(answer)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s: %s", link->name, answer->text);
        return NULL;
    }
    return g_steal_pointer(&answer);
}
