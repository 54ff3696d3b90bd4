/* check_views.c - what the nodes believe about members and slots at this instant. */
#include "check_views.h"

#include "mover.h"

bool
sim_check_same_owners(SimHost *one, SimHost *other)
{
    bool is_equal = sim_host_view(one)->slots_digest == sim_host_view(other)->slots_digest;
    bool has_news = false;

    if (is_equal || sim_movers_are_done(one->world)) {
        return is_equal;
    }
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        OrrSlotView ours = orr_slotmap_get(sim_host_slotmap(one), slot);
        OrrSlotView theirs = orr_slotmap_get(sim_host_slotmap(other), slot);

        if (ours.version != theirs.version || !orr_id_equal(&ours.shard, &theirs.shard)) {
            if (!sim_movers_just_assigned(one->world, slot)) {
                return false;
            }
            has_news = true;
        }
    }
    return has_news;
}

static bool
views_agree(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *nodes = running(world, check, SIM_PART_WHO);
    g_autofree SimHost **first = g_new0(SimHost *, world->scenario->cluster_count + 1);
    bool agree = somebody(nodes, why);

    for (guint i = 0; i < nodes->len && agree; i++) {
        uint32_t node = sim_set_at(nodes, i);
        SimHost *host = &world->hosts[node];
        uint32_t cluster = host->spec->cluster;

        if (first[cluster] == NULL) {
            first[cluster] = host;
        } else if (sim_host_view(host)->members_digest !=
                   sim_host_view(first[cluster])->members_digest) {
            agree = no(why, "%s sees other members than others", name_of(world, node));
        } else if (!sim_check_same_owners(host, first[cluster])) {
            agree = no(why, "%s sees other owners than others", name_of(world, node));
        }
    }
    sim_set_free(nodes);
    return agree;
}

#define UNLISTED 0xffu

/* The OrrMemberState of each node in the view of `viewer`, or UNLISTED. The list is read again
 * only when that node has changed. */
static const uint8_t *
read_members(SimWorld *world, uint32_t viewer)
{
    SimHost *host = &world->hosts[viewer];
    SimMembersSeen *seen = &world->judge->members_seen[viewer];
    OrrMemberView member;

    if (seen->states == NULL) {
        seen->states = g_malloc(world->host_count);
    } else if (host->node != NULL && seen->boots == host->boots &&
               seen->change == orr_node_change(host->node)) {
        return seen->states;
    }
    seen->boots = host->boots;
    seen->change = host->node != NULL ? orr_node_change(host->node) : 0;
    memset(seen->states, UNLISTED, world->host_count);
    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        uint32_t node = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);

        if (node < world->host_count) {
            seen->states[node] = (uint8_t)member.state;
        }
    }
    return seen->states;
}

static bool
state_is(SimSentenceKind kind, bool listed, OrrMemberState state)
{
    bool known = listed && state != ORR_MEMBER_FORGOTTEN;

    switch ((int)kind) {
    case SIM_CHECK_IS_FAILED:
        return known && state == ORR_MEMBER_FAILED;
    case SIM_CHECK_IS_SUSPECTED:
        return known && state != ORR_MEMBER_ALIVE;
    case SIM_CHECK_IS_ALIVE:
        return known && state == ORR_MEMBER_ALIVE;
    case SIM_CHECK_IS_MEMBER:
        return known;
    default: /* SIM_CHECK_IN_NO_LIST */
        return !known;
    }
}

/* Each of WHO, in the view of each of VIEW but itself. */
static bool
members_are(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *viewers = running(world, check, SIM_PART_VIEW);
    SimSet *who = named(world, check, SIM_PART_WHO);
    bool fine = true;
    bool asked = false;

    for (guint i = 0; i < viewers->len && fine; i++) {
        uint32_t viewer = sim_set_at(viewers, i);
        const uint8_t *seen = read_members(world, viewer);

        for (guint k = 0; k < who->len && fine; k++) {
            uint32_t node = g_array_index(who, uint32_t, k);
            bool listed = seen[node] != UNLISTED;
            OrrMemberState state = listed ? seen[node] : ORR_MEMBER_FORGOTTEN;
            bool fits = state_is(check->kind, listed, state);

            if ((asked && fits) || viewer == node ||
                world->hosts[viewer].spec->cluster != world->hosts[node].spec->cluster) {
                continue;
            }
            asked = true;
            if (!fits) {
                static const char *const states[] = {"alive", "suspected", "failed",
                                                     "forgotten"};

                fine = no(why, "in the view of %s, %s is %s", name_of(world, viewer),
                          name_of(world, node), listed ? states[state] : "unknown");
            }
        }
    }
    sim_set_free(viewers);
    sim_set_free(who);
    return fine && (asked || no(why, "no other node is running"));
}

/* The member lists of VIEW hold exactly WHO. */
static bool
members_exactly(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *viewers = running(world, check, SIM_PART_VIEW);
    SimSet *who = named(world, check, SIM_PART_WHO);
    bool fine = somebody(viewers, why);

    for (guint i = 0; i < viewers->len && fine; i++) {
        uint32_t viewer = sim_set_at(viewers, i);
        OrrMemberView member;
        guint seen = 0;

        for (size_t k = 0; fine && sim_host_member(&world->hosts[viewer], k, &member) == ORR_OK;
             k++) {
            uint32_t node = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);

            if (member.state == ORR_MEMBER_FORGOTTEN) {
                continue;
            }
            seen++;
            if (node == SIM_ROSTER_NONE || !sim_set_has(who, node)) {
                fine = no(why, "%s also lists %s", name_of(world, viewer),
                          node == SIM_ROSTER_NONE ? "a stranger" : name_of(world, node));
            }
        }
        if (fine && seen != who->len) {
            fine = no(why, "%s lists %u of %u", name_of(world, viewer), seen, who->len);
        }
    }
    sim_set_free(viewers);
    sim_set_free(who);
    return fine;
}

static bool
cluster_state(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *viewers = running(world, check, SIM_PART_VIEW);
    bool wanted = check->part[SIM_PART_CHOICE].choice == 0;
    bool fine = somebody(viewers, why);

    for (guint i = 0; i < viewers->len && fine; i++) {
        uint32_t node = sim_set_at(viewers, i);

        if (fresh_view(&world->hosts[node])->cluster_ok != wanted) {
            fine = no(why, "%s sees it %s", name_of(world, node), wanted ? "failed" : "well");
        }
    }
    sim_set_free(viewers);
    return fine;
}

static bool
uncovered(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *viewers = running(world, check, SIM_PART_VIEW);
    bool asked = somebody(viewers, why);
    uint32_t worst = 0;

    for (guint i = 0; i < viewers->len; i++) {
        worst = MAX(worst, fresh_view(&world->hosts[sim_set_at(viewers, i)])->slots_uncovered);
    }
    sim_set_free(viewers);
    return asked && (bound_holds(check, worst) || no(why, "%u slots are uncovered", worst));
}

bool
sim_check_views(SimWorld *world, const SimSentence *check, const Why *why)
{
    switch ((int)check->kind) {
    case SIM_CHECK_VIEWS_AGREE:
        return views_agree(world, check, why);
    case SIM_CHECK_MEMBERS:
        return members_exactly(world, check, why);
    case SIM_CHECK_CLUSTER_STATE:
        return cluster_state(world, check, why);
    case SIM_CHECK_SLOTS_UNCOVERED:
        return uncovered(world, check, why);
    default:
        return members_are(world, check, why);
    }
}
