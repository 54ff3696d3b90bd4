/* The hunt defines the lists of nodes and slots here, which fleets and commands name. Most bugs
 * need several events on the same nodes, so each run is about two shards: home and away. */
#include "draw.h"

#include <orrery/slots.h>

#define SPLITS 8u /* Each run has this many partitions to choose from. */
#define BUSY_SLOTS 64u
#define SMALL_BUSY_SLOTS 4u

static void
add_nodes(SimDraw *self)
{
    SimTemplates *lists = &self->templates;
    g_autoptr(GString) nodes = g_string_new(NULL);
    g_autoptr(GString) members = g_string_new(NULL);
    g_autoptr(GString) spares = g_string_new(NULL);

    for (unsigned i = 0; i < self->cluster->node_count; i++) {
        const SimNodeSpec *node = &self->cluster->nodes[i];

        sim_templates_add(lists, node->spare ? "spare" : "any-node", "%s", node->name);
        g_string_append_printf(node->spare ? spares : nodes, " %s", node->name);
        if (node->shard != SIM_NONE) {
            g_string_append_printf(members, " %s", node->name);
            sim_templates_add(lists, "any-member", "%s", node->name);
        }
    }
    sim_templates_add(lists, "nodes", "%s", g_strchug(nodes->str));
    sim_templates_add(lists, "spares", "%s", g_strchug(spares->str));
    sim_templates_add(lists, "members", "%s", g_strchug(members->str));
}

static void
add_split(SimDraw *self)
{
    g_autoptr(GString) left = g_string_new(NULL);
    g_autoptr(GString) right = g_string_new(NULL);

    while (left->len == 0 || right->len == 0) {
        g_string_truncate(left, 0);
        g_string_truncate(right, 0);
        for (unsigned i = 0; i < self->cluster->node_count; i++) {
            if (!self->cluster->nodes[i].spare) {
                g_string_append_printf(sim_templates_chance(&self->templates, 50) ? left
                                                                                  : right,
                                       " %s", self->cluster->nodes[i].name);
            }
        }
    }
    sim_templates_add(&self->templates, "split", "%s |%s", left->str + 1, right->str);
}

/* The fields of a spread hash are in the slots of their own names. The busy slots begin with
 * one of these if the home shard has any. Otherwise they often begin at the shard's edge, where
 * ranges and walks over slots begin, too. */
static unsigned
first_busy_slot(SimDraw *self)
{
    static const char *const FIELDS[] = {"a", "b", "c"};
    unsigned count = self->cluster->shard_count;
    unsigned first = (self->home * ORR_SLOT_COUNT + count / 2) / count +
                     (sim_templates_chance(&self->templates, 50) ? 0 : 2);

    for (size_t i = 0; i < G_N_ELEMENTS(FIELDS) &&
                       self->cluster->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
         i++) {
        unsigned slot = orr_slot_of_key(orr_bytes_of_string(FIELDS[i]));

        if (slot >= first && slot + BUSY_SLOTS < (self->home + 1) * ORR_SLOT_COUNT / count) {
            return slot;
        }
    }
    return MIN(first, ORR_SLOT_COUNT - BUSY_SLOTS);
}

/* Fleets keep their keys in a few busy slots of the home shard, and most moves take those. */
static void
add_slots(SimDraw *self)
{
    SimTemplates *lists = &self->templates;
    unsigned first = first_busy_slot(self);
    unsigned last =
        first - 1 + ((self->traits & HUNT_SMALL) != 0 ? SMALL_BUSY_SLOTS : BUSY_SLOTS);

    self->busy = (OrrSlotRange){(uint16_t)first, (uint16_t)last};
    sim_templates_add(lists, "busy-slots", "%u..%u", first, last);
    sim_templates_add(lists, "busy-range", "%u {%u|%u}", first, first, last);
    sim_templates_add(lists, "few-slots", "%u..{%u|%u|%u}", first, first + 3,
                      MIN(first + 15, last), last);
    sim_templates_add(lists, "first-slot", "%u..%u", first, first);
    sim_templates_add(lists, "close-slot", "CLUSTER SETSLOT %u STABLE", first);
    sim_templates_add(lists, "idle-slot", "%u", (last + 1u) % ORR_SLOT_COUNT);
    sim_templates_add(lists, "one-slot", "%u", first + first % 3);
    sim_templates_add(lists, "set-slot", "CLUSTER SETSLOT %u", first + first % 3);
    sim_templates_add(lists, "many-slots", "%u..%u", first,
                      MIN(first + 2000, ORR_SLOT_COUNT - 1));
}

