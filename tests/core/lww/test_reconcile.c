#include "check.h"

#include "lww/messages.h"
#include "reconcile_rig.h"

#define KEYS 1000000u
#define FEW_KEYS 100000u

static Keys many;
static Keys few;

/* The result names exactly the keys that differ, and says which member has them. */
static void
check_differences(const Side *a, const Side *b, size_t expected)
{
    size_t count;
    const OrrDifference *differences = orr_reconcile_differences(a->reconcile, &count);
    size_t right = 0;

    for (size_t i = 0; i < count; i++) {
        uint16_t slot = orr_reconcile_slot(differences[i].hash);

        for (size_t key = a->keys->start[slot]; key < a->keys->start[slot + 1]; key++) {
            right += a->keys->hashes[key] == differences[i].hash &&
                     a->versions[key] != b->versions[key] &&
                     differences[i].ours == (a->versions[key] != 0) &&
                     differences[i].theirs == (b->versions[key] != 0);
        }
    }
    T_EQ(count, expected);
    T_EQ(right, expected);
}

/* Two members find their different keys among a million, whichever of them asks, with at most
 * 4 kB and 100 bytes for each, in three round trips. */
static void
test_reconcile_costs_what_differs(void)
{
    static const size_t counts[] = {0, 1, 10, 100, 1000, 10000};
    OrrRng rng = orr_rng_new(t_seed(2024));
    Side a;
    Side b;
    size_t before = 0;

    side_fill(&a, &many, RIG_SECRET);
    side_fill(&b, &many, RIG_SECRET);
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        Side *asker = i % 2 == 0 ? &a : &b;
        Cost cost;

        sides_differ(&a, &b, counts[i] - before, &rng);
        before = counts[i];
        T_EQ(sides_compare(asker, asker == &a ? &b : &a, &cost), ORR_OK);
        check_differences(asker, asker == &a ? &b : &a, counts[i]);
        T_TRUE(cost.bytes <= 4096 + 100 * counts[i]);
        T_TRUE(cost.requests <= 3);
        printf("%zu differences: %zu bytes, %u requests\n", counts[i], cost.bytes,
               cost.requests);
    }
    side_clear(&a);
    side_clear(&b);
}

/* Small numbers of differences are found, too, again and again. */
static void
test_reconcile_finds_any_few(void)
{
    OrrRng rng = orr_rng_new(t_seed(7));
    Side a;
    Side b;
    unsigned wrong = 0;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    for (size_t i = 1; i <= 50; i++) {
        Cost cost;
        size_t count;

        sides_differ(&a, &b, 1, &rng);
        wrong += sides_compare(&a, &b, &cost) != ORR_OK || cost.bytes > 4096 + 100 * i;
        (void)orr_reconcile_differences(a.reconcile, &count);
        wrong += count != i;
    }

    T_EQ(wrong, 0);
    side_clear(&a);
    side_clear(&b);
}

/* Changes that cancel each other out in a plain sum or XOR are found. */
static void
test_reconcile_notices_what_cancels_out(void)
{
    Side a;
    Side b;
    Cost cost;
    size_t key = few.start[100];
    size_t other = few.start[200];

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    T_REQUIRE(few.start[101] - key >= 2 && few.start[201] - other >= 2);
    side_set(&a, key, 5); /* versions exchanged */
    side_set(&a, key + 1, 6);
    side_set(&b, key, 6);
    side_set(&b, key + 1, 5);
    side_set(&b, other, 0); /* two with the same version are gone */
    side_set(&b, other + 1, 0);

    T_EQ(sides_compare(&a, &b, &cost), ORR_OK);
    check_differences(&a, &b, 4);
    side_clear(&a);
    side_clear(&b);
}

/* A slot with all the differences costs no more than many slots with one each. */
static void
test_reconcile_finds_a_lost_slot(void)
{
    Side a;
    Side b;
    Cost cost;
    size_t lost = many.start[8] - many.start[5];

    side_fill(&a, &many, RIG_SECRET);
    side_fill(&b, &many, RIG_SECRET);
    for (size_t key = many.start[5]; key < many.start[8]; key++) {
        side_set(&b, key, 0);
    }

    T_EQ(sides_compare(&a, &b, &cost), ORR_OK);
    check_differences(&a, &b, lost);
    T_TRUE(cost.bytes <= 4096 + 100 * lost);
    T_TRUE(orr_reconcile_has_slot(a.reconcile, 5) && !orr_reconcile_has_slot(a.reconcile, 8));
    side_clear(&a);
    side_clear(&b);
}

