/* A round: one request with many keys to one node, and what its answers mean for each key. */
#include "data/rdb.h"
#include "warming_state.h"
#include "wire/decimal.h"

#define ROUND_SIZE (1u << 20) /* bytes; the last key may exceed it */
#define READS_MAX 64u         /* of values, whose sizes are not known */
#define ROUND_PART 50u        /* of maxmemory, so that five runs fit into the headroom */
/* A server's memory grows in steps: a small key may begin a page, or a table of slots. There
 * are only so many kinds of pages and tables. */
#define STEP_SIZE UINT64_C(16384)
#define STEPS_MAX 128u
#define INFO_FRESH_NS (20 * ORR_NS_PER_MS)
#define HOPS_MAX 4u
#define ASK_FRESH_NS (100 * ORR_NS_PER_MS)
#define EXPIRY_SLACK_MS 1000 /* MIGRATE passes the time that is left, so an expiry drifts */
#define KEY_SHOWN_MAX 200u

/* The request */

static uint64_t *
first_pass(OrrWarm *self, uint64_t *count)
{
    return self->repeats ? NULL : count;
}

/* False: the job has ended without a write. */
static bool
prepare_write(OrrWarm *self, const WarmNode *node, WarmJob *job)
{
    int64_t clock_ms = self->now.wall_ms + node->clock_ahead_ms;

    if (job->expire_ns != 0) {
        job->expire_ms =
            MAX(clock_ms + (job->expire_ns - self->now.mono_ns) / ORR_NS_PER_MS, 1);
    }
    if (job->expire_ms != 0 && job->expire_ms <= clock_ms) {
        orr_warm_finish(self, job, first_pass(self, &self->status.counts.expired));
        return false;
    }
    if (node->limit_bytes != 0 && job->cost_bytes + STEP_SIZE > node->room_bytes) {
        orr_warm_finish(self, job, &self->status.counts.no_room);
        return false;
    }
    if (job->is_dump && self->relabels && !job->relabelled) {
        orr_rdb_relabel(job->data + job->key_size, job->value_size);
        job->relabelled = true;
    }
    return true;
}

static bool
fits(const WarmNode *node, uint64_t cost_bytes, uint32_t keys)
{
    return node->limit_bytes == 0 ||
           (cost_bytes <= node->limit_bytes / ROUND_PART &&
            cost_bytes + MIN(keys, STEPS_MAX) * STEP_SIZE <= node->room_bytes);
}

/* The key may have returned to its source while the job waited in the target's queue. A write
 * may always wait for one INFO. A delete needs no new ASK, because its WATCH notices a move. */
static bool
has_stale_ask(const OrrWarm *self, const WarmNode *node, const WarmJob *job)
{
    return job->asking && job->stage != WARM_DELETE &&
           self->now.mono_ns - job->asked_ns >
               ASK_FRESH_NS + node->info_took_ms * ORR_NS_PER_MS;
}

/* Moves jobs from the queue to `sent`. */
static void
choose(OrrWarm *self, WarmNode *node)
{
    uint64_t cost = 0;
    size_t size = 0;

    for (uint32_t count = 0;
         node->queue.first != NULL && count < self->config.round_keys && size < ROUND_SIZE;) {
        WarmJob *job = node->queue.first;
        bool writes = job->stage == WARM_WRITE;

        if (writes && (node->info_until_ns <= self->now.mono_ns ||
                       (cost > 0 && !fits(node, cost + job->cost_bytes, count + 1)))) {
            return;
        }
        (void)warm_pop(&node->queue);
        if (has_stale_ask(self, node, job)) {
            job->hops = 0;
            orr_warm_route(self, job);
            continue;
        }
        if (writes && !prepare_write(self, node, job)) {
            continue;
        }
        warm_push(&node->sent, job);
        count++;
        cost += writes ? job->cost_bytes : 0;
        size += job->key_size + (writes ? job->value_size : 0);
        /* EXEC ends all watches of a connection, so it can guard one key at a time. */
        if (job->stage == WARM_GUARD || (job->stage == WARM_CHECK && count >= READS_MAX)) {
            return;
        }
    }
}

/* The commands of a job; NULL ends the list. Those that begin with + need ASKING at a node that
 * imports the slot. */
