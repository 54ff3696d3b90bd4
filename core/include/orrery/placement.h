/* placement.h - finds the node to which a key belongs. One interface for all algorithms.
 *
 *     nodes (name, port, weight, zone) --add--> +-----------+
 *                                               | placement | --find--> number of a node
 *     key (bytes) --hash--> 64 bits --------->  +-----------+
 *
 * The caller creates a placement for one algorithm and adds nodes. Then it asks for the owner
 * of one key or of many keys, or for r different nodes that hold the copies of a key. Some
 * algorithms do not support all operations; those return ORR_REFUSED.
 * orr_placement_algorithms() lists what each algorithm supports: different weights, removal of
 * any node or only of the last one, and whether the order of additions matters.
 *
 * Nodes. A node is identified by its name and port, written "name:port": "10.0.0.1" with port
 * 7000 and "10.0.0.1" with port 7001 are two nodes. Each node has a number, from 0 on. When a
 * node is removed, its number becomes free, and a new node gets the lowest free number.
 * Numbers are handles for the caller and do not influence the placement: ties, such as two
 * points at the same position of a ring, are decided by the byte order of "name:port".
 * orr_placement_add_all() adds nodes in that order, so a shuffled list always gives the same
 * placement. If nodes are added singly, the order matters for algorithms without `order_free`,
 * such as jump and anchor, because these number their buckets in the order of arrival.
 *
 * Weights. A node of weight 2 gets twice as many keys as a node of weight 1. A node of weight
 * 0 gets none. Algorithms without `weighted` require that all nodes have the same weight above
 * 0.
 *
 * Zones. A zone is a named failure domain. The r copies of a key are spread evenly over zones:
 * a second copy goes into a zone only when every zone that still has a free node has one copy,
 * and so on. A node without a zone counts as a zone of its own.
 *
 * Determinism. The same options and nodes give the same owners on every machine, with every
 * compiler and optimisation level. orr_placement_digest() gives a 64-bit hash for comparison.
 *
 * Memory: functions that change a placement allocate. Lookups do not, except with anchor and
 * memento for keys above 252 bytes, which are copied to append a suffix. Threads: any number
 * of threads may look up keys while no thread changes the placement. Each algorithm can also
 * be used without this interface; ring.h, ketama.h, jump.h, rendezvous.h, maglev.h,
 * multiprobe.h, anchor.h, dx.h, memento.h and slots.h describe them and cite their sources.
 */
#ifndef ORRERY_PLACEMENT_H
#define ORRERY_PLACEMENT_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef enum OrrPlacementAlgorithm {
    ORR_PLACEMENT_RING, /* a hash ring with XXH3, 160 points for each node */
    /* the same ring; a key belongs to the nearest point in either direction */
    ORR_PLACEMENT_RING_NEAREST,
    ORR_PLACEMENT_RING_BOUNDED,     /* the same ring; a full node passes keys on to the next */
    ORR_PLACEMENT_KETAMA_LIBKETAMA, /* ketama as in RJ/ketama (C) */
    ORR_PLACEMENT_KETAMA_LIBMEMCACHED, /* ketama as in libmemcached with KETAMA_WEIGHTED */
    ORR_PLACEMENT_KETAMA_HASHRING,     /* ketama as in the JavaScript package hashring */
    ORR_PLACEMENT_SLOTS_EVEN,          /* 16384 slots in equal ranges */
    ORR_PLACEMENT_SLOTS_WEIGHTED,      /* 16384 slots in ranges by weight */
    ORR_PLACEMENT_SLOTS_RING,          /* 16384 slots, each assigned by a hash ring */
    ORR_PLACEMENT_JUMP,                /* jump consistent hash */
    ORR_PLACEMENT_JUMPBACK,            /* JumpBackHash */
    ORR_PLACEMENT_RENDEZVOUS,          /* highest random weight */
    ORR_PLACEMENT_RENDEZVOUS_TREE,     /* the same with a tree of groups, for many nodes */
    ORR_PLACEMENT_MAGLEV,              /* a lookup table filled by permutations */
    ORR_PLACEMENT_MULTI_PROBE,         /* one point for each node, 21 probes for each key */
    ORR_PLACEMENT_ANCHOR,              /* AnchorHash */
    ORR_PLACEMENT_DX,                  /* DxHash */
    ORR_PLACEMENT_MEMENTO,             /* MementoHash */
    ORR_PLACEMENT_MODULO,              /* hash modulo number of nodes; for comparison only */
} OrrPlacementAlgorithm;
#define ORR_PLACEMENT_ALGORITHM_COUNT 19u

