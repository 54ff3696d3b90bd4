/* The hunt draws runs here in which many writes meet on very few keys. The clocks differ, and
 * short faults delay the links between the members. So writes, renewals and deadlines of one
 * key reach the members in ever new orders.
 */
#include "timeline.h"

const SimHuntRow sim_hunt_contention_settings[] = {
    {100, "replication: {lww|lww|lww|async}", 0, 0, 0, NULL},
    {25, "lww-absent-max: 1s", 0, 0, 0, NULL},
    {15, "hash-slot-by: field", 0, 0, 0, NULL},
    {30, "maxmemory: {32|64}KiB", 0, 0, HUNT_MAXMEMORY, NULL},
    {100, "maxmemory-policy: {allkeys-random|volatile-random|{policy}}", HUNT_MAXMEMORY, 0, 0,
     NULL},
    {0},
};

/* Two clocks differ by less than the default `lww-clock-ahead`, so the model trusts them. */
const SimHuntRow sim_hunt_contention_machines[] = {
    {75, "clocks.default: skew uniform {-50ms 50ms|-200ms 200ms|-200ms 200ms}", 0, 0, 0, NULL},
    {0},
};

#define HOT_KEYS                                                                               \
    "rate {50|100|200}/s  keys uniform {1|2|4}  only slots {first-slot}  retries 0  timeout "  \
    "{50|300}ms  mix {counters|hashes|strings} {1|3} expiries {1|3}{|| renames 2|"             \
    " transactions 2| renames 1 transactions 1| copies 3| edits 3| {types|watches} 3}"

const SimHuntRow sim_hunt_contention_fleets[] = {
    {100, "sites: clients {3|4|6}  {lww-place}  shared  " HOT_KEYS, HUNT_LWW, 0,
     HUNT_SHARED_KEYS, NULL},
    {100, "kv: clients 3  " HOT_KEYS, 0, HUNT_SHARED_KEYS, 0, NULL},
    {100,
     "filler: clients 1  rate 30/s  keys uniform 30  only slots {first-slot}  mix set 1  "
     "value 2kB{|  ttl 3s}",
     HUNT_MAXMEMORY, 0, 0, NULL},
    {0},
};

static const SimHuntRow delays[] = {
    {1, "{cut|hold} {node} -> {member} except {node}  for {lasts}", HUNT_REPLICAS, 0, 0, NULL},
    {1, "latency {node} -> {member} except {node} normal {30|100|300}ms 5ms  for {lasts}",
     HUNT_REPLICAS, 0, 0, NULL},
    {1, "{pause {node}|isolate {node} with its clients}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

void
sim_draw_contention(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned span_ms = sim_templates_number(templates, "{3000|7000}");
    unsigned longest_ms = sim_templates_number(templates, "{100|400|1500|3000}");
    unsigned fault_percent = sim_templates_number(templates, "{0|0|30}");

    sim_draw_narrow_operations(self);
    sim_draw_aim_at(draw, draw->home);
    for (unsigned i = sim_templates_number(templates, "{0|2|6}"); i > 0; i--) {
        sim_draw_operations(self, "1", FIRST_MS + sim_templates_below(templates, span_ms),
                            longest_ms);
    }
    for (unsigned i = sim_templates_number(templates, "{6|15|30}"); i > 0; i--) {
        unsigned at_ms = FIRST_MS + sim_templates_below(templates, span_ms);
        unsigned lasts_ms = 10 + sim_templates_below(templates, longest_ms);

        sim_draw_aim_at(draw, sim_templates_chance(templates, 70) ? draw->home : draw->away);
        if (sim_templates_chance(templates, fault_percent)) {
            sim_draw_command(self, HUNT_FAULT, "{member}", at_ms, lasts_ms, NULL);
        } else {
            sim_draw_from(self, delays, "{member}", at_ms, lasts_ms);
        }
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 0, 400);
}
