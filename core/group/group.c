/* group.c - the configuration of a member, and its step. */
#include "group/machine.h"

#include "raft/founding.h"

#define TIMEOUT_MIN_NS (10 * ORR_NS_PER_MS)
#define TIMEOUT_MAX_NS (3600 * ORR_NS_PER_S)
#define PROBE_FANOUT 4u
/* With this batch and a configuration of 15 members, a frame of Raft still fits a datagram. */
#define RAFT_BATCH_SIZE 256u
/* A failed member is forgotten after this time, and its tombstone lasts as long. */
#define FORGET_NS (3600 * ORR_NS_PER_S)

OrrGroupConfig
orr_group_config(const char *name, const OrrAddress *address, uint64_t random_seed)
{
    return (OrrGroupConfig){.name = name,
                            .address = *address,
                            .random_seed = random_seed,
                            .group_name = "",
                            .voters = 3,
                            .election_timeout_ns = ORR_NS_PER_S,
                            .failure_timeout_ns = 5 * ORR_NS_PER_S,
                            .file_kind = ORR_FILE_STATE};
}

bool
orr_group_is_name(OrrBytes name)
{
    for (size_t i = 0; i < name.size; i++) {
        if (!g_ascii_isgraph(name.data[i])) {
            return false;
        }
    }
    return name.size > 0 && name.size <= ORR_GROUP_NAME_MAX;
}

static bool
is_reachable(const OrrAddress *address)
{
    OrrAddress any_v4 = orr_address_v4(0, 0, 0, 0, 0, address->bus_port);
    OrrAddress any_v6 = {.bus_port = address->bus_port};

    return address->bus_port != 0 && orr_address_compare(address, &any_v4) != 0 &&
           orr_address_compare(address, &any_v6) != 0;
}

static bool
is_timeout(OrrTime time_ns)
{
    return time_ns >= TIMEOUT_MIN_NS && time_ns <= TIMEOUT_MAX_NS;
}

const char *
orr_group_config_fault(const OrrGroupConfig *config)
{
    if (config->name == NULL || !orr_group_is_name(orr_bytes_of_string(config->name))) {
        return "name must have 1 to 63 printable ASCII characters, without spaces";
    }
    if (!is_reachable(&config->address)) {
        return "address needs a bus_port, and an ip other than 0.0.0.0 at which the other "
               "members reach this one";
    }
    for (size_t i = 0; i < config->seed_count; i++) {
        if (config->seeds == NULL || !is_reachable(&config->seeds[i])) {
            return "each of the seeds needs a bus_port, and an ip other than 0.0.0.0";
        }
    }
    if (config->group_name == NULL) {
        return "group_name is NULL; start from orr_group_config()";
    }
    if (config->secret != NULL && config->secret[0] == '\0') {
        return "secret is empty; give a key, or NULL for none";
    }
    if (config->voters < 1 || config->voters > ORR_GROUP_VOTERS_MAX) {
        return "voters must be between 1 and 7";
    }
    if (!is_timeout(config->election_timeout_ns) || !is_timeout(config->failure_timeout_ns)) {
        return "election_timeout_ns and failure_timeout_ns must be between 10 ms and an hour";
    }
    return (unsigned)config->file_kind >= ORR_FILE_KINDS
               ? "file_kind is no value of OrrFileKind"
               : NULL;
}

static void
create_membership(OrrGroup *self, const OrrGroupConfig *config)
{
    OrrId id = orr_group_id_of(config->name);
    OrrId cluster = orr_group_id_of(config->group_name);
    OrrId shard = orr_group_shard_of(&id);
    OrrContext *context = &self->context;

    self->settings = orr_settings_default();
    self->settings.node_timeout_ns = config->failure_timeout_ns;
    self->settings.probe_fanout = PROBE_FANOUT;
    self->settings.forget_ns = FORGET_NS;
    self->settings.bus_extensions = false;
    self->sender = orr_sender_of(&cluster, &id, 0);
    if (config->secret != NULL) {
        self->sender.key = orr_bus_key_new(orr_bytes_of_string(config->secret));
    }
    context->settings = &self->settings;
    context->sender = &self->sender;
    context->rng = orr_rng_stream(config->random_seed, orr_bytes_of_string(config->name));
    context->members =
        orr_members_new(&self->settings, &id, &shard, &config->address, ORR_ROLE_REPLICA);
    context->slotmap = orr_slotmap_new(); /* gossip compares it; it stays empty */
    context->gossip = orr_gossip_new(context);
    self->detector = orr_detector_new(context);
}

static void
create_raft(OrrGroup *self)
{
    OrrRaftConfig raft = orr_raft_config(&self->sender.self, self->config.random_seed);

    raft.election_timeout_ns = self->config.election_timeout_ns;
    raft.heartbeat_ns = self->config.election_timeout_ns / 10;
    raft.batch_size = RAFT_BATCH_SIZE;
    raft.file_kind = self->config.file_kind;
    raft.discard = ORR_RAFT_DISCARD_DAMAGED;
    self->raft = orr_raft_new(&raft);
    self->raft_out = orr_effects_new();
    g_assert(self->raft != NULL);
    if (self->config.first_start) {
        orr_raft_set_first_start(self->raft);
    }
}

