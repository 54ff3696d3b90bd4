/* slot_cursor.h - the cursor of CLUSTERSCAN: FINGERPRINT-{TAG}-POSITION.
 *
 * The tag hashes to the slot that is being scanned, so clients and nodes route the cursor like
 * a key. The position is valid only in the hash table that the fingerprint names; elsewhere the
 * scan of the slot begins again. The fingerprint 0 goes with the start of a slot.
 */
#ifndef ORR_NODE_SLOT_CURSOR_H
#define ORR_NODE_SLOT_CURSOR_H

#include <orrery/types.h>

#define ORR_SLOT_CURSOR_SIZE 48u /* bytes of its text, with the final NUL */

typedef struct OrrSlotCursor {
    uint32_t slot; /* ORR_SLOT_COUNT: the scan is over, written as "0" */
    uint64_t position;
} OrrSlotCursor;

void orr_slot_cursor_format(OrrSlotCursor cursor, const char *fingerprint, char *text);
/* False: the text is no cursor. The position is 0 if the text has another fingerprint. */
bool orr_slot_cursor_parse(OrrBytes text, const char *fingerprint, OrrSlotCursor *cursor);

#endif
