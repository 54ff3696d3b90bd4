/* tap.h - shows a checker each command at the moment at which a node executes it.
 *
 * The simulator's model of the data learns from it in which order commands took effect, also
 * those that were repeated or never answered. This header is not installed.
 */
#ifndef ORR_NODE_TAP_H
#define ORR_NODE_TAP_H

#include <orrery/hlc.h>
#include <orrery/node.h>

#include "node/base/notes.h"

typedef struct OrrTapCommand {
    const char *name; /* in lower case, such as "get" or "cluster|reset" */
    const OrrBytes *args;
    size_t arg_count;
    size_t first_key; /* index in `args`; 0: the command has no keys */
    size_t last_key;
    size_t key_step;
    /* With `hash-slot-by: field`: the slot in which it works on its first key, unless it works
     * on all slots of this node. */
    uint16_t slot;
    bool is_on_all_slots;
    bool writes;
    uint64_t client;
    int64_t now_ms;        /* the cluster clock */
    int64_t wall_ahead_ms; /* A time that the command names is so far ahead of that clock. */
} OrrTapCommand;

/* The functions may only read from the node. The commands of a transaction come between the
 * two calls for its EXEC. `reply` lacks the bytes of large values unless `is_whole` is set. */
typedef struct OrrTap {
    void (*before)(void *context, const OrrTapCommand *command);
    void (*after)(void *context, const OrrTapCommand *command, OrrBytes reply, bool is_whole);
    void (*evicted)(void *context, OrrBytes key);
    void *context;
} OrrTap;

/* The node borrows the tap for the rest of its life. */
void orr_tap_attach(OrrNode *node, const OrrTap *tap);

/* For a node that runs lww: the stamp of the write that it has just made, and whether it has
 * received the write with a stamp, or has stopped waiting for it. */
OrrStamp orr_tap_last_stamp(const OrrNode *node);
bool orr_tap_has_write(const OrrNode *node, const OrrStamp *stamp);
/* True if that node has evicted the hash, has got a field of it since, and waits for the rest.
 */
bool orr_tap_has_only_part(const OrrNode *node, OrrBytes key);

/* `claimed` has one owner and version in the node's map. Returns a slot of it up to which
 * orr_node_serves_slot() answers as for the first. */
uint16_t orr_tap_served_alike(const OrrNode *node, OrrSlotRange claimed);
/* Returns the first added or inherited slot that the node does not serve yet, or
 * ORR_SLOT_COUNT. */
uint32_t orr_tap_first_held_slot(const OrrNode *node);

/* For client_run.c and forward_run.c. `size` is that of the whole reply. */
struct OrrCommandContext;
void orr_tap_before(const OrrNode *node, const struct OrrCommandContext *context);
void orr_tap_after(const OrrNode *node, const struct OrrCommandContext *context, OrrBytes reply,
                   size_t size);

#endif
