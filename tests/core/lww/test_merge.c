#include "check.h"
#include "lww/versioned.h"

#include <orrery/merge.h>
#include <orrery/rng.h>

#define TRIPLES 200000u /* or the first argument: millions for a long run */
#define PARTS_MAX 3u
#define OPERATIONS 5u

static const OrrId A = {{1}};
static const OrrId B = {{2}};
static const OrrVersioned NOTHING;
static const uint64_t SECRET[2] = {3, 4};

static uint64_t triples = TRIPLES;

static OrrVersioned
merged(OrrMerger *merger, OrrVersioned a, OrrVersioned b)
{
    OrrVersioned result;

    T_REQUIRE(orr_merge(merger, &a, &b, &result) == ORR_OK);
    return result;
}

static bool
stamps_equal(OrrStamp a, OrrStamp b)
{
    return orr_stamp_compare(&a, &b) == 0;
}

static bool
writes_equal(const OrrWrite *a, const OrrWrite *b)
{
    return stamps_equal(a->stamp, b->stamp) && stamps_equal(a->replaced, b->replaced) &&
           stamps_equal(a->removed, b->removed) &&
           orr_bytes_equal(a->ancestors, b->ancestors) && a->kind == b->kind &&
           a->expire_ms == b->expire_ms && orr_bytes_equal(a->bytes, b->bytes);
}

static bool
equal(OrrVersioned a, OrrVersioned b)
{
    bool same = writes_equal(&a.write, &b.write) &&
                stamps_equal(a.expiry.stamp, b.expiry.stamp) &&
                a.expiry.expire_ms == b.expiry.expire_ms && a.share_count == b.share_count;

    for (size_t i = 0; same && i < a.share_count; i++) {
        const OrrCounterShare *x = &a.shares[i];
        const OrrCounterShare *y = &b.shares[i];

        same = stamps_equal(x->stamp, y->stamp) && x->number == y->number &&
               x->count == y->count && x->sum == y->sum && x->known_count == y->known_count &&
               x->known_sum == y->known_sum;
    }
    return same;
}

/* Any version of a key, of few different stamps and bytes, so that ties are frequent. */
typedef struct Any {
    OrrCounterShare shares[PARTS_MAX];
    OrrVersioned value;
} Any;

static OrrStamp
any_stamp(OrrRng *rng)
{
    return (OrrStamp){.wall_ms = orr_rng_between(rng, 0, 3),
                      .logical = (uint32_t)orr_rng_below(rng, 2),
                      .node = orr_rng_below(rng, 2) == 0 ? A : B};
}

static OrrWrite
any_write(OrrRng *rng)
{
    static const char *const texts[] = {"", "7", "8", "77"};

    return (OrrWrite){.stamp = any_stamp(rng),
                      .replaced = any_stamp(rng),
                      .ancestors = orr_bytes("sixteen bytes...", 16 * orr_rng_below(rng, 2)),
                      .removed = {.wall_ms = orr_rng_between(rng, 0, 1)},
                      .kind = (OrrWriteKind)orr_rng_below(rng, 2),
                      .expire_ms = orr_rng_between(rng, 0, 2),
                      .bytes = orr_bytes_of_string(texts[orr_rng_below(rng, 4)])};
}

static void
fill_any(Any *any, OrrRng *rng)
{
    memset(any, 0, sizeof *any);
    any->value.write = any_write(rng);
    any->value.expiry.stamp = any_stamp(rng);
    any->value.expiry.expire_ms = orr_rng_between(rng, 0, 2);
    any->value.shares = any->shares;
    for (uint8_t i = 0; i < PARTS_MAX; i++) {
        if (orr_rng_below(rng, 2) == 0) {
            any->shares[any->value.share_count++] = (OrrCounterShare){
                {.wall_ms = orr_rng_between(rng, 0, 1), .node = i < 2 ? A : B},
                i,
                orr_rng_below(rng, 3),
                orr_rng_between(rng, -1, 1),
                orr_rng_below(rng, 3),
                orr_rng_between(rng, -1, 1)};
        }
    }
}

