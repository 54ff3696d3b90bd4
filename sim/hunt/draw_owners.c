/* The hunt draws short runs here that check only who owns and serves the slots:
 *
 *     |------ some links are cut, so that a lease rests on few voters ------|
 *                  ^ ^^ ^   ^^^    any node gets any command, or fails
 *
 * The cluster need not recover. So these runs can forget, wipe and reassign without a limit,
 * and they end two leases after the last command.
 */
#include "timeline.h"

#include <orrery/slots.h>

#define FOR "  for {lasts}"
#define MAYBE_FOR "{|" FOR "}"
#define OTHERS "{anyone}{|| {anyone}| {anyone} {anyone}} except {node}"
#define AGAIN "  restart after {0s|0s|{lasts}}"
#define RESTART "restart {{node}|{rival}|any except {owner}} with "
#define LOSE_BOTH(who) "kill " who " losing config; kill " who " losing raft" AGAIN
#define TAKER "{{rival}|{rival}|{anyone}}"

static const SimHuntRow cuts[] = {
    {6, "cut {node} {arrow} " OTHERS MAYBE_FOR, 0, 0, 0, NULL},
    {2, "cut " OTHERS " -> {node}" MAYBE_FOR, 0, 0, 0, NULL},
    {2, "hold {{node} -> any|any -> {node}|{node} {arrow} " OTHERS "}" FOR, 0, 0, 0, NULL},
    {4, "isolate {node}{|| {anyone}}" MAYBE_FOR, 0, 0, 0, NULL},
    {2, "partition {{split}|{split}|bridge}" MAYBE_FOR, HUNT_NODES, 0, 0, NULL},
    {3, "heal all; isolate {node}{| {anyone}| {anyone} {anyone}}", 0, 0, 0, NULL},
    {1, "latency {node} {arrow} any {30|150}ms", 0, 0, 0, NULL},
    {2, "drop {any -> {node}|{node} -> any} {all|control|update} {30|60}%" MAYBE_FOR, 0, 0, 0,
     NULL},
    {1, "disk {full {node}|slow {node} sync {50|300}ms}" MAYBE_FOR, 0, 0, 0, NULL},
    {0},
};

/* The owner's lease rests on the voters that it reaches until it is isolated. */
static const SimHuntRow weakenings[] = {
    {1, "cut {owner} {arrow} {rival} {spares}{|| {anyone}| shard {shard}} except {owner}", 0, 0,
     0, NULL},
    {0},
};

/* The owner misses a change, or a node joins that never hears it. */
static const SimHuntRow preludes[] = {
    {4, "restart any except {owner} with node-timeout=150ms", HUNT_TUNABLE, 0, 0, NULL},
    {2, "restart {any except {owner}|any except {rival}} with coordination=raft", HUNT_TUNABLE,
     UNSWITCHABLE, 0, NULL},
    {2, RESTART "{voters={other-voters}|max-voters={2|3|64}}", HUNT_TUNABLE, HUNT_OLD_NODES, 0,
     NULL},
    {2, RESTART "heartbeat={30ms|1h}", HUNT_TUNABLE, 0, 0, NULL},
    {2, RESTART "replication={async|cache}", HUNT_TUNABLE, HUNT_LWW | HUNT_OLD_NODES, 0, NULL},
    {4, "join {spare}", HUNT_SPARES, 0, 0, NULL},
    {4, "start {spare} with node-timeout=150ms", HUNT_SPARES | HUNT_TUNABLE, 0, 0, NULL},
    {2, "forget {anyone} on {owner}", 0, HUNT_LWW, 0, NULL},
    {2, "failover {anyone}", HUNT_REPLICAS, 0, 0, NULL},
    {2, "rebind {{owner}|{anyone}} to a new address", HUNT_NODES, 0, 0, NULL},
    {0},
};