/* With too many differences the members are told to exchange whole slots. */
static void
test_reconcile_falls_back_to_slots(void)
{
    OrrRng rng = orr_rng_new(t_seed(3));
    Side a;
    Side b;
    Cost cost;
    size_t count;
    unsigned missed = 0;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    sides_differ(&a, &b, 60000, &rng);

    T_EQ(sides_compare(&a, &b, &cost), ORR_FULL);
    (void)orr_reconcile_differences(a.reconcile, &count);
    T_EQ(count, 0);
    for (size_t key = 0; key < few.count; key++) {
        missed += a.versions[key] != b.versions[key] &&
                  !orr_reconcile_has_slot(a.reconcile, orr_reconcile_slot(few.hashes[key]));
    }
    T_EQ(missed, 0);
    side_clear(&a);
    side_clear(&b);
}

/* Members with different secrets refuse each other's messages. */
static void
test_reconcile_refuses_another_secret(void)
{
    static const uint64_t other[2] = {1, 2};
    Side a;
    Side b;
    Cost cost;
    OrrBytes reply;
    OrrBytes request;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, other);

    T_EQ(sides_compare(&a, &b, &cost), ORR_MALFORMED);
    request = orr_reconcile_start(b.reconcile);
    T_EQ(orr_reconcile_answer(b.reconcile, request, &reply), ORR_OK);
    T_EQ(orr_reconcile_step(a.reconcile, reply, &request), ORR_MALFORMED);
    side_clear(&a);
    side_clear(&b);
}

/* Returns a copy of the bytes in memory of exactly their size, for the sanitizers. */
static uint8_t *
copy_of(OrrBytes bytes, size_t size)
{
    uint8_t *copy = malloc(size > 0 ? size : 1);

    T_REQUIRE(copy != NULL && size <= bytes.size);
    memcpy(copy, bytes.data, size);
    return copy;
}

/* Damaged and repeated messages are refused and change nothing: the right ones still work. */
static void
test_reconcile_refuses_damaged_messages(void)
{
    OrrRng rng = orr_rng_new(t_seed(11));
    Side a;
    Side b;
    OrrBytes request;
    OrrStatus status = ORR_AGAIN;
    unsigned accepted = 0;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    sides_differ(&a, &b, 20, &rng);
    request = orr_reconcile_start(a.reconcile);
    while (status == ORR_AGAIN) {
        OrrBytes reply;
        OrrBytes ignored;

        for (unsigned i = 0; i < 300; i++) {
            size_t size = i % 2 == 0 ? request.size : orr_rng_below(&rng, request.size);
            uint8_t *bad = copy_of(request, size);

            if (i % 2 == 0) {
                bad[orr_rng_below(&rng, size)] ^= (uint8_t)(1u << orr_rng_below(&rng, 8));
            }
            accepted += orr_reconcile_answer(b.reconcile, orr_bytes(bad, size), &ignored) !=
                        ORR_MALFORMED;
            free(bad);
        }
        T_REQUIRE(orr_reconcile_answer(b.reconcile, request, &reply) == ORR_OK);
        for (unsigned i = 0; i < 300; i++) {
            size_t size = i % 2 == 0 ? reply.size : orr_rng_below(&rng, reply.size);
            uint8_t *bad = copy_of(reply, size);

            if (i % 2 == 0) {
                bad[orr_rng_below(&rng, size)] ^= (uint8_t)(1u << orr_rng_below(&rng, 8));
            }
            accepted += orr_reconcile_step(a.reconcile, orr_bytes(bad, size), &ignored) !=
                        ORR_MALFORMED;
            free(bad);
        }
        status = orr_reconcile_step(a.reconcile, reply, &request);
        T_EQ(orr_reconcile_step(a.reconcile, reply, &ignored), ORR_STALE);
    }

    T_EQ(status, ORR_OK);
    T_EQ(accepted, 0);
    check_differences(&a, &b, 20);
    side_clear(&a);
    side_clear(&b);
}

/* Changes a reply as a member with the secret and a bug could do. Returns new bytes. */
static GByteArray *
forge(const Side *side, OrrBytes reply, void (*change)(GArray *symbols, OrrRng *rng),
      OrrRng *rng)
{
    GArray *symbols = g_array_new(FALSE, FALSE, sizeof(Symbol));
    GByteArray *bytes = g_byte_array_new();
    ReconcileReply answer;

    T_REQUIRE(orr_reconcile_decode_reply(side->sums, reply, &answer, symbols));
    change(symbols, rng);
    answer.count = symbols->len;
    orr_reconcile_encode_reply(side->sums, &answer, (const Symbol *)(void *)symbols->data,
                               bytes);
    g_array_unref(symbols);
    return bytes;
}

