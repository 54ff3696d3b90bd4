#include "check.h"
#include "popularity.h"
#include "report.h"
#include "study.h"

#include <math.h>

/* A study of synthetic keys with the changes add:1, remove:1, reweigh:1 and remove:25%. */
typedef struct Rig {
    SimStudy study;
    SimKeyset *keys;
    OrrBytes *key_bytes;
    SimChange changes[4];
    SimFigures *figures;
    SimCase cases[ORR_PLACEMENT_ALGORITHM_COUNT];
    size_t count;
} Rig;

static void
rig_add(Rig *rig, const char *algorithm, size_t nodes, double zipf)
{
    const OrrPlacementInfo *info =
        orr_placement_algorithm_named(orr_bytes_of_string(algorithm));
    SimCase *one = &rig->cases[rig->count++];

    T_REQUIRE(info != NULL);
    one->info = info;
    one->options = orr_placement_options(info->algorithm);
    one->nodes = nodes;
    one->zipf = zipf;
}

static Rig
rig_of(const char *keys, size_t seeds, size_t change_seeds)
{
    static const char *const changes[] = {"add:1", "remove:1", "reweigh:1", "remove:25%"};
    Rig rig = {.study = {.seeds = seeds, .change_seeds = change_seeds, .seed = t_seed(1)}};

    sim_stats_begin();
    rig.keys = sim_keyset_load(keys, rig.study.seed, NULL);
    T_REQUIRE(rig.keys != NULL);
    rig.key_bytes = g_new(OrrBytes, rig.keys->count);
    for (size_t i = 0; i < rig.keys->count; i++) {
        rig.key_bytes[i] = sim_keyset_key(rig.keys, i);
    }
    for (size_t i = 0; i < 4; i++) {
        T_REQUIRE(sim_change_parse(changes[i], &rig.changes[i], NULL));
    }
    rig.study.keys = rig.keys;
    rig.study.key_bytes = rig.key_bytes;
    return rig;
}

static void
rig_run(Rig *rig, unsigned jobs)
{
    rig->study.changes = rig->changes;
    rig->study.change_count = rig->study.change_seeds > 0 ? 4 : 0;
    rig->figures = sim_study_run(&rig->study, rig->cases, rig->count, jobs, NULL, NULL);
    for (size_t i = 0; i < rig->count; i++) {
        T_REQUIRE(rig->figures[i].refusal == NULL);
    }
}

static void
rig_clear(Rig *rig)
{
    sim_study_free(rig->figures, rig->count, rig->study.seeds);
    sim_keyset_free(rig->keys);
    g_free(rig->key_bytes);
}

static bool
agrees(const SimSummary *summary, double law)
{
    double half = (summary->high - summary->low) / 2;
    bool fine = fabs(summary->mean - law) <= 1.7 * half;

    if (!fine) {
        printf("measured %.5f +- %.5f, law %.5f\n", summary->mean, half, law);
    }
    return fine;
}

/* Rings spread as the closed forms say: 7.5 % for 10 nodes of 160 points, 0.707 of that where
 * the nearest point owns; and the keys add their own noise to it. */
static void
test_rings_agree_with_their_closed_form(void)
{
    Rig rig = rig_of("20000", 40, 0);

    rig_add(&rig, "ring", 10, 0);
    rig_add(&rig, "ring-nearest", 10, 0);
    rig_add(&rig, "ketama-libketama", 10, 0);
    rig_run(&rig, 2);

    T_TRUE(agrees(&rig.figures[0].exact.cv_rms, 0.0750));
    T_TRUE(agrees(&rig.figures[1].exact.cv_rms, 0.0530));
    T_TRUE(agrees(&rig.figures[2].exact.cv_rms, 0.0750));
    for (size_t i = 0; i < rig.count; i++) {
        T_TRUE(agrees(&rig.figures[i].keys.cv_rms, rig.figures[i].keys.law));
        T_TRUE(rig.figures[i].keys.law > rig.figures[i].exact.law);
    }
    T_TRUE(fabs(rig.figures[0].keys.max.mean - 1.125) < 0.02);
    rig_clear(&rig);
}

