/* Five failure detectors without nodes around them, as an embedder drives them. All vote. */
#include <orrery/election.h>

#include "check.h"

#define N ORR_NS_PER_S
#define HOSTS 5u

typedef struct Host {
    OrrSender sender;
    OrrContext context;
    OrrDetector *detector;
    OrrElection *election; /* or NULL */
} Host;

typedef struct Net {
    OrrSettings settings;
    Host hosts[HOSTS];
    bool cut[HOSTS][HOSTS]; /* from, to */
    bool refuses[HOSTS];
    OrrTime now_ns;
    unsigned lease_flags; /* pulses that request or grant one */
} Net;

static OrrMemberRecord
record_of(unsigned host)
{
    return (OrrMemberRecord){.id = {{(uint8_t)(1 + host)}},
                             .shard = {{(uint8_t)(101 + host)}},
                             .address = orr_address_v4(127, 0, 0, 1, 1, (uint16_t)(1 + host)),
                             .incarnation = 1};
}

static OrrMember *
seen_by(Net *net, unsigned host, unsigned peer)
{
    OrrMemberRecord record = record_of(peer);

    return orr_members_find(net->hosts[host].context.members, &record.id);
}

static void perform(Net *net, unsigned from, OrrEffects *effects);

static void
deliver(Net *net, unsigned from, unsigned to, OrrBytes frame)
{
    OrrDetector *detector = net->hosts[to].detector;
    OrrMember *peer = seen_by(net, to, from);
    OrrEffects *out = orr_effects_new();
    OrrMessage message;

    if (net->refuses[to]) {
        orr_detector_on_link(net->hosts[from].detector, net->now_ns, seen_by(net, from, to),
                             ORR_LINK_REFUSED, out);
        perform(net, from, out);
        return;
    }
    T_REQUIRE(orr_bus_decode(frame, &message) == ORR_OK);
    T_TRUE(orr_id_equal(&message.sender, &peer->id));
    orr_detector_on_frame(detector, net->now_ns, peer, out);
    if (orr_message_body(message.type) == ORR_BODY_PULSE) {
        net->lease_flags += message.pulse.flags & ORR_PULSE_LEASE;
        orr_detector_on_pulse(detector, net->now_ns, &peer->address, peer, &message, out);
    } else if (message.type == ORR_MESSAGE_REPORT) {
        orr_detector_on_report(detector, net->now_ns, peer, &message.report, out);
    }
    perform(net, to, out);
}

/* Frames arrive at once. Frees the list. */
static void
perform(Net *net, unsigned from, OrrEffects *effects)
{
    for (size_t i = 0; i < orr_effects_count(effects); i++) {
        OrrEffect effect = orr_effects_get(effects, i);

        if (effect.type == ORR_EFFECT_SEND && !net->cut[from][effect.send.to.bus_port - 1]) {
            deliver(net, from, effect.send.to.bus_port - 1u, effect.send.frame);
        }
    }
    orr_effects_free(effects);
}

static void
run(Net *net, OrrTime duration_ns)
{
    for (OrrTime end = net->now_ns + duration_ns; net->now_ns < end; net->now_ns += N / 200) {
        for (unsigned i = 0; i < HOSTS; i++) {
            Host *host = &net->hosts[i];
            OrrEffects *out = orr_effects_new();

            if (orr_detector_deadline(host->detector) <= net->now_ns) {
                orr_detector_time(host->detector, net->now_ns, out);
            }
            if (host->election != NULL &&
                orr_election_deadline(host->election) <= net->now_ns) {
                orr_election_time(host->election, (OrrNow){.mono_ns = net->now_ns}, out);
            }
            perform(net, i, out);
        }
    }
}

static void
boot(Net *net, unsigned index, bool elections)
{
    Host *host = &net->hosts[index];
    OrrMemberRecord self = record_of(index);
    OrrMembers *members =
        orr_members_new(&net->settings, &self.id, &self.shard, &self.address, ORR_ROLE_PRIMARY);

    host->sender = orr_sender_of(&(OrrId){{99}}, &self.id, 1);
    host->context = (OrrContext){.settings = &net->settings,
                                 .members = members,
                                 .slotmap = orr_slotmap_new(),
                                 .sender = &host->sender,
                                 .rng = orr_rng_new(index),
                                 .boot_ns = net->now_ns};
    host->context.gossip = orr_gossip_new(&host->context);
    orr_members_set_self(members, 1, &self.address, &self.shard);
    for (unsigned i = 0; i < HOSTS; i++) {
        OrrMemberRecord peer = record_of(i);

        (void)orr_members_merge_member(members, net->now_ns, &peer);
        orr_members_set_primary(members, &(OrrShardRecord){peer.shard, peer.id, 1, 0});
    }
    host->detector = orr_detector_new(&host->context);
    if (elections) { /* no shard has a replica, so the sink is never called */
        host->election =
            orr_election_new(&host->context, host->detector, &(OrrElectionSink){0});
    }
    orr_detector_boot(host->detector, net->now_ns);
}

