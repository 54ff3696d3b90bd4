/* Commands to processes, disks, clocks, clients and operators. */
#include "fault_state.h"

#include "app.h"
#include "client.h"
#include "listener.h"
#include "mover.h"
#include "operator.h"
#include "processes.h"
#include "rebalancer.h"
#include "warmer.h"
#include <setting.h>

/* ---- death and return */

OrrFileKind
sim_fault_kind_of_files(SimFileSet files)
{
    switch (files) {
    case SIM_FILES_STATE:
        return ORR_FILE_STATE;
    case SIM_FILES_CONFIG:
        return ORR_FILE_CONFIG;
    case SIM_FILES_SNAPSHOT:
        return ORR_FILE_SNAPSHOT;
    case SIM_FILES_LOG:
    case SIM_FILES_ANY:
        break;
    }
    return ORR_FILE_LOG;
}

static size_t
byte_of(const SimSentence *command, size_t size, OrrRng *rng)
{
    const SimValue *byte = &command->part[SIM_PART_BYTE];

    return byte->type == SIM_VALUE_NUMBER ? (size_t)byte->number
                                          : (size_t)orr_rng_below(rng, size + 1);
}

static void
tear_disk(SimWorld *world, SimHost *host, const SimSentence *command, OrrRng *rng)
{
    SimPowerCut cut = {.mode = SIM_POWER_TEAR};

    if (sim_sentence_has(command, SIM_PART_BYTE)) {
        cut.mode = SIM_POWER_TEAR_AT;
        cut.kind =
            sim_fault_kind_of_files(sim_sentence_has(command, SIM_PART_FILES)
                                        ? (SimFileSet)command->part[SIM_PART_FILES].choice
                                        : SIM_FILES_ANY);
        cut.keep_size =
            byte_of(command, sim_disk_newest_append_size(host->disk, cut.kind), rng);
    }
    sim_disk_power_cut(host->disk, world->now_ns, &cut);
}

static void
strike_disk(SimWorld *world, SimHost *host, const SimSentence *command, SimDiskFate fate,
            OrrRng *rng)
{
    SimPowerCut lose = {.mode = SIM_POWER_LOSE};

    if (world->live != NULL) {
        world->processes->wipe(host, fate == SIM_DISK_LOSE_ID ? SIM_DISK_LOSE_ALL : fate);
    }
    if ((fate == SIM_DISK_LOSE_UNSYNCED || fate == SIM_DISK_TEAR) &&
        sim_disk_forgets_promises(host->disk)) {
        world->listener->on_wiped(host); /* no node can help that */
    }
    if (sim_disk_refused_state(host->disk)) {
        world->listener->on_unstored(host);
    }
    switch (fate) {
    case SIM_DISK_KEEP:
        sim_disk_kill(host->disk, world->now_ns);
        break;
    case SIM_DISK_LOSE_UNSYNCED:
        sim_disk_power_cut(host->disk, world->now_ns, &lose);
        break;
    case SIM_DISK_LOSE_DATA:
        sim_disk_kill(host->disk, world->now_ns);
        sim_disk_wipe(host->disk, SIM_WIPE_DATA);
        break;
    case SIM_DISK_LOSE_CONFIG:
    case SIM_DISK_LOSE_RAFT:
        sim_disk_kill(host->disk, world->now_ns);
        sim_disk_remove_kind(host->disk,
                             fate == SIM_DISK_LOSE_RAFT ? ORR_FILE_RAFT : ORR_FILE_CONFIG);
        break;
    case SIM_DISK_LOSE_ID:
        host->config.id = *sim_roster_renew(world->names, host->index, NULL);
        [[fallthrough]];
    case SIM_DISK_LOSE_ALL:
        sim_disk_kill(host->disk, world->now_ns);
        sim_disk_wipe(host->disk, SIM_WIPE_ALL);
        world->listener->on_wiped(host);
        break;
    case SIM_DISK_BACK_UP:
        sim_disk_back_up(host->disk, world->now_ns);
        break;
    case SIM_DISK_RESTORE:
    case SIM_DISK_ROLL_BACK:
        host->is_restored = command->part[SIM_PART_DISK].choice == SIM_DISK_RESTORE;
        sim_disk_restore(host->disk, world->now_ns, host->is_restored);
        world->listener->on_wiped(host);
        break;
    case SIM_DISK_TEAR:
        tear_disk(world, host, command, rng);
        break;
    }
}