/* Shares of rings follow Beta(V, (n-1)V), and no other V. */
static void
test_rings_follow_the_beta_law(void)
{
    Rig rig = rig_of("1000", 40, 0);

    rig_add(&rig, "ring", 20, 0);
    rig_add(&rig, "ketama-hashring", 20, 0);
    rig_run(&rig, 2);

    T_TRUE(rig.figures[0].ks_p > 0.001);
    T_TRUE(rig.figures[1].ks_p > 0.001);
    rig_clear(&rig);
}

/* Algorithms that are exact in their hash spread as dice would, neither worse nor better. */
static void
test_hash_exact_algorithms_are_dice(void)
{
    size_t rows = 0;
    const OrrPlacementInfo *row = orr_placement_algorithms(&rows);
    Rig rig = rig_of("20000", 20, 0);

    for (size_t i = 0; i < rows; i++) {
        if (row[i].hash_exact) {
            rig_add(&rig, row[i].name, 10, 0);
        }
    }
    rig_run(&rig, 2);

    T_TRUE(rig.count >= 4);
    for (size_t i = 0; i < rig.count; i++) {
        const SimFigures *one = &rig.figures[i];

        if (one->chi2_p < 0.001 || one->chi2_p > 0.999) {
            printf("%s: p = %g\n", one->situation.info->name, one->chi2_p);
            T_TRUE(false);
        }
        T_TRUE(agrees(&one->keys.cv_rms, sqrt(9.0 / 20000)));
    }
    rig_clear(&rig);
}

/* What an algorithm claims of itself holds: a minimal one moves nothing for nothing, and one
 * that recovers has every key back after a change was undone, several removals in the opposite
 * order. */
static void
test_claims_of_algorithms_hold(void)
{
    size_t rows = 0;
    const OrrPlacementInfo *row = orr_placement_algorithms(&rows);
    Rig rig = rig_of("5000", 4, 4);

    for (size_t i = 0; i < rows; i++) {
        rig_add(&rig, row[i].name, 12, 0);
    }
    rig_run(&rig, 2);

    for (size_t i = 0; i < rig.count; i++) {
        for (size_t change = 0; change < 4; change++) {
            const SimMoves *moves = &rig.figures[i].moves[change];
            /* who is full passes keys on: a change there ripples */
            bool fine = (!row[i].minimal || row[i].loaded || !(moves->wasted > 0)) &&
                        (!row[i].recovers || !(moves->lost > 0));

            if (!fine) {
                printf("%s, %s: wasted %g, lost %g\n", row[i].name, rig.changes[change].text,
                       moves->wasted, moves->lost);
                T_TRUE(false);
            }
        }
        T_TRUE(isnan(rig.figures[i].moves[2].moved) == !row[i].weighted);
    }
    rig_clear(&rig);
}

/* Modulo is the bad example, and the measurement says so: one node more moves most keys. */
static void
test_modulo_moves_nearly_everything(void)
{
    Rig rig = rig_of("20000", 2, 2);

    rig_add(&rig, "modulo", 10, 0);
    rig_add(&rig, "jump", 10, 0);
    rig_run(&rig, 1);

    T_TRUE(fabs(rig.figures[0].moves[0].moved - 10.0 / 11) < 0.02);
    T_TRUE(fabs(rig.figures[1].moves[0].moved - 1.0 / 11) < 0.02);
    T_TRUE(fabs(rig.figures[0].moves[0].optimum - 1.0 / 11) < 1e-9);
    rig_clear(&rig);
}

/* Zipf 0.99 over a million keys: the fullest of 10 nodes has 1.6 times its due, of 100 nodes
 * 7.4 times, and the spread is what the sum of squares says. */
static void
test_zipf_load_agrees_with_the_closed_form(void)
{
    Rig rig = rig_of("1000000", 6, 0);

    rig_add(&rig, "jump", 10, 0.99);
    rig_add(&rig, "jump", 100, 0.99);
    rig_run(&rig, 2);

    T_TRUE(fabs(rig.figures[0].load.max.mean - 1.6) < 0.15);
    T_TRUE(fabs(rig.figures[1].load.max.mean - 7.4) < 0.3);
    T_TRUE(agrees(&rig.figures[0].load.cv_rms, sqrt(9 * rig.figures[0].squares)));
    T_TRUE(agrees(&rig.figures[1].load.cv_rms, sqrt(99 * rig.figures[1].squares)));
    rig_clear(&rig);
}

