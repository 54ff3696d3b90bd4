#include "fault_rig.h"

#include <stdio.h>

#define MS ORR_NS_PER_MS
#define PATIENCE (30 * ORR_NS_PER_S)
#define TAG_COUNT (sizeof FAULT_TAGS - 1)
#define OLD_KEYS 3u                      /* of each tag */
#define FIRST_WRITER (UINT64_C(1) << 32) /* number of a client */
#define SECOND_WITHIN 12u                /* messages after the first fault */

typedef enum Kind { LOSE, RESTART, POWER_CUT, KILL, ISOLATE, CUT, MUTE, STALL, FAIL_OVER } Kind;

static const char *const KIND_NAMES[] = {"lose the message",
                                         "restart",
                                         "cut the power of",
                                         "kill",
                                         "isolate",
                                         "cut the link of",
                                         "drop the gossip of, then kill",
                                         "stall",
                                         "fail over to"};

enum { FIRST = 1, SECOND = 2, FIRST_REPLICA = 4, SECOND_REPLICA = 8, OTHERS = 16 };

typedef struct Fault {
    Kind kind;
    unsigned victims;
} Fault;

#define EACH_SIDE(kind)                                                                        \
    {kind, FIRST}, {kind, SECOND},                                                             \
    {                                                                                          \
        kind, FIRST | SECOND                                                                   \
    }

static const Fault FAULTS[] = {
    {LOSE, 0},
    EACH_SIDE(RESTART),
    EACH_SIDE(POWER_CUT),
    EACH_SIDE(KILL),
    EACH_SIDE(ISOLATE),
    {CUT, FIRST | SECOND},
    {STALL, FIRST},
    {STALL, SECOND},
    {MUTE, FIRST},
    {POWER_CUT, FIRST | SECOND | FIRST_REPLICA | SECOND_REPLICA | OTHERS},
    /* with replicas only */
    {ISOLATE, FIRST | SECOND | SECOND_REPLICA},
    {KILL, FIRST_REPLICA},
    {KILL, SECOND_REPLICA},
    {POWER_CUT, SECOND | SECOND_REPLICA},
    {POWER_CUT, FIRST | FIRST_REPLICA},
    {FAIL_OVER, FIRST_REPLICA},
    {FAIL_OVER, SECOND_REPLICA},
};
#define FAULTS_OF_REPLICAS 7u

/* A fault in one case. */
typedef struct Strike {
    const Fault *fault; /* NULL: none */
    size_t message;
    OrrMessageType type;
    unsigned nodes; /* a bit for each */
    OrrTime at;     /* 0: not yet */
    OrrTime until;  /* 0: not now */
} Strike;

/* INCR of a key of its own, then WAIT. */
typedef struct Write {
    size_t node;
    char tag;
    OrrTime acked_at;
    bool answered;
    bool replicated;
} Write;

typedef struct Run {
    const FaultSubject *subject;
    Box *box;
    size_t shards;
    Strike strikes[2];
    size_t messages;
    GArray *writes;
    char *wrong;
} Run;

static void G_GNUC_PRINTF(2, 3) wrong(Run *run, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    if (run->wrong == NULL) {
        g_autofree char *text = g_strdup_vprintf(format, arguments);

        run->wrong = g_strdup_printf("%s (at %.4f s)", text, (double)run->box->now_ns / 1e9);
    }
    va_end(arguments);
}

static uint16_t
slot_of(char tag)
{
    return orr_slot_of_key(orr_bytes(&tag, 1));
}

static bool
runs(const Box *box, size_t index)
{
    return box->nodes[index].node != NULL && !box->nodes[index].paused;
}

static bool
owns(const Box *box, size_t index, char tag)
{
    return orr_slotmap_owns(orr_node_slotmap(box->nodes[index].node), slot_of(tag),
                            &box->nodes[index].config.shard);
}

int
fault_primary(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        if (runs(box, i) && box_view(box, i).role == ORR_ROLE_PRIMARY &&
            orr_id_equal(&box->nodes[i].config.shard, &box->nodes[index].config.shard)) {
            return (int)i;
        }
    }
    return -1;
}

/* Faults */

