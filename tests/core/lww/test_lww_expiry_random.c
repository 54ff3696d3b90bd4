/* Random histories follow the rules of docs/lww.md for expiry. The first argument is the number
 * of runs. */
#include "lww_expiry_rig.h"

static unsigned runs = 36;

#define KEYS 24u
#define STEPS 240u

/* The verdicts on the bits of a key follow from the times of the commands alone. */
typedef struct History {
    char key[8];
    unsigned count;      /* of bits */
    int64_t last_end_ms; /* the latest deadline that any member has set */
    uint64_t must_stay;  /* written after all deadlines, and deleted by nobody */
    uint64_t must_go;    /* deleted, or expired where nobody has changed the expiry since */
    uint64_t expiring;   /* seen by the writer of the last expiry */
    int64_t end_ms;      /* of that expiry */
    GString *told;
} History;

/* Increments of a member stay together, so an addition may save the earlier ones. */
static void
note_addition(History *history, uint64_t seen, int64_t now_ms)
{
    if (now_ms >= history->end_ms) {
        history->expiring &= ~seen;
    }
    history->must_stay |= (uint64_t)(now_ms >= history->last_end_ms) << history->count;
    history->count++;
}

static void
do_something(Rig *rig, History *history, Kind kind)
{
    unsigned at = (unsigned)orr_rng_below(&rig->rng, rig->count);
    uint64_t choice = orr_rng_below(&rig->rng, 10);
    int64_t in_ms = (int64_t)orr_rng_below(&rig->rng, 6) * 1010;
    int64_t now_ms = rig_now(&rig->members[at]).wall_ms;
    uint64_t seen = bits_at(rig, at, kind, history->key);

    g_string_append_printf(history->told, "\n  %" PRId64 ": %u sees %" PRIx64 ", ", now_ms, at,
                           seen);
    if (choice == 0) {
        g_string_append(history->told, "deletes");
        rig_set(rig, at, history->key, NULL);
        history->must_go |= seen;
        history->must_stay &= ~seen;
        history->expiring = now_ms < history->end_ms ? 0 : history->expiring;
    } else if (choice < 5 && seen != 0) {
        g_string_append_printf(history->told, "expires in %" PRId64, in_ms);
        expire(rig, at, kind, history->key, in_ms);
        history->end_ms = now_ms + in_ms;
        history->last_end_ms = MAX(history->last_end_ms, history->end_ms);
        history->must_stay = in_ms != 0 ? 0 : history->must_stay;
        history->expiring = in_ms != 0 ? seen : 0;
    } else if (history->count < BITS) {
        g_string_append_printf(history->told, "adds %x", 1u << history->count);
        add_bit(rig, at, kind, history->key, history->count);
        note_addition(history, kind == HASH ? 0 : seen, now_ms);
    }
}

static void
check_history(Rig *rig, History *history, Kind kind, uint64_t seed)
{
    uint64_t bits = bits_at(rig, 0, kind, history->key);
    uint64_t lost = history->must_stay & ~bits;
    uint64_t back = (history->must_go | history->expiring) & bits;
    bool equal = true;

    for (unsigned at = 1; at < rig->count; at++) {
        equal &= bits_at(rig, at, kind, history->key) == bits;
    }
    if (lost != 0 || back != 0 || !equal) {
        printf("seed %" PRIu64 ", %s of kind %d: lost %" PRIx64 ", back %" PRIx64 "%s\n", seed,
               history->key, kind, lost, back, history->told->str);
    }
    T_TRUE(lost == 0 && back == 0 && equal);
    g_string_free(history->told, TRUE);
}

/* Members write, renew and delete through cuts and restarts. In the end all show the same. No
 * write after the last deadline is lost, and no deleted or expired write is back. */
static void
test_random_histories_follow_the_rules(void)
{
    uint64_t first = t_seed(0);

    for (uint64_t seed = first; seed < first + runs; seed++) {
        History histories[KEYS] = {0};
        Rig rig;

        begin(&rig, 2 + (unsigned)(seed % 2), (Way)(seed % WAYS), seed);
        for (unsigned i = 0; i < KEYS; i++) {
            g_snprintf(histories[i].key, sizeof histories[i].key, "k%u", i);
            histories[i].told = g_string_new("");
        }
        for (unsigned step = 0; step < STEPS; step++) {
            uint64_t key = orr_rng_below(&rig.rng, KEYS);
            uint64_t fault = orr_rng_below(&rig.rng, 100);
            unsigned at = (unsigned)orr_rng_below(&rig.rng, rig.count);

            do_something(&rig, &histories[key], (Kind)(key % KINDS));
            rig_run(&rig, 150 * MS);
            if (fault < 3) {
                rig_cut(&rig, at, true);
            } else if (fault == 3) {
                rig_stop(&rig, at);
                rig_start(&rig, at);
            }
        }
        rig_cut(&rig, 0, false);
        rig_run(&rig, 25 * S);
        T_TRUE(rig_is_equal(&rig));
        for (unsigned i = 0; i < KEYS; i++) {
            check_history(&rig, &histories[i], (Kind)(i % KINDS), seed);
        }
        rig_clear(&rig);
    }
}

static const Test TESTS[] = {
    TEST(test_random_histories_follow_the_rules),
};

int
main(int argc, char **argv)
{
    runs = argc > 1 ? (unsigned)strtoul(argv[1], NULL, 10) : runs;
    return t_main("random expiry under lww", TESTS, G_N_ELEMENTS(TESTS));
}
