/* evicted_keys.h - the keys of a command that a member of lww may have evicted. */
#ifndef ORR_NODE_LWW_EVICTED_KEYS_H
#define ORR_NODE_LWW_EVICTED_KEYS_H

#include "node/lww/client_lww.h"

/* The keys of a command, or of a transaction, that eviction concerns. */
typedef struct OrrEvicted {
    GByteArray *absent; /* the question for the keys that are written and not here; or NULL */
    bool one_field;
    bool needs_them; /* some command is no delete */
    bool is_cut;     /* The question has no room for a key that such a command needs. */
    bool has_part;
} OrrEvicted;

OrrEvicted orr_evicted_find(const OrrNode *node, const OrrCommandContext *context);
/* True if the member has evicted keys, and lacks one that the command, or a read in
 * the queue of EXEC, names. */
bool orr_evicted_any(const OrrNode *node, const OrrCommandContext *context);

/* Appends the size and the bytes to a question or an answer, unless that would exceed 2 MiB. */
bool orr_reads_put_sized(GByteArray *body, OrrBytes bytes);

/* client_reads.c */

#define ORR_ERROR_EVICTED_TOO_LARGE                                                            \
    "ERR this member has evicted the key, and cannot fetch more than 2 MiB: write it at "      \
    "another member, or delete it"

/* Sends LWW_READ to all mates, and returns its round. */
uint64_t orr_reads_ask_mates(OrrNode *node, uint64_t client, OrrBytes question, uint8_t flags);
/* True while a mate in reach is not among these ids. */
bool orr_reads_expect_answer(const OrrNode *node, const GArray *answered);
/* Merges the versions of answers. Returns false if the machine has refused some. */
bool orr_reads_absorb(OrrNode *node, const OrrId *from, OrrBytes versions, bool one_field);

#endif