static void
change_some(GArray *symbols, OrrRng *rng)
{
    for (unsigned i = 0; i < 3; i++) {
        Symbol *symbol = &g_array_index(symbols, Symbol, orr_rng_below(rng, symbols->len));

        symbol->sum = orr_rng_below(rng, FIELD_PRIME);
        symbol->place = orr_rng_below(rng, 2) == 0 ? 0 : orr_rng_below(rng, FIELD_PRIME);
    }
}

static void
keep_twenty(GArray *symbols, OrrRng *rng)
{
    (void)rng;
    g_array_set_size(symbols, 20);
}

/* Compares with replies `from` to `to` - 1 changed. */
static OrrStatus
compare_forged(Side *a, Side *b, void (*change)(GArray *symbols, OrrRng *rng), unsigned from,
               unsigned to, OrrRng *rng)
{
    OrrBytes request = orr_reconcile_start(a->reconcile);
    OrrStatus status = ORR_AGAIN;

    for (unsigned i = 0; status == ORR_AGAIN; i++) {
        OrrBytes reply;

        T_REQUIRE(i < 3 && orr_reconcile_answer(b->reconcile, request, &reply) == ORR_OK);
        if (i >= from && i < to) {
            GByteArray *bytes = forge(a, reply, change, rng);

            status =
                orr_reconcile_step(a->reconcile, orr_bytes(bytes->data, bytes->len), &request);
            g_byte_array_unref(bytes);
        } else {
            status = orr_reconcile_step(a->reconcile, reply, &request);
        }
    }
    return status;
}

/* Wrong symbols with a right seal end in the exchange of whole slots, after three requests. */
static void
test_reconcile_survives_wrong_symbols(void)
{
    OrrRng rng = orr_rng_new(t_seed(13));
    Side a;
    Side b;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    sides_differ(&a, &b, 50, &rng);
    for (unsigned i = 0; i < 20; i++) {
        T_EQ(compare_forged(&a, &b, change_some, 1, 3, &rng), ORR_FULL);
    }

    /* wrong sums of slots only cost time */
    T_EQ(compare_forged(&a, &b, change_some, 0, 1, &rng), ORR_OK);
    check_differences(&a, &b, 50);
    side_clear(&a);
    side_clear(&b);
}

/* If the first symbols are too few, the asker asks for more and adds them to those it has. */
static void
test_reconcile_asks_for_more(void)
{
    OrrRng rng = orr_rng_new(t_seed(17));
    Side a;
    Side b;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    sides_differ(&a, &b, 20, &rng); /* 20 symbols are too few for 20 differences */

    T_EQ(compare_forged(&a, &b, keep_twenty, 1, 2, &rng), ORR_OK);
    check_differences(&a, &b, 20);
    side_clear(&a);
    side_clear(&b);
}

/* The same data give the same bytes on every machine. */
static void
test_reconcile_is_the_same_everywhere(void)
{
    OrrRng rng = orr_rng_new(1);
    Side a;
    Side b;
    OrrBytes request;
    OrrBytes reply;

    side_fill(&a, &few, RIG_SECRET);
    side_fill(&b, &few, RIG_SECRET);
    sides_differ(&a, &b, 5000, &rng);
    request = orr_reconcile_start(a.reconcile);
    T_EQ(orr_reconcile_answer(b.reconcile, request, &reply), ORR_OK);
    T_TRUE(orr_reconcile_seal_of(reply) == (uint64_t)INT64_C(-3451019780739033689));
    T_EQ(orr_reconcile_step(a.reconcile, reply, &request), ORR_AGAIN);
    T_EQ(orr_reconcile_answer(b.reconcile, request, &reply), ORR_OK);

    T_TRUE(orr_reconcile_seal_of(reply) == (uint64_t)INT64_C(-6664599555336897306));
    side_clear(&a);
    side_clear(&b);
}

static const Test TESTS[] = {
    TEST(test_reconcile_costs_what_differs),
    TEST(test_reconcile_finds_any_few),
    TEST(test_reconcile_notices_what_cancels_out),
    TEST(test_reconcile_finds_a_lost_slot),
    TEST(test_reconcile_falls_back_to_slots),
    TEST(test_reconcile_refuses_another_secret),
    TEST(test_reconcile_refuses_damaged_messages),
    TEST(test_reconcile_survives_wrong_symbols),
    TEST(test_reconcile_asks_for_more),
    TEST(test_reconcile_is_the_same_everywhere),
};

int
main(void)
{
    int failed;

    keys_fill(&many, KEYS);
    keys_fill(&few, FEW_KEYS);
    failed = t_main("reconcile", TESTS, sizeof TESTS / sizeof TESTS[0]);
    free(many.hashes);
    free(few.hashes);
    return failed;
}
