/* Three Raft members whose frames and files are changed at will, with or without a right
 * checksum. A member reads nothing past an end and trips no assertion. A refusal changes
 * nothing, and a member can always read the file that it wrote itself.
 *
 * The input is a script: a byte names the next action and a member, and the following bytes are
 * the arguments. */
#include "fuzz_replay.h"
#include "raft/machine.h"

#define MEMBERS 3u
#define FRAMES_MAX 64u
#define SETTLE_STEPS_MAX 60u

typedef struct Member {
    OrrRaft *raft;
    GByteArray *file; /* the newest generation whose first write succeeded */
    uint32_t generation;
    GByteArray *older; /* This file counts again if the newest one is removed. */
    uint32_t older_generation;
    uint64_t op;
    bool op_fails;
    bool full;
} Member;

typedef struct Script {
    OrrReader input;
    OrrNow now;
    OrrRaftMember list[MEMBERS];
    Member members[MEMBERS];
    OrrEffects *out;
    GQueue frames; /* GByteArray */
} Script;

static uint8_t
take(Script *script)
{
    return orr_take_u8(&script->input);
}

static void
store(Member *member, const OrrEffect *effect)
{
    if (effect->store.action == ORR_STORE_REMOVE) {
        if (effect->store.generation == member->generation) {
            g_byte_array_append(g_byte_array_set_size(member->file, 0), member->older->data,
                                member->older->len);
            member->generation = member->older_generation;
        }
        return;
    }
    if (effect->store.op != 0) {
        member->op = effect->store.op;
        member->op_fails = member->full;
    }
    if (!member->op_fails) {
        if (effect->store.generation != member->generation) {
            g_byte_array_append(g_byte_array_set_size(member->older, 0), member->file->data,
                                member->file->len);
            member->older_generation = member->generation;
            member->generation = effect->store.generation;
            g_byte_array_set_size(member->file, 0);
        }
        g_byte_array_append(member->file, effect->store.bytes.data,
                            (guint)effect->store.bytes.size);
    }
}

static OrrStatus
step(Script *script, Member *member, const OrrEvent *event)
{
    uint64_t digest = orr_raft_digest(member->raft);
    OrrStatus status = orr_raft_step(member->raft, script->now, event, script->out);
    OrrRaftItem item;

    g_assert(status == ORR_OK || orr_raft_digest(member->raft) == digest);
    for (size_t i = 0; i < orr_effects_count(script->out); i++) {
        const OrrEffect *effect = orr_effects_at(script->out, i);

        g_assert(status == ORR_OK || effect->type == ORR_EFFECT_TRACE);
        if (effect->type == ORR_EFFECT_STORE) {
            store(member, effect);
        } else if (effect->type == ORR_EFFECT_SEND && script->frames.length < FRAMES_MAX) {
            g_queue_push_tail(&script->frames,
                              g_byte_array_append(g_byte_array_new(), effect->send.frame.data,
                                                  (guint)effect->send.frame.size));
        }
    }
    orr_effects_clear(script->out);
    while (orr_raft_next(member->raft, &item)) {
        g_free(g_memdup2(item.bytes.data, item.bytes.size)); /* a sanitizer sees each byte */
    }
    g_assert(orr_raft_status(member->raft).applied_index == member->raft->state.commit);
    return status;
}

static OrrStatus
boot(Script *script, size_t place, const GByteArray *content)
{
    Member *member = &script->members[place];
    OrrRaftConfig config = orr_raft_config(&script->list[place].id, 1);
    g_autofree uint8_t *exact = g_memdup2(content->data, content->len);
    OrrFile file = {ORR_FILE_LOG, member->generation, orr_bytes(exact, content->len)};

    config.founders = script->list;
    config.founder_count = MEMBERS;
    config.batch_size = config.window_size = 100;
    config.log_size_max = 2000;
    orr_raft_free(member->raft);
    member->raft = orr_raft_new(&config);
    member->op = 0;
    return step(script, member, &(OrrEvent){ORR_EVENT_BOOT, .boot = {&file, 1, false}});
}

/* Changes a few bytes, and perhaps the length. */
static void
spoil(Script *script, GByteArray *bytes)
{
    uint8_t how = take(script);

    for (unsigned i = 0; i <= how % 4u && bytes->len > 0; i++) {
        size_t at = orr_take_u16(&script->input) % bytes->len;

        bytes->data[at] = (uint8_t)((how & 4 ? 0 : bytes->data[at]) + take(script));
    }
    if (how >= 240) {
        g_byte_array_set_size(bytes, orr_take_u16(&script->input) % (bytes->len + 1));
    } else if (how >= 224) {
        size_t size = take(script);

        size = MIN(size, script->input.rest.size);
        g_byte_array_append(bytes, orr_take(&script->input, size), (guint)size);
    }
}

static void
seal_blocks(GByteArray *file)
{
    for (size_t at = RAFT_FILE_HEAD; at + RAFT_BLOCK_HEAD <= file->len;) {
        size_t end = at + RAFT_BLOCK_HEAD + orr_load_u32(file->data + at + 4);

        if (end <= file->len) {
            orr_raft_block_seal(file->data + at, orr_load_u32(file->data + RAFT_FILE_HEAD - 4));
        }
        at = end;
    }
}