static unsigned
nodes_of(const Run *run, unsigned victims)
{
    unsigned nodes = 0;

    for (size_t i = 0; i < run->box->count; i++) {
        size_t shard = i % run->shards;
        unsigned side = shard == run->subject->sides[0]   ? FIRST
                        : shard == run->subject->sides[1] ? SECOND
                                                          : 0;
        unsigned role = side == 0                              ? OTHERS
                        : fault_primary(run->box, i) == (int)i ? side
                                                               : side << 2;

        nodes |= (victims & role) != 0 ? 1u << i : 0;
    }
    return nodes;
}

static bool
strikes_node(const Strike *strike, size_t index)
{
    return (strike->nodes >> index & 1u) != 0;
}

static void
strike_node(Box *box, const Strike *strike, size_t index)
{
    switch (strike->fault->kind) {
    case RESTART:
    case KILL:
        box_kill(box, index);
        break;
    case POWER_CUT:
        box_cut_power(box, index);
        break;
    case ISOLATE:
    case CUT:
        for (size_t i = 0; i < box->count; i++) {
            if (i != index && strikes_node(strike, i) == (strike->fault->kind == CUT)) {
                box_cut(box, index, i, true);
            }
        }
        break;
    case STALL:
        box->nodes[index].paused = true;
        break;
    case FAIL_OVER:
        (void)box_command(box, index, "CLUSTER FAILOVER");
        break;
    case LOSE:
    case MUTE:
        break;
    }
}

/* A long fault lasts until a replica has taken over and served for a while. */
static void
begin_fault(Run *run, Strike *strike)
{
    Kind kind = strike->fault->kind;
    bool brief = kind == LOSE || kind == RESTART || kind == POWER_CUT || kind == FAIL_OVER;

    strike->nodes = nodes_of(run, strike->fault->victims);
    strike->at = run->box->now_ns;
    strike->until =
        strike->at + (brief ? 20 * MS : run->subject->settings.node_timeout_ns * 5 / 2);
    for (size_t i = 0; i < run->box->count; i++) {
        if (strikes_node(strike, i) && runs(run->box, i)) {
            strike_node(run->box, strike, i);
        }
    }
}

static void
continue_fault(Box *box, Strike *strike)
{
    bool over = box->now_ns >= strike->until;

    for (size_t i = 0; i < box->count; i++) {
        if (!strikes_node(strike, i)) {
            continue;
        }
        if (over && box->nodes[i].node == NULL) {
            box_boot(box, i);
        } else if (over) {
            box_resume(box, i);
        } else if (strike->fault->kind == MUTE && runs(box, i) &&
                   box->now_ns > strike->at + 10 * MS) {
            box_kill(box, i);
        }
    }
    if (over && (strike->fault->kind == ISOLATE || strike->fault->kind == CUT)) {
        box_heal(box);
    }
    strike->until = over ? 0 : strike->until;
}

static void
check_always(Run *run)
{
    Box *box = run->box;

    for (const char *tag = FAULT_TAGS; *tag != '\0'; tag++) {
        uint16_t slot = slot_of(*tag);
        int owner = box_owner(box, slot);

        if (owner == -2) {
            wrong(run, "two nodes serve slot %u", slot);
        }
        for (size_t i = 0; owner >= 0 && i < box->count; i++) {
            if (runs(box, i) && i % run->shards != (size_t)owner % run->shards &&
                !owns(box, i, *tag) &&
                orr_keyspace_next_slot(orr_node_keyspace(box->nodes[i].node), slot) == slot &&
                (box_view(box, i).serving || run->strikes[0].at == 0)) {
                wrong(run, "node %zu shows keys of slot %u, which node %d serves", i + 1, slot,
                      owner + 1);
            }
        }
    }
}

static bool
on_frame(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    Run *run = box->context;
    bool counts = run->subject->counts(message->type);
    bool arrives = true;

    if (counts) {
        run->messages++;
        check_always(run);
        g_string_append_printf(box->traces, "%9.4f    %zu: %s %zu -> %zu\n",
                               (double)box->now_ns / 1e9, run->messages,
                               orr_message_name(message->type), from + 1, to + 1);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(run->strikes); i++) {
        Strike *strike = &run->strikes[i];

        if (strike->fault != NULL && counts && strike->message == run->messages) {
            strike->type = message->type;
            begin_fault(run, strike);
            arrives &= strike->fault->kind != LOSE &&
                       !(strike->fault->kind == KILL && strikes_node(strike, from));
        }
        if (strike->until != 0 && strikes_node(strike, from)) { /* also frames under way */
            arrives &= strike->fault->kind != POWER_CUT &&
                       (strike->fault->kind != MUTE ||
                        (counts && from % run->shards != to % run->shards));
        }
    }
    return arrives && !box->cut[from][to];
}

