/* CLUSTER RESET: a node begins anew, as another one if asked to; whenever its process ends, it
 * starts again as one of the two, whole. */
#include "check.h"

#include "box.h"

#define REPLICA 5u /* of the last third, whose primary is node 2 */
#define OWNER 2u

static const char *
ask(Box *box, size_t index, const char *line)
{
    (void)box_command(box, index, line);
    box_run(box, ORR_NS_PER_S / 10);
    return box->reply->str;
}

static Box *
cluster(OrrAppendFsync appendfsync)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    settings.appendfsync = appendfsync;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, OWNER, "SET x before"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box_command(box, REPLICA, "DBSIZE"), ":1\r\n");
    return box;
}

static size_t
lines_of_nodes(Box *box, size_t index)
{
    g_auto(GStrv) lines = g_strsplit(ask(box, index, "CLUSTER NODES"), "\n", -1);

    return g_strv_length(lines) - 3; /* the size before, an empty one and the end behind */
}

static bool
is_new(Box *box, const OrrId *old)
{
    OrrId id = box_view(box, REPLICA).id;

    return !orr_id_equal(&id, old);
}

/* Alone, empty, and in the first epoch. */
static void
check_new(Box *box)
{
    T_STR_EQ(ask(box, REPLICA, "DBSIZE"), ":0\r\n");
    T_EQ(lines_of_nodes(box, REPLICA), 1);
    T_TRUE(strstr(box->reply->str, "myself,master - 0 0 0 connected\n") != NULL);
    T_TRUE(strstr(ask(box, REPLICA, "CLUSTER INFO"), "cluster_current_epoch:0\r\n") != NULL);
}

/* Resets the replica, whose process ends in the middle of a write: true if it ended later. */
static bool
reset_until(unsigned write, OrrAppendFsync appendfsync, unsigned *new_ones)
{
    Box *box = cluster(appendfsync);
    OrrId old = box_view(box, REPLICA).id;
    bool answered;
    bool over;

    box->nodes[REPLICA].disk_ends = write;
    (void)box_command(box, REPLICA, "CLUSTER RESET HARD");
    box_run(box, ORR_NS_PER_S / 2);
    answered = strcmp(box->reply->str, "+OK\r\n") == 0;
    over = !box->nodes[REPLICA].disk_ended;
    T_TRUE(answered || !over);
    T_TRUE(!answered || is_new(box, &old));
    box_kill(box, REPLICA);
    box_boot(box, REPLICA);
    box_run(box, 10 * ORR_NS_PER_S);
    if (is_new(box, &old)) {
        (*new_ones)++;
        check_new(box);
    } else {
        T_FALSE(answered);
        T_EQ(lines_of_nodes(box, REPLICA), 6);
        T_STR_EQ(ask(box, REPLICA, "DBSIZE"), ":1\r\n");
    }
    box_free(box);
    return over;
}

static void
test_ends_at_each_write(void)
{
    static const OrrAppendFsync SYNCS[] = {ORR_APPENDFSYNC_ALWAYS, ORR_APPENDFSYNC_EVERYSEC};

    for (size_t i = 0; i < G_N_ELEMENTS(SYNCS); i++) {
        unsigned new_ones = 0;
        unsigned write = 1;

        while (!reset_until(write, SYNCS[i], &new_ones)) {
            write++;
        }
        T_TRUE(write > 3 && new_ones > 1 && new_ones < write);
    }
}

/* What it writes as the new node is there after a restart, and another reset is one, too. */
static void
test_lives_on(void)
{
    Box *box = cluster(ORR_APPENDFSYNC_ALWAYS);

    for (unsigned round = 0; round < 5; round++) {
        OrrId old = box_view(box, REPLICA).id;

        T_STR_EQ(ask(box, REPLICA, "CLUSTER RESET HARD"), "+OK\r\n");
        T_TRUE(is_new(box, &old));
        old = box_view(box, REPLICA).id;
        T_STR_EQ(ask(box, REPLICA, "CLUSTER ADDSLOTSRANGE 0 16383"), "+OK\r\n");
        for (unsigned life = 0; life < 3; life++) {
            box_run(box, 3 * ORR_NS_PER_S);
            T_STR_EQ(ask(box, REPLICA, "DBSIZE"), life == 0 ? ":0\r\n" : ":1\r\n");
            T_STR_EQ(ask(box, REPLICA, "SET x after"), "+OK\r\n");
            box_kill(box, REPLICA);
            box_boot(box, REPLICA);
            box_run(box, 3 * ORR_NS_PER_S);
            T_FALSE(is_new(box, &old));
            T_STR_EQ(ask(box, REPLICA, "GET x"), "$5\r\nafter\r\n");
        }
        T_STR_EQ(ask(box, REPLICA, "FLUSHALL"), "+OK\r\n");
    }
    box_free(box);
}

