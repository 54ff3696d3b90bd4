/* group_parts.h - joins the parts of a command that has written more than one group can hold.
 *
 *     GROUP (continued)   PIECE   GROUP (continued)   GROUP
 *
 * A replica and a recovery hold back all records from the first continued group on, until a
 * group arrives that is not continued. So a crash or failover leaves all of the command or
 * nothing. The mark is an expiry of 1 in the group's head, which releases before 0.4.0 ignore.
 * Such a replica may take over with the first parts. Its next write then ends the command.
 */
#ifndef ORR_DATA_GROUP_PARTS_H
#define ORR_DATA_GROUP_PARTS_H

#include <orrery/record.h>

#define ORR_GROUP_CONTINUED INT64_C(1)

/* These records are held back. All zeros are the empty state. */
typedef struct OrrGroupParts {
    uint8_t *data;
    size_t size;
    size_t room;
} OrrGroupParts;

/* Works as orr_group_encode(), and can mark the group as continued. */
size_t orr_group_encode_part(OrrBytes records, OrrVersion version, int64_t wall_ms,
                             bool is_continued, uint8_t *buffer);

/* Tells whether a command is unfinished after the encoded `record`. `was_open` says whether one
 * was unfinished before it. */
bool orr_group_is_open_after(OrrBytes record, bool was_open);

/* Adds encoded records, and returns those that may be applied now. They lie in `records`, or in
 * `*memory`, which the caller frees. A record that is cut short is returned, too. */
OrrBytes orr_group_parts_add(OrrGroupParts *parts, OrrBytes records, uint8_t **memory);
/* Returns the records that are held back. They lie in `*memory`, which the caller frees. */
OrrBytes orr_group_parts_take(OrrGroupParts *parts, uint8_t **memory);
/* Drops the records that are held back. */
void orr_group_parts_clear(OrrGroupParts *parts);

#endif