static const SimHuntRow isolations[] = {
    {1, "partition {split}", HUNT_NODES, 0, 0, NULL},
    {1, "isolate {owner}{|| {anyone}}", 0, 0, 0, NULL},
    {2, "isolate {owner}; forget {owner} on {rival}", 0, HUNT_LWW, 0, NULL},
    {1, "isolate {owner} {node}; kill {owner} {node} losing config" AGAIN, 0, 0, 0, NULL},
    {2, "isolate {owner} {node}; " LOSE_BOTH("{owner} {node}"), HUNT_RAFT, 0, 0, NULL},
    {1, "isolate {owner}; kill {owner} losing raft" AGAIN, HUNT_RAFT, 0, 0, NULL},
    {0},
};

static const SimHuntRow seizures[] = {
    {4, "admin {taker} {set-slot} NODE {taker}", 0, 0, 0, NULL},
    {1, "admin {taker} CLUSTER DELSLOTS {one-slot}; admin {taker} CLUSTER ADDSLOTS {one-slot}",
     0, 0, 0, NULL},
    {2, "failover {replica} force", HUNT_REPLICAS, 0, 0, NULL},
    {2, "forget {{member}|{anyone}} on {rival}", 0, HUNT_LWW, 0, NULL},
    {1, "forget any except {owner} on {owner}", 0, HUNT_LWW, 0, NULL},
    {0},
};

/* A forgotten member of lww needs no lease, so its operator must stop it. */
static const SimHuntRow commands[] = {
    {6, "{kill|power off|stop} {{node}|{taker}|{anyone} {anyone}}" AGAIN, 0, 0, 0, NULL},
    {1, "kill {node}", 0, 0, 0, NULL},
    {1, "pause {node}" FOR, 0, 0, 0, NULL},
    {6, "forget {node} on {taker}", 0, HUNT_LWW, 0, NULL},
    {1, "forget {node} on {anyone}; forget {anyone} on {anyone}; forget {anyone} on {rival}", 0,
     HUNT_LWW, 0, NULL},
    {1, "rebind {node} to a new address", HUNT_NODES, 0, 0, NULL},
    {2, "drain {node} strategy immediate", HUNT_SHARDS, 0, 0, NULL},
    {3, "meet {node} via {anyone}", 0, 0, 0, NULL},
    {3, "join {spare}", HUNT_SPARES, 0, 0, NULL},
    {6, "failover {{replica}|{replica}|{anyone}}{| force}", 0, 0, 0, NULL},
    {3, "failover {{replica}|{replica}|{anyone}} takeover", HUNT_RAFT, 0, 0, NULL},
    {3, "admin {anyone} CLUSTER REPLICATE {{owner}|{rival}|{anyone}}", 0, 0, 0, NULL},
    {1, "admin {node} CLUSTER {BUMPEPOCH|FLUSHSLOTS}", 0, 0, 0, NULL},
    {6, "admin {taker} {set-slot} NODE {taker}", 0, 0, 0, NULL},
    {3, "admin {{node}|primaries} {set-slot} NODE {taker}", 0, 0, 0, NULL},
    {2, "admin {node} {set-slot} {MIGRATING {taker}|IMPORTING {member}|STABLE}", 0, 0, 0, NULL},
    {4, "admin {{node}|{taker}} CLUSTER DELSLOTS {one-slot}", 0, 0, 0, NULL},
    {4, "admin {taker} CLUSTER ADDSLOTS {one-slot}", 0, 0, 0, NULL},
    {3, "admin {node} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {taker}", 0, 0, 0,
     NULL},
    {1,
     "admin {{node}|any} CONFIG SET cluster-node-timeout {{shorter-timeout}|{longer-timeout}}",
     HUNT_TUNABLE, 0, 0, NULL},
    {1, RESTART "node-timeout={200|{shorter-timeout}|{longer-timeout}}ms", HUNT_TUNABLE, 0, 0,
     NULL},
    {2, RESTART "{voters={other-voters}|max-voters={2|3|64}}", HUNT_TUNABLE, HUNT_OLD_NODES, 0,
     NULL},
    {1, RESTART "replication={async|cache}", HUNT_TUNABLE, HUNT_LWW | HUNT_OLD_NODES, 0, NULL},
    {3, "restart any{| except {owner}} with coordination=raft", HUNT_TUNABLE, UNSWITCHABLE, 0,
     NULL},
    {1, "kill {node} losing data" AGAIN, 0, 0, 0, NULL},
    {5, "kill {{node}|{taker}|{owner}}{|| {anyone}} losing config" AGAIN, 0, 0, 0, NULL},
    {3, "kill {{node}|{taker}|{owner}}{|| {anyone}} losing raft" AGAIN, HUNT_RAFT, 0, 0, NULL},
    {2, LOSE_BOTH("{node} {taker}"), HUNT_RAFT, 0, 0, NULL},
    {0},
};

