/* The end of a run, as operators' tools see it: CLUSTER NODES of each node names at most one
 * owner for every slot, and the one that the node's own page names. */
#include <string.h>

#include "live_state.h"
#include "protocol/node_line.h"

/* By slot: the owner that the answer names, or none. */
typedef struct Owners {
    OrrId *owner;
    char why[160]; /* what is wrong with it; empty: nothing */
} Owners;

static void
take_line(Owners *owners, const SimNodeLine *line)
{
    OrrId id;

    if (orr_id_parse(orr_bytes_of_string(line->id), &id) != ORR_OK) {
        return;
    }
    for (guint i = 0; i < line->ranges->len; i++) {
        OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, i);

        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            if (!orr_id_is_none(&owners->owner[slot])) {
                g_snprintf(owners->why, sizeof owners->why, "slot %u has two owners", slot);
            }
            owners->owner[slot] = id;
        }
    }
}

/* The primary of a shard, as the node's page has it. */
static const OrrId *
primary_of(const SimShadow *shadow, const OrrId *shard)
{
    static const OrrId none = {{0}};

    for (guint i = 0; i < shadow->members->len; i++) {
        const OrrMemberView *member = &g_array_index(shadow->members, OrrMemberView, i);

        if (member->role == ORR_ROLE_PRIMARY && member->state != ORR_MEMBER_FORGOTTEN &&
            orr_id_equal(&member->shard, shard)) {
            return &member->id;
        }
    }
    return &none;
}

static void
compare(SimHost *host, Owners *owners)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && owners->why[0] == '\0'; slot++) {
        OrrSlotView view = orr_slotmap_get(host->shadow->slots, (uint16_t)slot);
        const OrrId *page = primary_of(host->shadow, &view.shard);

        if (!orr_id_equal(page, &owners->owner[slot])) {
            char one[ORR_ID_HEX_SIZE + 1];
            char other[ORR_ID_HEX_SIZE + 1];

            sim_roster_format(&owners->owner[slot], one, sizeof one, host->world->names);
            sim_roster_format(page, other, sizeof other, host->world->names);
            g_snprintf(owners->why, sizeof owners->why,
                       "slot %u is of %s in CLUSTER NODES, of %s on its page", slot, one,
                       other);
        }
    }
}

static bool
read_owners(SimHost *host, Owners *owners)
{
    g_autoptr(SimLink) link = sim_live_link(host);
    g_autoptr(SimAnswer) answer = sim_link_ask(link, NULL, "CLUSTER", "NODES", NULL);
    g_autoptr(GPtrArray) lines = NULL;

    if (answer == NULL || answer->type != ORR_ITEM_BULK) {
        return false;
    }
    lines = sim_node_lines_new(answer->text);
    for (guint i = 0; i < lines->len; i++) {
        take_line(owners, lines->pdata[i]);
    }
    return true;
}

void
sim_live_compare_nodes(SimWorld *world)
{
    g_autofree OrrId *owner = g_new(OrrId, ORR_SLOT_COUNT);

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        Owners owners = {owner, ""};

        memset(owner, 0, sizeof *owner * ORR_SLOT_COUNT);
        if (!sim_host_runs(host) || !host->shadow->seen) {
            continue;
        }
        if (!read_owners(host, &owners)) {
            g_strlcpy(owners.why, "it does not answer CLUSTER NODES", sizeof owners.why);
        } else if (owners.why[0] == '\0') {
            compare(host, &owners);
        }
        if (owners.why[0] != '\0') {
            sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns, "%s: %s",
                           host->spec->name, owners.why);
            world->broken = true;
        }
    }
}