/* Returns the name of a replica, and that of a second one if its shard has any. */
static char *
name_with_mate(const SimScenario *cluster, unsigned replica)
{
    const SimShardSpec *shard = &cluster->shards[cluster->nodes[replica].shard];

    for (unsigned i = 0; i < shard->node_count; i++) {
        if (shard->nodes[i] != replica && shard->nodes[i] != shard->primary) {
            return g_strjoin(" ", cluster->nodes[replica].name,
                             cluster->nodes[shard->nodes[i]].name, NULL);
        }
    }
    return g_strdup(cluster->nodes[replica].name);
}

/* Only two nodes of a run change their addresses, and one or two replicas of one shard leave.
 * Otherwise clients and voters might find nobody. */
static void
choose_unique_nodes(SimDraw *self)
{
    const SimScenario *cluster = self->cluster;
    SimTemplates *lists = &self->templates;
    g_autofree char *roamer = sim_templates_expand(lists, "{any-node}");
    g_autofree char *heir = sim_templates_expand(lists, "{any-node}");
    unsigned replicas = 0;

    sim_templates_set(lists, "roamer", roamer);
    sim_templates_set(lists, "heir", heir);
    for (unsigned i = 0; i < cluster->node_count; i++) {
        const SimNodeSpec *node = &cluster->nodes[i];

        /* A long absence matters most at one end of the moves. */
        if (self->size == SIM_HUNT_LONG_ABSENCE && replicas > 0 && node->shard != self->home &&
            node->shard != self->away) {
            continue;
        }
        if (node->shard != SIM_NONE && node->role == ORR_ROLE_REPLICA &&
            sim_templates_below(lists, ++replicas) == 0) {
            g_autofree char *leavers = name_with_mate(cluster, i);

            self->leaver_shard = node->shard;
            sim_templates_set(lists, "leavers", leavers);
            sim_templates_set(lists, "leaver", node->name);
            sim_templates_set(lists, "leaver-mate",
                              cluster->nodes[cluster->shards[node->shard].primary].name);
            sim_templates_set(lists, "leaver-shard", cluster->shards[node->shard].name);
        }
    }
}

static void
name_ends(SimDraw *self)
{
    const SimScenario *cluster = self->cluster;

    sim_templates_set(&self->templates, "source",
                      cluster->nodes[cluster->shards[self->home].primary].name);
    sim_templates_set(&self->templates, "target",
                      cluster->nodes[cluster->shards[self->away].primary].name);
}

void
sim_draw_targets(SimDraw *self)
{
    static const char *const FSYNCS[] = {[ORR_APPENDFSYNC_ALWAYS] = "always",
                                         [ORR_APPENDFSYNC_EVERYSEC] = "everysec",
                                         [ORR_APPENDFSYNC_NO] = "no"};
    const SimScenario *cluster = self->cluster;
    SimTemplates *lists = &self->templates;
    unsigned count = cluster->shard_count;
    bool all_vote = cluster->settings.voters == ORR_VOTERS_ALL;
    g_autoptr(GString) primaries = g_string_new(NULL);
    g_autoptr(GString) orphans = g_string_new(NULL);

    self->home = sim_templates_below(lists, count);
    self->away =
        count == 1 ? 0 : (self->home + 1 + sim_templates_below(lists, count - 1)) % count;
    add_nodes(self);
    add_slots(self);
    name_ends(self);
    for (unsigned i = 0; i < SPLITS && (self->traits & HUNT_NODES) != 0; i++) {
        add_split(self);
    }
    sim_templates_add(lists, "group", "{shard {shard}|random 2}");
    for (unsigned i = 0; i < cluster->site_count; i++) {
        sim_templates_add(lists, "group", "%s", cluster->sites[i].name);
    }
    for (unsigned i = 0; i < cluster->store_count; i++) {
        sim_templates_add(lists, "store", "%s", cluster->stores[i].name);
    }
    choose_unique_nodes(self);
    sim_templates_set(lists, "first-voters", all_vote ? "all" : "primaries");
    sim_templates_set(lists, "other-voters", all_vote ? "primaries" : "all");
    sim_templates_add(lists, "first-max-voters", "%u", cluster->settings.max_voters);
    sim_templates_set(lists, "first-fsync", FSYNCS[cluster->settings.appendfsync]);
    for (unsigned i = 0; i < count; i++) {
        sim_templates_add(lists, "any-primary", "primary of shard %s", cluster->shards[i].name);
        g_string_append_printf(orphans, " orphaned replica of shard %s",
                               cluster->shards[i].name);
        g_string_append_printf(primaries, " primary of shard %s", cluster->shards[i].name);
    }
    sim_templates_set(lists, "each-primary", primaries->str + 1);
    sim_templates_set(lists, "orphans", orphans->str + 1);
    sim_templates_add(lists, "election", "%ums..%ums", self->timeout_ms * 3 / 2,
                      4 * self->timeout_ms);
    sim_templates_add(lists, "long", "%ums",
                      MAX(10 * self->timeout_ms, 4 * self->timeout_ms + 7001));
    sim_templates_add(lists, "shorter-timeout", "{%u|%u}", self->timeout_ms * 3 / 4,
                      self->timeout_ms);
    sim_templates_add(lists, "first-timeout", "%u", self->timeout_ms);
    sim_templates_add(lists, "longer-timeout", "{%u|%u}", 2 * self->timeout_ms,
                      4 * self->timeout_ms);
    sim_templates_add(lists, "outage", "%ums..%ums", 4 * self->timeout_ms,
                      7 * self->timeout_ms);
    /* A plan would try a full target for an hour. */
    sim_templates_add(lists, "plan", "{strategy}%s",
                      (self->traits & HUNT_MAXMEMORY) != 0 ? " retries 2" : "{||| retries 2}");
}

