/* What processes cannot do, and what cannot be seen of them from outside. */
#include "data/replication_kind.h"
#include "fault.h"
#include "redis.h"

#define BEHIND_NOTED_NS (250 * ORR_NS_PER_MS)

static const char *
unseen_kind(SimSentenceKind check)
{
    switch ((int)check) {
    case SIM_CHECK_MESSAGES_IN_FLIGHT:
    case SIM_CHECK_BYTES_PER_LINK:
    case SIM_CHECK_MESSAGES_RATE:
    case SIM_CHECK_BYTES_RATE:
        return "live, the network is the machine's own and is not looked into";
    case SIM_CHECK_ALERT_FIRES:
    case SIM_CHECK_NO_ALERT_FIRES:
    case SIM_CHECK_ALERTS:
        return "live, no monitor is simulated; use `orrery monitor`";
    case SIM_CHECK_STAMPS_RISE:
    case SIM_CHECK_CONFLICTS_LISTED:
    case SIM_CHECK_SUMS_AGREE:
    case SIM_CHECK_ONE_KIND_SERVES:
    case SIM_CHECK_LWW_EQUAL:
    case SIM_CHECK_LAST_WRITE_WINS:
    case SIM_CHECK_CONFLICTS:
    case SIM_CHECK_TIES:
    case SIM_CHECK_REFUSED_STAMPS:
    case SIM_CHECK_REBUILDS:
    case SIM_CHECK_TOMBSTONES:
    case SIM_CHECK_SESSION_VIOLATIONS:
        return "live, the versions inside of lww members are not watched; use `orrery audit`";
    case SIM_CHECK_EXPLAINED:
    case SIM_CHECK_RUNS:
    case SIM_CHECK_WARMING_ENDED:
    case SIM_CHECK_NO_FILE_REFUSED:
        return "it needs simulated nodes";
    default:
        return sim_kind_is_of_rebalancing(check) ? "moves of processes are not recorded" : NULL;
    }
}

static bool
needs_final_data(SimSentenceKind check)
{
    return check == SIM_CHECK_WRITES_LOST || check == SIM_CHECK_LOST_IN_LEDGER ||
           check == SIM_CHECK_LOST_BETWEEN || check == SIM_CHECK_KEYS_LOST ||
           check == SIM_CHECK_KEYS_DELETED || check == SIM_CHECK_COUNTED_TWICE;
}

static bool
migrates_slots(const SimScenario *scenario)
{
    bool found = false;

    for (unsigned i = 0; i < scenario->action_count; i++) {
        found |= scenario->timeline[i].command.kind == SIM_COMMAND_MIGRATE;
    }
    for (unsigned i = 0; i < scenario->chaos.line_count; i++) {
        found |= scenario->chaos.lines[i].command.kind == SIM_COMMAND_MIGRATE;
    }
    return found;
}

const char *
sim_live_unseen(const SimWorld *world, const SimSentence *check, bool at_end)
{
    /* With lww a read may be old, and each member has an offset of its own. So only their
     * versions tell that a key has returned, or that they have converged. */
    bool needs_versions = (check->kind == SIM_CHECK_NO_DELETED_KEY_RETURNS ||
                           check->kind == SIM_CHECK_REPLICAS_CONVERGE) &&
                          orr_replication_kind(&world->scenario->settings)->merges;
    const char *why = unseen_kind(needs_versions ? SIM_CHECK_LAST_WRITE_WINS : check->kind);

    if (why == NULL && world->live->redis != NULL) {
        why = sim_redis_unseen(world->live->redis, check);
    }
    if (check->kind == SIM_CHECK_ONE_SERVER_PER_SLOT && world->live->redis == NULL &&
        migrates_slots(world->scenario)) {
        why = "the views of orreryd do not show when the source of a slot stops serving it";
    }
    if (why == NULL && !at_end && needs_final_data(check->kind)) {
        why = "live, the data of the nodes is read only at the end; move it to `finally`";
    }
    if (why == NULL && sim_sentence_has(check, SIM_PART_MOVING)) {
        why = unseen_kind(SIM_CHECK_SLOTS_MOVED);
    }
    return why;
}

static const char *
undoable_death(const SimSentence *command)
{
    bool fate = command->part[SIM_PART_DISK].type == SIM_VALUE_CHOICE;

    if (fate && command->part[SIM_PART_DISK].choice == SIM_DISK_TEAR) {
        return "no write of a real disk can be torn";
    }
    if (fate && command->part[SIM_PART_DISK].choice >= SIM_DISK_BACK_UP) {
        return "only simulated disks have backups";
    }
    return fate && command->part[SIM_PART_DISK].choice == SIM_DISK_LOSE_UNSYNCED
               ? "the kernel keeps what a process has written"
               : NULL;
}

