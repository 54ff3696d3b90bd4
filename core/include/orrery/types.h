/* types.h - types that all modules share: status, time, ids, addresses, byte strings.
 *
 * The core is a pure function with memory. It has no clock, socket, file, thread or source of
 * randomness: time comes with each event (OrrNow), random numbers come from a seeded OrrRng,
 * and the core returns everything that it wants done as effects. If memory runs out, the
 * process aborts, as with GLib.
 */
#ifndef ORRERY_TYPES_H
#define ORRERY_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __cplusplus
#define ORR_BEGIN_DECLS extern "C" {
#define ORR_END_DECLS }
#else
#define ORR_BEGIN_DECLS
#define ORR_END_DECLS
#endif

#if defined(__GNUC__)
#define ORR_API __attribute__((visibility("default")))
#define ORR_MUST_USE __attribute__((warn_unused_result))
#else
#define ORR_API
#define ORR_MUST_USE
#endif

ORR_BEGIN_DECLS

/* The result of a call on which a program may have to branch. Each function lists the values
 * that it returns. */
typedef enum OrrStatus {
    ORR_OK = 0,
    ORR_EXISTS,    /* the item exists already; nothing changed */
    ORR_NOT_FOUND, /* there is no such item; nothing changed */
    ORR_FULL,      /* a documented maximum is reached; nothing changed */
    ORR_AGAIN,     /* more bytes or another call are needed; nothing changed */
    ORR_MALFORMED, /* bytes from outside do not follow their format; nothing changed */
    ORR_INVALID,   /* an argument is outside of its documented range; nothing changed */
    ORR_REFUSED,   /* the request is valid, but not allowed in this state; nothing changed */
    ORR_STALE,     /* a newer value is already in place; nothing changed */
    /* A host reports that a write failed. The node then withholds what depended on that
     * write. */
    ORR_IO,
} OrrStatus;

/* The name of a status in lower case, for messages. Never NULL. */
ORR_API const char *orr_status_name(OrrStatus status);

/* Monotonic time in nanoseconds. The zero point is arbitrary. */
typedef int64_t OrrTime;

#define ORR_NEVER INT64_MAX
#define ORR_NS_PER_US INT64_C(1000)
#define ORR_NS_PER_MS INT64_C(1000000)
#define ORR_NS_PER_S INT64_C(1000000000)

/* The earlier of two times. Unlike a macro, it evaluates each argument once. */
static inline OrrTime
orr_earlier(OrrTime a, OrrTime b)
{
    return a < b ? a : b;
}

/* The two clocks of a host. Timers use only the monotonic clock; the wall clock dates data. */
typedef struct OrrNow {
    OrrTime mono_ns; /* never goes back while the node runs */
    int64_t wall_ms; /* since 1970-01-01 UTC; may jump in either direction */
} OrrNow;

/* A view of bytes that somebody else owns. An argument of this type is valid only during the
 * call. */
typedef struct OrrBytes {
    const uint8_t *data;
    size_t size; /* bytes */
} OrrBytes;

#define ORR_BYTES_EMPTY ((OrrBytes){NULL, 0})

static inline OrrBytes
orr_bytes(const void *data, size_t size)
{
    OrrBytes bytes = {(const uint8_t *)data, size};
    return bytes;
}

static inline OrrBytes
orr_bytes_of_string(const char *text)
{
    return orr_bytes(text, strlen(text));
}

static inline bool
orr_bytes_equal(OrrBytes a, OrrBytes b)
{
    return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

#define ORR_ID_SIZE 20u                   /* bytes */
#define ORR_ID_HEX_SIZE (ORR_ID_SIZE * 2) /* characters, without the final NUL */

/* The id of a node, a shard or a cluster: 160 bits, written as 40 hex digits, as in Redis
 * Cluster. All zeros means "none". Ids are ordered by their bytes, which is also the order of
 * their hex text. */
typedef struct OrrId {
    uint8_t bytes[ORR_ID_SIZE];
} OrrId;

#define ORR_ID_NONE ((OrrId){{0}})

static inline int
orr_id_compare(const OrrId *a, const OrrId *b)
{
    return memcmp(a->bytes, b->bytes, ORR_ID_SIZE);
}

static inline bool
orr_id_equal(const OrrId *a, const OrrId *b)
{
    uint64_t x[2];
    uint64_t y[2];
    uint32_t x_rest;
    uint32_t y_rest;

    memcpy(x, a->bytes, sizeof x);
    memcpy(y, b->bytes, sizeof y);
    memcpy(&x_rest, a->bytes + sizeof x, sizeof x_rest);
    memcpy(&y_rest, b->bytes + sizeof y, sizeof y_rest);
    return ((x[0] ^ y[0]) | (x[1] ^ y[1]) | (x_rest ^ y_rest)) == 0;
}

/* True for the id that means "none". */
ORR_API bool orr_id_is_none(const OrrId *id);

/* Writes 40 hex digits and a NUL into `text`, which must have room for ORR_ID_HEX_SIZE + 1
 * characters. */
ORR_API void orr_id_format(const OrrId *id, char *text);

/* Reads 40 hex digits in upper or lower case. Returns ORR_OK, or ORR_MALFORMED and leaves `id`
 * unchanged. */
ORR_API ORR_MUST_USE OrrStatus orr_id_parse(OrrBytes text, OrrId *id);

/* Makes an id from a name that a person chose. Equal names give equal ids. */
ORR_API OrrId orr_id_of_name(OrrBytes name);

/* The address of a node. `ip` is an IPv6 address, or an IPv4 address mapped into IPv6
 * (::ffff:a.b.c.d). */
typedef struct OrrAddress {
    uint8_t ip[16];
    uint16_t port;     /* for clients */
    uint16_t bus_port; /* for other nodes */
} OrrAddress;

#define ORR_ADDRESS_TEXT_SIZE 64u /* enough for any address as text, with its NUL */

/* Makes an address from the IPv4 address a.b.c.d. */
ORR_API OrrAddress orr_address_v4(uint8_t a, uint8_t b, uint8_t c, uint8_t d, uint16_t port,
                                  uint16_t bus_port);
/* Reads an IP address such as "127.0.0.1" or "2001:db8::1" into `address` and sets both ports
 * to 0. Host names are not resolved; that is the host's task. Returns ORR_OK, or ORR_MALFORMED
 * and leaves `address` unchanged. */
ORR_API ORR_MUST_USE OrrStatus orr_address_parse_ip(OrrBytes text, OrrAddress *address);
/* Writes the IP address without ports into `text`, which must have room for
 * ORR_ADDRESS_TEXT_SIZE bytes: IPv4 with dots, IPv6 as in RFC 5952 (2001:db8::1). */
ORR_API void orr_address_format_ip(const OrrAddress *address, char *text);
/* Compares IP address, then bus port. If the result is 0, both addresses belong to the same
 * node. */
ORR_API int orr_address_compare(const OrrAddress *a, const OrrAddress *b);
ORR_API bool orr_address_is_none(const OrrAddress *address);

ORR_END_DECLS

#endif
