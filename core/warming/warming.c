/* The doors of the machine, its queues, and the choice of the nodes that work. */
#include "warming_state.h"

#define COST_FACTOR 3u /* a value is in the request, in the keyspace and in the stream */
#define COST_OF_KEY 256u
#define TEXT_SHOWN_MAX 200u
#define HOST_AWAY_NS (5 * WARM_PAUSE_NS)
#define SLAB_SIZE 8192u /* A job that waits long holds so many bytes. */
#define BIT(state) (1u << (state))

OrrWarmConfig
orr_warm_config_default(void)
{
    return (OrrWarmConfig){.concurrency = 3,
                           .round_keys = ORR_WARM_ROUND_MAX,
                           .answer_ns = 5 * ORR_NS_PER_S,
                           .patience_ns = 60 * ORR_NS_PER_S};
}

static void
release(WarmSlab *slab)
{
    if (slab != NULL && --slab->users == 0) {
        g_free(slab);
    }
}

/* Only `slab` is set in the result. A large job fills a slab of its own. */
static WarmJob *
allocate_job(WarmNode *node, size_t data_size)
{
    const size_t size = (sizeof(WarmJob) + data_size + 7) / 8 * 8;

    if (node->slab == NULL || node->slab->free_size < size) {
        const size_t room = size > SLAB_SIZE / 4 ? size : SLAB_SIZE;

        release(node->slab);
        node->slab = g_malloc(sizeof(WarmSlab) + room);
        *node->slab = (WarmSlab){.users = 1, .free_size = room, .next = node->slab->bytes};
    }

    WarmSlab *slab = node->slab;
    WarmJob *job = (void *)slab->next;

    job->slab = slab;
    slab->users++;
    slab->next += size;
    slab->free_size -= size;
    if (slab->free_size == 0) {
        slab->users--;
        node->slab = NULL;
    }
    return job;
}

static void
free_jobs(WarmQueue *queue)
{
    for (WarmJob *job = warm_pop(queue); job != NULL; job = warm_pop(queue)) {
        release(job->slab);
    }
}

static void
free_node(gpointer data)
{
    WarmNode *node = data;

    free_jobs(&node->queue);
    free_jobs(&node->sent);
    release(node->slab);
    g_byte_array_unref(node->input);
    g_free(node->host);
    g_free(node);
}

WarmNode *
orr_warm_node_at(OrrWarm *self, OrrBytes host, uint16_t port)
{
    WarmNode *node = NULL;

    for (guint i = 0; i < self->nodes->len; i++) {
        node = warm_node(self, i);
        if (node->port == port && orr_bytes_equal(orr_bytes_of_string(node->host), host)) {
            return node;
        }
    }
    if (self->nodes->len == ORR_WARM_NODES_MAX) {
        orr_warm_stop(self, NULL, "the cluster names too many nodes", ORR_BYTES_EMPTY);
        return NULL;
    }
    node = g_new0(WarmNode, 1);
    node->number = (uint16_t)self->nodes->len;
    node->host = g_strndup((const char *)host.data, host.size);
    node->port = port;
    node->input = g_byte_array_new();
    node->rest_until_ns = node->info_until_ns = INT64_MIN;
    g_ptr_array_add(self->nodes, node);
    return node;
}

OrrWarm *
orr_warm_new(const OrrWarmConfig *config, OrrNow now)
{
    if (config->host == NULL || config->concurrency == 0 || config->round_keys == 0 ||
        config->round_keys > ORR_WARM_ROUND_MAX || config->answer_ns <= 0 ||
        config->patience_ns <= 0 ||
        MAX(config->answer_ns, config->patience_ns) > ORR_NEVER / 4) {
        return NULL;
    }

    OrrWarm *self = g_new0(OrrWarm, 1);

    self->config = *config;
    self->now = now;
    self->progress_ns = self->step_ns = self->tick_ns = now.mono_ns;
    self->reason = g_string_new("");
    self->trouble = g_string_new("no answer");
    self->nodes = g_ptr_array_new_with_free_func(free_node);
    self->effects = g_array_new(FALSE, FALSE, sizeof(WarmEffect));
    self->output = g_byte_array_new();
    self->journal_size = config->journal_size;
    (void)orr_warm_node_at(self, orr_bytes_of_string(config->host), config->port);
    self->config.host = warm_node(self, 0)->host;
    self->status =
        (OrrWarmStatus){.reason = "", .host = self->config.host, .port = config->port};
    orr_warm_survey_begin(self);
    return self;
}

