/* test_patterns.c - every way in which the links of a small cluster can be cut.
 *
 *     test_patterns SHAPE [two-way | one-way [HOW_MANY | these PATTERN...]]
 *
 * Each pair of nodes is connected or not (two-way), or each direction of it by itself
 * (one-way). A healthy cluster is cut in that way, at once and for good. Two nodes reach each
 * other where both directions work. Then
 *
 * - safe: at no time do two nodes serve a slot.
 * - steady: an owner that reaches a majority of the voters, itself among them if it votes,
 *   stays; nobody else becomes primary of its shard.
 * - served: a shard is served if its owner or one of its replicas reaches a majority of the
 *   voters, LIMIT after the cut or after the last change of an owner.
 * - no more: no shard changes hands more than once.
 *
 * Voters are all members, or the primaries. A successor has the vote of the owner that it
 * replaces, and may use it a node timeout later only. So there "served" goes by the primaries
 * as they are at the end, and "steady" by those before the cut. Clients write nothing, so all
 * replicas stay as good as they were.
 *
 * A pattern that breaks a rule is printed as a scenario, for `orrery run`.
 */
#include "box.h"

#include <stdio.h>
#include <stdlib.h>

#define NODES_MAX 5u
#define SHARDS_MAX 5u
#define WITNESS 9u
#define N ORR_NS_PER_S /* the node timeout */
#define LIMIT (5 * N / 2)
#define TICK (N / 20)
#define SHOWN_MAX 3u /* patterns that are printed whole */

typedef struct Shape {
    const char *name;
    size_t nodes;
    uint8_t shard_of[NODES_MAX]; /* the first node of a shard is its primary */
    size_t shards;
    OrrVoters voters;
    bool raft; /* the log chooses the voters */
} Shape;

static const Shape SHAPES[] = {
    {"4-primaries", 4, {0, 1, 2, 3}, 4, ORR_VOTERS_PRIMARIES, false},
    {"4-one-replica", 4, {0, 1, 2, 0}, 3, ORR_VOTERS_PRIMARIES, false},
    {"4-copies", 4, {0, 0, 0, 0}, 1, ORR_VOTERS_ALL, false},
    {"5-primaries", 5, {0, 1, 2, 3, 4}, 5, ORR_VOTERS_PRIMARIES, false},
    {"5-two-replicas", 5, {0, 1, 2, 0, 1}, 3, ORR_VOTERS_PRIMARIES, false},
    {"5-witness", 5, {0, 1, 0, 1, WITNESS}, 2, ORR_VOTERS_ALL, false},
    {"5-copies", 5, {0, 0, 0, 0, 0}, 1, ORR_VOTERS_ALL, false},
    {"raft-4-one-replica", 4, {0, 1, 2, 0}, 3, ORR_VOTERS_ALL, true},
    {"raft-4-copies", 4, {0, 0, 0, 0}, 1, ORR_VOTERS_ALL, true},
    {"raft-5-two-replicas", 5, {0, 1, 2, 0, 1}, 3, ORR_VOTERS_ALL, true},
    {"raft-5-witness", 5, {0, 1, 0, 1, WITNESS}, 2, ORR_VOTERS_ALL, true},
    {"raft-5-copies", 5, {0, 0, 0, 0, 0}, 1, ORR_VOTERS_ALL, true},
};

typedef struct Trial {
    const Shape *shape;
    Box *box;
    bool up[NODES_MAX][NODES_MAX];
    bool votes[NODES_MAX];     /* with raft, before the cut */
    size_t owners[SHARDS_MAX]; /* at the end */
    const char *failed;
    size_t shard; /* that failed */
} Trial;

static size_t
first_of(const Shape *shape, size_t shard)
{
    size_t node = 0;

    while (shape->shard_of[node] != shard) {
        node++;
    }
    return node;
}