/* The majority gives these commands while a node is cut off. */
static const SimHuntRow changes_of_voters[] = {
    {3, "forget {anyone} on {rival}", 0, HUNT_LWW, 0, NULL},
    {1, "drain {node} strategy immediate", HUNT_SHARDS, 0, 0, NULL},
    {2, "admin {node} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {anyone}", 0, 0, 0,
     NULL},
    {2, "failover {anyone}", HUNT_REPLICAS, 0, 0, NULL},
    {1, "meet {anyone} via {rival}", 0, 0, 0, NULL},
    {0},
};

/* Each of these commands makes voters promise or confirm something. */
static const SimHuntRow promises[] = {
    {3, "admin {primaries|{owner}} CLUSTER BUMPEPOCH", 0, 0, 0, NULL},
    {3, "failover {{replica}|{anyone}}{| force}", 0, 0, 0, NULL},
    {3, "admin {node} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {anyone}", 0, 0, 0,
     NULL},
    {2, "admin {node} {set-slot} NODE {node}", 0, 0, 0, NULL},
    {2, "admin {{node}|primaries} {set-slot} NODE {anyone}", 0, 0, 0, NULL},
    {1, "admin {node} CLUSTER {DELSLOTS|ADDSLOTS} {one-slot}", 0, 0, 0, NULL},
    {2, "migrate slots {one-slot} from {source} to {target}", HUNT_SHARDS, 0, 0, NULL},
    {1, "restart any with coordination=raft", HUNT_TUNABLE, UNSWITCHABLE, 0, NULL},
    {1, RESTART "{voters={other-voters}|max-voters={2|3|64}}", HUNT_TUNABLE, HUNT_OLD_NODES, 0,
     NULL},
    {2, "admin {node} CLUSTER DELSLOTS {one-slot}; admin {node} CLUSTER ADDSLOTS {one-slot}", 0,
     0, 0, NULL},
    {2, "forget {anyone} on {node}", 0, HUNT_LWW, 0, NULL},
    {2, "join {spare}", HUNT_SPARES, 0, 0, NULL},
    {1, "meet {anyone} via {node}", 0, 0, 0, NULL},
    {1, "drain {node} strategy immediate", HUNT_SHARDS, 0, 0, NULL},
    {1, "admin {anyone} CLUSTER REPLICATE {node}", 0, 0, 0, NULL},
    {1, "admin any CONFIG SET cluster-node-timeout {{shorter-timeout}|{longer-timeout}}",
     HUNT_TUNABLE, 0, 0, NULL},
    {1, "{kill|stop} {node}" AGAIN, 0, 0, 0, NULL},
    {0},
};

/* A node that returns gets the answers to its probes before it gets the news. */
static const SimHuntRow bad_links[] = {
    {4, "drop any -> {node} {all|control} {30|50|70}%", 0, 0, 0, NULL},
    {4, "drop any -> {node} update 100%", 0, 0, 0, NULL},
    {1, "latency {node} {arrow} any {30|150}ms", 0, 0, 0, NULL},
    {1, "kill {node}" AGAIN, 0, 0, 0, NULL},
    {0},
};

