#include "watch.h"

#include <string.h>

#include "node_line.h"

#define GROUP 32u            /* nodes that are asked at one moment */
#define HANG_UP_TIMES 3      /* a link that is silent for so many patiences is opened anew */
#define SLOT_STATS_ROUNDS 4u /* between two such questions to a hot node */
#define SLOT_STATS_MAX 4u    /* hot nodes that are asked in one round */
/* While answers are due the host steps the watch so often. A gap of twice the length means that
 * the host itself was stalled, and the round trips of that time say nothing about the nodes. */
#define PULSE_NS (100 * ORR_NS_PER_MS)

typedef enum Question { INFO, CLUSTER_INFO, HISTOGRAM, NODES, SLOT_STATS, QUESTIONS } Question;

static const char *const WORDS[QUESTIONS][SIM_WATCH_WORDS_MAX + 1] = {
    {"INFO"},
    {"CLUSTER", "INFO"},
    {"LATENCY", "HISTOGRAM"},
    {"CLUSTER", "NODES"},
    {"CLUSTER", "SLOT-STATS", "SLOTSRANGE", "0", "16383"},
};

typedef struct Peer {
    SimWatchPeer public; /* first, so that the host's pointer is the peer's */
    OrrId id;
    char hex[ORR_ID_HEX_SIZE + 1]; /* empty: a seed, whose id is not known */
    unsigned due;                  /* a bit for each question without an answer */
    OrrTime asked_ns;
    OrrHealthSample sample; /* is being filled while answers are due */
    char *error;            /* that spoils this sample; or NULL */
    unsigned samples;       /* up to 2 */
    bool missed;
    bool foreign; /* another node answers at its address */
    bool view_is_good;
    uint64_t epoch;
    uint64_t known_nodes;
    uint64_t *spent; /* while it is hot: see sim_sample_read_slot_stats() */
} Peer;

struct SimWatch {
    OrrHealth *health;
    SimWatchHost host;
    GPtrArray *peers;    /* of Peer, in the order of the machine's nodes */
    const Peer *witness; /* its map counts; NULL: that of any node */
    char *map;           /* CLUSTER NODES that has yet to be applied; or NULL */
    char *map_host;
    bool has_map;
    uint64_t round;
    OrrTime round_ns;    /* when it began */
    OrrTime heard_ns;    /* the last call of the host */
    OrrTime stalled_ns;  /* the end of its last stall */
    guint next;          /* the first peer that has not had its turn in this round */
    guint busy;          /* peers that owe answers */
    unsigned slot_stats; /* asked for in this round */
};

static void
hang_up(SimWatch *self, Peer *peer)
{
    if (peer->public.link != NULL) {
        self->host.close(self->host.user, &peer->public);
    }
    peer->public.link = NULL;
    self->busy -= peer->due != 0;
    peer->due = 0;
}

static void
free_peers(SimWatch *self, GPtrArray *peers)
{
    for (guint i = 0; i < peers->len; i++) {
        Peer *peer = peers->pdata[i];

        if (peer != NULL) {
            hang_up(self, peer);
            g_free(peer->public.host);
            g_free(peer->error);
            g_free(peer->spent);
            g_free(peer);
        }
    }
    g_ptr_array_unref(peers);
}

SimWatch *
sim_watch_new(OrrHealth *health, const SimWatchHost *host)
{
    SimWatch *self = g_new0(SimWatch, 1);

    self->health = health;
    self->host = *host;
    self->peers = g_ptr_array_new();
    return self;
}

void
sim_watch_free(SimWatch *watch)
{
    if (watch != NULL) {
        free_peers(watch, watch->peers);
        g_free(watch->map);
        g_free(watch->map_host);
        g_free(watch);
    }
}

static OrrHealthMember
member_of(const Peer *peer)
{
    OrrHealthMember member = {.id = peer->id};

    (void)g_snprintf(member.name, sizeof member.name,
                     strchr(peer->public.host, ':') != NULL ? "[%s]:%u" : "%s:%u",
                     peer->public.host, peer->public.port);
    return member;
}

void
sim_watch_add_seed(SimWatch *watch, const char *host, uint16_t port)
{
    g_autofree char *name = g_strdup_printf("%s:%u", host, port);
    g_autofree OrrHealthMember *members = g_new(OrrHealthMember, watch->peers->len + 1);
    OrrId id = orr_id_of_name(orr_bytes_of_string(name));
    Peer *peer = NULL;

    for (guint i = 0; i < watch->peers->len; i++) {
        members[i] = member_of(watch->peers->pdata[i]);
        if (orr_id_equal(&members[i].id, &id)) {
            return;
        }
    }
    peer = g_new0(Peer, 1);
    peer->public = (SimWatchPeer){g_strdup(host), port, NULL};
    peer->id = id;
    members[watch->peers->len] = member_of(peer);
    g_ptr_array_add(watch->peers, peer);
    (void)orr_health_set_members(watch->health, members, watch->peers->len);
}