static void
restart(Script *script, size_t place, bool spoiled)
{
    GByteArray *file = script->members[place].file;
    g_autoptr(GByteArray) copy = g_byte_array_append(g_byte_array_new(), file->data, file->len);

    if (spoiled) {
        spoil(script, copy);
        if (take(script) % 4 != 0) {
            seal_blocks(copy);
        }
    }
    if (!spoiled || boot(script, place, copy) != ORR_OK) {
        OrrStatus status = boot(script, place, file);

        g_assert(status == ORR_OK);
    }
}

static bool
deliver(Script *script, bool spoiled)
{
    g_autoptr(GByteArray) frame = g_queue_pop_head(&script->frames);

    if (frame == NULL) {
        return false;
    }
    OrrId to = orr_raft_recipient(orr_bytes(frame->data, frame->len));

    if (spoiled) {
        spoil(script, frame);
        if (frame->len >= RAFT_MESSAGE_HEAD) {
            orr_raft_message_seal(frame->data, frame->len);
        }
    }
    g_autofree uint8_t *exact = g_memdup2(frame->data, frame->len);

    step(script, &script->members[(to.bytes[0] - 1u) % MEMBERS],
         &(OrrEvent){ORR_EVENT_RECEIVED, .received = {.frame = orr_bytes(exact, frame->len)}});
    return true;
}

static bool
finish_write(Script *script, Member *member)
{
    OrrEvent event = {ORR_EVENT_STORED,
                      .stored = {member->op, member->op_fails ? ORR_IO : ORR_OK}};

    member->op = 0;
    return event.stored.op != 0 && step(script, member, &event) == ORR_OK;
}

static void
settle(Script *script, unsigned steps)
{
    for (bool busy = true; busy && steps > 0; steps--) {
        busy = deliver(script, false);
        for (size_t i = 0; i < MEMBERS; i++) {
            busy |= finish_write(script, &script->members[i]);
            if (orr_raft_deadline(script->members[i].raft) <= script->now.mono_ns) {
                step(script, &script->members[i], &(OrrEvent){.type = ORR_EVENT_TIME});
                busy = true;
            }
        }
    }
}

static OrrStatus
call(Script *script, OrrRaft *raft)
{
    static const uint8_t zeros[256] = {0};
    uint8_t which = take(script);
    uint8_t argument = take(script);
    OrrRaftMember *other = &script->list[argument % MEMBERS];
    OrrRaftMember wish[MEMBERS];

    switch (which % 8) {
    case 0:
        return orr_raft_compact(raft, orr_bytes(zeros, argument));
    case 1:
        return orr_raft_read(raft) > 0 ? ORR_OK : ORR_INVALID;
    case 2:
        return orr_raft_transfer(raft, &other->id);
    case 3:
        orr_raft_fetch(raft, &other->id, &other->address);
        return ORR_OK;
    case 4:
        for (size_t i = 0; i < MEMBERS; i++) {
            wish[i] = script->list[(argument + i) % MEMBERS];
            wish[i].part = (which >> (3 + i) & 1) != 0 ? ORR_RAFT_LEARNER : ORR_RAFT_VOTER;
        }
        return orr_raft_set_members(raft, wish, 1 + argument / 4u % MEMBERS);
    default:
        return orr_raft_propose(raft, orr_bytes(zeros, argument), NULL);
    }
}

static void
act(Script *script)
{
    uint8_t action = take(script);
    size_t place = action / 16u % MEMBERS;
    Member *member = &script->members[place];

    if (action % 16 < 4) {
        call(script, member->raft);
    } else if (action % 16 < 7) {
        deliver(script, true);
    } else if (action % 16 < 10) {
        settle(script, 1 + take(script) % SETTLE_STEPS_MAX);
    } else if (action % 16 < 12) {
        script->now.mono_ns += take(script) * (8 * ORR_NS_PER_MS);
        step(script, member, &(OrrEvent){.type = ORR_EVENT_TIME});
    } else if (action % 16 < 14) {
        restart(script, place, action % 16 == 13);
    } else if (action % 16 == 14) {
        member->full = take(script) % 4 == 0;
    } else {
        g_queue_clear_full(&script->frames, (GDestroyNotify)g_byte_array_unref);
    }
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    Script script = {.input = {orr_bytes(data, size), false}, .out = orr_effects_new()};

    for (size_t i = 0; i < MEMBERS; i++) {
        script.list[i].id.bytes[0] = (uint8_t)(i + 1);
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        script.members[i].file = g_byte_array_new();
        script.members[i].older = g_byte_array_new();
        restart(&script, i, false);
    }
    settle(&script, take(&script) % SETTLE_STEPS_MAX);
    while (script.input.rest.size > 0 && !script.input.failed) {
        act(&script);
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        restart(&script, i, false);
        orr_raft_free(script.members[i].raft);
        g_byte_array_unref(script.members[i].file);
        g_byte_array_unref(script.members[i].older);
    }
    g_queue_clear_full(&script.frames, (GDestroyNotify)g_byte_array_unref);
    orr_effects_free(script.out);
    return 0;
}
