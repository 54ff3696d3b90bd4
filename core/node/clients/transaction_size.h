/* transaction_size.h - how much a transaction will write, before any of it runs. Private.
 *
 * What a transaction writes is one group of records, which has a maximum. So its size is worked
 * out first, and a transaction that does not fit is refused whole. Most commands write what
 * their words say. Those that write something that is there already (APPEND, COPY, ...) are
 * followed key by key, since one may build on what another wrote. The result is an upper bound.
 */
#ifndef ORR_NODE_TRANSACTION_SIZE_H
#define ORR_NODE_TRANSACTION_SIZE_H

#include "node/clients/transaction.h"

/* True if what a command writes depends on more than its words. */
bool orr_command_builds_on_data(const OrrCommand *command);
/* Returns NULL if all that is queued fits one group of records, and otherwise EXEC's error. */
const char *orr_transaction_size_error(OrrNode *node, OrrClient *client);

#endif