/* Merging does not depend on order, grouping or repetition, for any three versions. */
static void
test_merge_is_commutative_associative_idempotent(void)
{
    OrrRng rng = orr_rng_new(t_seed(20112));
    OrrMerger *left = orr_merger_new();
    OrrMerger *right = orr_merger_new();
    uint64_t wrong[3] = {0};

    for (uint64_t i = 0; i < triples; i++) {
        Any a;
        Any b;
        Any c;

        fill_any(&a, &rng);
        fill_any(&b, &rng);
        fill_any(&c, &rng);
        OrrVersioned ab = merged(left, a.value, b.value);
        wrong[0] += !equal(ab, merged(right, b.value, a.value));
        wrong[1] += !equal(merged(left, ab, ab), ab) || !equal(merged(left, ab, a.value), ab);
        ab = merged(left, a.value, b.value);
        wrong[2] += !equal(merged(left, ab, c.value),
                           merged(right, a.value, merged(right, b.value, c.value)));
    }

    T_EQ(wrong[0], 0);
    T_EQ(wrong[1], 0);
    T_EQ(wrong[2], 0);
    orr_merger_free(left);
    orr_merger_free(right);
}

/* A member of a small cluster with one key. */
typedef struct Member {
    OrrMerger *merger;
    OrrHlc clock;
    OrrVersioned *value;
} Member;

static Member
member_of(OrrId id)
{
    Member self = {.merger = orr_merger_new(), .value = orr_versioned_copy(&NOTHING)};

    T_REQUIRE(orr_hlc_start(&self.clock, &id, 1, NULL) == ORR_OK);
    return self;
}

static void
member_free(Member *self)
{
    orr_merger_free(self->merger);
    orr_versioned_free(self->value);
}

static void
receive(Member *self, const OrrVersioned *news)
{
    OrrVersioned result = merged(self->merger, *self->value, *news);
    OrrVersioned *copy = orr_versioned_copy(&result);
    OrrStamp latest = orr_versioned_latest(news);

    T_REQUIRE(orr_hlc_observe(&self->clock, 100, &latest) == ORR_OK);
    orr_versioned_free(self->value);
    self->value = copy;
}

static OrrVersioned *
write_whole(Member *self, OrrWriteKind kind, const char *text)
{
    OrrWrite write = {.stamp = orr_hlc_next(&self->clock, 100),
                      .kind = kind,
                      .bytes = orr_bytes_of_string(text)};
    OrrVersioned news;

    T_REQUIRE(orr_merge_write(self->merger, self->value, &write, &news) == ORR_OK);
    OrrVersioned *copy = orr_versioned_copy(&news);
    receive(self, copy);
    return copy;
}

static OrrVersioned *
increment(Member *self, int64_t by)
{
    OrrStamp stamp = orr_hlc_next(&self->clock, 100);
    OrrVersioned news;

    T_REQUIRE(orr_merge_add(self->merger, self->value, &stamp, 1, by, &news) == ORR_OK);
    OrrVersioned *copy = orr_versioned_copy(&news);
    receive(self, copy);
    return copy;
}

static OrrVersioned *
expire(Member *self, int64_t expire_ms)
{
    OrrVersioned news = {.expiry = {orr_hlc_next(&self->clock, 100), expire_ms}};

    receive(self, &news);
    return orr_versioned_copy(&news);
}

static OrrVersioned *
remove_value(Member *self)
{
    OrrStamp stamp = orr_hlc_next(&self->clock, 100);
    OrrVersioned news;

    T_REQUIRE(orr_merge_remove(self->merger, self->value, &stamp, &news) == ORR_OK);
    OrrVersioned *copy = orr_versioned_copy(&news);
    receive(self, copy);
    return copy;
}

static void
exchange(Member *a, Member *b)
{
    receive(a, b->value);
    receive(b, a->value);
    T_TRUE(equal(*a->value, *b->value));
    T_TRUE(orr_versioned_digest(a->value, SECRET) == orr_versioned_digest(b->value, SECRET));
}

static OrrVersioned *
any_operation(Member *self, OrrRng *rng)
{
    switch (orr_rng_below(rng, 6)) {
    case 0:
        return write_whole(self, ORR_WRITE_STRING, orr_rng_below(rng, 2) == 0 ? "5" : "x");
    case 1:
        return write_whole(self, ORR_WRITE_DELETE, "");
    case 2:
        return expire(self, orr_rng_between(rng, 0, 2));
    case 3:
        return remove_value(self);
    default:
        return increment(self, orr_rng_between(rng, -3, 3));
    }
}

/* Sets `order` to permutation number `index` of OPERATIONS things. */
static void
permute(unsigned index, unsigned order[OPERATIONS])
{
    for (unsigned i = 0; i < OPERATIONS; i++) {
        unsigned at = index % (i + 1);

        index /= i + 1;
        order[i] = order[at];
        order[at] = i;
    }
}

