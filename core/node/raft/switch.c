/* switch.c - primaries go on serving while the result of a founding is unknown.
 *
 * The founder may die or be cut off after the members have agreed. Its attempt may then have
 * been aborted, or have started a log. So a primary needs two leases, as in
 * tests/models/founding.pml:
 *
 * - One from the voters of `epoch-vote` (BOTH_OLD). Members that have agreed still request and
 *   grant these in their probes, although they neither stand nor vote.
 * - One from a majority of the voters in FOUND (BOTH_NEW). A voter renews it until it enters
 * the log (LOG_ENDS_RENEWAL), and then waits for its end (START_WAITS).
 */
#include "election/epoch_vote/lease.h"
#include "election/kinds.h"
#include "node/raft/kind.h"

void
orr_founding_put_terms(OrrWriter *writer, const OrrFoundingTerms *terms)
{
    orr_put_u32(writer, terms->lease_ms);
    for (size_t i = 0; i < terms->voter_count; i++) {
        orr_put_id(writer, &terms->voters[i]);
    }
}

bool
orr_founding_take_terms(OrrReader *reader, OrrFoundingTerms *terms)
{
    *terms = (OrrFoundingTerms){.lease_ms = orr_take_u32(reader)};
    while (reader->rest.size >= ORR_ID_SIZE && terms->voter_count < ORR_RAFT_VOTERS_MAX) {
        terms->voters[terms->voter_count++] = orr_take_id(reader);
    }
    return !reader->failed && reader->rest.size == 0 && terms->voter_count > 0;
}

void
orr_founding_renew(OrrNode *node, OrrEffects *out)
{
    const OrrConsensusSaved *saved = &node->consensus->saved;
    OrrMove head = {.version = saved->attempt, .epoch = (uint64_t)node->now.mono_ns};

    if (!orr_founding_is_switching(node) || !orr_node_is_primary(node)) {
        return;
    }
    for (size_t i = 0; i < saved->terms.voter_count; i++) {
        orr_consensus_send(node,
                           orr_members_find(node->context.members, &saved->terms.voters[i]),
                           ORR_CONSENSUS_RENEW, head, out);
    }
}

/* A node that needs a log has been in one, or has lost the disk that would say so. */
void
orr_founding_on_renewal(OrrNode *node, const OrrMember *peer, const OrrMove *head,
                        OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (self->saved.needs_log) {
        return;
    }
    if (head->flags == ORR_CONSENSUS_RENEW) {
        orr_consensus_send(node, peer, ORR_CONSENSUS_RENEWED,
                           (OrrMove){.version = head->version, .epoch = head->epoch}, out);
        return;
    }
    if (head->version != self->saved.attempt || head->epoch > (uint64_t)node->now.mono_ns) {
        return;
    }
    for (size_t i = 0; i < self->saved.terms.voter_count; i++) {
        if (orr_id_equal(&self->saved.terms.voters[i], &peer->id)) {
            self->founding.renewed[i] = MAX(self->founding.renewed[i], (OrrTime)head->epoch);
        }
    }
}

/* The latest time by which a majority of the voters in FOUND had been asked; or 0. */
static OrrTime
majority_renewed_at(const OrrNode *node)
{
    const OrrFoundingTerms *terms = &node->consensus->saved.terms;
    OrrTime *renewed = node->consensus->founding.renewed;
    OrrTime latest = 0;

    for (size_t i = 0; i < terms->voter_count; i++) {
        if (orr_id_equal(&terms->voters[i], &node->sender.self)) {
            renewed[i] = node->now.mono_ns;
        }
    }
    for (size_t i = 0; i < terms->voter_count; i++) {
        size_t count = 0;

        for (size_t k = 0; k < terms->voter_count; k++) {
            count += renewed[k] >= renewed[i];
        }
        latest = count > terms->voter_count / 2 ? MAX(latest, renewed[i]) : latest;
    }
    return latest;
}

void
orr_founding_carry_lease(OrrNode *node)
{
    OrrConsensus *self = node->consensus;
    OrrTime length = (OrrTime)self->saved.terms.lease_ms * ORR_NS_PER_MS;
    OrrTime asked = majority_renewed_at(node);
    OrrTime old_until = orr_election_lease(self->other_election, node->now.mono_ns);

    if (asked != 0) {
        orr_raft_lease_carry(node, MIN(old_until, asked + length - length / ORR_LEASE_MARGIN));
    }
}
