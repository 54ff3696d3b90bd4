/* listeners.h - the one way in which the data tell higher layers what happens to keys.
 *
 * Transactions, tracking, notifications, exports, moves of ranges and the conversion to lww
 * listen. A listener joins the list only while it has work, so a write usually tests one flag.
 */
#ifndef ORR_NODE_LISTENERS_H
#define ORR_NODE_LISTENERS_H

#include <orrery/node.h>
#include <orrery/record.h>
#include <orrery/slotmap.h>

#define ORR_LISTENERS_MAX 10u /* at least as many as the node has */

/* The reason why the node deletes data that no command has named. */
typedef enum OrrDrop {
    ORR_DROP_EXPIRED,
    ORR_DROP_FIELD_EXPIRED,
    ORR_DROP_EMPTIED, /* the last field of the hash has expired */
    ORR_DROP_EVICTED,
} OrrDrop;

/* Each function may be NULL. It must not write, but it may join or leave the list. */
typedef struct OrrListener {
    /* This node is about to apply a record that it has made. */
    void (*on_write)(OrrNode *node, const OrrRecord *record);
    /* This replica is about to apply a record of its primary. */
    void (*on_replicating)(OrrNode *node, const OrrRecord *record);
    /* This replica has applied a record of its primary. The record's slot is not set. */
    void (*on_replicated)(OrrNode *node, const OrrRecord *record);
    /* Another keyspace has replaced all keys. */
    void (*on_replaced)(OrrNode *node);
    /* A flush of another member has hidden keys, whose deletes are written later. */
    void (*on_flush_begun)(OrrNode *node);
    void (*on_drop)(OrrNode *node, OrrDrop why, OrrBytes key);
    /* This primary's shard is about to lose these slots. */
    void (*on_slots_lost)(OrrNode *node, OrrSlotRange range);
    /* A move is about to hide the keys of this slot. */
    void (*on_slot_hidden)(OrrNode *node, uint16_t slot);
} OrrListener;

typedef struct OrrListeners {
    bool hear_records; /* a listener has `on_write` or `on_replicated` */
    unsigned count;
    const OrrListener *list[ORR_LISTENERS_MAX]; /* NULL: a listener has left this place */
} OrrListeners;

/* Adds the listener, or removes it. Doing so twice changes nothing. */
void orr_listeners_set(OrrListeners *listeners, const OrrListener *listener, bool listens);

/* ORR_TELL_LISTENERS(on_drop, node, why, key) calls that function of every listener. */
#define ORR_TELL_LISTENERS(function_, ...)                                                     \
    do {                                                                                       \
        for (unsigned at_ = 0; at_ < node->listeners.count; at_++) {                           \
            const OrrListener *listener_ = node->listeners.list[at_];                          \
                                                                                               \
            if (listener_ != NULL && listener_->function_ != NULL) {                           \
                listener_->function_(__VA_ARGS__);                                             \
            }                                                                                  \
        }                                                                                      \
    } while (0)

#endif
