/* Replays transcripts of the paper's figures.
 *
 *     test_raft_figures [--update] FILE...
 *
 * A line that begins with `>` is a command, and the indented lines after it are its output. All
 * other lines are prose. Frames and writes take no time, and timers fire only on command.
 *
 *     > members N [PLANT]    N voters that are down; a batch has one entry
 *     > log S T: T1 T2 ...   the disk of S has the term T, and entries of these terms
 *     > start S...           start these members, or `stop` them
 *     > timeout S            the election timer of S expires
 *     > heartbeat S          a heartbeat interval passes for S
 *     > limit S... to N      these members get no entry after the index N
 *     > logs                 print the terms in each log; | follows the commit index
 */
#include "raft_rig.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct Replay {
    Rig *rig;
    GString *text;
    uint64_t limit[RIG_MEMBERS_MAX];
    bool skipped; /* the transcript needs planted bugs, and this build has none */
} Replay;

static bool
watch(Rig *rig, size_t from, size_t to, const RaftMessage *message)
{
    Replay *replay = rig->context;

    if (message->type == RAFT_APPEND_REPLY && (message->flags & RAFT_DENIED) != 0) {
        g_string_append_printf(rig->traces,
                               "S%zu: denies entries; its log may match up to %" PRIu64 "\n",
                               from + 1, message->index);
    }
    return message->payload.size == 0 || message->index < replay->limit[to];
}

static size_t
member_of(const Replay *replay, const char *word)
{
    size_t member = (size_t)(word[1] - '1');

    g_assert(word[0] == 'S' && member < replay->rig->count);
    return member;
}

static void
make_members(Replay *replay, char **words)
{
    if (replay->rig != NULL) {
        rig_free(replay->rig);
    }
    Rig *rig = replay->rig = rig_new(strtoul(words[1], NULL, 10), 0, 1);

    rig->traces = g_string_new("");
    rig->filter = watch;
    rig->context = replay;
    for (size_t i = 0; i < rig->count; i++) {
        OrrRaftConfig *config = &rig->members[i].config;

        rig->list[i].disk = i + 1;
        replay->limit[i] = UINT64_MAX;
        config->batch_size = 1;
        if (words[2] != NULL) {
            g_assert(strcmp(words[2], "old-term-by-count") == 0);
            config->planted = 1u << ORR_PLANT_BIT_RAFT_OLD_TERM_BY_COUNT;
            replay->skipped = !ORR_PLANTED(config, RAFT_OLD_TERM_BY_COUNT);
        }
    }
}

/* The first entry is the configuration. */
static void
make_log(Replay *replay, char **words)
{
    Rig *rig = replay->rig;
    size_t member = member_of(replay, words[1]);
    RaftState state = {.disk = member + 1, .log_id = 1, .term = strtoul(words[2], NULL, 10)};
    OrrRaftMembers members = {.count = rig->count};
    RaftFile file = {.generation = 1};
    uint8_t bytes[2 * RAFT_MEMBERS_SIZE_MAX];
    OrrWriter writer = {bytes, 0};

    memcpy(members.member, rig->list, sizeof rig->list);
    orr_raft_members_encode(&writer, &members);
    orr_raft_log_init(&state.log);
    for (size_t i = 3; words[i] != NULL; i++) {
        orr_raft_log_add(&state.log,
                         &(RaftEntry){strtoul(words[i], NULL, 10),
                                      i == 3 ? RAFT_ENTRY_MEMBERS : RAFT_ENTRY_COMMAND,
                                      orr_bytes(bytes, i == 3 ? writer.used : 0)});
    }
    size_t size = orr_raft_file_begin(&file, &rig->list[member].id, &state, bytes);

    rig_disk_add(&rig->members[member].disk, 1, orr_bytes(bytes, size));
    orr_raft_state_clear(&state);
}