/* The others see the old node fail, forget it, and meet the new one at the same address, which
 * then follows a primary, and can take its place. */
static void
test_comes_back_as_another(void)
{
    for (unsigned way = 0; way < 4; way++) {
        unsigned hard = way % 2;
        size_t told = way < 2 ? 0 : REPLICA; /* to meet the other */
        Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);
        OrrId old = box_view(box, REPLICA).id;
        char text[ORR_ID_HEX_SIZE + 1];
        g_autofree char *forget = NULL;
        g_autofree char *replicate = NULL;

        orr_id_format(&old, text);
        forget = g_strdup_printf("CLUSTER FORGET %s", text);
        T_STR_EQ(ask(box, REPLICA, hard ? "CLUSTER RESET HARD" : "CLUSTER RESET SOFT"),
                 "+OK\r\n");
        T_EQ(is_new(box, &old), hard == 1);
        for (size_t i = 0; i < 5; i++) {
            T_STR_EQ(ask(box, i, forget), "+OK\r\n");
        }
        box_run(box, 5 * ORR_NS_PER_S);
        T_EQ(lines_of_nodes(box, 0), 5);
        T_STR_EQ(ask(box, told,
                     told == 0 ? "CLUSTER MEET 10.0.0.6 7000" : "CLUSTER MEET 10.0.0.1 7000"),
                 "+OK\r\n");
        box_run(box, 5 * ORR_NS_PER_S);
        for (size_t i = 0; i < 6; i++) {
            T_EQ(lines_of_nodes(box, i), 6);
            T_TRUE((strstr(box->reply->str, text) == NULL) == (hard == 1));
        }
        old = box_view(box, OWNER).id;
        orr_id_format(&old, text);
        replicate = g_strdup_printf("CLUSTER REPLICATE %s", text);
        T_STR_EQ(ask(box, REPLICA, replicate), "+OK\r\n");
        box_run(box, 5 * ORR_NS_PER_S);
        T_STR_EQ(ask(box, REPLICA, "DBSIZE"), ":1\r\n");
        box_kill(box, OWNER);
        box_run(box, 10 * ORR_NS_PER_S);
        T_STR_EQ(ask(box, REPLICA, "GET x"), "$6\r\nbefore\r\n");
        box_free(box);
    }
}

/* A claim that was under way, and what clients sent behind the reset. */
static void
test_in_the_middle_of_things(void)
{
    Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);
    OrrId old = box_view(box, REPLICA).id;

    T_STR_EQ(ask(box, REPLICA, "CLUSTER RESET"), "+OK\r\n");
    T_STR_EQ(ask(box, REPLICA,
                 "CLUSTER BUMPEPOCH\r\nCLUSTER BUMPEPOCH\r\nCLUSTER RESET HARD\r\nPING"),
             "+BUMPED 1\r\n+STILL 1\r\n+OK\r\n+PONG\r\n");
    T_TRUE(is_new(box, &old));
    check_new(box);
    box_free(box);
}

/* Nothing is promised while the disk fails; a restart then is as if nobody had asked. */
static void
test_waits_for_the_disk(void)
{
    for (unsigned dies = 0; dies < 2; dies++) {
        Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);
        OrrId old = box_view(box, REPLICA).id;

        box->nodes[REPLICA].disk_fails = true;
        T_STR_EQ(ask(box, REPLICA, "CLUSTER RESET HARD"), "");
        box_run(box, 5 * ORR_NS_PER_S);
        T_STR_EQ(box->reply->str, "");
        box->nodes[REPLICA].disk_fails = false;
        if (dies) {
            box_kill(box, REPLICA);
            box_boot(box, REPLICA);
        }
        box_run(box, 5 * ORR_NS_PER_S);
        T_STR_EQ(box->reply->str, dies ? "" : "+OK\r\n");
        T_EQ(is_new(box, &old), !dies);
        T_STR_EQ(ask(box, REPLICA, "DBSIZE"), dies ? ":1\r\n" : ":0\r\n");
        box_free(box);
    }
}

/* The same voter gives no second vote of an epoch, though it has left and may come back. */
static void
test_soft_keeps_its_vote(void)
{
    Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);
    uint64_t epoch;

    box_kill(box, OWNER);
    box_run(box, 10 * ORR_NS_PER_S);
    epoch = box_view(box, 0).vote_epoch;
    T_TRUE(epoch > 1);
    T_STR_EQ(ask(box, 0, "CLUSTER RESET SOFT"), "+OK\r\n");
    for (unsigned life = 0; life < 2; life++) {
        T_EQ(box_view(box, 0).vote_epoch, epoch);
        T_TRUE(box_view(box, 0).current_epoch >= epoch);
        box_kill(box, 0);
        box_boot(box, 0);
        box_run(box, ORR_NS_PER_S);
    }
    T_STR_EQ(ask(box, 0, "CLUSTER RESET HARD"), "+OK\r\n");
    T_EQ(box_view(box, 0).vote_epoch, 0);
    box_free(box);
}