static const char *const *
commands_of(const WarmJob *job)
{
    static const char *const LOOK[] = {"+EXISTS @", NULL};
    static const char *const SET[] = {"+SET @ $ NX", NULL};
    static const char *const SET_EXPIRING[] = {"+SET @ $ NX PXAT #", NULL};
    static const char *const RESTORE[] = {"+RESTORE @ # $ ABSTTL", NULL};
    static const char *const CHECK[] = {"+DUMP @", NULL};
    /* DISCARD ends an earlier watch. And if MULTI were forbidden, DEL would run unguarded. */
    static const char *const GUARD[] = {"MULTI",   "DISCARD",        "+WATCH @",
                                        "+DUMP @", "+PEXPIRETIME @", NULL};
    static const char *const DELETE[] = {"+MULTI", "DEL @", "EXEC", NULL};

    switch (job->stage) {
    case WARM_LOOK:
        return LOOK;
    case WARM_WRITE:
        if (job->is_dump) {
            return RESTORE;
        }
        return job->expire_ms != 0 ? SET_EXPIRING : SET;
    case WARM_CHECK:
        return CHECK;
    case WARM_GUARD:
        return GUARD;
    case WARM_DELETE:
        return DELETE;
    }
    g_assert_not_reached();
}

static bool
is_plain_set(const WarmJob *job)
{
    return job->stage == WARM_WRITE && !job->is_dump && job->expire_ms == 0 && !job->asking;
}

static void
put_job(OrrWarm *self, const WarmJob *job)
{
    if (is_plain_set(job)) {
        orr_warm_put_set(self, job);
        return;
    }
    for (const char *const *command = commands_of(job); *command != NULL; command++) {
        if (**command == '+' && job->asking) {
            orr_warm_put(self, "ASKING", NULL);
        }
        orr_warm_put(self, *command + (**command == '+'), job);
    }
}

/* Clients may take the room, and the shard may change to lww, between our INFO and a write. So
 * an orreryd checks both once more with each write. */
static void
put_conditions(OrrWarm *self, const WarmNode *node)
{
    char command[sizeof "CLIENT WARMING " + ORR_DECIMAL_SIZE_MAX];
    uint64_t largest = 0;

    for (const WarmJob *job = node->sent.first; job != NULL; job = job->next) {
        largest = MAX(largest, job->cost_bytes);
    }
    (void)g_snprintf(command, sizeof command, "CLIENT WARMING %" G_GUINT64_FORMAT,
                     node->limit_bytes / WARM_HEADROOM_PART + largest + STEP_SIZE);
    orr_warm_put(self, command, NULL);
}

/* INFO costs a node as much as 300 writes. Without a limit there is no room to count, and with
 * CLIENT WARMING the node itself refuses a write that would evict or meet lww. */
static bool
needs_info(const OrrWarm *self, const WarmNode *node)
{
    return node->limit_bytes != 0 || !node->checks_conditions ||
           node->info_until_ns - self->now.mono_ns < WARM_INFO_VALID_NS - INFO_FRESH_NS;
}

void
orr_warm_round_begin(OrrWarm *self, WarmNode *node)
{
    choose(self, node);
    if (node->sent.first == NULL) {
        if (node->queue.first != NULL) {
            orr_warm_ask_info(self, node);
        }
        return;
    }
    orr_warm_journal_add(self, node);
    node->has_conditions = self->is_orreryd;

    size_t begin = self->output->len;

    if (node->has_conditions) {
        put_conditions(self, node);
    }
    for (const WarmJob *job = node->sent.first; job != NULL; job = job->next) {
        put_job(self, job);
    }
    node->has_info = node->writes > 0 && needs_info(self, node);
    if (node->has_info) {
        orr_warm_put(self, WARM_INFO_COMMAND, NULL);
    }
    orr_warm_send(self, node, WARM_WORK, begin);
}

/* Errors */

/* Follows "MOVED 7 host:port" or "ASK 7 host:port". */
static void
redirect(OrrWarm *self, const WarmNode *from, WarmJob *job, OrrBytes error)
{
    OrrBytes address = orr_warm_after(orr_warm_after(error, " "), " ");
    size_t colon = address.size;
    int64_t port = 0;
    WarmNode *to = NULL;

    while (colon > 0 && address.data[colon - 1] != ':') {
        colon--;
    }
    if (colon > 0 &&
        orr_decimal_read(orr_bytes(address.data + colon, address.size - colon), &port) &&
        port > 0 && port <= UINT16_MAX) {
        to = orr_warm_node_at(self,
                              colon > 1 ? orr_bytes(address.data, colon - 1)
                                        : orr_bytes_of_string(from->host),
                              (uint16_t)port);
    }
    if (to == NULL || ++job->hops > HOPS_MAX) {
        orr_warm_pause(self, job);
        return;
    }
    job->asking = orr_warm_begins(error, "ASK");
    job->asked_ns = self->now.mono_ns;
    job->stage = job->stage == WARM_DELETE ? WARM_GUARD : job->stage;
    if (!job->asking) {
        self->owner[job->slot] = to->number;
        self->wants_map = true;
    }
    self->status.counts.retries++;
    warm_push(&to->queue, job);
}

