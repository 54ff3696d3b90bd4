/* lineage.h - what two nodes' data have in common,
 * told from the histories they went through. */
#ifndef ORR_DATA_LINEAGE_H
#define ORR_DATA_LINEAGE_H

#include <orrery/replication.h>

typedef enum OrrKinship {
    ORR_KINSHIP_NOTHING,   /* `mine` holds no data at all */
    ORR_KINSHIP_PREFIX,    /* all of mine is in theirs: go on from my offset */
    ORR_KINSHIP_AHEAD,     /* all of theirs is in mine, and mine has more */
    ORR_KINSHIP_DIVERGED,  /* equal up to `offset`; beyond it, each has its own */
    ORR_KINSHIP_UNRELATED, /* no history in common; `offset` is where mine begins */
} OrrKinship;

typedef struct OrrBranch {
    OrrKinship kinship;
    uint64_t offset;       /* where they part */
    OrrVersion version;    /* of the data there, as far as is known */
    bool is_other_variant; /* See orr_lineage_vary(). */
} OrrBranch;

/* How `mine` is related to `theirs`. */
OrrBranch orr_lineage_compare(const OrrLineage *mine, const OrrLineage *theirs);
/* For unrelated lineages with data: true if `mine` is of an earlier epoch or begins at a
 * smaller offset. A change from lww begins a lineage, and the writes under lww have not raised
 * the offset. So the older lineage may be the longer one. */
bool orr_lineage_is_older(const OrrLineage *mine, const OrrLineage *theirs);
/* The history that the offset lies in: a lineage may name later ones, which began on the
 * primary and have not been reached here. NULL for none. */
const OrrHistory *orr_lineage_newest(const OrrLineage *lineage);
/* The history of the last write. NULL for none. */
const OrrHistory *orr_lineage_last_written(const OrrLineage *lineage);
/* Forgets histories that were not reached. */
void orr_lineage_clip(OrrLineage *lineage);
/* Begins a history at the present offset. It replaces an empty last one, unless that is the
 * only one of existing data. A full lineage forgets its oldest history. */
void orr_lineage_begin(OrrLineage *lineage, uint64_t id, uint64_t epoch, OrrVersion version);
/* Makes the lineage another variant of itself: the data have the same writes, but other
 * versions, so no stream can continue from one to the other. The variant is the top 16 bits of
 * each id. Earlier releases take two variants for unrelated. */
void orr_lineage_vary(OrrLineage *lineage, uint64_t random);
/* The same histories, whatever the offsets. */
bool orr_lineage_equal(const OrrLineage *a, const OrrLineage *b);

#endif