/* The function that hashes keys and names. DEFAULT is the hash of the published reference,
 * where an algorithm has one: SipHash for rendezvous, the names in maglev, and multi-probe;
 * XXH32 for anchor, dx and memento. Otherwise it is XXH3. */
typedef enum OrrPlacementHash {
    ORR_PLACEMENT_HASH_DEFAULT,
    ORR_PLACEMENT_HASH_XXH3,
    ORR_PLACEMENT_HASH_XXH32,   /* 32 bits */
    ORR_PLACEMENT_HASH_SIPHASH, /* SipHash-2-4 with k0 = seed and k1 = 0 */
    ORR_PLACEMENT_HASH_MD5,     /* the first eight bytes, little-endian; ignores the seed */
    ORR_PLACEMENT_HASH_FNV1A,   /* FNV-1a with 64 bits, a common choice of simple programs */
} OrrPlacementHash;

/* Fill it with orr_placement_options(), then change single fields. 0 means the default. */
typedef struct OrrPlacementOptions {
    OrrPlacementAlgorithm algorithm;
    OrrPlacementHash hash;
    uint64_t seed; /* of the hash function; another seed gives another placement */
    /* Points of a node of unit weight. Default: 160 on a ring, 1 with multi-probe. */
    uint32_t points;
    /* The weight for which a node gets `points` points. Default: the smallest weight above 0
     * in the list that orr_placement_add_all() adds to an empty placement, so that equal nodes
     * have exactly `points`; or 1 if nodes are added singly. It is determined once: nodes or
     * weights added later do not change it. If the ring would have more than
     * ORR_PLACEMENT_POINTS_MAX points, all nodes get a half of their points, a quarter, and so
     * on. */
    uint32_t unit_weight;
    /* Multi-probe: probes for each key. Default: 21. */
    uint32_t probes;
    /* Maglev: number of table entries, a prime. Default: 65537. Anchor and dx: the maximum
     * number of buckets. When more are needed, the table doubles and most keys move. Default:
     * twice the number of nodes in the first addition, at least 16. */
    uint32_t table_size;
    /* Ring-bounded: a node takes at most (1 + bound_ppm / 1,000,000) times its share of the
     * load. Default: 250,000. */
    uint32_t bound_ppm;
} OrrPlacementOptions;

/* The properties of an algorithm. */
typedef struct OrrPlacementInfo {
    OrrPlacementAlgorithm algorithm;
    const char *name;        /* as on the command line: "ring", "ketama-libketama", ... */
    const char *description; /* one sentence */
    bool weighted;           /* nodes may have different weights, and weights may change */
    bool removes_any;        /* any node may be removed; false: only the one added last */
    bool order_free;         /* the placement does not depend on the order of additions */
    /* With an ideal hash, each key falls on a node independently of other keys, with
     * probability weight / total weight. A chi-square test is then valid. */
    bool hash_exact;
    /* A change moves only the keys that must move: to a new node, or away from a removed
     * one. */
    bool minimal;
    /* A node that is removed and added again gets exactly its former keys. */
    bool recovers;
    bool by_hash; /* find(key) equals find_hash(hash(key)); else see find_hash() */
    bool loaded;  /* find() depends on the load that assign() has counted */
    /* Size of the result of orr_placement_hash() with default options: 64, 32, or 14 for
     * slots. */
    uint8_t hash_bits;
} OrrPlacementInfo;

/* All algorithms, in the order of the enum. `*count` becomes ORR_PLACEMENT_ALGORITHM_COUNT. */
ORR_API const OrrPlacementInfo *orr_placement_algorithms(size_t *count);
/* The algorithm with that name, or NULL. */
ORR_API const OrrPlacementInfo *orr_placement_algorithm_named(OrrBytes name);

#define ORR_PLACEMENT_NAME_MAX 1024u /* bytes of a node's or zone's name */
/* of a whole ring; with more, all nodes get fewer points */
#define ORR_PLACEMENT_POINTS_MAX (1u << 22)
#define ORR_PLACEMENT_NODES_MAX (1u << 20)
#define ORR_PLACEMENT_NO_NODE UINT32_MAX /* the result of a lookup if no node can own keys */