/* ---- the map */

static gint
compare_lines(gconstpointer a, gconstpointer b)
{
    const SimNodeLine *one = *(const SimNodeLine *const *)a;
    const SimNodeLine *other = *(const SimNodeLine *const *)b;
    int order = strcmp(one->address, other->address);

    return order != 0 ? order : strcmp(one->id, other->id);
}

/* A node that has lost its address in the map keeps the one that it had. */
static void
set_address(SimWatch *self, Peer *peer, const SimNodeLine *line)
{
    const char *ip = line->ip != NULL ? line->ip + (line->ip[0] == '[') : self->map_host;
    g_autofree char *host = g_strndup(ip, strcspn(ip, "]"));

    if (peer->public.host == NULL ||
        (line->port != 0 &&
         (line->port != peer->public.port || strcmp(host, peer->public.host) != 0))) {
        hang_up(self, peer);
        g_free(peer->public.host);
        peer->public.host = g_steal_pointer(&host);
        peer->public.port = line->port;
    }
}

static OrrHealthMember
read_member(const Peer *peer, const SimNodeLine *line)
{
    OrrHealthMember member = member_of(peer);

    if (orr_id_parse(orr_bytes_of_string(line->primary), &member.primary) != ORR_OK) {
        member.primary = ORR_ID_NONE;
    }
    member.suspected = sim_node_line_has(line, "fail") || sim_node_line_has(line, "fail?");
    for (guint i = 0; i < line->ranges->len; i++) {
        OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, i);

        member.slots += (uint32_t)(range.last - range.first + 1);
    }
    return member;
}

static void
apply_map(SimWatch *self)
{
    g_autoptr(GPtrArray) lines = sim_node_lines_new(self->map);
    g_autoptr(GArray) members = g_array_new(FALSE, FALSE, sizeof(OrrHealthMember));
    g_autoptr(GHashTable) places = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *old = self->peers;

    for (guint i = 0; i < old->len; i++) {
        g_hash_table_insert(places, ((Peer *)old->pdata[i])->hex, &old->pdata[i]);
    }
    self->peers = g_ptr_array_new();
    g_ptr_array_sort(lines, compare_lines);
    for (guint i = 0; i < lines->len && members->len < ORR_HEALTH_MEMBERS_MAX; i++) {
        const SimNodeLine *line = lines->pdata[i];
        gpointer *place = g_hash_table_lookup(places, line->id);
        Peer *peer = NULL;
        OrrId id;

        if (orr_id_parse(orr_bytes_of_string(line->id), &id) != ORR_OK ||
            sim_node_line_has(line, "handshake") || g_hash_table_contains(seen, line->id)) {
            continue;
        }
        peer = place != NULL ? g_steal_pointer(place) : g_new0(Peer, 1);
        peer->id = id;
        (void)g_strlcpy(peer->hex, line->id, sizeof peer->hex);
        (void)g_hash_table_add(seen, peer->hex);
        set_address(self, peer, line);
        OrrHealthMember member = read_member(peer, line);

        g_array_append_val(members, member);
        g_ptr_array_add(self->peers, peer);
    }
    free_peers(self, old);
    (void)orr_health_set_members(self->health, (OrrHealthMember *)(void *)members->data,
                                 members->len);
    g_clear_pointer(&self->map, g_free);
    self->has_map = true;
}

static bool
is_better_witness(const Peer *peer, const Peer *best)
{
    if (best == NULL || peer->view_is_good != best->view_is_good) {
        return best == NULL || peer->view_is_good;
    }
    return peer->epoch != best->epoch ? peer->epoch > best->epoch
                                      : peer->known_nodes > best->known_nodes;
}

static void
choose_witness(SimWatch *self)
{
    self->witness = NULL;
    for (guint i = 0; i < self->peers->len; i++) {
        /* The search begins at another node each time, so that no view is believed for ever. */
        const Peer *peer = self->peers->pdata[(i + self->round / 16) % self->peers->len];

        if (peer->samples > 0 && !peer->missed && peer->due == 0 &&
            is_better_witness(peer, self->witness)) {
            self->witness = peer;
        }
    }
}

