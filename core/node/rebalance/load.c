/* load.c - the latency of this node's clients, and its load by hour of the day. */
#include "node/rebalance/keeper.h"

#define SAMPLE_NS (10 * ORR_NS_PER_S)
#define VALID_NS (3 * ORR_NS_PER_S) /* of a measurement */
#define P99_MAX_NS (3600 * ORR_NS_PER_S)
#define LOAD_MAX_PPM 1000000u

/* At the lowest rate, moves are not the cause of latency. So a plan does not crawl for ever
 * after the clients' own load has grown. */
static bool
is_undisturbed(const OrrNode *node)
{
    const OrrRebalance *self = node->rebalance;

    for (guint i = 0; i < self->plan->shards->len; i++) {
        const OrrPlanRow *row = &self->progress.rows[i];
        bool matters = self->source.pace == NULL || row == self->progress.own;

        if (matters && row->report.level > 1 && orr_progress_hears(node, row)) {
            return false;
        }
    }
    return true;
}

void
orr_node_on_measured(OrrNode *node, const OrrEvent *event)
{
    OrrPlanLoad *self = &node->rebalance->load;

    self->measured_at = node->now.mono_ns;
    self->p99_ns = CLAMP(event->measured.p99_ns, 0, P99_MAX_NS);
    self->load_ppm = MIN(event->measured.load_ppm, LOAD_MAX_PPM);
    if (self->p99_ns > 0 && is_undisturbed(node)) {
        self->idle_ns[self->idle_count++ % ORR_IDLE_SAMPLES] = self->p99_ns;
    }
}

/* The second greatest of the samples: one outlier does not count, but the usual noise does. */
static OrrTime
idle_ns(const OrrPlanLoad *self)
{
    OrrTime greatest = 0;
    OrrTime second = 0;

    for (size_t i = 0; i < ORR_IDLE_SAMPLES; i++) {
        second = MAX(second, MIN(greatest, self->idle_ns[i]));
        greatest = MAX(greatest, self->idle_ns[i]);
    }
    return second;
}

void
orr_load_report(const OrrNode *node, OrrPlanReport *report)
{
    const OrrPlanLoad *self = &node->rebalance->load;
    bool valid = self->measured_at != 0 && node->now.mono_ns - self->measured_at < VALID_NS;

    report->p99_ns = valid ? self->p99_ns : 0;
    report->load_ppm = valid ? self->load_ppm : ORR_PACE_UNKNOWN;
    report->idle_ns = idle_ns(self);
}

/* Quiet hours */

bool
orr_load_take_hours(OrrNode *node, OrrBytes bytes)
{
    OrrReader reader = {bytes, false};
    OrrPaceHours hours = {.known = orr_take_u32(&reader)};

    for (size_t i = 0; i < ORR_PACE_HOURS; i++) {
        hours.load[i] = orr_take_kept_number(&reader);
    }
    if (reader.failed || reader.rest.size > 0 || hours.known >> ORR_PACE_HOURS != 0) {
        return false;
    }
    node->rebalance->load.hours = hours;
    return true;
}

static void
save_hours(OrrNode *node, OrrBytes bytes, OrrEffects *out)
{
    orr_persist_plan(node->persist, ORR_PLAN_VALUE_HOURS, bytes);
    orr_persist_write(node->persist, node->now, out);
    node->rebalance->source.paced_stamp = 0;
}

void
orr_load_on_hours(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    if (orr_id_equal(&orr_node_self(node)->shard->primary, &peer->id) &&
        orr_load_take_hours(node, move->body)) {
        save_hours(node, move->body, out);
    }
}

/* Replicas do not see the load, but need the hours after a failover. */
static void
share_hours(OrrNode *node, OrrEffects *out)
{
    const OrrPaceHours *hours = &node->rebalance->load.hours;
    uint8_t text[sizeof *hours];
    OrrWriter writer = {text, 0};
    OrrMove move = {0};

    orr_put_u32(&writer, hours->known);
    for (size_t i = 0; i < ORR_PACE_HOURS; i++) {
        orr_put_u64(&writer, hours->load[i]);
    }
    move.body = orr_bytes(text, writer.used);
    save_hours(node, move.body, out);
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        orr_plan_send(node, mate, ORR_MESSAGE_PLAN_HOURS, &move, out);
    }
}

/* This needs no deadline: the heartbeat brings TIME events often enough. */
void
orr_node_rebalance_time(OrrNode *node, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    OrrTime span_ns = node->now.mono_ns - self->sampled_at;
    uint64_t commands = 0;

    if (span_ns < SAMPLE_NS) {
        return;
    }
    commands = node->statistics.commands_processed; /* CONFIG RESETSTAT lowers it */
    if (self->sampled_at != 0 && orr_node_is_primary(node) && commands >= self->load.commands &&
        orr_pace_hours_add(&self->load.hours, orr_node_wall_ms(node), span_ns / ORR_NS_PER_MS,
                           commands - self->load.commands)) {
        share_hours(node, out);
    }
    self->sampled_at = node->now.mono_ns;
    self->load.commands = commands;
}