static bool
begins_with_any(OrrBytes error, const char *const *codes)
{
    for (; *codes != NULL; codes++) {
        if (orr_warm_begins(error, *codes)) {
            return true;
        }
    }
    return false;
}

static void
fail(OrrWarm *self, WarmJob *job, OrrBytes error)
{
    if (self->status.state != ORR_WARM_STOPPED) {
        g_string_printf(self->reason, "%.*s: %.*s", (int)MIN(job->key_size, KEY_SHOWN_MAX),
                        (const char *)job->data, (int)MIN(error.size, KEY_SHOWN_MAX),
                        (const char *)error.data);
        self->status.reason = self->reason->str;
    }
    orr_warm_finish(self, job, &self->status.counts.failed);
}

static WarmOutcome
on_foreign(OrrWarm *self, WarmJob *job)
{
    size_t begin = self->output->len;

    if (!job->relabelled) {
        self->relabels = true;
        orr_warm_route(self, job);
        return WARM_NOT_WRITTEN;
    }
    g_byte_array_append(self->output, job->data, job->key_size);
    orr_warm_emit(self, (OrrWarmEffect){.type = ORR_WARM_FOREIGN}, begin);
    orr_warm_finish(self, job, &self->status.counts.foreign);
    return WARM_LEFT_TO_HOST;
}

static void
on_existing(OrrWarm *self, WarmJob *job)
{
    OrrWarmCounts *counts = &self->status.counts;

    self->looks = true;
    orr_warm_finish(self, job,
                    first_pass(self, job->unsure ? &counts->unsure : &counts->existing));
}

static WarmOutcome
on_error(OrrWarm *self, WarmNode *node, WarmJob *job, OrrBytes error)
{
    static const char *const REDIRECTS[] = {"MOVED ", "ASK ", NULL};
    static const char *const PASSING[] = {"TRYAGAIN", "CLUSTERDOWN", "LOADING",    "MASTERDOWN",
                                          "READONLY", "BUSY ",       "NOREPLICAS", "MISCONF",
                                          "NOAUTH",   NULL};
    bool writes = job->stage == WARM_WRITE;

    if (begins_with_any(error, REDIRECTS)) {
        redirect(self, node, job, error);
    } else if (begins_with_any(error, PASSING)) {
        orr_warm_on_trouble(self, node, error);
        orr_warm_pause(self, job);
    } else if (orr_warm_begins(error, "LWW ")) {
        orr_warm_on_lww(self, node);
        orr_warm_pause(self, job);
    } else if (writes && orr_warm_begins(error, "BUSYKEY")) {
        on_existing(self, job);
    } else if (writes && orr_warm_begins(error, "OOM")) {
        orr_warm_finish(self, job, &self->status.counts.no_room);
    } else if (writes && (orr_warm_after(error, "payload version").data != NULL ||
                          orr_warm_after(error, "Bad data format").data != NULL)) {
        return on_foreign(self, job);
    } else {
        fail(self, job, error);
    }
    return WARM_NOT_WRITTEN;
}

/* Answers */

static bool
has_value(const WarmJob *job, OrrItem dump)
{
    uint64_t memory_bytes = 0;

    return orr_warm_digest_dump(dump.text, &memory_bytes) == job->digest;
}

static void
on_checked(OrrWarm *self, const WarmNode *node, WarmJob *job, OrrItem dump)
{
    OrrWarmCounts *counts = &self->status.counts;
    bool is_over = job->expire_ms != 0 &&
                   job->expire_ms - EXPIRY_SLACK_MS <= self->now.wall_ms + node->clock_ahead_ms;

    if (dump.type == ORR_ITEM_NULL) {
        orr_warm_finish(self, job, is_over ? NULL : &counts->missing);
    } else {
        orr_warm_finish(self, job, has_value(job, dump) ? &counts->equal : &counts->different);
    }
}

