#include "operator.h"

#include "fault.h"
#include "listener.h"

#include <glib.h>
#include <orrery/slotmap.h>

static void
append_word(GString *text, const char *word)
{
    g_string_append_printf(text, "$%zu\r\n%s\r\n", strlen(word), word);
}

static void
deliver(SimHost *host, const GString *text)
{
    uint64_t client = SIM_OPERATOR_FIRST + host->world->orders->len - 1;
    OrrEvent up = {.type = ORR_EVENT_LINK,
                   .link = {.state = ORR_LINK_CLIENT_UP, .client = client}};
    OrrEvent request = {
        .type = ORR_EVENT_REQUEST,
        .request = {.client = client, .bytes = orr_bytes(text->str, text->len)}};

    sim_host_deliver(host, &up);
    sim_host_deliver(host, &request);
}

/* Returns false if the node does not run. */
static bool
place_order(SimWorld *world, SimHost *host)
{
    SimOrder order = {
        .host = host->index, .action = sim_faults_acting(world), .at_ns = world->now_ns};

    order.answered = order.refused = !sim_host_runs(host);
    g_array_append_val(world->orders, order);
    if (order.refused) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "the operator finds %s not running", host->spec->name);
    }
    return !order.refused;
}

static void
append_command(const SimWorld *world, GString *text, const char *const *words, size_t count)
{
    g_string_append_printf(text, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        uint32_t node = sim_roster_find(world->names, SIM_ROSTER_NODE, words[i]);
        char hex[ORR_ID_HEX_SIZE + 1];

        if (node == SIM_ROSTER_NONE || i == 0) {
            append_word(text, words[i]);
        } else {
            orr_id_format(sim_roster_id(world->names, SIM_ROSTER_NODE, node), hex);
            append_word(text, hex);
        }
    }
}

void
sim_operator_send(SimWorld *world, SimHost *host, const char *const *words, size_t count)
{
    g_autoptr(GString) text = g_string_new(NULL);

    if (place_order(world, host)) {
        append_command(world, text, words, count);
        deliver(host, text);
    }
}

void
sim_operator_send_line(SimWorld *world, SimHost *host, const char *line)
{
    g_auto(GStrv) words = g_strsplit_set(line, " \t", -1);
    const char *used[64];
    size_t count = 0;

    for (size_t i = 0; words[i] != NULL && count < G_N_ELEMENTS(used); i++) {
        if (words[i][0] != '\0') {
            used[count++] = words[i];
        }
    }
    if (count > 0) {
        sim_operator_send(world, host, used, count);
    }
}

static char *
hex_of(const OrrId *id)
{
    char *hex = g_malloc(ORR_ID_HEX_SIZE + 1);

    orr_id_format(id, hex);
    return hex;
}

static bool
has_left(const SimWorld *world, const OrrId *id)
{
    uint32_t node = sim_roster_index(world->names, SIM_ROSTER_NODE, id);

    return node != SIM_ROSTER_NONE && world->hosts[node].left;
}

static void
add_id(GPtrArray *words, const OrrId *id)
{
    g_autofree char *hex = hex_of(id);

    if (!g_ptr_array_find_with_equal_func(words, hex, g_str_equal, NULL)) {
        g_ptr_array_add(words, g_steal_pointer(&hex));
    }
}

static void
send_forget_lost(SimWorld *world, SimHost *host, GPtrArray *ids)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);

    g_ptr_array_add(words, g_strdup("CLUSTER"));
    g_ptr_array_add(words, g_strdup("FORGET-LOST"));
    for (guint i = 0; i < ids->len; i++) {
        g_ptr_array_add(words, g_strdup(ids->pdata[i]));
    }
    g_ptr_array_add(words, g_strdup("ACCEPT-LOSS"));
    sim_operator_send(world, host, (const char *const *)words->pdata, words->len);
}

/* The node may have dropped the tombstone of an id that still counts as a voter. It accepts
 * such ids only if it has one, so they go into a second attempt. */
