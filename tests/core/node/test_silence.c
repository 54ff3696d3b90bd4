/* Every conversation ends: whatever two nodes say to each other, and in whatever state they
 * are, no message is answered for ever at the speed of the network. */
#include "check.h"

#include "box.h"
#include "bus_samples.h"

#include "node/internal.h"

#define NODES 6u
#define PAUSE (100 * ORR_NS_PER_MS) /* a round trip is 1 ms */
#define FRAMES_MAX 80u              /* of all nodes in a pause: their timers need less */
#define PAUSES_MAX 30u
#define VARIATIONS 6u

typedef struct State {
    const char *name;
    void (*before)(Box *box); /* it boots */
    void (*after)(Box *box);  /* it has formed */
} State;

static const OrrId *
id_of(const Box *box, size_t index)
{
    return &box->nodes[index].config.id;
}

static void
forget(Box *box, size_t on, size_t whom)
{
    char text[ORR_ID_SIZE * 2 + 1];
    g_autofree char *line = NULL;

    orr_id_format(id_of(box, whom), text);
    line = g_strdup_printf("CLUSTER FORGET %s", text);
    (void)box_command(box, on, line);
    box_run(box, 5 * ORR_NS_PER_S); /* a voter goes when the others agree */
    T_STR_EQ(box->reply->str, "+OK\r\n");
}

static void
forget_both(Box *box)
{
    forget(box, 2, 0);
    forget(box, 2, 1);
}

static void
forget_one(Box *box)
{
    forget(box, 0, 1);
}

static void
two_clusters(Box *box)
{
    box->nodes[1].config.cluster.bytes[5] = 77;
    box->nodes[4].config.cluster.bytes[5] = 77;
}

static void
two_blank_clusters(Box *box)
{
    two_clusters(box);
    for (size_t i = 0; i < NODES; i++) {
        box->nodes[i].config.slot_range_count = 0;
    }
}

/* An operator has copied a node's folder, and started both. */
static void
one_name_for_two(Box *box)
{
    box->nodes[1].config.id = box->nodes[0].config.id;
    box->nodes[1].config.shard = box->nodes[0].config.shard;
}

static void
restart_one(Box *box)
{
    box_kill(box, 1);
    box_boot(box, 1);
}

static void
lose_disk(Box *box)
{
    for (int i = 0; i < 3; i++) {
        box_kill(box, 1);
        box_boot(box, 1);
        box_run(box, ORR_NS_PER_S);
    }
    box_kill(box, 1);
    box_wipe(box, 1, false);
    box_boot(box, 1);
}

static void
fail_disk(Box *box)
{
    box->nodes[1].disk_fails = true;
}

static void
depose(Box *box)
{
    box->nodes[1].silent = true;
    box_run(box, 5 * ORR_NS_PER_S);
    box->nodes[1].silent = false;
}

/* A newcomer finds a table that is full: of nodes that were forgotten, most of it. */
static void
leave_no_room(Box *box)
{
    OrrMembers *members = box->nodes[0].node->context.members;
    OrrMemberRecord record = {
        .incarnation = 1, .state = ORR_MEMBER_FORGOTTEN, .ban_s = 3600, .id.bytes = {200}};

    box_kill(box, 1);
    box_wipe(box, 1, false);
    box->nodes[1].config.id.bytes[9] = 9;
    for (uint16_t i = 0; members->count < ORR_MEMBERS_MAX; i++) {
        memcpy(record.id.bytes + 1, &i, sizeof i);
        T_REQUIRE(orr_members_merge_member(members, box->now_ns, &record) == ORR_MERGE_ADDED);
    }
    box_boot(box, 1);
}

static const State STATES[] = {
    {"all is well", NULL, NULL},
    {"both are forgotten", NULL, forget_both},
    {"one has forgotten the other", NULL, forget_one},
    {"each is of another cluster", two_clusters, NULL},
    {"each is of another cluster, without slots", two_blank_clusters, NULL},
    {"both have one name", one_name_for_two, NULL},
    {"both have one name, and one restarts", one_name_for_two, restart_one},
    {"one has lost its disk", NULL, lose_disk},
    {"one has no room for the other", NULL, leave_no_room},
    {"one cannot write", NULL, fail_disk},
    {"one was deposed", NULL, depose},
};

static Box *
pair_in(const State *state)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(3, 1, &settings);
    if (state->before != NULL) {
        state->before(box);
    }
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    if (state->after != NULL) {
        state->after(box);
    }
    return box;
}

/* Something near to what it is, or a little beside it. */
static uint64_t
near(OrrRng *rng, uint64_t value)
{
    return value + orr_rng_below(rng, 4) - MIN(value, 1);
}

static OrrBytes
make_facts(const Box *box, OrrRng *rng, uint8_t *buffer)
{
    const OrrMembers *members = box->nodes[0].node->context.members;
    size_t used = 0;

    for (uint64_t left = orr_rng_below(rng, 4); left > 0; left--) {
        const OrrMember *member = members->list[orr_rng_below(rng, members->count)];
        const OrrShard *shard = member->shard;
        OrrFact fact = {.kind = ORR_FACT_DOUBT, .doubt = {member->id, member->incarnation}};

        switch (orr_rng_below(rng, 4)) {
        case 0:
            fact = orr_member_fact(member, box->now_ns);
            fact.member.incarnation = near(rng, fact.member.incarnation);
            fact.member.state = (uint8_t)orr_rng_below(rng, 3);
            break;
        case 1:
            fact = orr_shard_fact(shard);
            fact.shard.epoch = near(rng, fact.shard.epoch);
            fact.shard.primary = member->id;
            break;
        case 2:
            fact = (OrrFact){.kind = ORR_FACT_SLOTS,
                             .slots = {shard->id, orr_rng_below(rng, 4), {100, 103}}};
            break;
        default:
            break;
        }
        used += orr_fact_encode(&fact, buffer + used, SAMPLE_BYTES_MAX - used);
    }
    return orr_bytes(buffer, used);
}

