/* The map of slots, the state of the primaries, and the surveys around a pass. */
#include "base/xxh3.h"
#include "warming_state.h"
#include "wire/decimal.h"

/* The map */

static bool
is_ready(const OrrWarm *self, const WarmNode *node)
{
    return node->round == WARM_IDLE && node->rest_until_ns <= self->now.mono_ns;
}

/* The nodes take turns, since one that is cut off has an old map. */
static void
ask_map(OrrWarm *self)
{
    for (guint i = 0; i < self->nodes->len; i++) {
        WarmNode *node = warm_node(self, self->map_turn++ % self->nodes->len);
        size_t begin = self->output->len;

        if (is_ready(self, node)) {
            orr_warm_put(self, "CLUSTER SLOTS", NULL);
            orr_warm_send(self, node, WARM_MAP, begin);
            self->reads_map = true;
            return;
        }
    }
}

/* Reads [host, port, ...]. A node may leave its own host out. NULL: it has no address. */
static WarmNode *
read_member(OrrWarm *self, const WarmNode *informant, OrrBytes *answer)
{
    OrrBytes inside = *answer;
    OrrItem list = orr_warm_take(answer);

    if (list.count < 2 || orr_item_read(&inside, &list) != ORR_OK) {
        return NULL;
    }

    OrrBytes host = orr_warm_take(&inside).text;
    int64_t port = orr_warm_take(&inside).integer;

    if (port <= 0 || port > UINT16_MAX || orr_warm_begins(host, "?")) {
        return NULL;
    }
    return orr_warm_node_at(self, host.size > 0 ? host : orr_bytes_of_string(informant->host),
                            (uint16_t)port);
}

static void
read_range(OrrWarm *self, const WarmNode *informant, OrrBytes *answer)
{
    OrrBytes inside = *answer;
    OrrItem range = orr_warm_take(answer);

    if (range.count < 3 || orr_item_read(&inside, &range) != ORR_OK) {
        return;
    }

    int64_t first = orr_warm_take(&inside).integer;
    int64_t last = orr_warm_take(&inside).integer;
    const WarmNode *owner = read_member(self, informant, &inside);

    for (size_t i = 3; i < range.count; i++) {
        (void)read_member(self, informant, &inside); /* it can tell the map later */
    }
    for (int64_t slot = MAX(first, 0); owner != NULL && slot <= last && slot < ORR_SLOT_COUNT;
         slot++) {
        self->owner[slot] = owner->number;
    }
}

static void
note_owners(OrrWarm *self)
{
    g_autofree bool *owns = g_new0(bool, self->nodes->len);
    bool changed = false;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (self->owner[slot] != WARM_NO_NODE) {
            owns[self->owner[slot]] = true;
        }
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        changed |= warm_node(self, i)->owns_slots != owns[i];
        warm_node(self, i)->owns_slots = owns[i];
    }
    self->status.map_version += changed;
}

void
orr_warm_on_map(OrrWarm *self, WarmNode *node, OrrBytes answers)
{
    OrrItem map = {0};
    OrrStatus status = orr_item_read(&answers, &map);
    bool alone = orr_warm_after(map.text, "cluster support disabled").data != NULL;

    if (!alone && (status != ORR_OK || map.type != ORR_ITEM_ARRAY || map.count == 0)) {
        orr_warm_on_trouble(self, node,
                            map.text.size > 0 ? map.text
                                              : orr_bytes_of_string("no slot has an owner"));
        return;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        self->owner[slot] = alone ? node->number : WARM_NO_NODE;
    }
    for (size_t i = 0; i < map.count; i++) {
        read_range(self, node, &answers);
    }
    note_owners(self);
    self->wants_map = false;
    self->status.host = node->host;
    self->status.port = node->port;
}

/* INFO */

void
orr_warm_ask_info(OrrWarm *self, WarmNode *node)
{
    size_t begin = self->output->len;

    orr_warm_put(self, WARM_INFO_COMMAND " commandstats", NULL);
    orr_warm_put(self, "CONFIG GET hash-slot-by", NULL);
    orr_warm_put(self, "CLUSTER INFO", NULL);
    orr_warm_send(self, node, WARM_INFO, begin);
}

static OrrBytes
field_of(OrrBytes info, const char *name)
{
    OrrBytes rest = orr_warm_after(info, name);
    const uint8_t *end = rest.size > 0 ? memchr(rest.data, '\r', rest.size) : NULL;

    return end != NULL ? orr_bytes(rest.data, (size_t)(end - rest.data)) : rest;
}

static int64_t
number_of(OrrBytes info, const char *name)
{
    int64_t number = 0;

    return orr_decimal_read(field_of(info, name), &number) ? MAX(number, 0) : 0;
}

/* A node loses loaded keys by a restart, a failover or a flush. Only the INFO of a survey
 * counts the flushes, and only a survey reads the result. */
static uint64_t
life_of(OrrBytes info)
{
    static const char *const NAMES[] = {"\nrun_id:",
                                        "\nmaster_replid:",
                                        "\ncmdstat_flushall:calls=",
                                        "\ncmdstat_flushdb:calls=",
                                        "\ncmdstat_cluster|flushslot:calls=",
                                        "\ncmdstat_cluster|delslots:calls=",
                                        "\ncmdstat_cluster|delslotsrange:calls="};
    uint64_t life = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(NAMES); i++) {
        OrrBytes text = field_of(info, NAMES[i]);
        const uint8_t *comma = text.size > 0 ? memchr(text.data, ',', text.size) : NULL;

        life = orr_xxh3(
            orr_bytes(text.data, comma != NULL ? (size_t)(comma - text.data) : text.size),
            life);
    }
    return life | 1;
}