void
orr_warm_free(OrrWarm *warm)
{
    if (warm != NULL) {
        free_jobs(&warm->paused);
        g_ptr_array_unref(warm->nodes);
        g_array_unref(warm->effects);
        g_byte_array_unref(warm->output);
        g_string_free(warm->reason, TRUE);
        g_string_free(warm->trouble, TRUE);
        g_free(warm);
    }
}

/* States */

void
orr_warm_move(OrrWarm *self, OrrWarmState to)
{
    static const unsigned allowed[] = {
        [ORR_WARM_SURVEYS] = BIT(ORR_WARM_OPEN) | BIT(ORR_WARM_STOPPED),
        [ORR_WARM_OPEN] = BIT(ORR_WARM_ENDS) | BIT(ORR_WARM_STOPPED),
        [ORR_WARM_ENDS] = BIT(ORR_WARM_PASSED) | BIT(ORR_WARM_STOPPED),
        [ORR_WARM_PASSED] = BIT(ORR_WARM_OPEN) | BIT(ORR_WARM_STOPPED),
        [ORR_WARM_STOPPED] = 0,
    };

    g_assert(allowed[self->status.state] & BIT(to));
    self->status.state = to;
}

static void
describe(GString *text, const WarmNode *node, const char *why, OrrBytes detail)
{
    g_string_truncate(text, 0);
    if (node != NULL) {
        g_string_printf(text, "%s:%u: ", node->host, node->port);
    }
    g_string_append(text, why);
    if (detail.size > 0) {
        g_string_append_len(text, (const char *)detail.data,
                            (gssize)MIN(detail.size, TEXT_SHOWN_MAX));
    }
}

void
orr_warm_stop(OrrWarm *self, const WarmNode *node, const char *why, OrrBytes detail)
{
    if (self->status.state != ORR_WARM_STOPPED) {
        describe(self->reason, node, why, detail);
        self->status.reason = self->reason->str;
        orr_warm_move(self, ORR_WARM_STOPPED);
    }
}

void
orr_warm_on_trouble(OrrWarm *self, WarmNode *node, OrrBytes why)
{
    if (orr_warm_begins(why, "NOAUTH") || orr_warm_begins(why, "NOPERM") ||
        orr_warm_begins(why, "WRONGPASS")) {
        orr_warm_stop(self, node, "", why);
    }
    describe(self->trouble, node, "", why);
    node->rest_until_ns = self->now.mono_ns + WARM_PAUSE_NS;
    self->wants_map = true;
    for (WarmJob *job = warm_pop(&node->queue); job != NULL; job = warm_pop(&node->queue)) {
        orr_warm_pause(self, job);
    }
}

void
orr_warm_end(OrrWarm *warm, OrrNow now)
{
    g_return_if_fail(warm->status.state == ORR_WARM_OPEN);
    warm->progress_ns = now.mono_ns;
    orr_warm_move(warm, ORR_WARM_ENDS);
}

void
orr_warm_again(OrrWarm *warm, bool repeats)
{
    g_return_if_fail(warm->status.state == ORR_WARM_PASSED);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (repeats && warm->shaken[slot]) {
            warm->status.counts.no_room -= warm->misses[slot].no_room;
            warm->status.counts.failed -= warm->misses[slot].failed;
        }
        if (!repeats || warm->shaken[slot]) {
            warm->misses[slot] = (WarmMisses){0};
        }
    }
    warm->repeats = repeats;
    warm->looks = true;
    orr_warm_move(warm, ORR_WARM_OPEN);
}

const OrrWarmStatus *
orr_warm_status(const OrrWarm *warm)
{
    return &warm->status;
}

/* Jobs */

