/* Each fault at each message of a move of slot ranges (fault_rig.h). After each case the move
 * is ordered again if it was rolled back, and must then succeed.
 *
 *     test_range_faults [--stride N] [--second SEED] [--case N] [--planted] [CLUSTER]
 */
#include "fault_rig.h"

#include <stdio.h>

#define SLOTS "3100 3200 3300 3300"
#define A_SLOT 3300

typedef struct Cluster {
    const char *name;
    size_t replicas;
    size_t target; /* 3: a shard without slots */
    OrrAppendFsync appendfsync;
    OrrVoters voters;
    bool imports;
    const char *slots;
} Cluster;

static const Cluster CLUSTERS[] = {
    {"replicas", 1, 1, ORR_APPENDFSYNC_EVERYSEC, ORR_VOTERS_PRIMARIES, false, SLOTS},
    {"no-replicas", 0, 1, ORR_APPENDFSYNC_EVERYSEC, ORR_VOTERS_PRIMARIES, true, SLOTS},
    {"all-vote", 1, 1, ORR_APPENDFSYNC_EVERYSEC, ORR_VOTERS_ALL, false, SLOTS},
    {"empty-target", 1, 3, ORR_APPENDFSYNC_EVERYSEC, ORR_VOTERS_PRIMARIES, false, SLOTS},
    {"always", 1, 1, ORR_APPENDFSYNC_ALWAYS, ORR_VOTERS_PRIMARIES, true, SLOTS},
    {"all-slots", 1, 3, ORR_APPENDFSYNC_EVERYSEC, ORR_VOTERS_PRIMARIES, false, "0 5460"},
};

static const Cluster *cluster;
static size_t rolled_back;

static void
start(Box *box)
{
    size_t target = (size_t)fault_primary(box, cluster->target);
    char id[ORR_ID_HEX_SIZE + 1];
    char line[160];

    box->nodes[target].disk_ns = cluster->replicas == 0 ? 5 * ORR_NS_PER_MS : 0;
    orr_id_format(&box->nodes[target].config.id, id);
    snprintf(line, sizeof line, "CLUSTER MIGRATESLOTS SLOTSRANGE %s NODE %s", cluster->slots,
             id);
    if (cluster->imports) {
        snprintf(line, sizeof line, "CLUSTER MIGRATION IMPORT %s", cluster->slots);
        (void)box_command(box, target, line);
    } else {
        (void)box_command(box, (size_t)fault_primary(box, 0), line);
    }
}

static bool
counts(OrrMessageType type)
{
    return (type >= ORR_MESSAGE_RANGE_REQUEST && type <= ORR_MESSAGE_RANGE_DONE) ||
           type == ORR_MESSAGE_MOVE_OPEN || type == ORR_MESSAGE_MOVE_OPEN_ACK;
}

static bool
has_moved(Box *box)
{
    return box_owner(box, A_SLOT) == fault_primary(box, cluster->target);
}

static const char *
finish(Box *box, bool faulty)
{
    if (box_owner(box, A_SLOT) != box_owner(box, 3100)) {
        return "only some of the slots have moved";
    }
    if (!has_moved(box) && faulty) {
        rolled_back++;
        box_run(box, ORR_NS_PER_S);
        start(box);
        (void)fault_await_rest(box);
    }
    return has_moved(box) ? NULL : "the slots do not move without a fault";
}

static FaultCount
enumerate(const Cluster *which, uint64_t planted, const FaultOptions *options)
{
    FaultSubject subject = {.name = which->name,
                            .settings = orr_settings_default(),
                            .replicas = which->replicas,
                            .empty = which->target == 3 || which->voters == ORR_VOTERS_ALL,
                            .sides = {0, which->target},
                            .start = start,
                            .counts = counts,
                            .finish = finish};

    subject.settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    subject.settings.appendfsync = which->appendfsync;
    subject.settings.voters = which->voters;
    subject.settings.planted = planted;
    cluster = which;
    return fault_enumerate(&subject, options);
}

/* The number of planted bugs that no case finds. */
static size_t
miss_plants(FaultOptions options)
{
    static const struct {
        unsigned bit;
        size_t cluster;
        const char *fault;
    } PLANTS[] = {{ORR_PLANT_BIT_RANGE_UNPAUSED, 0, "lose"},
                  {ORR_PLANT_BIT_STAGED_VISIBLE, 0, "lose"},
                  {ORR_PLANT_BIT_STAGED_DROPPED, 1, "restart"},
                  {ORR_PLANT_BIT_RANGE_UNBOUND, 2, "isolate"},
                  {ORR_PLANT_BIT_MOVED_UNREPLICATED, 1, "cut the power"}};
    size_t missed = 0;

    options.expects_failure = true;
    for (size_t i = 0; i < G_N_ELEMENTS(PLANTS); i++) {
        options.fault = PLANTS[i].fault;
        printf("planted bug %u: ", PLANTS[i].bit);
        if (enumerate(&CLUSTERS[PLANTS[i].cluster], UINT64_C(1) << PLANTS[i].bit, &options)
                .failures == 0) {
            printf("NOT FOUND\n");
            missed++;
        }
    }
    return missed;
}

int
main(int argc, char **argv)
{
    int stride = 1;
    int only = 0;
    int second = 0;
    gboolean planted = false;
    const GOptionEntry entries[] = {
        {"stride", 0, 0, G_OPTION_ARG_INT, &stride, "Run every N-th case", "N"},
        {"case", 0, 0, G_OPTION_ARG_INT, &only, "Run one case, and print its traces", "N"},
        {"second", 0, 0, G_OPTION_ARG_INT, &second, "Add a second fault to each case", "SEED"},
        {"planted", 0, 0, G_OPTION_ARG_NONE, &planted, "Check that planted bugs are found",
         NULL},
        {0}};
    g_autoptr(GOptionContext) parser = g_option_context_new("[CLUSTER]");
    FaultOptions options;
    FaultCount total = {0};

    g_option_context_add_main_entries(parser, entries, NULL);
    if (!g_option_context_parse(parser, &argc, &argv, NULL)) {
        fputs("test_range_faults: bad option; try --help\n", stderr);
        return 64;
    }
    options = (FaultOptions){
        .stride = (size_t)stride, .only = (size_t)only, .second_seed = (uint64_t)second};
    if (planted) {
        return miss_plants(options) > 0;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(CLUSTERS); i++) {
        if (argc < 2 || strcmp(argv[1], CLUSTERS[i].name) == 0) {
            FaultCount count = enumerate(&CLUSTERS[i], 0, &options);

            total.cases += count.cases;
            total.failures += count.failures;
        }
    }
    printf("%zu cases, %zu of them rolled back; %zu failed\n", total.cases, rolled_back,
           total.failures);
    return total.failures > 0 || total.cases == 0;
}
