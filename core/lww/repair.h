/* repair.h - the items that a member has yet to send for a peer's comparison. Private to lww/.
 */
#ifndef ORR_LWW_REPAIR_H
#define ORR_LWW_REPAIR_H

#include "lww/codec.h"

typedef struct Repair Repair;

/* This number begins a message with items. Earlier releases only tell 0 from the others. */
typedef enum RepairRest {
    REST_NONE = 0,
    REST_SLOTS,   /* The request has further slots. */
    REST_OF_SLOT, /* The message ends in the middle of a slot. */
} RepairRest;

/* `peer_seen` has the operations that the peer has confirmed, and must outlive the result. */
Repair *orr_repair_new(const Marks *peer_seen);
void orr_repair_free(Repair *repair);

/* Call it when the peer begins a comparison, which may miss later writes. */
void orr_repair_begin(Repair *repair, const OrrLww *lww);
/* Each of these replaces the last request. The reader has ascending hashes of items. */
void orr_repair_want_items(Repair *repair, OrrLwwReader *hashes);
void orr_repair_want_slots(Repair *repair, uint16_t first, uint16_t last);
/* Appends about `size` bytes of items to the member's message. */
RepairRest orr_repair_put(Repair *repair, OrrLww *lww, size_t size);

#endif