OrrTime
sim_fault_plan_restart(SimWorld *world, SimHost *host, const SimDist *after, OrrRng *rng)
{
    SimDistribution drawn = sim_distribution_of(after);
    OrrTime delay = MAX(sim_distribution_sample(&drawn, rng), 0);
    SimEvent event = {
        .at_ns = world->now_ns + delay,
        .kind = SIM_EVENT_TIMELINE,
        .target = host->index,
        .arg = {SIM_FAULT_RESTART, host->boots},
    };

    SimReturn *last = &world->faults->returns[host->index];

    if (last->boots != host->boots || last->at_ns < event.at_ns) {
        *last = (SimReturn){host->boots, event.at_ns};
    }
    sim_queue_schedule(world->queue, &event);
    return delay;
}

static void
end_process(SimWorld *world, SimStrike *strike, SimHost *host)
{
    const SimSentence *command = strike->command;
    bool power = command->kind == SIM_COMMAND_POWER_OFF;
    bool stop = command->kind == SIM_COMMAND_STOP;
    SimDiskFate fate = sim_sentence_has(command, SIM_PART_DISK)
                           ? (SimDiskFate)command->part[SIM_PART_DISK].choice
                           : SIM_DISK_KEEP;

    if (power && fate == SIM_DISK_KEEP) {
        fate = SIM_DISK_LOSE_UNSYNCED;
    }
    if (host->spec->in_memory && fate != SIM_DISK_LOSE_ALL && fate != SIM_DISK_LOSE_ID) {
        fate = SIM_DISK_LOSE_DATA;
    }
    if (world->live != NULL && stop && sim_host_lives(host)) {
        world->processes->stop(host);
    }
    if (sim_host_lives(host)) {
        sim_host_kill(host, power);
    }
    if (host->process == SIM_PROCESS_ABSENT) {
        return;
    }
    if (host->boots == 0) {
        host->starts_late = true;
        sim_network_set_host(world->network, world->now_ns, host->endpoint, !power);
    }
    if (stop) {
        sim_disk_stop(host->disk, world->now_ns);
    } else {
        strike_disk(world, host, command, fate, &strike->rng);
    }
    if (sim_sentence_has(command, SIM_PART_RESTART)) {
        OrrTime delay_ns = sim_fault_plan_restart(
            world, host, &command->part[SIM_PART_RESTART].dist, &strike->rng);

        sim_strike_note_draw(strike, (SimDraw){host->index, NULL, delay_ns});
    }
}

static void
plan_exit(SimWorld *world, uint32_t strike, const SimHost *host)
{
    SimEvent event = {.at_ns = world->now_ns + ORR_NS_PER_MS,
                      .kind = SIM_EVENT_TIMELINE,
                      .target = host->index,
                      .arg = {SIM_FAULT_EXIT, strike}};

    sim_queue_schedule(world->queue, &event);
}

void
sim_fault_try_exit(SimWorld *world, uint32_t index, SimHost *host)
{
    SimStrike *strike = sim_strike_at(world->faults, index);

    if (!sim_host_is_simulated(host) || host->stopped_ns >= strike->span.from_ns) {
        return; /* Another fault has ended the process. */
    }
    if (!sim_host_runs(host) || host->processor_event != SIM_NO_EVENT ||
        sim_host_is_leaving(host)) {
        plan_exit(world, index, host);
        return;
    }
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns, "%s exits",
                   host->spec->name);
    end_process(world, strike, host);
    if (!strike->active) {
        sim_fault_restart(world, host, host->boots);
    }
}

static void
stop_process(SimWorld *world, SimStrike *strike, SimHost *host)
{
    if (!sim_host_is_simulated(host) || !sim_sentence_has(strike->command, SIM_PART_CHOICE) ||
        host->config.settings.like != ORR_LIKE_ORRERYD) { /* They do not hand over. */
        end_process(world, strike, host);
        return;
    }
    sim_host_deliver(host, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    plan_exit(world, sim_strike_name(world, strike) - 1, host);
}

void
sim_fault_restart(SimWorld *world, SimHost *host, uint64_t boots)
{
    if (!sim_host_lives(host) && host->boots == boots) {
        host->left = false;
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns, "%s starts again",
                       host->spec->name);
        sim_host_boot(host);
        /* whatever deaths it came back from are over */
        for (guint i = 0; i < world->faults->strikes->len; i++) {
            SimStrike *strike = sim_strike_at(world->faults, i);
            bool death = strike->span.kind == SIM_COMMAND_KILL ||
                         strike->span.kind == SIM_COMMAND_POWER_OFF ||
                         strike->span.kind == SIM_COMMAND_STOP ||
                         ((strike->span.kind == SIM_COMMAND_TEAR_NEXT ||
                           strike->span.kind == SIM_COMMAND_CRASH_AT) &&
                          !world->faults->tears[host->index].armed);

            if (death && strike->active && sim_set_has(strike->span.nodes, host->index)) {
                strike->active = false;
                strike->span.to_ns = world->now_ns;
            }
        }
    }
}