/* Members that get the same operations, in every order and with every repetition, end equal. */
static void
test_merge_ends_equal_in_every_order(void)
{
    OrrRng rng = orr_rng_new(t_seed(5));
    OrrMerger *merger = orr_merger_new();
    unsigned differ = 0;

    for (unsigned round = 0; round < 30; round++) {
        Member members[2] = {member_of(A), member_of(B)};
        OrrVersioned *news[OPERATIONS];
        OrrVersioned expected = {0};

        for (unsigned i = 0; i < OPERATIONS; i++) {
            Member *self = &members[orr_rng_below(&rng, 2)];

            news[i] = any_operation(self, &rng);
            if (orr_rng_below(&rng, 3) == 0) {
                receive(&members[0], members[1].value);
            }
        }
        exchange(&members[0], &members[1]);
        expected = *members[0].value;
        for (unsigned way = 0; way < 120u << OPERATIONS; way++) {
            unsigned order[OPERATIONS] = {0};
            OrrVersioned value = {0};

            permute(way >> OPERATIONS, order);
            for (unsigned i = 0; i < 2 * OPERATIONS; i++) {
                if (i < OPERATIONS || (way >> (i - OPERATIONS) & 1) != 0) {
                    value = merged(merger, value, *news[order[i % OPERATIONS]]);
                }
            }
            differ += !equal(value, expected);
        }
        for (unsigned i = 0; i < OPERATIONS; i++) {
            orr_versioned_free(news[i]);
        }
        member_free(&members[0]);
        member_free(&members[1]);
    }

    T_EQ(differ, 0);
    orr_merger_free(merger);
}

static void
check_number(const Member *self, int64_t expected)
{
    OrrReading reading = orr_versioned_read(self->value, 100);

    T_EQ(reading.kind, ORR_READING_NUMBER);
    T_EQ(reading.number, expected);
}

/* Both sides of a partition count, and a SET replaces only what its writer had seen. */
static void
test_merge_adds_up_counters(void)
{
    Member a = member_of(A);
    Member b = member_of(B);

    orr_versioned_free(write_whole(&a, ORR_WRITE_STRING, "10"));
    orr_versioned_free(increment(&a, 5));
    exchange(&a, &b);
    orr_versioned_free(increment(&a, 1));
    orr_versioned_free(increment(&b, 2)); /* each without the other */
    exchange(&a, &b);
    check_number(&a, 18);

    orr_versioned_free(increment(&b, 100));
    orr_versioned_free(write_whole(&a, ORR_WRITE_STRING, "50"));
    T_EQ(orr_versioned_read(a.value, 100).kind, ORR_READING_STRING);
    exchange(&a, &b);
    check_number(&b, 150);

    orr_versioned_free(increment(&b, -7));
    orr_versioned_free(write_whole(&a, ORR_WRITE_DELETE, ""));
    T_EQ(orr_versioned_read(a.value, 100).kind, ORR_READING_NONE);
    exchange(&a, &b);
    check_number(&a, -7);
    member_free(&a);
    member_free(&b);
}

/* A new expiry keeps the increments of both sides, and does not undo an earlier delete. */
static void
test_merge_keeps_expiry_apart_from_the_value(void)
{
    Member a = member_of(A);
    Member b = member_of(B);

    orr_versioned_free(increment(&a, 5));
    orr_versioned_free(expire(&a, 500));
    orr_versioned_free(increment(&b, 2));
    orr_versioned_free(expire(&b, 700));
    exchange(&a, &b);
    check_number(&a, 7);
    T_EQ(orr_versioned_expire_ms(a.value), 700);

    orr_versioned_free(write_whole(&a, ORR_WRITE_DELETE, ""));
    b.clock.last.logical += 10;
    orr_versioned_free(expire(&b, 0));
    exchange(&a, &b);
    T_EQ(orr_versioned_read(b.value, 100).kind, ORR_READING_NONE);
    member_free(&a);
    member_free(&b);
}

/* A removal takes away the value that its member had, and no write that came after that. */
static void
test_merge_removes_only_what_was_there(void)
{
    Member a = member_of(A);
    Member b = member_of(B);

    orr_versioned_free(write_whole(&a, ORR_WRITE_STRING, "old"));
    exchange(&a, &b);
    orr_versioned_free(write_whole(&b, ORR_WRITE_STRING, "new"));
    a.clock.last.logical += 10;
    orr_versioned_free(remove_value(&a));
    T_EQ(orr_versioned_read(a.value, 100).kind, ORR_READING_NONE);
    exchange(&a, &b);

    T_TRUE(orr_bytes_equal(a.value->write.bytes, orr_bytes_of_string("new")));
    member_free(&a);
    member_free(&b);
}