static uint16_t
first_slot(const Shape *shape, size_t shard)
{
    return (uint16_t)(ORR_SLOT_COUNT * shard / shape->shards);
}

static Box *
make(const Shape *shape, uint64_t planted)
{
    OrrSettings settings = orr_settings_default();
    OrrId shards[SHARDS_MAX];
    Box *box;

    settings.node_timeout_ns = N;
    settings.voters = shape->voters;
    settings.coordination = shape->raft ? ORR_COORDINATION_RAFT : ORR_COORDINATION_EPOCH_VOTE;
    settings.planted = planted;
    box = box_new(shape->nodes, 0, &settings);
    for (size_t i = 0; i < shape->nodes; i++) {
        OrrNodeConfig *config = &box->nodes[i].config;
        OrrSlotRange *range = (OrrSlotRange *)(uintptr_t)config->slots;
        size_t shard = shape->shard_of[i];

        if (shard == WITNESS) {
            config->role = ORR_ROLE_WITNESS;
            config->slot_range_count = 0;
        } else if (first_of(shape, shard) == i) {
            shards[shard] = config->shard;
            range->first = first_slot(shape, shard);
            range->last = (uint16_t)(ORR_SLOT_COUNT * (shard + 1) / shape->shards - 1);
        } else {
            config->shard = shards[shard];
            config->role = ORR_ROLE_REPLICA;
            config->slot_range_count = 0;
        }
    }
    return box;
}

static void
fail(Trial *trial, const char *what, size_t shard)
{
    if (trial->failed == NULL) {
        trial->failed = what;
        trial->shard = shard;
    }
}

static bool
has_vote(const Trial *trial, const size_t *owners, size_t node)
{
    bool votes = trial->shape->voters == ORR_VOTERS_ALL;

    for (size_t shard = 0; shard < trial->shape->shards; shard++) {
        votes |= owners[shard] == node;
    }
    return trial->shape->raft ? trial->votes[node] : votes;
}

static bool
reaches_majority(const Trial *trial, const size_t *owners, size_t node)
{
    size_t voters = 0;
    size_t reached = 0;

    for (size_t i = 0; i < trial->shape->nodes; i++) {
        if (has_vote(trial, owners, i)) {
            voters++;
            reached += i == node || (trial->up[i][node] && trial->up[node][i]);
        }
    }
    return reached > voters / 2;
}

static void
check_one_owner(Trial *trial)
{
    for (size_t shard = 0; shard < trial->shape->shards; shard++) {
        if (box_owner(trial->box, first_slot(trial->shape, shard)) == -2) {
            fail(trial, "two nodes serve a slot", shard);
        }
    }
}

/* The primaries by the latest claims, whoever knows of them. */
static void
find_owners(Trial *trial)
{
    uint64_t epochs[SHARDS_MAX] = {0};

    for (size_t i = 0; i < trial->shape->nodes; i++) {
        OrrNodeView view = box_view(trial->box, i);
        size_t shard = trial->shape->shard_of[i];

        if (view.role == ORR_ROLE_PRIMARY && view.shard_epoch > epochs[shard]) {
            epochs[shard] = view.shard_epoch;
            trial->owners[shard] = i;
        }
    }
}

static size_t
promotions(const Trial *trial, size_t shard)
{
    g_autofree char *text =
        g_strdup_printf(" promoted shard %zu epoch", first_of(trial->shape, shard) + 1);
    size_t count = 0;

    for (const char *at = trial->box->traces->str; (at = strstr(at, text)) != NULL; at++) {
        count++;
    }
    return count;
}

/* The first shard that must be served, and is not; or as many as there are. */
static size_t
find_unserved(Trial *trial)
{
    find_owners(trial);
    for (size_t shard = 0; shard < trial->shape->shards; shard++) {
        bool must = false;

        for (size_t i = 0; i < trial->shape->nodes; i++) {
            must |=
                trial->shape->shard_of[i] == shard && reaches_majority(trial, trial->owners, i);
        }
        if (must && box_owner(trial->box, first_slot(trial->shape, shard)) < 0) {
            return shard;
        }
    }
    return trial->shape->shards;
}