/* As redis-server 7.0 answers. */
static void
test_epochs_are_those_of_redis(void)
{
    static const struct {
        const char *line;
        const char *answer;
    } STEPS[] = {
        {"CLUSTER RESET HARD", "+OK\r\n"},
        {"CLUSTER BUMPEPOCH", "+BUMPED 1\r\n"},
        {"CLUSTER BUMPEPOCH", "+STILL 1\r\n"},
        {"CLUSTER SET-CONFIG-EPOCH 5", "-ERR Node config epoch is already non-zero\r\n"},
        {"CLUSTER RESET HARD", "+OK\r\n"},
        {"CLUSTER SET-CONFIG-EPOCH 0", "+OK\r\n"},
        {"CLUSTER SET-CONFIG-EPOCH 5", "+OK\r\n"},
        {"CLUSTER SET-CONFIG-EPOCH 6", "-ERR Node config epoch is already non-zero\r\n"},
        {"CLUSTER RESET SOFT", "+OK\r\n"},
        {"CLUSTER RESET x", "-ERR syntax error\r\n"},
        {"CLUSTER RESET HARD SOFT", "-ERR unknown subcommand or wrong number of arguments for "
                                    "'RESET'. Try CLUSTER HELP.\r\n"},
    };
    Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);

    for (size_t i = 0; i < G_N_ELEMENTS(STEPS); i++) {
        T_STR_EQ(ask(box, REPLICA, STEPS[i].line), STEPS[i].answer);
    }
    T_TRUE(strstr(ask(box, REPLICA, "CLUSTER INFO"),
                  "cluster_current_epoch:5\r\ncluster_my_epoch:5\r\n") != NULL);
    box_free(box);
}

/* A primary with a replica has its new epoch when it answers, and needs no further one. In a
 * transaction it answers before the voters do. */
static void
test_a_confirmed_epoch_is_the_greatest(void)
{
    Box *box = cluster(ORR_APPENDFSYNC_EVERYSEC);

    T_STR_EQ(ask(box, OWNER, "CLUSTER BUMPEPOCH"), "+BUMPED 1\r\n");
    T_TRUE(strstr(ask(box, OWNER, "CLUSTER INFO"), "cluster_my_epoch:1\r\n") != NULL);
    T_STR_EQ(ask(box, OWNER, "CLUSTER BUMPEPOCH"), "+STILL 1\r\n");

    T_STR_EQ(ask(box, 0, "MULTI\r\nCLUSTER BUMPEPOCH\r\nEXEC"),
             "+OK\r\n+QUEUED\r\n*1\r\n+BUMPED 3\r\n");
    T_TRUE(strstr(ask(box, 0, "CLUSTER INFO"), "cluster_my_epoch:3\r\n") != NULL);
    box_free(box);
}

static void
test_warns_of_the_last_copy(void)
{
    for (int is_last = 0; is_last < 2; is_last++) {
        Box *box = cluster(ORR_APPENDFSYNC_ALWAYS);

        if (is_last) { /* Without a majority the replica cannot take over. */
            box_kill(box, 0);
            box_kill(box, OWNER);
        }
        box_run(box, 10 * ORR_NS_PER_S);
        T_STR_EQ(ask(box, REPLICA, "CLUSTER RESET"), "+OK\r\n");
        T_TRUE(box_traced(box, "may be the last copy") == is_last);
        box_free(box);
    }
}

static void
test_warns_if_the_primary_has_just_fallen_silent(void)
{
    Box *box = cluster(ORR_APPENDFSYNC_ALWAYS);

    box_cut(box, REPLICA, OWNER, true);
    box_cut(box, REPLICA, 0, true);
    box_cut(box, REPLICA, 1, true);
    box->nodes[OWNER].silent = true;
    T_STR_EQ(box_ask(box, REPLICA, "CLUSTER RESET"), "+OK\r\n");
    T_TRUE(box_traced(box, "may be the last copy"));
    box_free(box);
}

static const Test tests[] = {
    TEST(test_warns_if_the_primary_has_just_fallen_silent),
    TEST(test_warns_of_the_last_copy),
    TEST(test_ends_at_each_write),
    TEST(test_lives_on),
    TEST(test_comes_back_as_another),
    TEST(test_in_the_middle_of_things),
    TEST(test_waits_for_the_disk),
    TEST(test_soft_keeps_its_vote),
    TEST(test_epochs_are_those_of_redis),
    TEST(test_a_confirmed_epoch_is_the_greatest),
};

T_MAIN("reset", tests)