/* A node, as the caller passes it in and gets it back. The placement copies the bytes. */
typedef struct OrrPlacementNode {
    OrrBytes name; /* 1 to ORR_PLACEMENT_NAME_MAX bytes */
    /* 0: none. The node is hashed as "name:port"; ketama.h describes the exception for
     * libmemcached. */
    uint16_t port;
    uint32_t weight;
    /* 0 to ORR_PLACEMENT_NAME_MAX bytes. Empty: the node is a zone of its own. */
    OrrBytes zone;
} OrrPlacementNode;

typedef struct OrrPlacement OrrPlacement;

/* The default options of an algorithm, with all values filled in. */
ORR_API OrrPlacementOptions orr_placement_options(OrrPlacementAlgorithm algorithm);

/* Creates a placement without nodes. `*placement` belongs to the caller. If the status is not
 * ORR_OK, `*placement` is unchanged.
 *
 * ORR_OK
 * ORR_INVALID   unknown algorithm or hash; points or probes above 65,536; bound_ppm above
 *               1,000,000,000; a maglev table that is not a prime or above 2^26
 * ORR_REFUSED   this algorithm is defined with another hash (ketama: MD5, slots: CRC16).
 *               ketama-libmemcached also takes FNV1A, and then places keys as twemproxy does
 *               by default on x86
 */
ORR_API ORR_MUST_USE OrrStatus orr_placement_new(const OrrPlacementOptions *options,
                                                 OrrPlacement **placement);
ORR_API void orr_placement_free(OrrPlacement *placement);
/* Creates a copy, with loads and numbers. It belongs to the caller. */
ORR_API OrrPlacement *orr_placement_copy(const OrrPlacement *placement);
ORR_API const OrrPlacementOptions *orr_placement_get_options(const OrrPlacement *placement);
ORR_API const OrrPlacementInfo *orr_placement_info(const OrrPlacement *placement);

/* Adds one node. On a ring, the new points are merged into the sorted ones. If the status is
 * not ORR_OK, nothing changed.
 *
 * ORR_OK
 * ORR_EXISTS    a node with this name and port exists
 * ORR_INVALID   the name is empty or too long, or the zone is too long
 * ORR_REFUSED   the algorithm is not weighted, and the weight is 0 or differs from the others
 * ORR_FULL      too many nodes: ORR_PLACEMENT_NODES_MAX; 16384 for slots; the number of table
 *               entries for maglev
 */
ORR_API ORR_MUST_USE OrrStatus orr_placement_add(OrrPlacement *placement,
                                                 const OrrPlacementNode *node);

/* Adds several nodes in the order of their names, at the cost of one change. If a node is
 * refused, none is added: the status is that of orr_placement_add(), and `*failed`, if not
 * NULL, is the index of the first refused node. */
ORR_API ORR_MUST_USE OrrStatus orr_placement_add_all(OrrPlacement *placement,
                                                     const OrrPlacementNode *nodes,
                                                     size_t count, size_t *failed);

/* Removes a node. Its load is no longer counted.
 *
 * ORR_OK
 * ORR_NOT_FOUND   no node has that number
 * ORR_REFUSED     the algorithm can only remove the node that was added last,
 *                 orr_placement_last(); a test of all algorithms can remove that one
 */
ORR_API ORR_MUST_USE OrrStatus orr_placement_remove(OrrPlacement *placement, uint32_t number);

/* Changes the weight of a node. If the status is not ORR_OK, nothing changed.
 *
 * ORR_OK
 * ORR_NOT_FOUND   no node has that number
 * ORR_REFUSED     the algorithm is not weighted, and the weight differs from the present one
 */
ORR_API ORR_MUST_USE OrrStatus orr_placement_reweigh(OrrPlacement *placement, uint32_t number,
                                                     uint32_t weight);

/* The number of nodes. All node numbers are below orr_placement_number_limit(). */
ORR_API size_t orr_placement_count(const OrrPlacement *placement);
ORR_API uint32_t orr_placement_number_limit(const OrrPlacement *placement);
/* Gets the node with that number. Its bytes are valid until the next change. Returns false if
 * there is no such node. */
ORR_API bool orr_placement_node(const OrrPlacement *placement, uint32_t number,
                                OrrPlacementNode *node);
/* The number of the node with that name and port, or ORR_PLACEMENT_NO_NODE. */
ORR_API uint32_t orr_placement_number(const OrrPlacement *placement, OrrBytes name,
                                      uint16_t port);
