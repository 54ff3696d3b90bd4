#include "raft_rig.h"

#include <inttypes.h>
#include <stdio.h>

#define STEPS_AT_ONCE_MAX 200000u /* more steps at one instant are a loop */

Rig *
rig_new(size_t count, size_t founder_count, uint64_t seed)
{
    Rig *rig = g_new0(Rig, 1);

    rig->count = count;
    rig->rng = orr_rng_new(seed);
    rig->out = orr_effects_new();
    rig->frames = g_ptr_array_new();
    rig->commits = g_array_set_size(g_array_new(FALSE, TRUE, sizeof(RigCommit)), 1);
    rig->entries = g_hash_table_new(NULL, NULL);
    rig->leaders = g_hash_table_new(NULL, NULL);
    rig->check_promises = true;
    rig->verbose = g_getenv("ORR_TEST_VERBOSE") != NULL;
    for (size_t i = 0; i < count; i++) {
        RigMember *member = &rig->members[i];

        rig->list[i].id.bytes[0] = (uint8_t)(i + 1);
        rig->list[i].address = orr_address_v4(127, 0, 0, 1, 0, (uint16_t)(i + 1));
        member->config = orr_raft_config(&rig->list[i].id, 0);
        member->config.founders = rig->list;
        member->config.founder_count = i < founder_count ? founder_count : 0;
        member->disk.files = g_array_new(FALSE, FALSE, sizeof(RigFile));
        member->clock_percent = 100;
    }
    return rig;
}

void
rig_free(Rig *rig)
{
    for (size_t i = 0; i < rig->count; i++) {
        rig_wipe(rig, i);
        g_array_unref(rig->members[i].disk.files);
    }
    g_ptr_array_set_free_func(rig->frames, g_free);
    g_ptr_array_unref(rig->frames);
    g_array_unref(rig->commits);
    g_hash_table_unref(rig->entries);
    g_hash_table_unref(rig->leaders);
    orr_effects_free(rig->out);
    if (rig->traces != NULL) {
        g_string_free(rig->traces, TRUE);
    }
    g_free(rig);
}

OrrStatus
rig_start(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];
    OrrEvent boot = {.type = ORR_EVENT_BOOT};
    g_autofree OrrFile *files = rig_disk_list(&self->disk, false, &boot.boot.file_count);

    g_assert(self->raft == NULL);
    boot.boot.files = files;
    self->config.seed = orr_rng_next(&rig->rng);
    self->raft = orr_raft_new(&self->config);
    orr_raft_set_trust(self->raft, self->trust);
    self->applied = self->hash = self->commands = self->checked = self->led_term = 0;
    self->reads_begun = self->reads_done = 0;
    OrrStatus status = rig_step(rig, member, &boot);

    if (status != ORR_OK) {
        rig_kill(rig, member);
    }
    return status;
}

void
rig_start_all(Rig *rig)
{
    for (size_t i = 0; i < rig->count; i++) {
        if (rig->members[i].raft == NULL && rig_start(rig, i) != ORR_OK) {
            rig_violate(rig, "Recovery: S%zu refuses its files", i + 1);
        }
    }
}

void
rig_kill(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];

    orr_raft_free(self->raft);
    self->raft = NULL;
    self->disk.op = 0;
    self->paused = false;
}

void
rig_cut_power(Rig *rig, size_t member, bool tear)
{
    rig_kill(rig, member);
    rig_disk_cut_power(&rig->members[member].disk, &rig->rng, tear);
}

void
rig_wipe(Rig *rig, size_t member)
{
    rig_kill(rig, member);
    rig_disk_wipe(&rig->members[member].disk);
}

void
rig_isolate(Rig *rig, size_t member, bool cut)
{
    for (size_t i = 0; i < rig->count; i++) {
        rig->network.cut[member][i] = rig->network.cut[i][member] = cut;
    }
}

OrrNow
rig_clock(const Rig *rig, size_t member)
{
    const RigMember *self = &rig->members[member];

    return (OrrNow){self->clock_offset_ns + rig->now_ns * self->clock_percent / 100, 0};
}

static void
post(Rig *rig, size_t from, size_t to, OrrBytes bytes)
{
    const RigNetwork *network = &rig->network;
    RigFrame *frame = g_malloc(sizeof *frame + bytes.size);
    OrrTime jitter_ns =
        orr_rng_chance_ppm(&rig->rng, network->late_ppm) ? 5 * TIMEOUT_NS : network->jitter_ns;

    frame->at_ns = rig->now_ns + network->latency_ns + orr_rng_between(&rig->rng, 0, jitter_ns);
    frame->from = from;
    frame->to = to;
    frame->size = bytes.size;
    memcpy(frame->bytes, bytes.data, bytes.size);
    g_ptr_array_add(rig->frames, frame);
}