static Net *
net_new(bool elections)
{
    Net *net = calloc(1, sizeof *net);

    net->settings = orr_settings_default();
    net->settings.node_timeout_ns = N;
    net->settings.voters = ORR_VOTERS_ALL;
    net->now_ns = N;
    for (unsigned i = 0; i < HOSTS; i++) {
        boot(net, i, elections);
    }
    run(net, 3 * N);
    return net;
}

static void
net_free(Net *net)
{
    for (unsigned i = 0; i < HOSTS; i++) {
        orr_election_free(net->hosts[i].election);
        orr_detector_free(net->hosts[i].detector);
        orr_gossip_free(net->hosts[i].context.gossip);
        orr_slotmap_free(net->hosts[i].context.slotmap);
        orr_members_free(net->hosts[i].context.members);
    }
    free(net);
}

/* Hosts 1 to `last` no longer hear host 0. */
static void
silence(Net *net, unsigned last)
{
    for (unsigned i = 1; i <= last; i++) {
        net->cut[0][i] = true;
    }
}

static bool
is_found_failed(Net *net)
{
    bool failed = false;

    for (unsigned i = 1; i < HOSTS; i++) {
        failed |= seen_by(net, i, 0)->state == ORR_MEMBER_FAILED;
    }
    return failed;
}

/* Of five voters, two that suspect a node are not a majority; three are. */
static void
test_a_failure_needs_a_majority(void)
{
    Net *net = net_new(false);

    silence(net, 2);
    run(net, 5 * N);
    T_EQ(seen_by(net, 1, 0)->probe.suspicion, ORR_SUSPICION_SILENT);
    T_FALSE(is_found_failed(net));

    silence(net, 3);
    run(net, 2 * N);
    T_TRUE(is_found_failed(net));
    net_free(net);
}

/* A suspicion takes about a node timeout, and ends with the next answer. */
static void
test_a_suspicion_comes_and_goes(void)
{
    Net *net = net_new(false);

    silence(net, 1);
    run(net, N / 2);
    T_EQ(seen_by(net, 1, 0)->probe.suspicion, ORR_SUSPICION_NONE);
    run(net, N);
    T_EQ(seen_by(net, 1, 0)->probe.suspicion, ORR_SUSPICION_SILENT);

    net->cut[0][1] = false;
    run(net, N / 2);
    T_EQ(seen_by(net, 1, 0)->probe.suspicion, ORR_SUSPICION_NONE);
    net_free(net);
}

/* A host that refuses connections has failed before the node timeout is over. */
static void
test_a_dead_process_is_found_early(void)
{
    Net *net = net_new(false);

    silence(net, HOSTS - 1);
    net->refuses[0] = true;
    run(net, N * 6 / 10);

    T_TRUE(is_found_failed(net));
    net_free(net);
}

/* Probes carry leases only for an election, and a lease ends without a majority. */
static void
test_leases_belong_to_the_election(void)
{
    Net *without = net_new(false);
    Net *net = net_new(true);

    T_EQ(without->lease_flags, 0);
    silence(net, 2);
    run(net, 2 * N);
    T_TRUE(orr_election_lease(net->hosts[0].election, net->now_ns) > net->now_ns);

    silence(net, 3);
    run(net, N);
    T_TRUE(orr_election_lease(net->hosts[0].election, net->now_ns) <= net->now_ns);
    net_free(without);
    net_free(net);
}

static uint64_t
digest_in_introduction(Net *net, bool is_welcome)
{
    const OrrAddress *to = &seen_by(net, 0, 1)->address;
    OrrEffects *out = orr_effects_new();
    OrrMessage message = {.type = ORR_MESSAGE_MEET};

    if (is_welcome) {
        orr_detector_welcome(net->hosts[0].detector, net->now_ns, to, &message, out);
    } else {
        orr_detector_meet(net->hosts[0].detector, net->now_ns, to, out);
    }
    T_REQUIRE(orr_bus_decode(orr_effects_get(out, 0).send.frame, &message) == ORR_OK);
    orr_effects_free(out);
    return message.pulse.members_digest;
}

/* A stranger may run an earlier release, which takes an equal list of members for stored. So a
 * node shows it no such list before its disk has the voters. */
static void
test_an_introduction_confirms_only_stored_voters(void)
{
    Net *net = net_new(false);
    OrrMembers *members = net->hosts[0].context.members;

    members->self->capabilities = ORR_CAN_QUIESCE;
    T_TRUE(digest_in_introduction(net, false) == orr_members_digest(members));

    members->has_unsaved_voters = true;
    T_TRUE(digest_in_introduction(net, false) != orr_members_digest(members));
    T_TRUE(digest_in_introduction(net, true) != orr_members_digest(members));
    net_free(net);
}

static const Test TESTS[] = {
    TEST(test_an_introduction_confirms_only_stored_voters),
    TEST(test_a_failure_needs_a_majority),
    TEST(test_a_suspicion_comes_and_goes),
    TEST(test_a_dead_process_is_found_early),
    TEST(test_leases_belong_to_the_election),
};

T_MAIN("detector", TESTS)