void
orr_warm_pause(OrrWarm *self, WarmJob *job)
{
    if (self->paused.first == NULL) {
        self->resume_ns = self->now.mono_ns + WARM_PAUSE_NS;
    }
    if (job->stage == WARM_WRITE || job->stage == WARM_DELETE) {
        job->stage = job->stage == WARM_WRITE ? WARM_LOOK : WARM_GUARD;
    }
    job->hops = 0;
    self->wants_map = true;
    self->status.counts.retries++;
    warm_push(&self->paused, job);
}

void
orr_warm_route(OrrWarm *self, WarmJob *job)
{
    job->asking = false;
    if (self->owner[job->slot] == WARM_NO_NODE) {
        g_string_printf(self->trouble, "slot %u has no owner", job->slot);
        orr_warm_pause(self, job);
    } else {
        warm_push(&warm_node(self, self->owner[job->slot])->queue, job);
    }
}

void
orr_warm_finish(OrrWarm *self, WarmJob *job, uint64_t *count)
{
    if (count != NULL) {
        (*count)++;
    }
    if (count == &self->status.counts.no_room) {
        self->misses[job->slot].no_room++;
    } else if (count == &self->status.counts.failed) {
        self->misses[job->slot].failed++;
    }
    self->status.waiting--;
    self->waiting_bytes -= (uint64_t)job->key_size + job->value_size;
    self->progress_ns = self->now.mono_ns;
    release(job->slab);
}

bool
orr_warm_wants(const OrrWarm *warm, OrrBytes key)
{
    return !warm->repeats || warm->shaken[orr_slot_of_key(key)];
}

/* `*made` stays NULL if the key is refused or needs no work. */
static OrrStatus
make_job(OrrWarm *self, OrrNow now, OrrBytes key, OrrBytes value, WarmJob **made)
{
    if (self->status.state != ORR_WARM_OPEN) {
        return ORR_REFUSED;
    }
    if (key.size > ORR_WARM_ENTRY_SIZE_MAX || value.size > ORR_WARM_ENTRY_SIZE_MAX - key.size) {
        return ORR_INVALID;
    }
    if (self->status.waiting >= ORR_WARM_WAITING_MAX ||
        self->waiting_bytes >= ORR_WARM_WAITING_SIZE_MAX) {
        return ORR_FULL;
    }
    if (!orr_warm_wants(self, key)) {
        return ORR_OK;
    }

    const uint16_t slot = orr_slot_of_key(key);
    const uint16_t owner = self->owner[slot] == WARM_NO_NODE ? 0 : self->owner[slot];
    WarmJob *job = allocate_job(warm_node(self, owner), key.size + value.size);

    *job = (WarmJob){.slab = job->slab,
                     .key_size = (uint32_t)key.size,
                     .value_size = (uint32_t)value.size,
                     .slot = slot,
                     .position = UINT64_MAX};
    if (key.size > 0) {
        memcpy(job->data, key.data, key.size);
    }
    if (value.size > 0) {
        memcpy(job->data + key.size, value.data, value.size);
    }
    self->now = now;
    self->progress_ns = now.mono_ns;
    self->status.waiting++;
    self->waiting_bytes += key.size + value.size;
    *made = job;
    return ORR_OK;
}

OrrStatus
orr_warm_load(OrrWarm *warm, OrrNow now, const OrrWarmEntry *entry)
{
    WarmJob *job = NULL;
    OrrStatus status = make_job(warm, now, entry->key, entry->value, &job);
    uint64_t size = entry->value.size;

    if (job == NULL) {
        return status;
    }
    job->digest = entry->is_dump ? orr_warm_digest_dump(entry->value, &size)
                                 : orr_warm_digest_string(entry->value);
    size = MAX(size, MIN(entry->memory_bytes, UINT64_MAX >> 16));
    job->cost_bytes = COST_FACTOR * (size + entry->key.size) + COST_OF_KEY;
    job->stage = warm->looks ? WARM_LOOK : WARM_WRITE;
    job->is_dump = entry->is_dump;
    job->position = entry->position;
    job->expire_ms = entry->expire_ms < 0 ? 1 : entry->expire_ms;
    if (entry->ttl_ms > 0) {
        job->expire_ns = now.mono_ns + MIN(entry->ttl_ms, ORR_WARM_TTL_MAX_MS) * ORR_NS_PER_MS;
    }
    orr_warm_route(warm, job);
    return ORR_OK;
}