/* The cluster was set up anew at the same addresses. */
static bool
are_all_foreign(const SimWatch *self)
{
    for (guint i = 0; i < self->peers->len; i++) {
        if (!((const Peer *)self->peers->pdata[i])->foreign) {
            return false;
        }
    }
    return true;
}

/* ---- answers */

static void
miss(SimWatch *self, Peer *peer, const char *why)
{
    peer->missed = true;
    (void)orr_health_add_miss(self->health, &peer->id, why);
}

static void
note_time(SimWatch *self, OrrTime now_ns)
{
    if (self->busy > 0 && now_ns - self->heard_ns > 2 * PULSE_NS) {
        self->stalled_ns = now_ns;
    }
    self->heard_ns = now_ns;
}

/* Only a node's own line shows its open slots. */
static void
read_nodes(SimWatch *self, Peer *peer, const char *text)
{
    const char *flag = strstr(text, " myself,");
    const char *before = flag != NULL ? memrchr(text, '\n', (size_t)(flag - text)) : NULL;
    const char *begin = before != NULL ? before + 1 : text;
    g_autofree char *own = g_strndup(begin, strcspn(begin, "\n"));
    g_autoptr(SimNodeLine) line = flag != NULL ? sim_node_line_new(own) : NULL;
    OrrId id;

    if (line == NULL || orr_id_parse(orr_bytes_of_string(line->id), &id) != ORR_OK) {
        g_free(peer->error);
        peer->error = g_strdup("its CLUSTER NODES has no line for itself");
        return;
    }
    peer->foreign = peer->hex[0] != '\0' && !orr_id_equal(&id, &peer->id);
    peer->sample.open_slots = line->open->len;
    peer->sample.open_slot =
        line->open->len > 0 ? g_array_index(line->open, SimOpenSlot, 0).slot : 0;
    if (peer->foreign ? are_all_foreign(self)
                      : peer == self->witness || (self->witness == NULL &&
                                                  (self->map == NULL || peer->view_is_good))) {
        g_free(self->map);
        g_free(self->map_host);
        self->map = g_strdup(text);
        self->map_host = g_strdup(peer->public.host);
    }
}

static void
read_answer(SimWatch *self, Peer *peer, Question question, const SimAnswer *answer)
{
    const char *text = sim_answer_string(answer);

    if (sim_answer_is_error(answer)) {
        /* Older servers lack the other commands, and Redis refuses CLUSTER while it loads. */
        if (peer->error == NULL && question != HISTOGRAM && question != SLOT_STATS) {
            peer->error = g_strdup(text);
        }
    } else if (question == INFO) {
        sim_sample_read_info(&peer->sample, text);
    } else if (question == CLUSTER_INFO) {
        sim_sample_read_info(&peer->sample, text);
        peer->view_is_good = !peer->sample.cluster_down;
        peer->epoch = sim_answer_info_number(answer, "cluster_current_epoch");
        peer->known_nodes = sim_answer_info_number(answer, "cluster_known_nodes");
    } else if (question == HISTOGRAM) {
        sim_sample_read_histogram(&peer->sample, answer);
    } else if (question == NODES) {
        read_nodes(self, peer, text);
    } else {
        bool is_first = peer->spent == NULL;

        peer->spent = is_first ? g_new0(uint64_t, ORR_SLOT_COUNT) : peer->spent;
        sim_sample_read_slot_stats(&peer->sample, answer, peer->spent);
        peer->sample.has_hot_slot &= !is_first;
    }
}

void
sim_watch_on_answer(SimWatch *watch, OrrTime now_ns, SimWatchPeer *peer,
                    const SimAnswer *answer)
{
    Peer *from = (Peer *)peer;
    Question question = (Question)g_bit_nth_lsf(from->due, -1);

    if (from->due == 0) {
        return;
    }
    note_time(watch, now_ns);
    if (question == INFO && watch->stalled_ns <= from->asked_ns) {
        from->sample.round_trip_us = (now_ns - from->asked_ns) / ORR_NS_PER_US;
    }
    read_answer(watch, from, question, answer);
    from->due &= from->due - 1;
    if (from->due != 0) {
        return;
    }
    watch->busy--;
    if (from->error != NULL || from->foreign) {
        miss(watch, from, from->error != NULL ? from->error : "another node has its address");
        return;
    }
    from->missed = false;
    from->samples = MIN(from->samples + 1, 2);
    (void)orr_health_add_sample(watch->health, now_ns, &from->id, &from->sample);
}