/* Clients */

static bool
on_reply(Box *box, uint64_t client, OrrBytes bytes)
{
    Run *run = box->context;
    Write *write;

    if (client < FIRST_WRITER) {
        return false;
    }
    write = &g_array_index(run->writes, Write, client - FIRST_WRITER);
    for (size_t at = 0; at + 1 < bytes.size; at++) {
        bool one = bytes.data[at] == ':' && bytes.data[at + 1] == '1';

        if (at > 0 && bytes.data[at - 1] != '\n') {
            continue;
        }
        if (write->answered) {
            write->replicated = one;
        } else if (one) {
            write->acked_at = box->now_ns;
        } else if (run->strikes[0].fault == NULL && bytes.data[at + 1] != 'M') {
            wrong(run, "a client got %.*s", (int)bytes.size, (const char *)bytes.data);
        }
        write->answered = true;
    }
    return true;
}

/* To each primary that takes itself for the owner. */
static void
write_tag(Run *run, char tag)
{
    for (size_t i = 0; i < run->box->count; i++) {
        Write write = {.node = i, .tag = tag};
        uint64_t client = FIRST_WRITER + run->writes->len;
        char line[64];

        if (!runs(run->box, i) || !owns(run->box, i, tag) ||
            box_view(run->box, i).role != ORR_ROLE_PRIMARY) {
            continue;
        }
        snprintf(line, sizeof line, "INCR {%c}%u\r\nWAIT %zu 50\r\n", tag, run->writes->len,
                 run->subject->replicas);
        g_array_append_val(run->writes, write);
        (void)box_event(run->box, i,
                        &(OrrEvent){.type = ORR_EVENT_LINK,
                                    .link = {.state = ORR_LINK_CLIENT_UP, .client = client}});
        (void)box_event(
            run->box, i,
            &(OrrEvent){.type = ORR_EVENT_REQUEST,
                        .request = {.client = client, .bytes = orr_bytes_of_string(line)}});
    }
}

/* The outcome */

static bool
moves_nothing(Box *box)
{
    for (size_t i = 0; i < box->count; i++) {
        OrrRangeTotals totals =
            runs(box, i) ? orr_node_range_totals(box->nodes[i].node) : (OrrRangeTotals){0};

        if (totals.exports_running + totals.imports_running > 0) {
            return false;
        }
    }
    return true;
}

static bool
is_at_rest(Box *box)
{
    for (size_t i = 0; i < box->count; i++) {
        int primary = fault_primary(box, i);

        if (!runs(box, i) || primary < 0 || box_view(box, i).failed_count > 0 ||
            box_view(box, i).slots_digest != box_view(box, 0).slots_digest ||
            (primary != (int)i &&
             (!box_view(box, i).link_up ||
              box_view(box, i).offset != box_view(box, (size_t)primary).offset))) {
            return false;
        }
    }
    for (const char *tag = FAULT_TAGS; *tag != '\0'; tag++) {
        if (box_owner(box, slot_of(*tag)) < 0) {
            return false;
        }
    }
    return moves_nothing(box);
}

bool
fault_await_rest(Box *box)
{
    for (OrrTime until = box->now_ns + PATIENCE; box->now_ns < until;) {
        box_run(box, 50 * MS);
        if (is_at_rest(box)) {
            return true;
        }
    }
    return false;
}

static bool
may_be_lost(const Run *run, const Write *write)
{
    const OrrSettings *settings = &run->subject->settings;

    for (size_t i = 0; i < G_N_ELEMENTS(run->strikes); i++) {
        const Strike *strike = &run->strikes[i];
        unsigned shard = 0;

        for (size_t k = write->node % run->shards; k < run->box->count; k += run->shards) {
            shard |= 1u << k;
        }
        if (strike->at == 0 || (strike->nodes & shard) == 0 ||
            write->acked_at < run->strikes[0].at - 1100 * MS) {
            continue;
        }
        if (strike->fault->kind == POWER_CUT &&
            settings->appendfsync != ORR_APPENDFSYNC_ALWAYS && write->acked_at <= strike->at &&
            ((strike->nodes & shard) == shard || run->strikes[1].at != 0)) {
            return true;
        }
        if (run->subject->replicas > 0 && !write->replicated &&
            strikes_node(strike, write->node) && strike->fault->kind != FAIL_OVER) {
            return true;
        }
    }
    return write->acked_at == 0;
}