OrrGroup *
orr_group_new(const OrrGroupConfig *config)
{
    if (orr_group_config_fault(config) != NULL) {
        return NULL;
    }
    OrrGroup *self = g_new0(OrrGroup, 1);

    self->config = *config;
    self->config.name = self->config.group_name = self->config.secret = NULL;
    self->config.seeds = NULL;
    g_strlcpy(self->name, config->name, sizeof self->name);
    orr_group_set_seeds(self, config->seeds, config->seed_count);
    create_membership(self, config);
    create_raft(self);
    self->stop_ns = ORR_NEVER;
    self->refusal_traced_ns = self->founding.log_heard_ns = GROUP_LONG_AGO;
    self->leader.beat_ns = self->namesake.heard_ns = GROUP_LONG_AGO;
    self->content = g_byte_array_new();
    self->inbox = g_byte_array_new();
    self->loopback = g_byte_array_new();
    self->metadata.own = g_byte_array_new();
    self->metadata.paid_ns = GROUP_LONG_AGO;
    self->leader.waits_for = "the BOOT event";
    orr_group_view_init(&self->view);
    return self;
}

void
orr_group_free(OrrGroup *group)
{
    if (group == NULL) {
        return;
    }
    orr_group_view_clear(&group->view);
    g_byte_array_unref(group->metadata.own);
    g_byte_array_unref(group->loopback);
    g_byte_array_unref(group->inbox);
    g_byte_array_unref(group->content);
    orr_effects_free(group->raft_out);
    orr_raft_free(group->raft);
    orr_detector_free(group->detector);
    orr_gossip_free(group->context.gossip);
    orr_slotmap_free(group->context.slotmap);
    orr_members_free(group->context.members);
    orr_bus_key_free(group->sender.key);
    g_free(group);
}

void
orr_group_trace(OrrGroup *self, OrrTraceKind kind, const OrrId *other, const char *text)
{
    OrrTrace trace = orr_trace(kind);

    trace.other = other != NULL ? *other : ORR_ID_NONE;
    orr_trace_set_text(&trace, orr_bytes_of_string(text));
    orr_context_trace(&self->context, self->out, &trace);
}

void
orr_group_format_address(const OrrAddress *address, char *text)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(address, ip);
    g_snprintf(text, GROUP_ADDRESS_TEXT_SIZE, strchr(ip, ':') != NULL ? "[%s]:%u" : "%s:%u", ip,
               address->bus_port);
}

/* An incarnation is not stored. It begins at the wall clock, so it is usually above those of
 * earlier starts. If it is not, the others tell the member its last one. */
static OrrStatus
on_boot(OrrGroup *self, const OrrEvent *event)
{
    OrrStatus status = orr_group_step_raft(self, event);

    if (status != ORR_OK) {
        return status;
    }
    self->booted = true;
    self->context.boot_ns = self->now.mono_ns;
    orr_group_renew(self, (uint64_t)CLAMP(self->now.wall_ms, 0, INT64_C(1) << 50) << 10);
    orr_group_begin_claim(self);
    orr_detector_boot(self->detector, self->now.mono_ns);
    orr_group_begin_founding(self);
    return ORR_OK;
}

static void
on_stored(OrrGroup *self, const OrrEvent *event)
{
    OrrEvent stored = *event;

    if ((event->stored.op & ORR_GROUP_OP) != 0) {
        stored.stored.op &= ~ORR_GROUP_OP;
        (void)orr_group_step_raft(self, &stored);
    }
}

static OrrStatus
on_leave(OrrGroup *self)
{
    if (!self->leaving) {
        self->leaving = true;
        if (!orr_group_has_namesake(self)) {
            orr_group_announce_leave(self);
        }
        OrrStatus status = orr_raft_transfer(self->raft, NULL);

        if (status == ORR_OK || status == ORR_AGAIN) {
            self->stop_ns = self->now.mono_ns + self->config.election_timeout_ns;
        }
    }
    return self->stop_ns != ORR_NEVER ? ORR_AGAIN : ORR_OK;
}

static OrrStatus
on_event(OrrGroup *self, const OrrEvent *event)
{
    switch (event->type) {
    case ORR_EVENT_BOOT:
        return on_boot(self, event);
    case ORR_EVENT_RECEIVED:
        return orr_group_on_received(self, event);
    case ORR_EVENT_STORED:
        on_stored(self, event);
        break;
    case ORR_EVENT_LINK:
        orr_group_on_link(self, event);
        break;
    case ORR_EVENT_LEAVE:
        return on_leave(self);
    case ORR_EVENT_SEEDS:
        if (event->seeds.addresses == NULL && event->seeds.count > 0) {
            return ORR_INVALID;
        }
        orr_group_set_seeds(self, event->seeds.addresses, event->seeds.count);
        orr_group_begin_founding(self);
        break;
    case ORR_EVENT_TIME:
    case ORR_EVENT_REQUEST:
    case ORR_EVENT_ANSWER:
    case ORR_EVENT_SETTINGS:
    case ORR_EVENT_CALL:
    case ORR_EVENT_MEASURED:
        break;
    }
    return ORR_OK;
}

