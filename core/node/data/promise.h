/* promise.h - what this node may promise: that it takes writes, and that they are safe */
#ifndef ORR_NODE_PROMISE_H
#define ORR_NODE_PROMISE_H

#include "node/base/gate.h"

#include <orrery/node.h>

/* The list for effects that tell a client or a peer what the data are. The gate holds them
 * until all writes so far are safe: on disk with `appendfsync: always`, and at the members that
 * OrrEraKind.answers_need names. If nothing has to be waited for, the list is `out` itself, and
 * `done` is not called. Otherwise `done`, which may be NULL, is called with `node` as its
 * owner:
 *
 * ORR_OK       the effects have gone out
 * ORR_REFUSED  the members have not confirmed within a node timeout; the effects are dropped,
 *              and `done` may send an error in their place
 * ORR_IO       the disk has failed, or the answer is revoked; the effects are dropped
 */
OrrEffects *orr_node_promised(OrrNode *node, OrrGateFunc done, uint64_t argument,
                              OrrEffects *out);
/* Held answers with a `done` must not leave: the log has failed, or a failover may take their
 * writes. */
void orr_node_revoke_answers(OrrNode *node);

/* For parts.c. */
void orr_node_promises_settle(OrrNode *node, OrrEffects *out);
bool orr_node_promises_wait(const OrrNode *node);
OrrTime orr_node_promises_deadline(const OrrNode *node);
void orr_node_promises_free(OrrNode *node);

/* Write `op` to the log covers all data so far. When it is stored, a replica with
 * `appendfsync: always` may acknowledge them. */
void orr_node_promise_after(OrrNode *node, uint64_t op);
/* The log begins anew with other data, and counts only with its snapshot. */
void orr_node_promise_nothing(OrrNode *node);
/* That snapshot is stored. */
void orr_node_promise_again(OrrNode *node, OrrEffects *out);

#endif