static void
send_frame(Rig *rig, size_t from, const OrrEffect *effect)
{
    size_t to = effect->send.to.bus_port - 1u;
    RaftMessage message;
    const char *fault = orr_raft_message_decode(effect->send.frame, &message);

    g_assert(fault == NULL && to < rig->count);
    g_assert(effect->send.lane == ORR_LANE_DATA ||
             effect->send.frame.size <= ORR_CONTROL_FRAME_MAX);
    rig->sent[message.type]++;
    rig_check_message(rig, from, &message);
    if (rig->network.cut[from][to] ||
        (rig->filter != NULL && !rig->filter(rig, from, to, &message)) ||
        orr_rng_chance_ppm(&rig->rng, rig->network.loss_ppm)) {
        return;
    }
    post(rig, from, to, effect->send.frame);
    if (orr_rng_chance_ppm(&rig->rng, rig->network.duplicate_ppm)) {
        post(rig, from, to, effect->send.frame);
    }
}

static void
note(Rig *rig, size_t member, const OrrTrace *trace)
{
    char other[8] = "";

    if (!orr_id_is_none(&trace->other)) {
        g_snprintf(other, sizeof other, " (S%d)", trace->other.bytes[0]);
    }
    if (rig->traces != NULL) {
        g_string_append_printf(rig->traces, "S%zu: %s%s\n", member + 1, trace->text, other);
    }
    if (rig->verbose) {
        printf("%6" PRId64 " ms S%zu: %s%s\n", rig->now_ns / ORR_NS_PER_MS, member + 1,
               trace->text, other);
    }
}

static void
apply(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];
    OrrRaftItem item;

    while (!self->lazy && orr_raft_next(self->raft, &item)) {
        if (item.type == ORR_RAFT_ITEM_ENTRY) {
            self->hash = rig_hash(self->hash, item.bytes);
            self->commands++;
        } else if (item.type == ORR_RAFT_ITEM_SNAPSHOT) {
            self->hash = orr_load_u64(item.bytes.data + item.bytes.size - 8);
            self->commands = orr_load_u64(item.bytes.data);
            self->snapshots_taken++;
        }
        rig_check_item(rig, member, &item);
        self->applied = item.index;
        self->reads_done = MAX(self->reads_done, item.ticket);
    }
}

OrrStatus
rig_step(Rig *rig, size_t member, const OrrEvent *event)
{
    RigMember *self = &rig->members[member];
    OrrStatus status = orr_raft_step(self->raft, rig_clock(rig, member), event, rig->out);

    for (size_t i = 0; i < orr_effects_count(rig->out); i++) {
        const OrrEffect *effect = orr_effects_at(rig->out, i);

        if (effect->type == ORR_EFFECT_SEND) {
            send_frame(rig, member, effect);
        } else if (effect->type == ORR_EFFECT_STORE) {
            rig_disk_store(rig, &self->disk, effect);
        } else {
            g_assert(effect->type == ORR_EFFECT_TRACE);
            note(rig, member, &effect->trace);
        }
    }
    orr_effects_clear(rig->out);
    rig->steps++;
    rig_check_member(rig, member);
    apply(rig, member);
    return status;
}

void
rig_time(Rig *rig, size_t member)
{
    rig_step(rig, member, &(OrrEvent){.type = ORR_EVENT_TIME});
}

OrrStatus
rig_receive(Rig *rig, size_t from, size_t to, OrrBytes frame)
{
    OrrEvent event = {ORR_EVENT_RECEIVED, .received = {.frame = frame}};

    /* Only a sender outside of the configuration depends on the host for its address. */
    if (frame.size > 1 && frame.data[1] == RAFT_FETCH) {
        event.received.from = rig->list[from].address;
    }
    return rig_step(rig, to, &event);
}

/* A member must refuse a damaged frame, and may refuse a whole one only if it has another log.
 */
static void
deliver(Rig *rig, size_t index)
{
    g_autofree RigFrame *frame = g_ptr_array_remove_index(rig->frames, (guint)index);
    const OrrRaft *raft = rig->members[frame->to].raft;
    bool damaged = orr_rng_chance_ppm(&rig->rng, rig->network.damage_ppm);
    RaftMessage message;

    if (raft == NULL) {
        return;
    }
    if (damaged) {
        frame->bytes[orr_rng_below(&rig->rng, frame->size)] ^= 16;
    }
    OrrBytes bytes = orr_bytes(frame->bytes, frame->size);
    OrrStatus status = rig_receive(rig, frame->from, frame->to, bytes);

    if (status == ORR_REFUSED && orr_raft_message_decode(bytes, &message) == NULL &&
        message.log_id != raft->state.log_id) {
        return;
    }
    if (status != (damaged ? ORR_MALFORMED : ORR_OK)) {
        rig_violate(rig, "Frames: S%zu answers %s to one of S%zu", frame->to + 1,
                    orr_status_name(status), frame->from + 1);
    }
}

typedef enum NextKind { NEXT_NOTHING, NEXT_FRAME, NEXT_DISK, NEXT_TIME } NextKind;

typedef struct Next {
    NextKind kind;
    size_t index;
    OrrTime at_ns;
} Next;

static void
offer(Next *next, NextKind kind, size_t index, OrrTime at_ns)
{
    if (at_ns < next->at_ns) {
        *next = (Next){kind, index, at_ns};
    }
}

