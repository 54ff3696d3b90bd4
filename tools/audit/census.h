/* census.h - counts the selected keys of a live cluster, by primary and by type, and finds
 * duplicates: keys that two primaries have, as after a move that was broken off.
 *
 * Memory: each name, and about 100 bytes for it.
 */
#ifndef SIM_AUDIT_CENSUS_H
#define SIM_AUDIT_CENSUS_H

#include "cli/text.h"
#include "walk.h"

#define SIM_CENSUS_KEYS_MAX 100000000u /* with more, the count is incomplete */

typedef struct SimCensusKey {
    GBytes *name;
    uint64_t bytes; /* of memory; 0: not measured */
    uint32_t database;
} SimCensusKey;

typedef struct SimCensus {
    SimWalk *walk;
    GArray *keys;        /* of SimCensusKey, by database: each name once in each */
    GPtrArray *warnings; /* texts */
    bool is_complete;    /* If it is false, a warning says why. */
    uint64_t bytes;      /* of memory */
    uint64_t unmeasured; /* keys whose size a server did not tell */
    uint64_t duplicates; /* further copies of a name */
    uint64_t misplaced;  /* copies on a primary that does not own their slot */
    bool spread;         /* hash-slot-by: field */
    /* private */
    GHashTable *holders; /* name to the last SimServer that had it, in the present database */
    GArray *rows;        /* one for each primary */
    GTree *types;        /* name to a number of keys */
    bool slots[ORR_SLOT_COUNT];
} SimCensus;

static inline SimCensusKey *
sim_census_key(const SimCensus *census, size_t index)
{
    return &g_array_index(census->keys, SimCensusKey, index);
}

/* `measure`: also ask for the type and the size of each key. */
SimCensus *sim_census_new(SimWalk *walk, bool measure);
void sim_census_free(SimCensus *census);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimCensus, sim_census_free)
/* Appends a table, and members of a JSON object. */
void sim_census_report(const SimCensus *census, GString *text, GString *json);

#endif