static void
check_keys(Run *run)
{
    Box *box = run->box;
    size_t found = 0;
    size_t shown = 0;
    size_t stored = 0;

    for (guint i = 0; i < run->writes->len; i++) {
        const Write *write = &g_array_index(run->writes, Write, i);
        const OrrNode *owner = box->nodes[box_owner(box, slot_of(write->tag))].node;
        char key[32];
        OrrValue value;

        snprintf(key, sizeof key, "{%c}%u", write->tag, i);
        if (orr_keyspace_get(orr_node_keyspace(owner), slot_of(write->tag),
                             orr_bytes_of_string(key), ORR_ANY_TIME, &value) == ORR_OK) {
            found += orr_bytes_equal(value.value, orr_bytes_of_string("1"));
        } else if (!may_be_lost(run, write)) {
            wrong(run, "%s is lost, which node %zu acknowledged at %.4f s", key,
                  write->node + 1, (double)write->acked_at / 1e9);
        }
    }
    for (size_t i = 0; i < box->count; i++) {
        const OrrKeyspace *keys = orr_node_keyspace(box->nodes[i].node);

        shown += orr_keyspace_count(keys);
        for (const char *tag = FAULT_TAGS; *tag != '\0'; tag++) {
            stored += orr_keyspace_count_slot(keys, slot_of(*tag));
        }
        if (orr_keyspace_digest(keys) !=
            orr_keyspace_digest(orr_node_keyspace(box->nodes[fault_primary(box, i)].node))) {
            wrong(run, "node %zu differs from its primary", i + 1);
        }
    }
    if (shown != found * (1 + run->subject->replicas) || stored != shown) {
        wrong(run, "the owners have %zu keys; all nodes show %zu and store %zu", found, shown,
              stored);
    }
}

static void
check_outcome(Run *run)
{
    if (!fault_await_rest(run->box)) {
        wrong(run, "the cluster does not come to rest");
    } else {
        check_keys(run);
    }
}

/* Cases */

static void
boot(Run *run)
{
    Box *box = box_new(run->shards, run->subject->replicas, &run->subject->settings);

    for (size_t i = 0; i < run->shards; i++) {
        OrrSlotRange *range = (OrrSlotRange *)(uintptr_t)box->nodes[i].config.slots;

        *range = (OrrSlotRange){(uint16_t)(ORR_SLOT_COUNT * i / 3),
                                (uint16_t)(ORR_SLOT_COUNT * (i + 1) / 3 - 1)};
        box->nodes[i].config.slot_range_count = i < 3;
    }
    run->box = box;
    box->context = run;
    box->on_reply = on_reply;
    box_boot_all(box);
    box_run(box, run->subject->settings.node_timeout_ns);
    for (size_t i = 0; i < OLD_KEYS * TAG_COUNT; i++) {
        write_tag(run, FAULT_TAGS[i % TAG_COUNT]);
    }
    box_run(box, 2 * ORR_NS_PER_S);
    g_string_truncate(box->traces, 0);
    box->on_frame = on_frame;
}

/* The cluster must not need a killed node to come back, if a replica can take its place. */
static void
check_without_victim(Run *run, const Strike *strike)
{
    if ((strike->fault->kind != KILL && strike->fault->kind != MUTE) ||
        run->box->now_ns < strike->until || run->subject->replicas == 0 ||
        __builtin_popcount(strike->nodes) != 1 || run->strikes[1].at != 0) {
        return;
    }
    for (const char *tag = FAULT_TAGS; *tag != '\0'; tag++) {
        if (box_owner(run->box, slot_of(*tag)) < 0) {
            wrong(run, "slot %u is not served while one node is down", slot_of(*tag));
        }
    }
}