/* Only `bootstrap: manual` keeps any number of empty nodes from founding a second cluster. */
static const SimHuntRow wipes[] = {
    {6, "kill {node}{|| {anyone}} losing {disk|disk|id}" AGAIN, 0, 0, 0, NULL},
    {2, "isolate {founders}" MAYBE_FOR "; kill {founders} losing {disk|id}" AGAIN, 0, 0, 0,
     NULL},
    {2, "admin {anyone} CLUSTER RESET {SOFT|HARD}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow expectations[] = {
    {100, "always: at most one node serves writes of a slot", 0, HUNT_LOWEST_ID, 0, NULL},
    {100, "always: at most one owner per slot and version", 0, HUNT_LOWEST_ID, 0, NULL},
    {100, "always: at most one winner per epoch", 0, HUNT_LOWEST_ID, 0, NULL},
    {100, "always: at most one vote per voter and epoch", 0, 0, 0, NULL},
    {100, "always: committed entries never change", 0, 0, 0, NULL},
    {0},
};

static void
name_nodes(SimDraw *draw)
{
    const SimScenario *cluster = draw->cluster;
    g_autoptr(GString) founders = g_string_new(NULL);

    for (unsigned i = 0; i < cluster->node_count; i++) {
        const SimNodeSpec *node = &cluster->nodes[i];

        sim_templates_add(&draw->templates, "anyone", "%s", node->name);
        if (!node->spare &&
            (node->role == ORR_ROLE_PRIMARY || (cluster->names_seeds && node->is_seed))) {
            g_string_append_printf(founders, " %s", node->name);
        }
    }
    sim_templates_set(&draw->templates, "founders", founders->str + 1);
    sim_templates_set(&draw->templates, "owner",
                      cluster->nodes[cluster->shards[draw->home].primary].name);
    sim_templates_set(&draw->templates, "rival",
                      cluster->nodes[cluster->shards[draw->away].primary].name);
}

static void
draw_line(Timeline *self, const char *text, const char *victims, unsigned at_ms,
          unsigned lasts_ms)
{
    const SimHuntRow rows[] = {{1, text, 0, 0, 0, NULL}, {0}};

    sim_draw_from(self, rows, victims, at_ms, lasts_ms);
}

/* In a siege, the owner mostly keeps running while operators try to replace it. */
static void
draw_commands(Timeline *self, const char *count, unsigned at_ms, bool is_siege)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    g_autoptr(GPtrArray) rows = g_ptr_array_new();
    const char *victims =
        is_siege ? "{{rival}|{anyone}}" : "{{primary}|{member}|{anyone}|{anyone}}";
    unsigned wipe_percent = draw->cluster->settings.bootstrap == ORR_BOOTSTRAP_MANUAL
                                ? sim_templates_number(templates, "{0|5|15}")
                                : 0;
    unsigned gap_max_ms = draw->timeout_ms *
                          sim_templates_number(templates, is_siege ? "{1|1|2|4}" : "{2|8|16}") /
                          4;

    for (const SimHuntRow *row = commands; row->weight != 0; row++) {
        if (sim_templates_chance(templates, 50)) {
            g_ptr_array_add(rows, (gpointer)(uintptr_t)row);
        }
    }
    for (unsigned i = sim_templates_number(templates, count); i > 0; i--) {
        g_autofree char *taker = sim_templates_expand(templates, TAKER);
        unsigned lasts_ms = sim_draw_between_ms(draw, 0, 300);

        at_ms += 1 + sim_draw_span_ms(draw, gap_max_ms);
        sim_templates_set(templates, "taker", taker);
        if (sim_templates_chance(templates, wipe_percent)) {
            sim_draw_from(self, wipes, victims, at_ms, lasts_ms);
        } else if (sim_templates_chance(templates, is_siege ? 4 : 15)) {
            sim_draw_from(self, cuts, victims, at_ms, lasts_ms);
        } else if (is_siege && sim_templates_chance(templates, 45)) {
            sim_draw_from(self, seizures, victims, at_ms, lasts_ms);
        } else {
            sim_draw_among(self, rows, victims, at_ms, lasts_ms, NULL);
        }
    }
}