static OrrStatus
add_key(OrrWarm *self, OrrNow now, const OrrWarmKey *key, WarmStage stage)
{
    WarmJob *job = NULL;
    OrrStatus status = make_job(self, now, key->key, ORR_BYTES_EMPTY, &job);

    if (job != NULL) {
        job->stage = stage;
        job->digest = key->digest;
        job->expire_ms = MAX(key->expire_ms, 0);
        orr_warm_route(self, job);
    }
    return status;
}

OrrStatus
orr_warm_check(OrrWarm *warm, OrrNow now, const OrrWarmKey *key)
{
    return add_key(warm, now, key, WARM_CHECK);
}

OrrStatus
orr_warm_undo(OrrWarm *warm, OrrNow now, const OrrWarmKey *key)
{
    return add_key(warm, now, key, WARM_GUARD);
}

static uint64_t
lowest_position(const WarmQueue *queue, uint64_t lowest)
{
    for (const WarmJob *job = queue->first; job != NULL; job = job->next) {
        lowest = MIN(lowest, job->position);
    }
    return lowest;
}

uint64_t
orr_warm_position(const OrrWarm *warm, uint64_t otherwise)
{
    uint64_t lowest = lowest_position(&warm->paused, UINT64_MAX);

    for (guint i = 0; i < warm->nodes->len; i++) {
        lowest = lowest_position(&warm_node(warm, i)->queue, lowest);
        lowest = lowest_position(&warm_node(warm, i)->sent, lowest);
    }
    return lowest == UINT64_MAX ? otherwise : lowest;
}

/* Events */

static WarmRound
close_round(OrrWarm *self, WarmNode *node)
{
    WarmRound round = node->round;

    self->working -= round == WARM_WORK;
    self->reads_map &= round != WARM_MAP;
    node->round = WARM_IDLE;
    node->scanned = 0;
    node->scanner = (OrrReplyScanner){0};
    return round;
}

/* The outcomes of unanswered writes stay unknown in the journal. */
static void
on_lost(OrrWarm *self, WarmNode *node, OrrBytes why)
{
    (void)close_round(self, node);
    g_byte_array_set_size(node->input, 0);
    node->info_until_ns = self->now.mono_ns;
    for (WarmJob *job = warm_pop(&node->sent); job != NULL; job = warm_pop(&node->sent)) {
        job->unsure |= job->stage == WARM_WRITE;
        orr_warm_pause(self, job);
    }
    orr_warm_on_trouble(self, node, why);
}

static void
hang_up(OrrWarm *self, WarmNode *node, const char *why)
{
    orr_warm_emit(self, (OrrWarmEffect){.type = ORR_WARM_CLOSE, .node = node->number},
                  self->output->len);
    on_lost(self, node, orr_bytes_of_string(why));
}

static void
on_answered(OrrWarm *self, WarmNode *node)
{
    OrrBytes answers = orr_bytes(node->input->data, node->input->len);

    switch (close_round(self, node)) {
    case WARM_MAP:
        orr_warm_on_map(self, node, answers);
        break;
    case WARM_INFO:
        node->info_took_ms = CLAMP(self->now.wall_ms - node->sent_ms, 0, 1000);
        orr_warm_on_info(self, node, &answers);
        orr_warm_on_settings(self, node, answers);
        break;
    case WARM_WORK:
        node->has_worked = true;
        orr_warm_round_end(self, node, answers);
        break;
    case WARM_IDLE:
        g_assert_not_reached();
    }
    g_byte_array_set_size(node->input, 0);
}

static void
on_received(OrrWarm *self, WarmNode *node, OrrBytes bytes)
{
    OrrStatus status = node->round == WARM_IDLE || bytes.size > G_MAXINT - node->input->len
                           ? ORR_MALFORMED
                           : ORR_OK;

    if (status == ORR_OK) {
        g_byte_array_append(node->input, bytes.data, (guint)bytes.size);
        node->heard_ns = self->now.mono_ns;
    }
    while (status == ORR_OK && node->due > 0) {
        size_t used = 0;

        status = orr_reply_scan(
            &node->scanner,
            orr_bytes(node->input->data + node->scanned, node->input->len - node->scanned),
            &used);
        node->scanned += status == ORR_OK ? used : 0;
        node->due -= status == ORR_OK;
    }
    if (status == ORR_OK && node->scanned == node->input->len) {
        on_answered(self, node);
    } else if (status != ORR_AGAIN) {
        hang_up(self, node, "its answers do not fit the requests");
    }
}