static Next
find_next(const Rig *rig, OrrTime end_ns, bool timers)
{
    Next next = {NEXT_NOTHING, 0, end_ns + 1};

    for (size_t i = 0; i < rig->frames->len; i++) {
        const RigFrame *frame = g_ptr_array_index(rig->frames, i);

        if (!rig->members[frame->to].paused) {
            offer(&next, NEXT_FRAME, i, frame->at_ns);
        }
    }
    for (size_t i = 0; i < rig->count; i++) {
        const RigMember *member = &rig->members[i];
        const OrrRaft *raft = member->raft;

        if (raft == NULL || member->paused) {
            continue;
        }
        if (member->disk.op != 0 && !member->disk.stalled) {
            offer(&next, NEXT_DISK, i, member->disk.op_ns);
        }
        OrrTime deadline_ns = orr_raft_deadline(raft);

        if (deadline_ns <= raft->now_ns && raft->election_ns > rig_clock(rig, i).mono_ns) {
            offer(&next, NEXT_TIME, i, rig->now_ns);
        } else if (timers && deadline_ns != ORR_NEVER) {
            offer(&next, NEXT_TIME, i,
                  ((deadline_ns - member->clock_offset_ns) * 100 + member->clock_percent - 1) /
                      member->clock_percent);
        }
    }
    return next;
}

static void
run_until(Rig *rig, OrrTime end_ns, bool timers)
{
    unsigned at_once = 0;

    while (rig->violation[0] == '\0') {
        Next next = find_next(rig, end_ns, timers);

        if (next.kind == NEXT_NOTHING) {
            break;
        }
        at_once = next.at_ns > rig->now_ns ? 0 : at_once + 1;
        if (at_once > STEPS_AT_ONCE_MAX || rig->frames->len > STEPS_AT_ONCE_MAX / 10) {
            rig_violate(rig, "Progress: the members keep each other busy");
        }
        rig->now_ns = MAX(rig->now_ns, next.at_ns);
        if (next.kind == NEXT_FRAME) {
            deliver(rig, next.index);
        } else if (next.kind == NEXT_DISK) {
            OrrEvent stored = rig_disk_finish(&rig->members[next.index].disk);

            rig_step(rig, next.index, &stored);
        } else {
            rig_time(rig, next.index);
        }
    }
    rig->now_ns = end_ns;
}

void
rig_run(Rig *rig, OrrTime duration_ns)
{
    run_until(rig, rig->now_ns + duration_ns, true);
}

void
rig_settle(Rig *rig)
{
    run_until(rig, rig->now_ns, false);
}

void
rig_time_out(Rig *rig, size_t member)
{
    rig_settle(rig);
    OrrTime election_ns = rig->members[member].raft->election_ns;

    g_assert(election_ns != ORR_NEVER);
    rig->now_ns = MAX(rig->now_ns + TIMEOUT_NS, election_ns);
    rig_time(rig, member);
    rig_settle(rig);
}

OrrRaftStatus
rig_status(const Rig *rig, size_t member)
{
    return orr_raft_status(rig->members[member].raft);
}

size_t
rig_leader(const Rig *rig)
{
    size_t leader = RAFT_NOBODY;
    uint64_t term = 0;

    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *raft = rig->members[i].raft;

        if (raft != NULL && raft->role == ORR_RAFT_LEADER && raft->state.term > term) {
            leader = i;
            term = raft->state.term;
        }
    }
    return leader;
}

OrrStatus
rig_propose(Rig *rig, size_t member, size_t size)
{
    g_autofree uint8_t *bytes = g_malloc0(size + 8);

    orr_store_u64(bytes, orr_rng_next(&rig->rng));
    return orr_raft_propose(rig->members[member].raft, orr_bytes(bytes, size), NULL);
}

/* The padding differs between members, as the bytes of a hash table would. */
OrrStatus
rig_compact(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];
    size_t size = 16 + rig->padding;
    g_autofree uint8_t *state = g_malloc(size);

    memset(state, (int)member, size);
    orr_store_u64(state, self->commands);
    orr_store_u64(state + size - 8, self->hash);
    return orr_raft_compact(self->raft, orr_bytes(state, size));
}

void
rig_read(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];

    if (self->reads_begun - self->reads_done < RIG_READS_MAX) {
        self->reads_begun = orr_raft_read(self->raft);
        self->read_floor[self->reads_begun % RIG_READS_MAX] = rig->commits->len - 1;
    }
}

OrrStatus
rig_set_members(Rig *rig, size_t member, const char *parts)
{
    OrrRaftMember members[RIG_MEMBERS_MAX];
    size_t count = 0;

    for (size_t i = 0; parts[i] != '\0'; i++) {
        if (parts[i] != '-') {
            members[count] = rig->list[i];
            members[count++].part = parts[i] == 'v' ? ORR_RAFT_VOTER : ORR_RAFT_LEARNER;
        }
    }
    return orr_raft_set_members(rig->members[member].raft, members, count);
}
