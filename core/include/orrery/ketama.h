/* ketama.h - three variants of ketama, which differ in the number of points of a server and
 * their positions.
 *
 * All "ketama compatible" programs use MD5, about 160 points for each server, four from each
 * digest, and the first point at or after the hash of the key. Nevertheless they find
 * different servers, because they round the number of digests differently and use different
 * names for a server:
 *
 *     digests of a server, w of total W, n servers      text that is hashed
 *     LIBKETAMA     floorf((float)w / W * 40.0 * n)     "host:port-k", float and double mixed
 *     LIBMEMCACHED  floorf(w / W * 160 / 4 * n + 1e-10) "host-k" at port 11211, all in float
 *     HASHRING      floor(w / W * 40 * n)               "host:port-k", all in double
 *
 *     MD5("10.0.1.1:11211-7") = b0 b1 ... b15: points b3b2b1b0, b7b6b5b4, b11..., b15...
 *     key: the first of the four of MD5(key)
 *
 * (hashring also leaves the port out if it equals the option "default port", which has no
 * value by default. A name without a port is hashed without one.)
 *
 * The results differ even for some numbers of equal servers. placement.h offers all three as
 * algorithms (ketama-libketama, ...); the functions here are for programs that store the
 * points themselves.
 *
 * Source: Jones, RJ/ketama, 2007; libmemcached 1.1.4; npm
 * hashring 3.2. MD5: RFC 1321. Memory: none. Threads: any.
 */
#ifndef ORRERY_KETAMA_H
#define ORRERY_KETAMA_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef enum OrrKetamaDialect {
    ORR_KETAMA_LIBKETAMA,
    ORR_KETAMA_LIBMEMCACHED,
    ORR_KETAMA_HASHRING,
} OrrKetamaDialect;

#define ORR_KETAMA_DIGEST_POINTS 4u     /* points from one digest */
#define ORR_KETAMA_STANDARD_PORT 11211u /* libmemcached leaves this port out of the name */

/* The number of digests for a server with this weight, among `count` servers with
 * `total_weight`, which must be above 0. */
ORR_API uint32_t orr_ketama_digests(OrrKetamaDialect dialect, uint32_t weight,
                                    uint64_t total_weight, uint32_t count);

/* Writes the points of the digests `first` to `first + count - 1` into `points`, four for
 * each. `text` is the name of the server as the variant writes it, without "-k"; at most 1100
 * bytes. */
ORR_API void orr_ketama_points(OrrBytes text, uint32_t first, uint32_t count, uint32_t *points);

/* The position of a key on the ring. */
ORR_API uint32_t orr_ketama_hash(OrrBytes key);
/* Writes the positions of `count` keys into `hashes`; several times as fast as single calls. */
ORR_API void orr_ketama_hash_batch(const OrrBytes *keys, size_t count, uint32_t *hashes);

ORR_END_DECLS

#endif