static void
check_changes(Trial *trial)
{
    size_t before[SHARDS_MAX];

    for (size_t shard = 0; shard < trial->shape->shards; shard++) {
        before[shard] = first_of(trial->shape, shard);
    }
    for (size_t shard = 0; shard < trial->shape->shards; shard++) {
        size_t changes = promotions(trial, shard);

        if (changes > 0 && reaches_majority(trial, before, before[shard])) {
            fail(trial, "an owner that had its majority was replaced", shard);
        }
        if (changes > 1) {
            fail(trial, "more than one change of the owner", shard);
        }
    }
}

/* At least for LIMIT, and until all is served or it is too late for that. Where there are no
 * replicas all has happened when the leases have ended. */
static void
watch(Trial *trial)
{
    bool replicas = trial->shape->shards < trial->shape->nodes;
    OrrTime least = trial->box->now_ns + (replicas ? LIMIT : LIMIT / 2);
    OrrTime until = trial->box->now_ns + LIMIT;
    size_t changes = 0;
    size_t unserved = 0;

    while (trial->failed == NULL && trial->box->now_ns < until &&
           unserved < trial->shape->shards) {
        size_t changes_now = 0;

        box_run(trial->box, TICK);
        check_one_owner(trial);
        for (size_t shard = 0; shard < trial->shape->shards; shard++) {
            changes_now += promotions(trial, shard);
        }
        until = changes_now > changes ? trial->box->now_ns + LIMIT : until;
        changes = changes_now;
        unserved = trial->box->now_ns < least ? 0 : find_unserved(trial);
    }
    if (unserved < trial->shape->shards) {
        fail(trial, "nobody serves", unserved);
    }
}

/* What failed, or NULL. Bit n of `cuts` is the n-th pair, or the n-th direction. */
static void
run(Trial *trial, uint32_t cuts, bool one_way, uint64_t planted)
{
    size_t nodes = trial->shape->nodes;

    trial->box = make(trial->shape, planted);
    box_boot_all(trial->box);
    box_run(trial->box, trial->shape->raft ? N : N / 2);
    for (size_t i = 0; i < nodes; i++) {
        trial->votes[i] = box_view(trial->box, i).votes;
        for (size_t k = one_way ? 0 : i + 1; k < nodes; k++) {
            if (i == k) {
                continue;
            }
            trial->up[i][k] = (cuts & 1) == 0;
            trial->up[k][i] = one_way ? trial->up[k][i] : trial->up[i][k];
            if ((cuts & 1) != 0) {
                box_cut(trial->box, i, k, !one_way);
            }
            cuts >>= 1;
        }
    }
    watch(trial);
    check_changes(trial);
}

/* The pattern in the language of scenarios. */
static void
print_scenario(const Trial *trial, uint32_t cuts, bool one_way)
{
    const Shape *shape = trial->shape;
    const char *comma = "";

    printf("scenario: %s, %s %u\nversion: 1\nseed: 1\nrun: 20s\ncluster:\n  nodes: n1..n%zu\n",
           shape->name, one_way ? "one-way" : "two-way", cuts, shape->nodes);
    printf("  shards: {");
    for (size_t shard = 0; shard < shape->shards; shard++, comma = ", ") {
        printf("%s%c:", comma, (char)('a' + shard));
        for (size_t i = 0; i < shape->nodes; i++) {
            if (shape->shard_of[i] == shard) {
                printf(" n%zu", i + 1);
            }
        }
    }
    printf("}\n%s  voters: %s\n  settings: {node-timeout: 1s%s}\ntimeline:\n",
           shape->shard_of[shape->nodes - 1] == WITNESS ? "  witnesses: n5\n" : "",
           shape->voters == ORR_VOTERS_ALL ? "all" : "primaries",
           shape->raft ? ", coordination: raft" : "");
    for (size_t i = 0; i < shape->nodes; i++) {
        for (size_t k = 0; k < shape->nodes; k++) {
            if (i != k && !trial->up[i][k] && (trial->up[k][i] || i < k)) {
                printf("  - 5s: cut n%zu %s n%zu\n", i + 1, trial->up[k][i] ? "->" : "<->",
                       k + 1);
            }
        }
    }
    printf("always:\n  - at most one node serves writes of a slot\neventually:\n"
           "  - at 8s: slots of shard %c served # %s\n\n",
           (char)('a' + trial->shard), trial->failed);
}