static void
on_guarded(OrrWarm *self, WarmNode *node, WarmJob *job, OrrItem dump, int64_t expire_ms)
{
    bool same_expiry = job->expire_ms == 0
                           ? expire_ms == -1
                           : expire_ms > 0 && expire_ms - job->expire_ms <= EXPIRY_SLACK_MS &&
                                 job->expire_ms - expire_ms <= EXPIRY_SLACK_MS;

    if (dump.type == ORR_ITEM_NULL) {
        orr_warm_finish(self, job, NULL);
    } else if (!same_expiry || !has_value(job, dump)) {
        orr_warm_finish(self, job, first_pass(self, &self->status.counts.changed));
    } else {
        job->stage = WARM_DELETE;
        job->next = node->queue.first;
        node->queue.last = job->next == NULL ? job : node->queue.last;
        node->queue.first = job;
    }
}

/* `last` and `before` answer the last two commands of the job. */
static WarmOutcome
on_success(OrrWarm *self, WarmNode *node, WarmJob *job, OrrItem before, OrrItem last)
{
    OrrWarmCounts *counts = &self->status.counts;

    switch (job->stage) {
    case WARM_LOOK:
        if (last.integer != 0) {
            on_existing(self, job);
            break;
        }
        job->stage = WARM_WRITE;
        job->unsure = false;
        if (job->asking) {
            /* The source may redirect a read while a write must still wait for its replicas. */
            orr_warm_route(self, job);
        } else {
            warm_push(&node->queue, job);
        }
        break;
    case WARM_WRITE:
        if (last.type != ORR_ITEM_SIMPLE) {
            on_existing(self, job);
            break;
        }
        counts->loaded_bytes += self->repeats ? 0 : (uint64_t)job->key_size + job->value_size;
        orr_warm_finish(self, job, self->repeats ? &counts->reloaded : &counts->loaded);
        return WARM_WRITTEN;
    case WARM_CHECK:
        on_checked(self, node, job, last);
        break;
    case WARM_GUARD:
        on_guarded(self, node, job, before, last.integer);
        break;
    case WARM_DELETE:
        if (last.type == ORR_ITEM_NULL) {
            orr_warm_pause(self, job); /* A client or a move has touched the key. */
        } else {
            orr_warm_finish(self, job, &counts->undone);
        }
        break;
    }
    return WARM_NOT_WRITTEN;
}

static WarmOutcome
on_answers(OrrWarm *self, WarmNode *node, WarmJob *job, OrrBytes *answers)
{
    OrrItem before = {0};
    OrrItem last = {0};
    OrrItem error = {0};

    if (is_plain_set(job) && orr_warm_begins(*answers, WARM_OK)) {
        *answers = orr_bytes(answers->data + strlen(WARM_OK), answers->size - strlen(WARM_OK));
        return on_success(self, node, job, before, (OrrItem){.type = ORR_ITEM_SIMPLE});
    }
    for (const char *const *command = commands_of(job); *command != NULL; command++) {
        if (**command == '+' && job->asking) {
            (void)orr_warm_take(answers);
        }
        before = last;
        last = orr_warm_take(answers);
        if (last.type == ORR_ITEM_ERROR && error.type != ORR_ITEM_ERROR) {
            error = last;
        }
    }
    return error.type == ORR_ITEM_ERROR ? on_error(self, node, job, error.text)
                                        : on_success(self, node, job, before, last);
}

void
orr_warm_round_end(OrrWarm *self, WarmNode *node, OrrBytes answers)
{
    uint8_t outcomes[ORR_WARM_ROUND_MAX];
    uint32_t count = 0;

    /* Releases before 0.4.0 answer with an error. */
    node->checks_conditions =
        node->has_conditions && orr_warm_take(&answers).type == ORR_ITEM_SIMPLE;
    for (WarmJob *job = warm_pop(&node->sent); job != NULL; job = warm_pop(&node->sent)) {
        bool writes = job->stage == WARM_WRITE;
        WarmOutcome outcome = on_answers(self, node, job, &answers);

        if (writes) {
            outcomes[count++] = (uint8_t)outcome;
        }
    }
    if (count > 0) {
        size_t begin = self->output->len;

        g_byte_array_append(self->output, outcomes, count);
        orr_warm_emit(self,
                      (OrrWarmEffect){.type = ORR_WARM_STORE, .offset = node->outcomes_offset},
                      begin);
    }
    if (node->has_info) {
        node->info_until_ns = self->now.mono_ns;
        orr_warm_on_info(self, node, &answers);
    }
}