static void
start(SimWorld *world, SimStrike *strike, SimHost *host)
{
    const SimSentence *command = strike->command;
    const SimValue *settings = &command->part[SIM_PART_SETTINGS];
    const SimTarget *primary = sim_sentence_target(command, SIM_PART_WHOM);

    if (command->kind == SIM_COMMAND_RESTART && sim_host_lives(host)) {
        sim_host_kill(host, false);
        sim_disk_kill(host->disk, world->now_ns);
    }
    if (settings->type == SIM_VALUE_SETTINGS) {
        for (unsigned i = 0; i < settings->setting_count; i++) {
            config_setting_apply(settings->settings[i].setting, settings->settings[i].value,
                                 &host->config.settings);
        }
    }
    if (primary != NULL && command->kind != SIM_COMMAND_JOIN) {
        SimSet *whom =
            sim_strike_note_whom(strike, sim_target_nodes(world, primary, &strike->rng, NULL));

        host->config.replica_of =
            whom->len > 0 ? world->hosts[sim_set_at(whom, 0)].config.id : ORR_ID_NONE;
        sim_set_free(whom);
    }
    sim_fault_restart(world, host, host->boots);
}

static void
join(SimWorld *world, SimStrike *strike, SimHost *host)
{
    uint32_t shard =
        sim_target_shard(world, sim_sentence_target(strike->command, SIM_PART_WHOM));

    if (sim_host_lives(host)) {
        return;
    }
    if (shard != SIM_NONE) {
        host->config.shard = *sim_roster_id(world->names, SIM_ROSTER_SHARD, shard);
        host->config.role = ORR_ROLE_REPLICA;
    }
    sim_fault_restart(world, host, host->boots);
}

static void
move_address(SimWorld *world, SimStrike *strike, SimHost *host)
{
    const SimTarget *from = sim_sentence_target(strike->command, SIM_PART_WHOM);
    OrrAddress address = sim_address_of_number(world->host_count + 1 + world->moved_addresses);
    bool runs = sim_host_is_simulated(host);

    if (from != NULL) {
        SimSet *whom =
            sim_strike_note_whom(strike, sim_target_nodes(world, from, &strike->rng, NULL));

        address = whom->len > 0 ? world->hosts[sim_set_at(whom, 0)].address : address;
        sim_set_free(whom);
    } else {
        world->moved_addresses++;
    }
    /* an address is told at boot: the process starts anew where it now lives */
    if (runs) {
        sim_host_kill(host, false);
        sim_disk_kill(host->disk, world->now_ns);
    }
    sim_host_set_address(host, &address);
    if (runs) {
        sim_host_boot(host);
    }
}

/* ---- operators */

static void
send_for_each(SimWorld *world, SimStrike *strike, SimHost *host, const char *command)
{
    const SimTarget *target = sim_sentence_target(strike->command, SIM_PART_WHOM);
    SimSet *whom =
        sim_strike_note_whom(strike, sim_target_nodes(world, target, &strike->rng, NULL));

    for (guint i = 0; i < whom->len; i++) {
        SimHost *other = &world->hosts[sim_set_at(whom, i)];
        char ip[ORR_ADDRESS_TEXT_SIZE];
        char port[8];
        char bus_port[8];

        orr_address_format_ip(&other->address, ip);
        g_snprintf(port, sizeof port, "%u", other->address.port);
        g_snprintf(bus_port, sizeof bus_port, "%u", other->address.bus_port);
        const char *const meet[] = {"CLUSTER", "MEET", ip, port, bus_port};
        const char *const forget[] = {"CLUSTER", "FORGET", other->spec->name};

        if (strcmp(command, "MEET") == 0) {
            sim_operator_send(world, host, meet, G_N_ELEMENTS(meet));
        } else {
            sim_operator_send(world, host, forget, G_N_ELEMENTS(forget));
        }
    }
    sim_set_free(whom);
}

static void
fail_over(SimWorld *world, SimStrike *strike, SimHost *host)
{
    static const char *const lines[] = {"CLUSTER FAILOVER", "CLUSTER FAILOVER FORCE",
                                        "CLUSTER FAILOVER TAKEOVER"};
    unsigned choice = sim_sentence_has(strike->command, SIM_PART_CHOICE)
                          ? strike->command->part[SIM_PART_CHOICE].choice
                          : 0;

    sim_operator_send_line(world, host, lines[MIN(choice, 2)]);
}