/* The number of the most recently added node that is still there, or ORR_PLACEMENT_NO_NODE. */
ORR_API uint32_t orr_placement_last(const OrrPlacement *placement);

/* The number of the node that owns a key. Returns ORR_PLACEMENT_NO_NODE if there are no nodes
 * or all have weight 0. A key may consist of any bytes and may be empty. */
ORR_API uint32_t orr_placement_find(const OrrPlacement *placement, OrrBytes key);

/* The hash of a key. It has info->hash_bits bits. */
ORR_API uint64_t orr_placement_hash(const OrrPlacement *placement, OrrBytes key);
/* Writes the hashes of `count` keys into `hashes`. With MD5 and SipHash this is several times
 * as fast as single calls. */
ORR_API void orr_placement_hash_batch(const OrrPlacement *placement, const OrrBytes *keys,
                                      size_t count, uint64_t *hashes);
/* The node that owns keys with this hash. Bits above info->hash_bits are ignored. Algorithms
 * without `by_hash` (multi-probe, memento) hash the bytes of a key more than once. For these,
 * the result is the owner of the 8-byte key that consists of `hash` in little-endian order. */
ORR_API uint32_t orr_placement_find_hash(const OrrPlacement *placement, uint64_t hash);

/* Writes the owners of `count` keys into `numbers`. The results equal those of single calls,
 * but this is faster, because it loads memory for several keys at a time. */
ORR_API void orr_placement_find_batch(const OrrPlacement *placement, const OrrBytes *keys,
                                      size_t count, uint32_t *numbers);
ORR_API void orr_placement_find_hash_batch(const OrrPlacement *placement,
                                           const uint64_t *hashes, size_t count,
                                           uint32_t *numbers);

/* Writes up to `wanted` different nodes for the copies of a key into `numbers`, in order of
 * preference. The first is the owner. The copies are spread over zones as described at the
 * top. Returns the number of nodes; it is below `wanted` only if fewer nodes have a weight
 * above 0. */
ORR_API size_t orr_placement_find_replicas(const OrrPlacement *placement, OrrBytes key,
                                           size_t wanted, uint32_t *numbers);
ORR_API size_t orr_placement_find_hash_replicas(const OrrPlacement *placement, uint64_t hash,
                                                size_t wanted, uint32_t *numbers);

/* Finds the node for a new unit of work and counts the load there. `load` is 1 to count keys,
 * or the key's request rate, size, and so on. With ring-bounded, a node takes at most ceil((1
 * + bound) * its share of the total load with this one); if it is full, the next points of the
 * ring are tried. All other algorithms return the result of find(). If the result is
 * ORR_PLACEMENT_NO_NODE, no load is counted. */
ORR_API uint32_t orr_placement_assign(OrrPlacement *placement, OrrBytes key, uint64_t load);
ORR_API uint32_t orr_placement_assign_hash(OrrPlacement *placement, uint64_t hash,
                                           uint64_t load);
/* Subtracts load from a node, down to 0. Unknown numbers are ignored. */
ORR_API void orr_placement_release(OrrPlacement *placement, uint32_t number, uint64_t load);
ORR_API uint64_t orr_placement_load(const OrrPlacement *placement, uint32_t number);
ORR_API void orr_placement_clear_loads(OrrPlacement *placement);

/* Writes the share of the hash space that each node owns into `shares`, which has an entry for
 * each number below number_limit(). The unit is 2^-63; the sum is 2^63 minus rounding errors.
 * Shares are exact: computed from the arcs of a ring, the entries of a table, the slots, or
 * the weights if `hash_exact`.
 *
 * ORR_OK
 * ORR_REFUSED   the shares cannot be computed: multi-probe, and ring-bounded with load
 */
ORR_API ORR_MUST_USE OrrStatus orr_placement_shares(const OrrPlacement *placement,
                                                    uint64_t *shares);

/* Bytes of memory that the placement uses, with names. */
ORR_API size_t orr_placement_memory_size(const OrrPlacement *placement);

/* A 64-bit hash of the placement, equal on all machines. It covers the options, the nodes in
 * the order of their names, and the owners of 4,096 keys (or of all slots) by name. Node
 * numbers do not influence it. Cost: 4,096 lookups. */
ORR_API uint64_t orr_placement_digest(const OrrPlacement *placement);

ORR_END_DECLS

#endif