static OrrMergeVerdict
verdict_of(OrrMerger *merger, OrrWrite x, OrrWrite y)
{
    OrrVersioned a = {.write = x};
    OrrVersioned b = {.write = y};

    (void)merged(merger, a, b);
    T_REQUIRE(orr_merge_verdict(merger) != NULL);
    return *orr_merge_verdict(merger);
}

/* A merge says which write won, why, and whether its writer knew the other one. */
static void
test_merge_explains_itself(void)
{
    OrrMerger *merger = orr_merger_new();
    OrrWrite first = {.stamp = {.wall_ms = 1, .node = A}, .kind = ORR_WRITE_STRING};
    OrrWrite other = first;
    OrrWrite next = first;
    OrrMergeVerdict verdict;

    next.stamp.node = B;
    T_EQ(verdict_of(merger, first, next).reason, ORR_MERGE_NODE);
    next.stamp.wall_ms = 5;
    verdict = verdict_of(merger, first, next);
    T_FALSE(verdict.first_won);
    T_EQ(verdict.reason, ORR_MERGE_LATER);
    T_EQ(verdict.relation, ORR_MERGE_CONCURRENT);
    T_EQ(verdict.lost.stamp.wall_ms, 1);
    next.replaced = first.stamp;
    T_EQ(verdict_of(merger, first, next).relation, ORR_MERGE_REPLACED);
    next.replaced.wall_ms = 3;
    T_EQ(verdict_of(merger, first, next).relation, ORR_MERGE_OVERTAKEN);
    other.stamp.incarnation = 1; /* Its node has restarted with a clock that was set back. */
    T_EQ(verdict_of(merger, other, next).relation, ORR_MERGE_CONCURRENT);

    other = first;
    other.kind = ORR_WRITE_DELETE;
    verdict = verdict_of(merger, first, other);
    T_TRUE(verdict.first_won);
    T_EQ(verdict.reason, ORR_MERGE_KIND);
    other.kind = ORR_WRITE_STRING;
    other.expire_ms = 1000;
    verdict = verdict_of(merger, other, first);
    T_FALSE(verdict.first_won);
    T_EQ(verdict.reason, ORR_MERGE_EXPIRY);
    other.expire_ms = 0;
    other.bytes = orr_bytes_of_string("more");
    verdict = verdict_of(merger, first, other);
    T_FALSE(verdict.first_won);
    T_EQ(verdict.reason, ORR_MERGE_CONTENT);
    orr_merger_free(merger);
}

#define WRITES 12u

/* Three members write and talk as chance has it. A merge calls two writes concurrent exactly if
 * the winner descends neither from the loser nor from a later write of the loser's member. */
static void
test_merge_tells_conflicts_from_updates(void)
{
    OrrRng rng = orr_rng_new(t_seed(77));
    OrrMerger *merger = orr_merger_new();
    unsigned seen[3] = {0};
    unsigned wrong = 0;

    for (unsigned round = 0; round < 200; round++) {
        Member members[3] = {member_of(A), member_of(B), member_of((OrrId){{3}})};
        uint32_t made[3] = {0}; /* by each member: a bit for each write */
        uint32_t known[WRITES]; /* by each write */
        OrrVersioned *writes[WRITES];

        for (unsigned i = 0; i < WRITES; i++) {
            uint64_t at = orr_rng_below(&rng, 3);

            receive(&members[at], members[orr_rng_below(&rng, 3)].value);
            at = orr_rng_below(&rng, 3);
            OrrBytes had = members[at].value->write.bytes;
            made[at] |= 1u << i;
            known[i] = made[at] | (had.size > 0 ? known[had.data[0] - 'a'] : 0);
            writes[i] =
                write_whole(&members[at], ORR_WRITE_STRING, (char[]){(char)('a' + i), 0});
        }
        for (unsigned i = 0; i < WRITES * WRITES; i++) {
            OrrWrite won = writes[i / WRITES]->write;
            OrrWrite lost = writes[i % WRITES]->write;

            if (orr_stamp_compare(&won.stamp, &lost.stamp) > 0) {
                bool knew = (known[i / WRITES] >> i % WRITES & 1) != 0;
                OrrMergeVerdict verdict = verdict_of(merger, lost, won);

                seen[verdict.relation]++;
                wrong += knew == (verdict.relation == ORR_MERGE_CONCURRENT);
            }
        }
        for (unsigned i = 0; i < WRITES; i++) {
            orr_versioned_free(writes[i]);
        }
        for (unsigned i = 0; i < 3; i++) {
            member_free(&members[i]);
        }
    }

    T_EQ(wrong, 0);
    T_TRUE(seen[ORR_MERGE_REPLACED] > 1000 && seen[ORR_MERGE_CONCURRENT] > 1000);
    orr_merger_free(merger);
}

