/* receipt.h - how the caller of something that takes time learns the result.
 *
 * The caller may be a client's command, another part of the node, or a test. */
#ifndef ORR_NODE_RECEIPT_H
#define ORR_NODE_RECEIPT_H

#include <orrery/node.h>

typedef struct OrrReceipt {
    /* Called once. `error` is NULL after a success; otherwise it is the reason as a client
     * would get it, and is lent for the call. The function should only note the result: the
     * part that calls it is in the middle of its own work. NULL: no caller waits. */
    void (*done)(OrrNode *node, uint64_t ticket, const char *error);
    uint64_t ticket; /* chosen by the caller */
} OrrReceipt;

#define ORR_NO_RECEIPT ((OrrReceipt){NULL, 0})

/* Tells the caller the result, unless it has been told. */
static inline void
orr_receipt_answer(OrrNode *node, OrrReceipt *receipt, const char *error)
{
    OrrReceipt once = *receipt;

    *receipt = ORR_NO_RECEIPT;
    if (once.done != NULL) {
        once.done(node, once.ticket, error);
    }
}

#endif