static bool
holds(const Shape *shape, uint32_t cuts, bool one_way, uint64_t planted, bool print)
{
    Trial trial = {.shape = shape};

    run(&trial, cuts, one_way, planted);
    if (trial.failed != NULL && print) {
        print_scenario(&trial, cuts, one_way);
        if (getenv("BOX_TRACE") != NULL) {
            fputs(trial.box->traces->str, stdout);
        }
    }
    box_free(trial.box);
    return trial.failed == NULL;
}

static size_t
try_all(const Shape *shape, bool one_way, uint32_t sample, uint64_t planted, bool print)
{
    uint32_t links = (uint32_t)(shape->nodes * (shape->nodes - 1) / (one_way ? 1 : 2));
    uint32_t count = sample == 0 ? 1u << links : MIN(sample, 1u << links);
    OrrRng rng = orr_rng_new(count);
    size_t failed = 0;

    for (uint32_t i = 0; i < count; i++) {
        uint32_t cuts = count == 1u << links ? i : (uint32_t)orr_rng_below(&rng, 1u << links);

        if (!holds(shape, cuts, one_way, planted, print && failed < SHOWN_MAX)) {
            failed++;
            if (print) {
                printf("failed: %u\n", cuts);
            }
        }
    }
    if (print) {
        printf("%s: %u of %u %s link patterns, %zu failed\n", shape->name, count, 1u << links,
               one_way ? "one-way" : "two-way", failed);
    }
    return failed;
}

/* Where an owner that somebody hears is never replaced, the rules are seen broken. */
static bool
catches_planted_bug(const Shape *shape)
{
#ifdef ORR_PLANTED_BUGS
    if (shape->nodes == 4 && shape->shards < shape->nodes && !shape->raft) {
        size_t failed =
            try_all(shape, false, 0, UINT64_C(1) << ORR_PLANT_BIT_HEARD_IS_WELL, false);

        printf("%s: %zu failed with heard-is-well planted\n", shape->name, failed);
        return failed > 0;
    }
#endif
    (void)shape;
    return true;
}

int
main(int argc, char **argv)
{
    bool one_way = argc > 2 && strcmp(argv[2], "one-way") == 0;
    uint32_t sample = argc > 3 ? (uint32_t)strtoul(argv[3], NULL, 10) : 0;
    size_t failed = 0;
    bool is_list = argc > 4 && strcmp(argv[3], "these") == 0;
    size_t found = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(SHAPES) && argc > 1; i++) {
        if (strcmp(argv[1], SHAPES[i].name) == 0 || strcmp(argv[1], "all") == 0) {
            for (int word = 4; is_list && word < argc; word++) {
                failed += !holds(&SHAPES[i], (uint32_t)strtoul(argv[word], NULL, 10), one_way,
                                 0, true);
            }
            failed += is_list ? 0 : try_all(&SHAPES[i], one_way, sample, 0, true);
            failed += !one_way && !catches_planted_bug(&SHAPES[i]);
            found++;
        }
    }
    if (found == 0) {
        fprintf(stderr, "usage: test_patterns SHAPE|all [two-way | one-way [HOW_MANY | these "
                        "PATTERN...]]\n");
        return 64;
    }
    return failed == 0 ? 0 : 1;
}
