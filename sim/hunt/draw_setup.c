/* The hunt draws a cluster, its machines and its clients here, and finds their traits. */
#include "draw.h"

#include <string.h>

#define NODES_MAX 16u
#define FEW_CLIENTS                                                                            \
    100u /* With a lower limit, fleets may leave no connection for operators.                  \
          */

static void G_GNUC_PRINTF(3, 4)
    set_key(SimDraw *self, const char *path, const char *format, ...)
{
    SimDraft *value = sim_draw_section(self->draft, path, CONFIG_NODE_TEXT);
    va_list arguments;

    va_start(arguments, format);
    g_free(value->text);
    value->text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
}

static void
add_machine(SimDraw *self, const char *path, const char *value)
{
    set_key(self, path, "%s", value);
}

static void
add_setting(SimDraw *self, const char *name, const char *value)
{
    sim_draft_set(sim_draw_section(self->draft, "cluster.settings", CONFIG_NODE_MAP), name,
                  value);
}

static const char *
shard_counts(const SimDraw *self, bool is_lww)
{
    if (self->size == SIM_HUNT_REASSIGN) {
        return "{3|3|4|5}"; /* A majority remains without the absent shard. */
    }
    if (self->size == SIM_HUNT_OWNERS) {
        return "{1|2|3|3|3|4|4|5}";
    }
    /* The shards of lww have to do with each other only under raft, where slots move. */
    if (is_lww) {
        return (self->traits & HUNT_RAFT) != 0 ? "{1|2|2|2|2|2|3|3}" : "{1|1|1|1|1|2|2|3}";
    }
    return (self->traits & HUNT_SMALL) != 0 ? "{2|2|2|3|3|3|4}"
                                            : "{1|1|2|2|2|3|3|3|3|3|3|3|4|5}";
}

/* Returns the number of nodes in the shards. In some clusters the shards differ in size. */
static unsigned
draw_shards(SimDraw *self)
{
    SimTemplates *templates = &self->templates;
    bool is_lww =
        strcmp(sim_draft_get(self->draft, "cluster.settings.replication")->text, "lww") == 0;
    bool is_small = (self->traits & HUNT_SMALL) != 0;
    unsigned shards = sim_templates_number(templates, shard_counts(self, is_lww));
    unsigned replicas = sim_templates_number(
        templates, self->size == SIM_HUNT_MISTAKES || self->size == SIM_HUNT_LONG_ABSENCE ||
                           self->size == SIM_HUNT_CONTENTION
                       ? "{1|2|2}"
                   : self->size == SIM_HUNT_REASSIGN ? "{0|1}"
                   : self->size == SIM_HUNT_OWNERS   ? "{0|0|1|1|2}"
                   : is_small                        ? "{1|1|1|2}"
                   : is_lww                          ? "{0|1|1|1|2|2|2|2|2|3}"
                                                     : "{0|1|1|1|1|1|1|2|2|3}");
    bool is_uneven = sim_templates_chance(templates, is_small ? 50 : 30);
    unsigned nodes = 0;

    for (unsigned shard = 0; shard < shards; shard++) {
        g_autofree char *path = g_strdup_printf("cluster.shards.%c", 'a' + shard);
        unsigned size =
            1 +
            (is_uneven && shard > 0 ? sim_templates_below(templates, replicas + 1) : replicas);

        size = MIN(size, NODES_MAX / shards);
        set_key(self, path, size == 1 ? "n%u" : "n%u..n%u", nodes + 1, nodes + size);
        nodes += size;
    }
    /* With fewer than three voters no replica takes over by itself. */
    if (shards < 3 && sim_templates_chance(templates, is_small ? 80 : 40)) {
        add_setting(self, "voters", "all");
    }
    return nodes;
}

void
sim_draw_cluster(SimDraw *self)
{
    SimTemplates *templates = &self->templates;
    unsigned spares = sim_templates_number(
        templates, self->size == SIM_HUNT_OWNERS ? "{0|0|1|2|2|3}" : "{0|0|1|2}");
    unsigned nodes = 0;

    set_key(self, "cluster.nodes", "n1");
    sim_draw_section(self->draft, "cluster.shards", CONFIG_NODE_MAP);
    sim_draw_each(self, sim_hunt_settings, add_setting);
    if (self->size == SIM_HUNT_OWNERS) {
        sim_draw_each(self, sim_hunt_owner_settings, add_setting);
    } else if (self->size == SIM_HUNT_CONTENTION) {
        sim_draw_each(self, sim_hunt_contention_settings, add_setting);
    } else if (self->size == SIM_HUNT_DENSE) {
        sim_draw_each(self, sim_hunt_dense_settings, add_setting);
    }
    nodes = draw_shards(self);
    set_key(self, "cluster.nodes", "n1..n%u", nodes + spares);
    if (spares > 0) {
        set_key(self, "cluster.spares", "n%u..n%u", nodes + 1, nodes + spares);
    }
    if (sim_templates_chance(templates, 10)) {
        set_key(self, "cluster.witnesses",
                sim_templates_chance(templates, 50) ? "w1" : "w1 w2");
        add_setting(self, "voters", "all");
    }
    sim_draw_each(self, sim_hunt_machines, add_machine);
    if (self->size == SIM_HUNT_CONTENTION) {
        sim_draw_each(self, sim_hunt_contention_machines, add_machine);
    }
}