/* ---- one host, one command */

/* Sends the command of an operator to the host. */
static void
send_command(SimWorld *world, SimStrike *strike, SimHost *host)
{
    switch ((int)strike->command->kind) {
    case SIM_COMMAND_FAILOVER:
        fail_over(world, strike, host);
        break;
    case SIM_COMMAND_BUMP_EPOCH:
        /* Valkey, Redis and earlier releases always force it, and refuse that word. */
        sim_operator_send_line(
            world, host, world->live != NULL ? "CLUSTER BUMPEPOCH" : "CLUSTER BUMPEPOCH FORCE");
        break;
    case SIM_COMMAND_FORGET:
        send_for_each(world, strike, host, "FORGET");
        break;
    case SIM_COMMAND_FORGET_OLD:
        sim_operator_forget_old_ids(world, host,
                                    sim_sentence_has(strike->command, SIM_PART_CHOICE));
        break;
    case SIM_COMMAND_ADOPT_SLOTS:
        sim_operator_adopt_slots(world, host);
        break;
    case SIM_COMMAND_MEET:
        send_for_each(world, strike, host, "MEET");
        break;
    case SIM_COMMAND_REQUEST:
        sim_app_request(host, strike->command->part[SIM_PART_TEXT].text, 0);
        break;
    case SIM_COMMAND_ADMIN:
        sim_operator_send_line(world, host, strike->command->part[SIM_PART_TEXT].text);
        break;
    default:
        break;
    }
}

static void
strike_host(SimWorld *world, SimStrike *strike, SimHost *host)
{
    switch ((int)strike->command->kind) {
    case SIM_COMMAND_KILL:
    case SIM_COMMAND_POWER_OFF:
        end_process(world, strike, host);
        break;
    case SIM_COMMAND_STOP:
        stop_process(world, strike, host);
        break;
    case SIM_COMMAND_RESTART:
    case SIM_COMMAND_START:
        start(world, strike, host);
        break;
    case SIM_COMMAND_PAUSE:
        if (sim_host_lives(host)) {
            sim_set_add(strike->held, host->index);
        }
        sim_host_pause(host, sim_sentence_has(strike->command, SIM_PART_CHOICE) &&
                                 strike->command->part[SIM_PART_CHOICE].choice != 0);
        break;
    case SIM_COMMAND_SLOW:
    case SIM_COMMAND_DISK_FULL:
    case SIM_COMMAND_DISK_ERRORS:
    case SIM_COMMAND_DISK_SLOW:
    case SIM_COMMAND_FSYNC_LIES:
    case SIM_COMMAND_CLOCK_JUMP:
    case SIM_COMMAND_CLOCK_DRIFT:
        sim_fault_wear_out(world, strike, host);
        break;
    case SIM_COMMAND_JOIN:
        join(world, strike, host);
        break;
    case SIM_COMMAND_LEAVE:
        sim_fault_leave(world, host);
        break;
    case SIM_COMMAND_MOVE_ADDRESS:
        move_address(world, strike, host);
        break;
    case SIM_COMMAND_CRASH_AT:
    case SIM_COMMAND_TEAR_NEXT:
        sim_fault_arm(world, strike, host);
        break;
    default:
        send_command(world, strike, host);
        break;
    }
}

/* Network faults of one name, or of every name. */
static void
heal(SimWorld *world, SimStrike *strike)
{
    const SimValue *named = &strike->command->part[SIM_PART_ACTION];

    for (guint i = 0; i < world->faults->strikes->len; i++) {
        SimStrike *other = sim_strike_at(world->faults, i);
        bool meant = named->type == SIM_VALUE_ACTION
                         ? other->span.action == (uint32_t)named->number
                         : sim_fault_is_network(other->command->kind);

        if (meant && other != strike) {
            sim_fault_undo(world, other, "healed");
        }
    }
}

static uint32_t
shard_of(SimWorld *world, SimStrike *strike, SimPart part)
{
    const SimTarget *target = sim_sentence_target(strike->command, part);
    SimSet *nodes = sim_target_nodes(world, target, &strike->rng, NULL);
    SimHost *host = nodes->len == 0 ? NULL : &world->hosts[sim_set_at(nodes, 0)];
    uint32_t shard = host == NULL ? SIM_NONE : host->spec->shard;

    if (shard == SIM_NONE && host != NULL && host->spec->spare && sim_host_view(host) != NULL) {
        shard = sim_roster_index(world->names, SIM_ROSTER_SHARD, &sim_host_view(host)->shard);
    }
    sim_set_free(part == SIM_PART_WHOM ? sim_strike_note_whom(strike, nodes) : nodes);
    return shard;
}