static const char *
undoable_command(const SimLive *live, const SimSentence *command)
{
    const char *why = live->redis != NULL ? sim_redis_undoable(live, command) : NULL;

    if (why != NULL) {
        return why;
    }
    switch ((int)command->kind) {
    case SIM_COMMAND_HOLD:
    case SIM_COMMAND_RELEASE:
    case SIM_COMMAND_DROP:
    case SIM_COMMAND_LOSS:
    case SIM_COMMAND_CORRUPT:
    case SIM_COMMAND_DUPLICATE:
    case SIM_COMMAND_REORDER:
    case SIM_COMMAND_LATENCY:
    case SIM_COMMAND_BANDWIDTH:
        return live->redis == NULL ? "real links can only be cut" : NULL;
    case SIM_COMMAND_WARM:
        return "the simulated tool needs simulated nodes; run `orrery warm` by --with";
    case SIM_COMMAND_SLOW:
        return "a real processor cannot be slowed down";
    case SIM_COMMAND_CRASH_AT:
        return "a process cannot be ended before it acts on its decision";
    case SIM_COMMAND_MOVE_ADDRESS:
        return "all nodes are on one address";
    case SIM_COMMAND_DISK_FULL:
    case SIM_COMMAND_DISK_ERRORS:
    case SIM_COMMAND_DISK_SLOW:
    case SIM_COMMAND_FSYNC_LIES:
    case SIM_COMMAND_TEAR_NEXT:
        return "the disk is the machine's own";
    case SIM_COMMAND_CLOCK_JUMP:
    case SIM_COMMAND_CLOCK_DRIFT:
        return "the clock is the machine's own";
    case SIM_COMMAND_KILL:
    case SIM_COMMAND_POWER_OFF:
        return undoable_death(command);
    default:
        return sim_kind_is_of_rebalancing(command->kind)
                   ? "say `admin NODE CLUSTER REBALANCE ...`, or use `orrery rebalance`"
                   : NULL;
    }
}

const char *
sim_live_undoable(const SimWorld *world, const SimSentence *command)
{
    return undoable_command(world->live, command);
}

/* A trigger that cannot be seen would never fire, and its fault would be missing in silence. */
static const char *
unseen_trigger(const SimLive *live, const SimWhen *when)
{
    const SimSentence *trigger = &when->trigger;
    unsigned phase = trigger->part[SIM_PART_CHOICE].choice;

    if (!when->triggered) {
        return NULL;
    }
    if (trigger->kind == SIM_TRIGGER_MOVE_MESSAGE ||
        (trigger->kind == SIM_TRIGGER_MOVE_PHASE && phase != SIM_MOVE_IMPORTING &&
         phase != SIM_MOVE_MIGRATING && phase != SIM_MOVE_ASSIGNING &&
         phase != SIM_MOVE_RELEASING)) {
        return "the messages of a move between processes are not seen";
    }
    if (trigger->kind == SIM_TRIGGER_CHECK) {
        return unseen_kind(when->check.kind);
    }
    return live->redis != NULL ? sim_redis_unseen(live->redis, trigger) : NULL;
}

void
sim_live_refuse(SimLive *live, const char *file, SimWhere where, const char *text,
                const char *why, bool may_skip)
{
    if (why == NULL) {
        return;
    }
    if (may_skip && live->skip) {
        g_string_append_printf(live->left, "left out: %s (%s)\n", text, why);
        return;
    }
    fprintf(stderr, "%s:%u:%u: `%s` cannot be done %s%s: %s\n", file, where.line, where.column,
            text, live->redis != NULL ? "on " : "live", live->redis != NULL ? live->server : "",
            why);
    live->refusals++;
    live->skip_would_fail |= !may_skip;
}

static void
check_command(SimLive *live, const SimSentence *command, const char *text)
{
    sim_live_refuse(live, live->scenario->path, command->where, text,
                    undoable_command(live, command), true);
}

bool
sim_live_check_limits(SimLive *live, const SimOverrides *overrides)
{
    const SimScenario *scenario = live->scenario;

    if (scenario->node_count > SIM_LIVE_NODES_MAX) {
        fprintf(stderr,
                "%s: %u nodes are too many to be processes of one machine; at most %u\n",
                scenario->path, scenario->node_count, SIM_LIVE_NODES_MAX);
        return false;
    }
    if (live->redis != NULL) {
        sim_redis_check_cluster(live, overrides);
    }
    if (scenario->rebalance.kind != SIM_SENTENCE_NONE) {
        check_command(live, &scenario->rebalance, scenario->rebalance.text);
    }
    for (unsigned i = 0; i < scenario->action_count; i++) {
        const SimAction *action = &scenario->timeline[i];
        const char *why = undoable_command(live, &action->command);

        why = why != NULL ? why : unseen_trigger(live, &action->when);
        live->left_out[i] = why != NULL;
        sim_live_refuse(live, scenario->path, action->where, action->text, why, true);
    }
    for (unsigned i = 0; i < scenario->chaos.line_count; i++) {
        check_command(live, &scenario->chaos.lines[i].command, scenario->chaos.lines[i].text);
    }
    for (unsigned i = 0; i < scenario->settle.leave_count; i++) {
        check_command(live, &scenario->settle.leave_broken[i],
                      scenario->settle.leave_broken[i].text);
    }
    if (live->refusals > 0 && !live->skip_would_fail) {
        fprintf(stderr, "orrery: --skip leaves such lines out\n");
    }
    return live->refusals == 0;
}

bool
sim_live_leaves_out(const SimWorld *world, uint32_t action)
{
    return world->live->left_out[action];
}

const char *
sim_live_server(const SimLive *live)
{
    return live->server;
}

bool
sim_live_is_orreryd(const SimLive *live)
{
    return live->redis == NULL;
}

void
sim_live_notes(const SimLive *live, FILE *out)
{
    fprintf(out, "live: %u processes of %s in real time\n", live->scenario->node_count,
            live->daemon);
    fprintf(out,
            "%s and clocks are this machine's own; a host without power keeps what it wrote\n",
            live->redis != NULL ? "disks" : "latency, loss, disks");
    fputs(live->left->str, out);
    if (live->behind_ns > BEHIND_NOTED_NS) {
        fprintf(out, "this machine was busy: events came up to %.1f s late\n",
                (double)live->behind_ns / 1e9);
    }
}