/* Bounded load keeps its promise: nobody has more than 1.25 times its due of the requests. */
static void
test_bounded_load_is_bounded(void)
{
    Rig rig = rig_of("20000", 4, 0);

    rig_add(&rig, "ring-bounded", 20, 0.99);
    rig_add(&rig, "ring", 20, 0.99);
    rig_run(&rig, 2);

    T_TRUE(rig.figures[0].load.max.most < 1.2501);
    T_TRUE(rig.figures[1].load.max.mean > 1.5);
    rig_clear(&rig);
}

static char *
csv_of(unsigned jobs)
{
    Rig rig = rig_of("3000", 6, 2);
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    rig_add(&rig, "ring", 7, 0.5);
    rig_add(&rig, "anchor", 7, 0.5);
    rig_add(&rig, "ring-bounded", 7, 0.5);
    rig_run(&rig, jobs);
    sim_report_csv(&rig.study, rig.figures, rig.count, out);
    fclose(out);
    rig_clear(&rig);
    return text;
}

/* The figures do not depend on how many threads there were. */
static void
test_figures_do_not_depend_on_threads(void)
{
    char *alone = csv_of(1);
    char *many = csv_of(4);

    T_STR_EQ(many, alone);
    free(alone);
    free(many);
}

/* The sampler draws each key as often as its share says. */
static void
test_sampler_draws_by_share(void)
{
    OrrRng rng = orr_rng_new(t_seed(4));
    g_autoptr(SimKeyset) keys = sim_keyset_load("50", 1, NULL);
    g_autoptr(SimPopularity) ranked = sim_popularity_new(keys, 1.2);
    g_autoptr(SimPopularity) popularity = sim_popularity_shuffled(ranked, &rng);
    double drawn[50] = {0};
    SimSpread spread;

    sim_popularity_prepare_sampler(popularity);
    for (size_t i = 0; i < 200000; i += SIM_DRAW_BATCH) {
        size_t batch[SIM_DRAW_BATCH];

        sim_popularity_draw(popularity, &rng, batch);
        for (size_t k = 0; k < SIM_DRAW_BATCH; k++) {
            drawn[batch[k]] += 1;
        }
    }
    spread = sim_stats_spread(drawn, popularity->shares, 50);

    T_TRUE(sim_stats_chi2_p(spread.chi2, 49) > 0.001);
}

/* Changes read as they are written; anything else is refused with what is wrong. */
static void
test_changes_are_read(void)
{
    static const char *const wrong[] = {
        "",        "add",       "add:",        "add:0",      "add:1.5",     "grow:1",
        "add:1x2", "remove:0%", "remove:101%", "reweigh:1x", "reweigh:1x0", "add:1%%"};
    SimChange change;

    T_REQUIRE(sim_change_parse("remove:10%", &change, NULL));
    T_TRUE(change.kind == SIM_CHANGE_REMOVE && change.percent);
    T_EQ(sim_change_count(&change, 25), 3);
    T_EQ(sim_change_count(&change, 4), 1);
    T_REQUIRE(sim_change_parse("reweigh:2x0.5", &change, NULL));
    T_TRUE(change.kind == SIM_CHANGE_REWEIGH && change.factor == 0.5);
    T_EQ(sim_change_count(&change, 100), 2);
    for (size_t i = 0; i < G_N_ELEMENTS(wrong); i++) {
        g_autoptr(GError) error = NULL;

        if (sim_change_parse(wrong[i], &change, &error)) {
            printf("'%s' was taken\n", wrong[i]);
            T_TRUE(false);
        }
        T_TRUE(error != NULL);
    }
}

static const Test TESTS[] = {
    TEST(test_rings_agree_with_their_closed_form),
    TEST(test_rings_follow_the_beta_law),
    TEST(test_hash_exact_algorithms_are_dice),
    TEST(test_claims_of_algorithms_hold),
    TEST(test_modulo_moves_nearly_everything),
    TEST(test_zipf_load_agrees_with_the_closed_form),
    TEST(test_bounded_load_is_bounded),
    TEST(test_figures_do_not_depend_on_threads),
    TEST(test_sampler_draws_by_share),
    TEST(test_changes_are_read),
};

T_MAIN("balance", TESTS)