/* A new record would draw the frames for this name away from the member that keeps it. */
static bool
has_metadata_to_announce(const OrrGroup *self)
{
    return self->metadata.own_changed && !self->leaving && !orr_group_has_namesake(self);
}

static void
run_membership(OrrGroup *self, bool ticks)
{
    OrrTime now_ns = self->now.mono_ns;

    if (has_metadata_to_announce(self)) {
        orr_group_renew(self, self->sender.incarnation);
    }
    if (now_ns >= orr_detector_deadline(self->detector)) {
        orr_detector_time(self->detector, now_ns, self->out);
    }
    if (now_ns >= orr_group_view_deadline(self)) {
        orr_group_update_view(self);
    }
    if (now_ns >= orr_group_metadata_deadline(self)) {
        orr_group_ask_for_metadata(self);
    }
    if (ticks) {
        orr_group_meet_seeds(self);
        orr_group_forget_failed(self);
    }
    if (ticks && orr_group_has_namesake(self)) {
        orr_group_claim_name(self, &self->namesake.address);
    }
    orr_group_advance_founding(self);
}

static void
trace_reason(OrrGroup *self)
{
    const char *reason = self->leader.waits_for != NULL ? self->leader.waits_for : "";
    char text[GROUP_REASON_SIZE + 32];

    if (self->now.mono_ns == self->context.boot_ns) {
        return;
    }
    if (reason[0] != '\0' && strcmp(reason, self->reason_traced) != 0) {
        g_snprintf(text, sizeof text, "no leader: waits for %s", reason);
        orr_group_trace(self, ORR_TRACE_NOTE, NULL, text);
    }
    g_strlcpy(self->reason_traced, reason, sizeof self->reason_traced);
}

static void
stop_if_handed_over(OrrGroup *self)
{
    OrrRaftStatus raft = orr_raft_status(self->raft);

    if (self->now.mono_ns >= self->stop_ns ||
        (raft.role != ORR_RAFT_LEADER && raft.waits_for == NULL)) {
        self->stop_ns = ORR_NEVER;
        orr_effects_host(self->out, ORR_HOST_SHUTDOWN, 0);
    }
}

/* A member that leaves takes part only in Raft, because its successor may need its vote. */
static void
run(OrrGroup *self)
{
    bool ticks = self->now.mono_ns >= self->tick_ns;

    if (!self->leaving) {
        run_membership(self, ticks);
    }
    orr_group_run_leader(self, ticks);
    if (ticks) {
        self->tick_ns = self->now.mono_ns + orr_heartbeat_ns(&self->context) / 4;
        trace_reason(self);
    }
    if (self->stop_ns != ORR_NEVER) {
        stop_if_handed_over(self);
    }
}

OrrStatus
orr_group_step(OrrGroup *group, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    if (group->booted == (event->type == ORR_EVENT_BOOT) || now.mono_ns < group->now.mono_ns) {
        return ORR_INVALID;
    }
    group->now = now;
    group->out = out;
    g_array_set_size(group->view.news, 0);
    group->view.news_taken = 0;
    g_byte_array_set_size(group->inbox, 0);
    orr_group_deliver_loopback(group);
    OrrStatus status = on_event(group, event);

    if (group->booted) {
        run(group);
    }
    group->out = NULL;
    return status;
}

OrrTime
orr_group_deadline(const OrrGroup *group)
{
    if (!group->booted) {
        return ORR_NEVER;
    }
    if (group->loopback->len > 0 || has_metadata_to_announce(group)) {
        return group->now.mono_ns;
    }
    OrrTime deadline_ns = orr_earlier(orr_raft_deadline(group->raft), group->tick_ns);

    if (group->leaving) {
        return orr_earlier(deadline_ns, group->stop_ns);
    }
    deadline_ns = orr_earlier(deadline_ns, orr_detector_deadline(group->detector));
    deadline_ns = orr_earlier(deadline_ns, orr_group_view_deadline(group));
    deadline_ns = orr_earlier(deadline_ns, orr_group_metadata_deadline(group));
    return orr_earlier(deadline_ns, group->founding.ask_ns);
}

OrrGroupStatus
orr_group_status(const OrrGroup *group)
{
    const GroupLeader *leader = &group->leader;

    return (OrrGroupStatus){.leader = leader->waits_for == NULL ? leader->known : NULL,
                            .waits_for = leader->waits_for,
                            .member_count = group->view.living->len,
                            .voter = orr_raft_status(group->raft).voter &&
                                     !orr_group_has_namesake(group)};
}