/* A message as this node could send it: about nodes, shards and epochs that there are. */
static OrrMessage
make_message(const Box *box, size_t from, OrrMessageType type, OrrRng *rng, uint8_t *buffer)
{
    const OrrNode *node = box->nodes[from].node;
    OrrMessage message = sample_message(rng, type, buffer);
    const OrrId *shard = &box->nodes[orr_rng_below(rng, 2)].config.shard;
    uint64_t epoch = near(rng, node->context.current_epoch);

    message.cluster = node->sender.cluster;
    message.sender = node->sender.self;
    message.incarnation = near(rng, node->sender.incarnation);
    message.reads_fields = false;
    switch ((int)orr_message_body(type)) {
    case ORR_BODY_PULSE:
        message.pulse.current_epoch = epoch;
        message.pulse.shard_epoch = epoch;
        message.pulse.probe = (uint64_t)box->now_ns - orr_rng_below(rng, 1000);
        message.pulse.timeout_ms = message.pulse.lease_ms = message.pulse.patience_ms = 2000;
        message.pulse.facts = make_facts(box, rng, buffer);
        break;
    case ORR_BODY_FACTS:
        message.facts = make_facts(box, rng, buffer);
        break;
    case ORR_BODY_REPORT:
        message.report.accused = *id_of(box, orr_rng_below(rng, NODES));
        message.report.incarnation = near(rng, 1);
        break;
    case ORR_BODY_VOTE_REQUEST:
        message.vote_request.shard = *shard;
        message.vote_request.epoch = epoch;
        message.vote_request.shard_epoch = near(rng, 1);
        message.vote_request.lease_ms = 2000;
        break;
    case ORR_BODY_VOTE:
        message.vote.shard = *shard;
        message.vote.epoch = epoch;
        message.vote.current_epoch = epoch;
        message.vote.verdict = (uint8_t)orr_rng_below(rng, 12);
        message.vote.facts = make_facts(box, rng, buffer);
        break;
    case ORR_BODY_HANDOVER:
        message.handover.shard = *shard;
        message.handover.shard_epoch = near(rng, 1);
        message.handover.lease_ms = 2000;
        break;
    case ORR_BODY_SYNC:
        message.sync.shard = *shard;
        message.sync.epoch = near(rng, 1);
        message.sync.offset = orr_rng_below(rng, 4);
        message.sync.count = orr_rng_below(rng, 4);
        message.sync.refusal = (uint8_t)orr_rng_below(rng, 5);
        break;
    case ORR_BODY_MOVE:
        message.move.number = orr_rng_below(rng, 4);
        message.move.index = orr_rng_below(rng, 4);
        message.move.epoch = near(rng, 1);
        break;
    default:
        break;
    }
    return message;
}

/* Frames of the last pause: of the first in which no more is said than timers need, if there is
 * one. Elections and copies may take their time before. */
static size_t
frames_in_the_end(Box *box)
{
    size_t frames = FRAMES_MAX + 1;

    for (unsigned i = 0; i < PAUSES_MAX && frames > FRAMES_MAX; i++) {
        size_t before = box->frames;

        box_run(box, PAUSE);
        frames = box->frames - before;
    }
    return frames;
}

static void
inject(Box *box, size_t from, OrrMessageType type, OrrRng *rng)
{
    uint8_t buffer[SAMPLE_BYTES_MAX];
    uint8_t frame[4096];
    OrrMessage message = make_message(box, from, type, rng, buffer);
    OrrEvent event = {.type = ORR_EVENT_RECEIVED};

    event.received.from = box->nodes[from].address;
    event.received.lane = orr_message_lane(type);
    event.received.frame = orr_bytes(frame, orr_bus_encode(&message, frame));
    (void)box_event(box, 1 - from, &event);
}

static void
test_silence_follows_every_message(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));

    for (size_t i = 0; i < G_N_ELEMENTS(STATES); i++) {
        Box *box = pair_in(&STATES[i]);
        size_t quiet = frames_in_the_end(box);

        if (quiet > FRAMES_MAX) {
            fprintf(stderr, "%s: %zu frames by itself\n", STATES[i].name, quiet);
        }
        T_TRUE(quiet <= FRAMES_MAX);
        for (unsigned k = 0; k < (ORR_MESSAGE_TYPES - 1) * VARIATIONS; k++) {
            OrrMessageType type = (OrrMessageType)(1 + k / VARIATIONS);
            size_t frames;

            inject(box, k % 2, type, &rng);
            frames = frames_in_the_end(box);
            T_TRUE(frames <= FRAMES_MAX);
            if (frames > FRAMES_MAX) {
                fprintf(stderr, "%s: %zu frames after %s\n", STATES[i].name, frames,
                        orr_message_name(type));
                box_free(box);
                box = pair_in(&STATES[i]);
            }
        }
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_silence_follows_every_message),
};

T_MAIN("silence", TESTS)