/* Values expire by their own version. A counter is right even if one share has overflowed. */
static void
test_merge_reads_what_is_there(void)
{
    OrrVersioned value = {.write = {.kind = ORR_WRITE_STRING, .expire_ms = 50}};
    Member a = member_of(A);

    T_EQ(orr_versioned_read(&NOTHING, 0).kind, ORR_READING_NONE);
    T_EQ(orr_versioned_read(&value, 49).kind, ORR_READING_STRING);
    T_EQ(orr_versioned_read(&value, 50).kind, ORR_READING_NONE);
    orr_versioned_free(increment(&a, INT64_MAX));
    orr_versioned_free(write_whole(&a, ORR_WRITE_STRING, "-1"));
    orr_versioned_free(increment(&a, INT64_MAX));
    check_number(&a, INT64_MAX - 1);
    member_free(&a);
}

/* Values from outside that are out of order or range are refused. */
static void
test_merge_refuses_what_is_malformed(void)
{
    OrrCounterShare shares[2] = {{.stamp.node = A}, {.stamp.node = A}};
    OrrVersioned bad[] = {
        {.write.ancestors = orr_bytes_of_string("odd")},
        {.shares = shares, .share_count = 2},
        {.write = {.kind = (OrrWriteKind)2}},
        {.write = {.expire_ms = -1}},
        {.write = {.stamp = {.wall_ms = -1}}},
        {.expiry = {.expire_ms = -1}},
    };
    OrrMerger *merger = orr_merger_new();
    OrrVersioned result = {.share_count = 77};

    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        T_EQ(orr_merge(merger, &NOTHING, &bad[i], &result), ORR_MALFORMED);
        T_EQ(orr_merge(merger, &bad[i], &NOTHING, &result), ORR_MALFORMED);
    }
    T_EQ(result.share_count, 77);
    orr_merger_free(merger);
}

/* How a write of A at that time stands to the second successor of A's write 100 of
 * incarnation 2. */
static OrrMergeRelation
relation_to_successor(bool names_incarnations, int64_t wall_ms, uint64_t incarnation)
{
    const OrrStamp stamps[] = {{.wall_ms = 100, .node = A, .incarnation = 2},
                               {.wall_ms = 101, .node = B, .incarnation = 1},
                               {.wall_ms = 102, .node = B, .incarnation = 1}};
    OrrVersioned lost = {
        .write.stamp = {.wall_ms = wall_ms, .node = A, .incarnation = incarnation}};
    OrrMerger *merger = orr_merger_new();
    OrrVersioned won = NOTHING;
    OrrMergeRelation relation;

    orr_lww_name_incarnations(merger, names_incarnations);
    for (size_t i = 0; i < G_N_ELEMENTS(stamps); i++) {
        T_REQUIRE(orr_merge_write(merger, &won, &(OrrWrite){.stamp = stamps[i]}, &won) ==
                  ORR_OK);
    }
    (void)merged(merger, won, lost);
    relation = orr_merge_verdict(merger)->relation;
    orr_merger_free(merger);
    return relation;
}

/* The ancestors of 0.2.0 have no incarnation, and are still understood. */
static void
test_ancestors_tell_incarnations_apart(void)
{
    T_EQ(relation_to_successor(true, 100, 2), ORR_MERGE_OVERTAKEN);
    T_EQ(relation_to_successor(true, 50, 1), ORR_MERGE_OVERTAKEN);
    T_EQ(relation_to_successor(true, 50, 3), ORR_MERGE_CONCURRENT);
    T_EQ(relation_to_successor(false, 100, 2), ORR_MERGE_OVERTAKEN);
    T_EQ(relation_to_successor(false, 101, 2), ORR_MERGE_CONCURRENT);
}

static const Test TESTS[] = {
    TEST(test_ancestors_tell_incarnations_apart),
    TEST(test_merge_is_commutative_associative_idempotent),
    TEST(test_merge_ends_equal_in_every_order),
    TEST(test_merge_adds_up_counters),
    TEST(test_merge_keeps_expiry_apart_from_the_value),
    TEST(test_merge_removes_only_what_was_there),
    TEST(test_merge_explains_itself),
    TEST(test_merge_tells_conflicts_from_updates),
    TEST(test_merge_reads_what_is_there),
    TEST(test_merge_refuses_what_is_malformed),
};

int
main(int argc, char **argv)
{
    triples = argc > 1 ? strtoull(argv[1], NULL, 10) : TRIPLES;
    return t_main("merge", TESTS, sizeof TESTS / sizeof TESTS[0]);
}
