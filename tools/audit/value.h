/* value.h - the copy of a key that one server has, as a set of named parts.
 *
 *     HSET k a 1 b 2, EXPIRE k 60   -->   type: hash   expiry: 17...   field a: 1   field b: 2
 *
 * Two copies are equal if their parts are, whatever the encoding and the release of the
 * servers. A value is read in pages, so that a large one blocks no server. Therefore a value
 * that is written meanwhile may be read as a mix of old and new; confirm.c allows for that.
 */
#ifndef SIM_AUDIT_VALUE_H
#define SIM_AUDIT_VALUE_H

#include "walk.h"

#define SIM_AUDIT_PART_SHOWN_MAX 128u /* bytes that are kept of each part */
#define SIM_VALUE_PARTS_MAX 2000000u  /* further parts only count in the sum */

/* The first byte of a part's name. */
typedef enum SimAuditPartKind {
    SIM_AUDIT_PART_TYPE,
    SIM_AUDIT_PART_VALUE, /* a string, or its first page */
    SIM_AUDIT_PART_EXPIRY,
    SIM_AUDIT_PART_PAGE, /* of a long string, by offset */
    SIM_AUDIT_PART_FIELD,
    SIM_AUDIT_PART_MEMBER,
    SIM_AUDIT_PART_INDEX,
    SIM_AUDIT_PART_ENTRY,
    SIM_AUDIT_PART_GROUP, /* of consumers of a stream */
} SimAuditPartKind;

typedef struct SimAuditPart {
    uint64_t digest; /* of content and expiry */
    uint64_t size;
    int64_t expire_ms; /* of a field; 0: never */
    char *version;     /* "" if the server has none */
    GBytes *shown;
} SimAuditPart;

/* The commands that all members of a shard know. */
typedef struct SimDialect {
    bool audit;        /* AUDIT of orreryd; then the others are not needed */
    bool expire_time;  /* PEXPIRETIME; without it, only the presence of an expiry counts */
    bool field_expiry; /* HPEXPIRETIME */
} SimDialect;

typedef struct SimAuditValue {
    /* set by the caller */
    SimServer *server;
    OrrBytes key;
    uint16_t slot;
    /* the result */
    char type[24];     /* as TYPE says */
    int64_t expire_ms; /* 0: never */
    uint64_t sum;      /* of all parts */
    uint64_t versions; /* a sum of the versions of all parts */
    GHashTable *parts; /* GBytes to SimAuditPart; NULL if they were not asked for */
    bool moved;        /* the server does not serve the key now */
    bool torn;         /* the type changed while it was read */
    bool unreadable;   /* the server has refused to list its elements */
    bool too_large;    /* `parts` is incomplete */
} SimAuditValue;

/* Reads all values side by side. A server that fails or refuses is given up (servers.h). */
void sim_values_read(SimWalk *walk, SimDialect dialect, SimAuditValue *values, size_t count,
                     bool with_parts);
/* Frees the result. */
void sim_value_reset(SimAuditValue *value);

/* NULL: the value has no such part. */
static inline const SimAuditPart *
sim_value_part(const SimAuditValue *value, GBytes *name)
{
    return g_hash_table_lookup(value->parts, name);
}

SimAuditPartKind sim_part_kind(GBytes *name);
/* The name without its kind. */
OrrBytes sim_part_name(GBytes *name);
/* Orders names in a GPtrArray. */
int sim_part_compare(gconstpointer a, gconstpointer b);
uint64_t sim_value_hash(OrrBytes bytes, uint64_t seed);

#endif
