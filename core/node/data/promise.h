/* promise.h - what this node may promise: that it takes writes, and that they are safe */
#ifndef ORR_NODE_PROMISE_H
#define ORR_NODE_PROMISE_H

#include "node/base/gate.h"

#include <orrery/node.h>

/* The list for effects that tell a client or a peer what the data are. The gate holds them
 * until all writes so far are as safe as the settings promise: with `appendfsync: always`,
 * until they are on disk. If nothing has to be waited for, the list is `out` itself, and
 * `done` is not called; otherwise it is called as orr_gate_hold() says, with `node` as its
 * owner. `done` may be NULL. */
OrrEffects *orr_node_promised(OrrNode *node, OrrGateFunc done, uint64_t argument,
                              OrrEffects *out);

/* Write `op` to the log covers all data so far. When it is stored, a replica with
 * `appendfsync: always` may acknowledge them. */
void orr_node_promise_after(OrrNode *node, uint64_t op);
/* The log begins anew with other data, and counts only with its snapshot. */
void orr_node_promise_nothing(OrrNode *node);
/* That snapshot is stored. */
void orr_node_promise_again(OrrNode *node, OrrEffects *out);

#endif
