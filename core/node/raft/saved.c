/* saved.c - the bytes that STATE has about the founding of a log. */
#include "node/raft/kind.h"

#define SAVED_SIZE (1u + 3u * 8u + ORR_ID_SIZE + 4u + ORR_FOUNDING_TERMS_SIZE_MAX)

void
orr_consensus_save(OrrNode *node)
{
    const OrrConsensusSaved *saved = &node->consensus->saved;
    uint8_t text[SAVED_SIZE];
    OrrWriter writer = {text, 0};

    if (saved->needs_log || saved->attempt != 0) { /* or else `epoch-vote` may go on */
        orr_put_u8(&writer, saved->needs_log);
        orr_put_u64(&writer, saved->attempt);
        orr_put_id(&writer, &saved->founder);
        orr_put_u64(&writer, saved->founder_disk);
        orr_put_u64(&writer, saved->left_log);
        orr_put_u32(&writer, saved->first_generation);
        orr_founding_put_terms(&writer, &saved->terms);
    }
    orr_persist_consensus(node->persist, orr_bytes(text, writer.used));
}

OrrConsensusSaved
orr_consensus_read_saved(OrrBytes bytes)
{
    OrrReader reader = {bytes, false};
    OrrConsensusSaved saved;

    saved.needs_log = orr_take_u8(&reader) != 0;
    saved.attempt = orr_take_u64(&reader);
    saved.founder = orr_take_id(&reader);
    saved.founder_disk = orr_take_u64(&reader);
    saved.left_log = orr_take_u64(&reader);
    saved.first_generation = orr_take_u32(&reader);
    (void)orr_founding_take_terms(&reader, &saved.terms); /* without voters, nobody renews */
    return saved;
}