/* Clients write often while messages flow, and now and then while nodes wait. */
static void
operate(Run *run)
{
    Box *box = run->box;
    OrrTime healed_at = box->now_ns;
    OrrTime write_at = 0;
    OrrTime busy_until = box->now_ns + 40 * MS;

    run->subject->start(box);
    for (size_t turn = 0; run->wrong == NULL;) {
        bool busy = box->now_ns < busy_until;

        box_run(box, busy ? 1900 * ORR_NS_PER_US : 19 * MS);
        if (busy || box->now_ns >= write_at) {
            write_tag(run, FAULT_TAGS[turn++ % 2]);
            if (turn % 4 == 0) {
                write_tag(run, FAULT_TAGS[2 + turn / 4 % 2]);
            }
            write_at = box->now_ns + 150 * MS;
            check_always(run);
        }
        for (size_t i = 0; i < G_N_ELEMENTS(run->strikes); i++) {
            if (run->strikes[i].until != 0) {
                busy_until = MAX(busy_until, run->strikes[i].at + 20 * MS);
                healed_at = box->now_ns;
                check_without_victim(run, &run->strikes[i]);
                continue_fault(box, &run->strikes[i]);
            }
        }
        if (box->now_ns - healed_at > PATIENCE) {
            wrong(run, "the operation is not over 30 s after the last fault");
        } else if (box->now_ns > MAX(healed_at, busy_until) && moves_nothing(box) &&
                   (run->subject->is_over == NULL || run->subject->is_over(box))) {
            return;
        }
    }
}

static void
print_failure(const Run *run, size_t number)
{
    printf("%s, case %zu: %s\n", run->subject->name, number, run->wrong);
    for (size_t i = 0; i < G_N_ELEMENTS(run->strikes) && run->strikes[i].at != 0; i++) {
        const Strike *strike = &run->strikes[i];

        printf("    at message %zu (%s): %s", strike->message, orr_message_name(strike->type),
               KIND_NAMES[strike->fault->kind]);
        for (size_t k = 0; k < run->box->count; k++) {
            if (strikes_node(strike, k)) {
                printf(" n%zu", k + 1);
            }
        }
        printf("\n");
    }
}

/* True if the case holds. */
static bool
run_case(Run *run, size_t number, bool traced)
{
    bool holds;

    run->shards = 3 + run->subject->empty;
    run->writes = g_array_new(false, false, sizeof(Write));
    boot(run);
    operate(run);
    run->box->on_frame = NULL;
    check_outcome(run);
    if (run->wrong == NULL && run->subject->finish != NULL) {
        run->wrong = g_strdup(run->subject->finish(run->box, number > 0));
        check_outcome(run);
    }
    if (traced) {
        fputs(run->box->traces->str, stdout);
    }
    holds = run->wrong == NULL;
    if (!holds) {
        print_failure(run, number);
    }
    g_free(run->wrong);
    g_array_unref(run->writes);
    box_free(run->box);
    return holds;
}

FaultCount
fault_enumerate(const FaultSubject *subject, const FaultOptions *options)
{
    size_t faults = G_N_ELEMENTS(FAULTS) - (subject->replicas > 0 ? 0 : FAULTS_OF_REPLICAS);
    Run plain = {.subject = subject};
    FaultCount count = {.cases = 1, .failures = !run_case(&plain, 0, false)};

    count.messages = plain.messages;
    for (size_t i = 0;
         i < count.messages * faults && !(options->expects_failure && count.failures > 0);
         i++) {
        Run run = {.subject = subject,
                   .strikes = {{.fault = &FAULTS[i % faults], .message = i / faults + 1}}};
        OrrRng rng = orr_rng_new(options->second_seed << 32 | i);

        if (options->only != 0 ? options->only != i + 1
                               : (i / faults + i % faults) % MAX(options->stride, 1) != 0) {
            continue;
        }
        if (options->fault != NULL &&
            !g_str_has_prefix(KIND_NAMES[run.strikes[0].fault->kind], options->fault)) {
            continue;
        }
        if (options->second_seed != 0) {
            run.strikes[1].fault = &FAULTS[orr_rng_below(&rng, faults)];
            run.strikes[1].message =
                run.strikes[0].message + 1 + orr_rng_below(&rng, SECOND_WITHIN);
        }
        count.cases++;
        count.failures += !run_case(&run, i + 1, options->only != 0);
    }
    if (!options->expects_failure) {
        printf("%s: %zu messages x %zu faults: %zu cases ran, %zu failed\n", subject->name,
               count.messages, faults, count.cases, count.failures);
    }
    return count;
}