static void
move_slots(SimWorld *world, SimStrike *strike)
{
    const SimValue *slots = &strike->command->part[SIM_PART_SLOT];
    uint32_t from = shard_of(world, strike, SIM_PART_WHO);
    uint32_t to = shard_of(world, strike, SIM_PART_WHOM);

    if (from == SIM_NONE || to == SIM_NONE || from == to) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "there are no two shards to move slots between");
        return;
    }
    sim_mover_begin(world, strike->span.action, slots->first, slots->last, from, to,
                    sim_sentence_has(strike->command, SIM_PART_CHOICE));
}

void
sim_fault_strike_node(SimWorld *world, SimStrike *strike)
{
    const SimSentence *command = strike->command;

    if (sim_kind_is_of_rebalancing(command->kind) && world->movement != NULL) {
        sim_rebalancer_begin(world, command, strike->span.action, strike->span.nodes,
                             &strike->rng);
        return;
    }
    switch ((int)command->kind) {
    case SIM_COMMAND_HEAL:
    case SIM_COMMAND_RELEASE:
        heal(world, strike);
        return;
    case SIM_COMMAND_WARM:
        sim_warmer_begin(world, command, strike->span.action, &strike->rng);
        return;
    case SIM_COMMAND_MIGRATE:
        move_slots(world, strike);
        return;
    case SIM_COMMAND_RATE:
    case SIM_COMMAND_STORE_REFUSES:
    case SIM_COMMAND_STORE_LATENCY:
        sim_fault_strike_clients(world, strike);
        return;
    case SIM_COMMAND_DELETE:
        sim_clients_delete(world, command->part[SIM_PART_TEXT].text);
        return;
    default:
        break;
    }
    for (guint i = 0; i < strike->span.nodes->len; i++) {
        strike_host(world, strike, &world->hosts[sim_set_at(strike->span.nodes, i)]);
    }
}

static bool
is_death(SimSentenceKind kind)
{
    return kind == SIM_COMMAND_KILL || kind == SIM_COMMAND_POWER_OFF ||
           kind == SIM_COMMAND_STOP;
}

/* Another pause, or another death, of this node is not over yet. A process that died took its
 * pauses with it. */
static bool
is_struck_still(const SimWorld *world, const SimStrike *over, const SimHost *host)
{
    bool pause = over->command->kind == SIM_COMMAND_PAUSE;

    if (!pause && !is_death(over->command->kind)) {
        return false;
    }
    for (guint i = 0; i < world->faults->strikes->len; i++) {
        const SimStrike *strike = sim_strike_at(world->faults, i);
        SimSentenceKind kind = strike->command->kind;

        if (strike->active && strike != over &&
            (pause ? kind == SIM_COMMAND_PAUSE && sim_set_has(strike->held, host->index) &&
                         strike->span.from_ns > host->stopped_ns
                   : is_death(kind) && sim_set_has(strike->span.nodes, host->index))) {
            return true;
        }
    }
    return false;
}

void
sim_fault_undo_node(SimWorld *world, SimStrike *strike)
{
    sim_fault_mend(world, strike);
    sim_fault_undo_clients(world, strike);
    if (strike->command->kind == SIM_COMMAND_REBALANCE_PAUSE && world->movement != NULL) {
        sim_rebalancer_resume(world, strike->command, strike->span.action, &strike->rng);
    }
    if (strike->command->kind == SIM_COMMAND_WARM) {
        sim_warmers_kill(world, strike->span.action);
    }
    if (strike->command->kind == SIM_COMMAND_MIGRATE) {
        sim_movers_kill(world, strike->span.action);
    }
    for (guint i = 0; i < strike->span.nodes->len; i++) {
        SimHost *host = &world->hosts[sim_set_at(strike->span.nodes, i)];

        if (is_struck_still(world, strike, host)) {
            continue;
        }
        switch ((int)strike->command->kind) {
        case SIM_COMMAND_PAUSE:
            sim_host_resume(host);
            break;
        case SIM_COMMAND_KILL:
        case SIM_COMMAND_POWER_OFF:
        case SIM_COMMAND_STOP:
            sim_fault_restart(world, host, host->boots);
            break;
        case SIM_COMMAND_TEAR_NEXT:
        case SIM_COMMAND_CRASH_AT:
            world->faults->tears[host->index].armed = false;
            break;
        default:
            break;
        }
    }
}