/* Returns the time at which the last spare has joined. Under `voters: primaries` a spare needs
 * a slot for its vote. */
static unsigned
draw_new_voters(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    const SimScenario *cluster = draw->cluster;

    for (unsigned i = 0; i < cluster->node_count; i++) {
        unsigned slot = (2 * draw->away + 1) * ORR_SLOT_COUNT / (2 * cluster->shard_count) + i;
        g_autofree char *move = NULL;

        if (!cluster->nodes[i].spare || sim_templates_chance(&draw->templates, 10)) {
            continue;
        }
        move = g_strdup_printf(
            "admin {rival} CLUSTER MIGRATESLOTS SLOTSRANGE %u %u NODE {node}", slot, slot);
        draw_line(self, "join {node}", cluster->nodes[i].name, at_ms, 0);
        at_ms += sim_draw_between_ms(draw, 30, 100);
        draw_line(self, move, cluster->nodes[i].name, at_ms, 0);
    }
    return at_ms;
}

/* The partition tends to leave `absent` with most of the first members, and to put its mates
 * and the spares on the far side. */
static void
name_sides(SimDraw *draw, const char *absent)
{
    const SimScenario *cluster = draw->cluster;
    g_autoptr(GString) near = g_string_new(absent);
    g_autoptr(GString) far = g_string_new(NULL);
    g_auto(GStrv) names = g_strsplit(absent, " ", -1);

    while (far->len == 0) {
        g_string_assign(near, absent);
        for (unsigned i = 0; i < cluster->node_count; i++) {
            const SimNodeSpec *node = &cluster->nodes[i];
            bool is_mate =
                !node->spare && node->role != ORR_ROLE_WITNESS && node->shard == draw->home;
            bool is_far =
                sim_templates_chance(&draw->templates, node->spare || is_mate ? 85 : 35);

            if (!g_strv_contains((const char *const *)names, node->name)) {
                g_string_append_printf(is_far ? far : near, " %s", node->name);
            }
        }
    }
    sim_templates_set(&draw->templates, "near", near->str);
    sim_templates_set(&draw->templates, "far", far->str + 1);
}

/* The result names a member of the home shard, and perhaps more, but less than half of the
 * nodes. */
static char *
draw_absent_nodes(SimDraw *draw)
{
    const SimScenario *cluster = draw->cluster;
    g_autofree char *first = sim_templates_expand(&draw->templates, "{{owner}|{member}}");
    GString *names = g_string_new(first);
    unsigned percent = sim_templates_number(&draw->templates, "{0|0|25}");

    for (unsigned i = 0, count = 1;
         i < cluster->node_count && 2 * (count + 1) < cluster->node_count; i++) {
        if (!cluster->nodes[i].spare && strcmp(cluster->nodes[i].name, first) != 0 &&
            sim_templates_chance(&draw->templates, percent)) {
            g_string_append_printf(names, " %s", cluster->nodes[i].name);
            count++;
        }
    }
    return g_string_free(names, false);
}

/* A member misses changes of the voters, and returns to one side of a partition:
 *
 *     |------------ the member is cut off ------------|---- its links are bad ----
 *         ^  ^  ^ the voters change    |---------------- the partition -----------
 */