static void
read_info(OrrWarm *self, WarmNode *node, OrrBytes info)
{
    uint64_t limit = (uint64_t)number_of(info, "\nmaxmemory:");
    uint64_t usable = limit - limit / WARM_HEADROOM_PART;
    uint64_t used = (uint64_t)number_of(info, "\nused_memory:");
    int64_t clock_ms = number_of(info, "\nserver_time_usec:") / 1000;

    node->info_until_ns = self->now.mono_ns + WARM_INFO_VALID_NS;
    node->limit_bytes = limit;
    node->room_bytes = usable - MIN(usable, used);
    node->has_keys = orr_warm_after(info, "\ndb0:keys=").data != NULL;
    node->life = life_of(info);
    self->is_orreryd |= field_of(info, "\norrery_version:").size > 0;
    /* The node has read its clock between our request and its answer. */
    node->clock_ahead_ms =
        clock_ms == 0 ? 0
                      : clock_ms - CLAMP(clock_ms, MIN(node->sent_ms, self->now.wall_ms),
                                         self->now.wall_ms);
}

void
orr_warm_on_lww(OrrWarm *self, const WarmNode *node)
{
    orr_warm_stop(self, node,
                  "with `replication: lww` a member cannot tell whether a client writes "
                  "the key on another one; warm the cluster as `async`, and then change it",
                  ORR_BYTES_EMPTY);
}

void
orr_warm_on_info(OrrWarm *self, WarmNode *node, OrrBytes *answers)
{
    OrrItem info = orr_warm_take(answers);

    if (info.type == ORR_ITEM_ERROR && orr_warm_begins(info.text, "ERR")) {
        orr_warm_stop(self, node, "warming needs INFO as in Redis 7.0 or later: ", info.text);
    } else if (info.type != ORR_ITEM_BULK) {
        orr_warm_on_trouble(self, node, info.text);
    } else if (number_of(info.text, "\nlww_active:") != 0 ||
               number_of(info.text, "\nlww_wanted:") != 0) {
        orr_warm_on_lww(self, node);
    } else if (!orr_warm_begins(field_of(info.text, "\nrole:"), "master")) {
        orr_warm_on_trouble(self, node, orr_bytes_of_string("it is no primary"));
    } else {
        read_info(self, node, info.text);
    }
}

void
orr_warm_on_settings(OrrWarm *self, WarmNode *node, OrrBytes answer)
{
    /* A primary behind a cut does not know that it was replaced. */
    if (self->surveys && node->has_worked &&
        orr_warm_after(answer, "cluster_state:fail").data != NULL) {
        node->life = 0;
        orr_warm_on_trouble(self, node, orr_bytes_of_string("its cluster is down"));
    }
    if (orr_warm_after(answer, "\r\nfield\r\n").data != NULL) {
        orr_warm_stop(self, node,
                      "with `hash-slot-by: field` a key is on several nodes, and none can "
                      "guard it; use `orrery copy` or `redis-cli --pipe`",
                      ORR_BYTES_EMPTY);
    }
}

/* Surveys */

void
orr_warm_survey_begin(OrrWarm *self)
{
    self->surveys = true;
    self->wants_map = true;
    self->map_ns = self->now.mono_ns;
    for (guint i = 0; i < self->nodes->len; i++) {
        warm_node(self, i)->life = 0;
    }
}

/* Slots that have only moved between healthy primaries have lost nothing. */
static void
conclude(OrrWarm *self)
{
    bool is_first = self->status.state == ORR_WARM_SURVEYS;
    uint64_t stamp = 0;

    for (guint i = 0; i < self->nodes->len; i++) {
        const WarmNode *node = warm_node(self, i);

        stamp += node->owns_slots ? node->life : 0;
        self->looks |= node->owns_slots && node->has_keys;
    }
    self->status.shaken_slots = 0;
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t owner = self->owner[slot];
        uint64_t life = owner == WARM_NO_NODE ? 0 : warm_node(self, owner)->life;

        self->shaken[slot] =
            !is_first && stamp != self->status.stamp && life != self->lives[slot];
        self->status.shaken_slots += self->shaken[slot];
        self->lives[slot] = life;
    }
    self->status.stamp = stamp;
    self->surveys = false;
    orr_warm_move(self, is_first ? ORR_WARM_OPEN : ORR_WARM_PASSED);
}

void
orr_warm_survey_step(OrrWarm *self)
{
    bool complete = true;

    if (self->wants_map && !self->reads_map && self->map_ns <= self->now.mono_ns) {
        self->map_ns = self->now.mono_ns + WARM_PAUSE_NS;
        ask_map(self);
    }
    if (!self->surveys || self->wants_map) {
        return;
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        WarmNode *node = warm_node(self, i);

        if (node->owns_slots && node->life == 0) {
            complete = false;
            if (is_ready(self, node)) {
                orr_warm_ask_info(self, node);
            }
        }
    }
    if (complete) {
        conclude(self);
    }
}