/* One node, or one whole shard, is a cache among others that are none, or the reverse. */
static void
draw_mixed_caches(SimDraw *self)
{
    const SimScenario *cluster = self->cluster;
    bool is_cache = (self->traits & HUNT_CACHE) != 0;
    const SimShardSpec *shard;
    unsigned first = 0;
    unsigned end;

    if ((self->traits & (HUNT_LWW | HUNT_TUNABLE | HUNT_ROUTINE)) != HUNT_TUNABLE ||
        cluster->settings.active_replica ||
        !sim_templates_chance(&self->templates, is_cache ? 30 : 3)) {
        return;
    }
    shard =
        &cluster->shards[sim_templates_chance(&self->templates, 50) ? self->home : self->away];
    end = shard->node_count;
    if (sim_templates_chance(&self->templates, 40)) {
        first = sim_templates_below(&self->templates, end);
        end = first + 1;
    }
    for (unsigned i = first; i < end; i++) {
        g_autofree char *path = g_strdup_printf("cluster.settings.%s.replication",
                                                cluster->nodes[shard->nodes[i]].name);

        set_key(self, path, is_cache ? "async" : "cache");
    }
}

void
sim_draw_odd_nodes(SimDraw *self)
{
    draw_mixed_caches(self);
    if ((self->traits & (HUNT_LWW | HUNT_RAFT)) == 0 &&
        sim_templates_chance(&self->templates, 5)) {
        g_autofree char *path = sim_templates_expand(
            &self->templates, "cluster.settings.{any-member}.bus-extensions");

        set_key(self, path, "no");
    }
    if ((self->traits & HUNT_RAFT) != 0 && (self->traits & HUNT_SPARES) != 0 &&
        sim_templates_chance(&self->templates, 50)) {
        g_autofree char *path =
            sim_templates_expand(&self->templates, "cluster.settings.{spare}.coordination");

        set_key(self, path, "epoch-vote"); /* The spare follows the cluster when it joins. */
    }
    if ((self->traits & HUNT_LWW) != 0 && (self->traits & HUNT_MAXMEMORY) != 0 &&
        sim_templates_chance(&self->templates, 30)) {
        g_autofree char *path =
            sim_templates_expand(&self->templates, "cluster.settings.{any-member}.maxmemory");

        set_key(self, path, "0"); /* This member keeps the keys that the others evict. */
    }
}

void
sim_draw_seeds(SimDraw *self)
{
    SimTemplates *templates = &self->templates;
    OrrRng rng = templates->rng; /* The rest of the run does not depend on this choice. */

    templates->rng =
        orr_rng_stream(orr_rng_next(&templates->rng), orr_bytes_of_string("seeds"));
    if (sim_templates_chance(templates, self->size == SIM_HUNT_OWNERS ? 70 : 35)) {
        g_autofree char *seeds =
            sim_templates_expand(templates, "{any-node}{|| {any-node}| {any-node} {any-node}}");

        set_key(self, "cluster.seeds", "%s", seeds);
    }
    templates->rng = rng;
}

/* The setting matters only where a cluster forms, or where most nodes lose their disks. */
void
sim_draw_bootstrap(SimDraw *self)
{
    if ((self->size == SIM_HUNT_FOUNDING || self->size == SIM_HUNT_OWNERS) &&
        (self->traits & HUNT_RAFT) != 0 &&
        sim_draft_get(self->draft, "cluster.settings.bootstrap") == NULL &&
        sim_templates_chance(&self->templates, self->size == SIM_HUNT_OWNERS ? 80 : 40)) {
        const SimDraft *settings = sim_draft_get(self->draft, "cluster.settings");

        /* A spare that only follows Raft does not start with the setting. */
        for (guint i = 0; i < settings->children->len; i++) {
            if (sim_draft_at(settings, i)->kind == CONFIG_NODE_MAP) {
                sim_draft_set(sim_draft_at(settings, i), "bootstrap", "automatic");
            }
        }
        add_setting(self, "bootstrap", "manual");
    }
}