static void
draw_absence(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    g_autofree char *absent = draw_absent_nodes(draw);
    bool joins_first = sim_templates_chance(templates, 65);
    unsigned begin_ms = at_ms;

    if (sim_templates_chance(templates, 50)) {
        draw_line(self, "admin shard {shard} CONFIG SET cluster-replica-no-failover yes", "", 0,
                  0);
    }
    at_ms += sim_draw_between_ms(draw, 0, 200);
    at_ms = joins_first ? draw_new_voters(self, at_ms) : at_ms;
    for (unsigned i = sim_templates_number(templates, "{0|0|1|2|4}"); i > 0; i--) {
        at_ms += sim_draw_between_ms(draw, 0, 300);
        sim_draw_from(self, changes_of_voters, "{{rival}|{primary}}", at_ms, 0);
    }
    at_ms = joins_first ? at_ms : draw_new_voters(self, at_ms + 3 * draw->timeout_ms);
    at_ms += sim_draw_between_ms(draw, 0, 400);
    name_sides(draw, absent);
    draw_line(self, "partition {near} | {far}", "", at_ms, 0);
    if (sim_templates_chance(templates, 40)) { /* These nodes forget what they have heard. */
        draw_line(self, "disk {full {near}|slow {near} sync 30s}" FOR, "", begin_ms,
                  at_ms + 1 - begin_ms);
        draw_line(self, "power off {near}" AGAIN, "", at_ms, sim_draw_between_ms(draw, 0, 100));
    }
    for (unsigned i = sim_templates_number(templates, "{0|2|2}"); i > 0; i--) {
        at_ms += sim_draw_between_ms(draw, 50, 200);
        draw_line(self, "{failover {member} force|admin {node} {set-slot} NODE {node}}",
                  "{anyone}", at_ms, 0);
    }
    at_ms += sim_draw_span_ms(draw, 3 * draw->timeout_ms);
    draw_line(self, "isolate {node}" FOR, absent, begin_ms, at_ms - begin_ms);
    sim_draw_from(self, bad_links, absent, at_ms, 0);
    draw_commands(self, "{2|4|8}", at_ms, true);
}

static void
draw_promise(Timeline *self, unsigned at_ms)
{
    sim_draw_from(self, promises, "{{owner}|{rival}|{anyone}}", at_ms, 0);
}

static void
draw_cuts_and_commands(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    bool is_siege = sim_templates_chance(templates, 60);

    if (is_siege) {
        sim_draw_from(self, weakenings, "", 0, 0);
        for (unsigned i = sim_templates_number(templates, "{0|1|2|4}"); i > 0; i--) {
            sim_draw_from(self, preludes, "{anyone}", sim_templates_below(templates, begin_ms),
                          0);
        }
        sim_draw_from(self, isolations, "{anyone}", begin_ms, 0);
    }
    for (unsigned i = sim_templates_number(templates, is_siege ? "{0|0|0|1}" : "{0|1|1|2}");
         i > 0; i--) {
        unsigned at_ms = sim_templates_below(templates, begin_ms);

        sim_draw_from(self, cuts, "{{primary}|{anyone}}", at_ms,
                      sim_draw_between_ms(draw, 200, 800));
    }
    draw_commands(self, "{8|16|32}", begin_ms, is_siege);
}

void
sim_draw_owners(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned begin_ms = sim_draw_between_ms(draw, 100, 400);
    g_autofree char *length = NULL;

    name_nodes(draw);
    sim_draw_aim_at(draw, draw->home);
    /* Nodes decide some cases by whether a shard has data. */
    if (sim_draft_find(draw->draft, "workload") == NULL &&
        (draw->traits & HUNT_REFUSALS) == 0 && sim_templates_chance(templates, 60)) {
        sim_draw_add_fleet(draw, "old",
                           "clients 1  rate 10/s  keys uniform 20  preload 20  until 300ms");
    }
    if (draw->cluster->node_count > 1 &&
        sim_templates_chance(templates, (draw->traits & HUNT_SPARES) != 0 ? 40 : 10)) {
        draw_absence(self, begin_ms);
    } else if (sim_templates_chance(templates, 25)) {
        unsigned end_ms = sim_draw_shifting_sides(self, begin_ms, draw_promise);

        self->last_ms = MAX(self->last_ms, end_ms);
    } else {
        draw_cuts_and_commands(self, begin_ms);
    }
    length = g_strdup_printf("%ums", self->last_ms + 3 * draw->timeout_ms);
    sim_draft_set(draw->draft, "run", length);
    sim_draw_each(draw, expectations, sim_draw_append);
}