void
sim_watch_on_failure(SimWatch *watch, SimWatchPeer *peer, const char *why)
{
    Peer *from = (Peer *)peer;

    miss(watch, from, from->error != NULL ? from->error : why);
    hang_up(watch, from);
}

/* ---- questions */

static void
ask(SimWatch *self, guint index, OrrTime now_ns)
{
    Peer *peer = self->peers->pdata[index];
    const OrrHealthNode *node = orr_health_node(self->health, index);
    const OrrHealthSample last = peer->sample;
    bool is_hot = node != NULL && node->is_hot;
    uint64_t turn = self->round + index;

    if (peer->public.port == 0) {
        miss(self, peer, "it has no address");
    }
    if (peer->due != 0 || peer->public.port == 0) {
        return;
    }
    peer->due = 1u << INFO | 1u << CLUSTER_INFO | 1u << HISTOGRAM;
    if (peer == self->witness || peer->public.link == NULL || peer->missed ||
        last.open_slots > 0 || turn % (1 + self->peers->len / GROUP) == 0) {
        peer->due |= 1u << NODES;
    }
    if (!is_hot) {
        g_clear_pointer(&peer->spent, g_free);
    } else if (turn % SLOT_STATS_ROUNDS == 0 && self->slot_stats++ < SLOT_STATS_MAX) {
        peer->due |= 1u << SLOT_STATS;
    }
    peer->sample = (OrrHealthSample){.round_trip_us = ORR_HEALTH_UNKNOWN,
                                     .has_hot_slot = is_hot && last.has_hot_slot,
                                     .hot_slot = last.hot_slot};
    g_clear_pointer(&peer->error, g_free);
    peer->asked_ns = now_ns;
    self->busy++;
    for (size_t question = 0; question < QUESTIONS; question++) {
        if (peer->due & 1u << question) {
            self->host.send(self->host.user, &peer->public, WORDS[question]);
        }
    }
}

static void
miss_the_silent(SimWatch *self, OrrTime now_ns)
{
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = self->peers->pdata[i];
        OrrTime silent_ns = peer->due != 0 ? now_ns - peer->asked_ns : 0;

        /* A round may end a moment earlier than a whole number of rounds after the question. */
        if (silent_ns >= self->host.patience_ns - self->host.patience_ns / 16) {
            miss(self, peer, "no answer");
        }
        if (silent_ns >= HANG_UP_TIMES * self->host.patience_ns) {
            hang_up(self, peer);
        }
    }
}

static OrrTime
next_turn_ns(const SimWatch *self)
{
    if (self->next >= self->peers->len) {
        return self->round_ns + self->host.round_ns;
    }
    return self->round_ns + self->host.round_ns / 2 / self->peers->len * self->next;
}

OrrTime
sim_watch_deadline(const SimWatch *watch)
{
    if (watch->round == 0 || (watch->map != NULL && !watch->has_map)) {
        return 0;
    }
    return orr_earlier(next_turn_ns(watch),
                       watch->busy > 0 ? watch->heard_ns + PULSE_NS : ORR_NEVER);
}

bool
sim_watch_step(SimWatch *watch, OrrNow now)
{
    bool begins = watch->round == 0 || (watch->map != NULL && !watch->has_map);
    bool ends =
        !begins && watch->next >= watch->peers->len && now.mono_ns >= next_turn_ns(watch);

    note_time(watch, now.mono_ns);
    if (begins || ends) {
        if (watch->map != NULL) {
            apply_map(watch);
        }
        miss_the_silent(watch, now.mono_ns);
        choose_witness(watch);
        watch->round++;
        watch->round_ns = now.mono_ns;
        watch->next = 0;
        watch->slot_stats = 0;
    }
    if (ends) {
        /* The questions follow with the next step, so the host's work on the results does not
         * count as round trip. */
        orr_health_judge(watch->health, now.wall_ms);
    } else if (watch->next < watch->peers->len && now.mono_ns >= next_turn_ns(watch)) {
        for (guint i = 0; i < GROUP && watch->next < watch->peers->len; i++) {
            ask(watch, watch->next++, now.mono_ns);
        }
    }
    return ends;
}

bool
sim_watch_has_map(const SimWatch *watch)
{
    return watch->has_map;
}

bool
sim_watch_has_seen_all(const SimWatch *watch)
{
    for (guint i = 0; i < watch->peers->len; i++) {
        const Peer *peer = watch->peers->pdata[i];

        if (!peer->missed && (peer->samples < 2 || peer->due != 0)) {
            return false;
        }
    }
    return true;
}