static void
give_up_old_ids(SimWorld *world, SimHost *host, GPtrArray *ids)
{
    guint listed = ids->len;

    if (listed > 0) {
        send_forget_lost(world, host, ids);
    }
    for (size_t i = 0; sim_roster_old_id(world->names, i) != NULL; i++) {
        add_id(ids, sim_roster_old_id(world->names, i));
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->hosts[i].left) {
            add_id(ids, sim_roster_id(world->names, SIM_ROSTER_NODE, i));
        }
    }
    if (ids->len > listed) {
        send_forget_lost(world, host, ids);
    }
}

void
sim_operator_forget_old_ids(SimWorld *world, SimHost *host, bool as_lost)
{
    g_autoptr(GPtrArray) ids = g_ptr_array_new_with_free_func(g_free);
    OrrMemberView member;

    for (size_t i = 0; sim_host_runs(host) && sim_host_member(host, i, &member) == ORR_OK;
         i++) {
        bool is_old = sim_roster_is_old(world->names, &member.id);

        if (as_lost ? is_old || has_left(world, &member.id)
                    : is_old && member.state != ORR_MEMBER_FORGOTTEN) {
            add_id(ids, &member.id);
        }
    }
    if (as_lost) {
        give_up_old_ids(world, host, ids);
        return;
    }
    for (guint i = 0; i < ids->len; i++) {
        const char *const forget[] = {"CLUSTER", "FORGET", ids->pdata[i]};

        sim_operator_send(world, host, forget, G_N_ELEMENTS(forget));
    }
}

static bool
knows_member_of(const SimHost *host, const OrrId *shard)
{
    OrrMemberView member;

    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        if (orr_id_equal(&member.shard, shard) && member.state != ORR_MEMBER_FORGOTTEN) {
            return true;
        }
    }
    return false;
}

/* Both commands go over one connection, because under raft the first waits for the log. */
void
sim_operator_adopt_slots(SimWorld *world, SimHost *host)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) text = g_string_new(NULL);
    OrrSlotsRecord run;

    g_ptr_array_add(words, g_strdup("CLUSTER"));
    g_ptr_array_add(words, g_strdup("DELSLOTSRANGE"));
    for (uint32_t at = 0;
         sim_host_runs(host) &&
         orr_slotmap_next(sim_host_slotmap(host), &at, ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        if (!orr_id_is_none(&run.shard) && !knows_member_of(host, &run.shard)) {
            g_ptr_array_add(words, g_strdup_printf("%u", run.range.first));
            g_ptr_array_add(words, g_strdup_printf("%u", run.range.last));
        }
    }
    if (words->len > 2 && place_order(world, host)) {
        append_command(world, text, (const char *const *)words->pdata, words->len);
        g_free(words->pdata[1]);
        words->pdata[1] = g_strdup("ADDSLOTSRANGE");
        append_command(world, text, (const char *const *)words->pdata, words->len);
        deliver(host, text);
    }
}

/* The order that is answered; a long answer comes in pieces, of which the first counts. */
static void
note_reply(SimWorld *world, uint64_t client, OrrBytes bytes)
{
    guint index = (guint)(client - SIM_OPERATOR_FIRST);
    SimOrder *order = NULL;

    if (index < world->orders->len) {
        order = &g_array_index(world->orders, SimOrder, index);
    }
    if (order != NULL && !order->answered) {
        order->answered = true;
        order->reason = sim_refusal_of(bytes);
        order->refused = order->reason != 0;
    }
}

size_t
sim_operator_order_count(const SimWorld *world)
{
    return world->orders->len;
}

const SimOrder *
sim_operator_order(const SimWorld *world, size_t index)
{
    g_assert(index < world->orders->len);
    return &g_array_index(world->orders, SimOrder, index);
}

void
sim_operator_on_reply(SimWorld *world, SimHost *host, uint64_t client, OrrBytes bytes)
{
    char text[100];
    size_t used = 0;

    if (client >= SIM_SCRIPT_FIRST) {
        world->listener->on_script_reply(world, client, bytes);
        return;
    }
    note_reply(world, client, bytes);

    for (size_t i = 1; i < bytes.size && used + 1 < sizeof text; i++) {
        if (bytes.data[i] == '\r') {
            break;
        }
        text[used++] = (char)bytes.data[i];
    }
    text[used] = '\0';
    if (bytes.size > 0 && bytes.data[0] == '-') {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "%s refused the operator: %s", host->spec->name, text);
    } else {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "%s answered the operator: %s", host->spec->name, text);
    }
}