static void
print_log(const Rig *rig, size_t member)
{
    const OrrRaft *raft = rig->members[member].raft;
    RaftState state;

    rig_disk_read(&rig->members[member], true, &state);
    uint64_t commit = raft != NULL ? raft->state.commit : state.commit;

    g_string_append_printf(rig->traces, "S%zu %-13s term %" PRIu64 ": ", member + 1,
                           raft != NULL ? orr_raft_role_name(raft->role) : "down", state.term);
    for (uint64_t index = 1; index <= state.log.last; index++) {
        g_string_append_printf(rig->traces, "%" PRIu64 "%s",
                               orr_raft_log_term(&state.log, index),
                               index == commit          ? "|"
                               : index < state.log.last ? " "
                                                        : "");
    }
    g_string_append_c(rig->traces, '\n');
    orr_raft_state_clear(&state);
}

static void
act_on(Replay *replay, char **words, size_t member)
{
    Rig *rig = replay->rig;

    if (strcmp(words[0], "start") == 0) {
        rig_start(rig, member);
    } else if (strcmp(words[0], "stop") == 0) {
        rig_kill(rig, member);
    } else if (strcmp(words[0], "timeout") == 0) {
        rig_time_out(rig, member);
    } else if (strcmp(words[0], "heartbeat") == 0) {
        rig->now_ns += HEARTBEAT_NS;
        rig_time(rig, member);
    } else {
        g_assert(strcmp(words[0], "limit") == 0);
        replay->limit[member] = strtoul(words[g_strv_length(words) - 1], NULL, 10);
    }
}

static void
perform(Replay *replay, const char *command)
{
    g_auto(GStrv) words = g_regex_split_simple(" +", command, 0, 0);

    if (strcmp(words[0], "members") == 0) {
        make_members(replay, words);
        return;
    }
    g_assert(replay->rig != NULL);
    Rig *rig = replay->rig;
    bool was_safe = rig->violation[0] == '\0';

    if (strcmp(words[0], "log") == 0) {
        make_log(replay, words);
    } else if (strcmp(words[0], "logs") == 0) {
        for (size_t i = 0; i < rig->count; i++) {
            print_log(rig, i);
        }
    } else {
        for (size_t i = 1; words[i] != NULL && words[i][0] == 'S'; i++) {
            act_on(replay, words, member_of(replay, words[i]));
        }
    }
    rig_settle(rig);
    if (was_safe && rig->violation[0] != '\0') {
        g_string_append_printf(rig->traces, "VIOLATED %s\n", rig->violation);
    }
    g_auto(GStrv) lines = g_strsplit(rig->traces->str, "\n", -1);

    for (size_t i = 0; lines[i] != NULL && lines[i][0] != '\0'; i++) {
        g_string_append_printf(replay->text, "    %s\n", lines[i]);
    }
    g_string_truncate(rig->traces, 0);
}

static bool
replay_file(const char *path, bool update)
{
    g_autofree char *expected = NULL;
    g_autoptr(GString) text = g_string_new("");
    Replay replay = {.text = text};

    if (!g_file_get_contents(path, &expected, NULL, NULL)) {
        printf("%s cannot be read\n", path);
        return false;
    }
    g_auto(GStrv) lines = g_strsplit(expected, "\n", -1);

    for (size_t i = 0; lines[i] != NULL && lines[i + 1] != NULL; i++) {
        if (lines[i][0] != ' ') {
            g_string_append_printf(text, "%s\n", lines[i]);
        }
        if (g_str_has_prefix(lines[i], "> ")) {
            perform(&replay, lines[i] + 2);
        }
    }
    g_assert(replay.rig != NULL);
    rig_free(replay.rig);
    if (replay.skipped) {
        printf("%s needs a build with planted bugs\n", path);
    } else if (update) {
        return g_file_set_contents(path, text->str, -1, NULL);
    } else if (strcmp(text->str, expected) != 0) {
        printf("%s differs. This happened:\n%s", path, text->str);
        return false;
    }
    return true;
}

int
main(int argc, char **argv)
{
    bool update = argc > 1 && strcmp(argv[1], "--update") == 0;
    bool same = argc > 1 + update;

    for (int i = 1 + update; i < argc; i++) {
        same &= replay_file(argv[i], update);
    }
    return same ? 0 : 1;
}