static bool
is_busy(const OrrWarm *self)
{
    return self->status.waiting > 0 || self->surveys || self->status.state == ORR_WARM_ENDS;
}

static void
on_time(OrrWarm *self)
{
    self->tick_ns = self->now.mono_ns + WARM_PAUSE_NS / 2;
    for (guint i = 0; i < self->nodes->len; i++) {
        WarmNode *node = warm_node(self, i);

        if (node->round != WARM_IDLE &&
            self->now.mono_ns - node->heard_ns >= self->config.answer_ns) {
            hang_up(self, node, "no answer");
        }
    }
    if (is_busy(self) && self->now.mono_ns - self->progress_ns >= self->config.patience_ns) {
        orr_warm_stop(self, NULL, "the cluster does not serve; the last error was ",
                      orr_bytes(self->trouble->str, self->trouble->len));
    }
}

static void
resume_paused(OrrWarm *self)
{
    WarmQueue jobs = self->paused;

    self->paused = (WarmQueue){0};
    for (WarmJob *job = warm_pop(&jobs); job != NULL; job = warm_pop(&jobs)) {
        orr_warm_route(self, job);
    }
}

static void
offer_work(OrrWarm *self)
{
    uint32_t first = self->turn;

    /* The second lap finds the jobs that a stale ASK has sent back to a node of the first. */
    for (guint i = 0; i < 2 * self->nodes->len && self->working < self->config.concurrency;
         i++) {
        WarmNode *node = warm_node(self, (first + i) % self->nodes->len);

        if (node->queue.first != NULL && node->round == WARM_IDLE &&
            node->rest_until_ns <= self->now.mono_ns) {
            orr_warm_round_begin(self, node);
            self->turn = node->round == WARM_WORK ? node->number + 1u : self->turn;
        }
    }
}

static void
advance(OrrWarm *self)
{
    if (self->paused.first != NULL && self->resume_ns <= self->now.mono_ns) {
        resume_paused(self);
    }
    if (self->status.waiting > 0) {
        orr_warm_survey_step(self);
        offer_work(self);
    }
    if (self->status.state == ORR_WARM_ENDS && self->status.waiting == 0 && !self->surveys) {
        orr_warm_survey_begin(self);
    }
    if (self->surveys) {
        orr_warm_survey_step(self);
    }
}

OrrStatus
orr_warm_step(OrrWarm *warm, OrrNow now, const OrrWarmEvent *event)
{
    if (event->type != ORR_WARM_TIME && event->node >= warm->nodes->len) {
        return ORR_INVALID;
    }
    /* The cluster is not to blame for the time in which the host has read or rested. */
    if (now.mono_ns - warm->step_ns > HOST_AWAY_NS) {
        warm->progress_ns = MIN(warm->progress_ns + now.mono_ns - warm->step_ns, now.mono_ns);
    }
    warm->step_ns = now.mono_ns;
    warm->now = now;
    warm->effects_taken = 0;
    g_array_set_size(warm->effects, 0);
    g_byte_array_set_size(warm->output, 0);
    switch (event->type) {
    case ORR_WARM_TIME:
        on_time(warm);
        break;
    case ORR_WARM_RECEIVED:
        on_received(warm, warm_node(warm, event->node), event->bytes);
        break;
    case ORR_WARM_LOST:
        on_lost(warm, warm_node(warm, event->node), event->bytes);
        break;
    }
    if (warm->status.state != ORR_WARM_STOPPED) {
        advance(warm);
    }
    g_assert(warm->working <= warm->config.concurrency);
    return ORR_OK;
}

/* While work waits, one timer serves all pauses and time-outs. */
OrrTime
orr_warm_deadline(const OrrWarm *warm)
{
    if (warm->status.state == ORR_WARM_STOPPED || !is_busy(warm)) {
        return ORR_NEVER;
    }
    return warm->tick_ns;
}