static void
deal(SimDraw *self, unsigned shard, unsigned first, unsigned end)
{
    SimDraft *slots = sim_draw_section(self->draft, "cluster.slots", CONFIG_NODE_MAP);
    const char *name = self->cluster->shards[shard].name;
    const SimDraft *before = sim_draft_find(slots, name);
    g_autofree char *text =
        g_strdup_printf("%s %u..%u", before != NULL ? before->text : "", first, end - 1);

    if (first < end) {
        sim_draft_set(slots, name, g_strchug(text));
    }
}

void
sim_draw_thin_shard(SimDraw *self)
{
    const SimScenario *cluster = self->cluster;
    unsigned count = cluster->shard_count;
    unsigned choice = sim_templates_below(&self->templates, 10);
    bool is_empty = choice == 0;
    const SimShardSpec *thin = &cluster->shards[is_empty ? self->away : self->home];

    if (count < 2 || choice > (self->size == SIM_HUNT_REASSIGN ? 3u : 1u)) {
        return;
    }
    for (unsigned i = 0; i < count; i++) {
        unsigned first = (i * ORR_SLOT_COUNT + count / 2) / count;
        unsigned end = ((i + 1) * ORR_SLOT_COUNT + count / 2) / count;

        if (&cluster->shards[i] != thin || is_empty) {
            deal(self, &cluster->shards[i] == thin ? self->home : i, first, end);
        } else {
            deal(self, self->away, first, self->busy.first);
            deal(self, i, self->busy.first, self->busy.last + 1u);
            deal(self, self->away, self->busy.last + 1u, end);
        }
    }
    sim_templates_set(&self->templates, "thin", cluster->nodes[thin->primary].name);
    self->traits |= HUNT_THIN_SHARD;
    self->traits |= count < 4 && (self->traits & HUNT_ALL_VOTE) == 0 ? HUNT_FEW_VOTERS : 0;
}

void
sim_draw_aim_at(SimDraw *self, unsigned shard)
{
    const SimScenario *cluster = self->cluster;
    const SimShardSpec *spec = &cluster->shards[shard];
    SimTemplates *lists = &self->templates;

    sim_templates_set(lists, "shard", spec->name);
    sim_templates_set(lists, "member", cluster->nodes[spec->nodes[0]].name);
    for (unsigned i = 1; i < spec->node_count; i++) {
        sim_templates_add(lists, "member", "%s", cluster->nodes[spec->nodes[i]].name);
    }
    sim_templates_set(
        lists, "replica",
        spec->node_count > 1
            ? "{best replica of shard {shard}|best replica of shard {shard}|{member}}"
            : "{member}");
}

void
sim_draw_choose_replica(SimDraw *self, unsigned shard)
{
    const SimShardSpec *spec = &self->cluster->shards[shard];
    unsigned node = spec->primary;

    /* The first primary is a replica after a failover, so it keeps a small chance. */
    for (unsigned i = 0; i < 2 && node == spec->primary; i++) {
        node = spec->nodes[sim_templates_below(&self->templates, spec->node_count)];
    }
    sim_templates_set(&self->templates, "replica", self->cluster->nodes[node].name);
}

void
sim_draw_choose_losers(SimDraw *self, unsigned shard)
{
    const SimShardSpec *spec = &self->cluster->shards[shard];
    unsigned keeper = sim_templates_below(&self->templates, spec->node_count);

    for (unsigned i = 0; i < spec->node_count; i++) {
        if (i != keeper) {
            sim_templates_add(&self->templates, "loser", "%s",
                              self->cluster->nodes[spec->nodes[i]].name);
        }
    }
}

void
sim_draw_set_ends(SimDraw *self, unsigned source, unsigned target)
{
    self->home = source;
    self->away = target;
    name_ends(self);
    sim_draw_aim_at(self, source);
}

void
sim_draw_swap_ends(SimDraw *self)
{
    unsigned target = self->home;

    self->home = self->away;
    self->away = target;
    name_ends(self);
}
