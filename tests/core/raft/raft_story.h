/* raft_story.h - the beginning and end that the directed tests of Raft share. */
#ifndef ORR_TESTS_RAFT_STORY_H
#define ORR_TESTS_RAFT_STORY_H

#include "check.h"
#include "raft_rig.h"

#define T_TRACED(rig, text) T_TRUE(strstr((rig)->traces->str, text) != NULL)
#define T_ROLE(rig, member, name)                                                              \
    T_STR_EQ(orr_raft_role_name(rig_status(rig, member).role), name)

/* Starts all members. Frames and writes take no time, so S1 leads term 2 at once. The log then
 * has the configuration and the no-op. */
static inline Rig *
story_start(Rig *rig)
{
    rig->traces = g_string_new("");
    rig_start_all(rig);
    rig_settle(rig);
    T_EQ(rig_leader(rig), S1);
    T_EQ(rig_status(rig, S1).commit_index, 2);
    return rig;
}

static inline Rig *
story_of(size_t count, size_t founder_count)
{
    return story_start(rig_new(count, founder_count, 1));
}

static inline void
story_propose(Rig *rig, size_t leader, unsigned count, size_t size)
{
    for (unsigned i = 0; i < count; i++) {
        T_EQ(rig_propose(rig, leader, size), ORR_OK);
    }
    rig_settle(rig);
}

static inline void
story_restart(Rig *rig, size_t member)
{
    rig_cut_power(rig, member, false);
    T_EQ(rig_start(rig, member), ORR_OK);
    rig_settle(rig);
}

/* A message that `from` could send in its present term. */
static inline RaftMessage
story_message(const Rig *rig, size_t from, size_t to, RaftMessageType type)
{
    const RaftState *state = &rig->members[from].raft->state;

    return (RaftMessage){.type = type,
                         .to = {.id = rig->list[to].id},
                         .from = {rig->list[from].id, rig->list[from].address, state->disk},
                         .log_id = state->log_id,
                         .term = state->term,
                         .round = 1,
                         .index = state->log.last,
                         .log_term = orr_raft_log_term(&state->log, state->log.last)};
}

static inline OrrStatus
story_tell(Rig *rig, size_t to, const RaftMessage *message)
{
    size_t size = RAFT_MESSAGE_HEAD + message->payload.size;
    g_autofree uint8_t *frame = g_malloc(size);

    orr_raft_message_encode(message, frame);
    return rig_receive(rig, message->from.id.bytes[0] - 1u, to, orr_bytes(frame, size));
}

static inline void
story_end(Rig *rig)
{
    T_STR_EQ(rig->violation, "");
    rig_free(rig);
}

#endif