void
sim_draw_add_fleet(SimDraw *self, const char *name, const char *clauses)
{
    g_autofree char *text = g_strdup_printf("%s: %s", name, clauses);

    sim_draw_append(self, "workload", text);
}

void
sim_draw_fleets(SimDraw *self)
{
    const SimHuntRow *fleets = self->size == SIM_HUNT_CONTENTION  ? sim_hunt_contention_fleets
                               : (self->traits & HUNT_SMALL) != 0 ? sim_hunt_small_fleets
                                                                  : sim_hunt_fleets;

    while (sim_draft_find(self->draft, "workload") == NULL) {
        sim_draw_each(self, fleets, sim_draw_add_fleet);
    }
}

static uint64_t
traits_of_settings(const OrrSettings *settings)
{
    OrrSettings standard = orr_settings_default();
    bool is_cache = settings->replication == ORR_REPLICATION_CACHE;
    bool is_lww =
        settings->replication == ORR_REPLICATION_LWW || (settings->active_replica && !is_cache);
    uint64_t traits = is_lww ? HUNT_LWW | HUNT_ENDS_LWW : HUNT_PRIMARY;

    traits |= is_cache ? HUNT_CACHE : 0;
    traits |= settings->coordination == ORR_COORDINATION_LOWEST_ID ? HUNT_LOWEST_ID : 0;
    traits |= settings->coordination == ORR_COORDINATION_RAFT ? HUNT_RAFT : 0;
    traits |= settings->maxmemory != 0 ? HUNT_MAXMEMORY : 0;
    traits |= settings->appendfsync != ORR_APPENDFSYNC_ALWAYS ? HUNT_UNSYNCED : 0;
    traits |= !settings->bus_extensions ? HUNT_OLD_NODES : 0;
    traits |= settings->unsafe_promotion ? HUNT_FORCED : 0;
    traits |= settings->min_replicas_to_write != 0 || settings->clients_max < FEW_CLIENTS
                  ? HUNT_REFUSALS
                  : 0;
    traits |= settings->backlog_size < standard.backlog_size ||
                      settings->log_rotate_size < standard.log_rotate_size
                  ? HUNT_SHORT_BACKLOG
                  : 0;
    return traits;
}

static uint64_t
traits_of_machines(const SimScenario *scenario)
{
    uint64_t traits = scenario->store_count > 0 ? HUNT_STORE : 0;

    for (unsigned i = 0; i < scenario->disk_count; i++) {
        const SimDiskSpec *disk = &scenario->disks[i];

        traits |= disk->bitrot_ppm != 0 ? HUNT_WIPED | HUNT_NEEDS_REPAIR : 0;
        traits |= disk->size != 0 ? HUNT_SLOW_DISK | HUNT_NEEDS_REPAIR : 0;
    }
    for (unsigned i = 0; i < scenario->fleet_count; i++) {
        const SimFleet *fleet = &scenario->fleets[i];

        traits |= HUNT_CLIENTS;
        traits |= fleet->mix[SIM_DO_INCR] != 0 && fleet->retries != 0 && !fleet->request_ids
                      ? HUNT_RESENDS
                      : 0;
    }
    return traits;
}

uint64_t
sim_draw_traits_of(const SimScenario *scenario)
{
    uint64_t traits = traits_of_machines(scenario);
    unsigned members = 0;
    unsigned voters = 0;

    for (unsigned i = 0; i < scenario->node_count; i++) {
        const SimNodeSpec *node = &scenario->nodes[i];

        traits |= traits_of_settings(&node->settings);
        traits |= node->spare                      ? HUNT_SPARES
                  : node->role == ORR_ROLE_REPLICA ? HUNT_REPLICAS
                                                   : 0;
        members += !node->spare;
    }
    voters = scenario->settings.voters == ORR_VOTERS_ALL ? members : scenario->shard_count;
    if (scenario->settings.max_voters != 0) {
        voters = MIN(voters, scenario->settings.max_voters);
    }
    traits |= scenario->settings.voters == ORR_VOTERS_ALL ? HUNT_ALL_VOTE : 0;
    traits |= members > 1 ? HUNT_NODES : 0;
    traits |= members < 4 ? HUNT_FEW_NODES : 0;
    traits |= scenario->shard_count > 1 ? HUNT_SHARDS : 0;
    traits |= members >= 5 && voters >= ((traits & HUNT_ALL_VOTE) != 0 ? 5 : 3)
                  ? HUNT_MANY_VOTERS
                  : 0;
    return traits | (voters < 3 ? HUNT_FEW_VOTERS : 0);
}
