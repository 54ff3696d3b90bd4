/* The end of a run: every node is asked for every key of its shard, as a client would. */
#include <string.h>

#include "client.h"
#include "live_state.h"

#define BATCH 200u
#define QUIET_NS (300 * ORR_NS_PER_MS) /* what is under way arrives */

/* What a node said of a key, besides the number of its value: */
#define ABSENT 0u
#define CORRUPT UINT32_MAX
#define UNKNOWN (UINT32_MAX - 1)

static uint32_t
number_in(const SimAnswer *answer, SimCounting counting)
{
    return answer->type == ORR_ITEM_BULK && counting == SIM_COUNTING_PLAIN
               ? sim_client_count_in(sim_answer_bytes(answer))
           : answer->type == ORR_ITEM_BULK
               ? sim_client_number_of_value(sim_answer_bytes(answer))
           : answer->type == ORR_ITEM_INTEGER ? (uint32_t)answer->integer
           : answer->type == ORR_ITEM_NULL    ? ABSENT
                                              : UNKNOWN;
}

static void
send_read(SimLink *link, const SimHistory *history, uint32_t key)
{
    size_t size;
    size_t field_size = 0;
    const char *name = sim_history_key_text(history, key, &size);
    const char *field = sim_history_key_field(history, key, &field_size);
    bool counts = sim_history_counting(history, key) == SIM_COUNTING_BY_IDS;
    const char *command = counts ? "HLEN" : field == NULL ? "GET" : "HGET";
    OrrBytes words[] = {orr_bytes_of_string(command), orr_bytes(name, size),
                        orr_bytes(field, field_size)};

    sim_link_send(link, words, counts || field == NULL ? 2 : 3);
}

static bool
is_wanted(const SimHost *host, uint32_t key)
{
    uint16_t slot = sim_history_key_slot(host->world->history, key);

    return sim_clients_cluster_of_key(host->world, key) == host->spec->cluster &&
           orr_slotmap_owns(host->shadow->slots, slot, &host->view.shard);
}

/* The slot is half moved, or has just moved, and `redirection` names the node that may have the
 * key. */
static uint32_t
read_moved(SimWorld *world, const char *redirection, uint32_t key)
{
    const char *colon = strrchr(redirection, ':');
    OrrAddress address = {
        .port = colon != NULL ? (uint16_t)g_ascii_strtoull(colon + 1, NULL, 10) : 0};
    const SimHost *target = sim_live_host_at(world, &address);
    g_autoptr(SimLink) link = NULL;
    g_autoptr(SimAnswer) answer = NULL;

    if (target == NULL || !sim_host_runs(target)) {
        return UNKNOWN;
    }
    link = sim_live_link(target);
    sim_answer_free(sim_link_ask(link, NULL, "ASKING", NULL));
    send_read(link, world->history, key);
    answer = sim_link_await(link, NULL);
    return answer != NULL ? number_in(answer, sim_history_counting(world->history, key))
                          : UNKNOWN;
}

static bool
read_batch(SimHost *host, SimLink *link, const uint32_t *keys, uint32_t count)
{
    SimProcessState *process = sim_live_process(host);

    for (uint32_t i = 0; i < count; i++) {
        send_read(link, host->world->history, keys[i]);
    }
    for (uint32_t i = 0; i < count; i++) {
        g_autoptr(SimAnswer) answer = sim_link_await(link, NULL);

        if (answer == NULL) {
            return false;
        }
        process->redirected[keys[i]] =
            sim_answer_has_code(answer, "ASK") || sim_answer_has_code(answer, "MOVED");
        process->finals[keys[i]] =
            process->redirected[keys[i]]
                ? read_moved(host->world, answer->text, keys[i])
                : number_in(answer, sim_history_counting(host->world->history, keys[i]));
    }
    sim_live_wait(host->world->live, 0); /* the nodes must go on hearing each other */
    return true;
}

static bool
read_keys(SimHost *host, SimLink *link)
{
    uint32_t keys[BATCH];
    uint32_t count = 0;
    uint32_t all = sim_history_key_count(host->world->history);
    g_autoptr(SimAnswer) answer = NULL;
    bool fine = false;

    sim_link_say(link, "READONLY", NULL);
    answer = sim_link_await(link, NULL);
    fine = answer != NULL;
    for (uint32_t key = 0; key < all && fine; key++) {
        if (is_wanted(host, key)) {
            keys[count++] = key;
        }
        if (count == BATCH || (key + 1 == all && count > 0)) {
            fine = read_batch(host, link, keys, count);
            count = 0;
        }
    }
    return fine && (count == 0 || read_batch(host, link, keys, count));
}

static void
collect_host(SimHost *host)
{
    SimWorld *world = host->world;
    SimProcessState *process = sim_live_process(host);
    uint32_t count = sim_history_key_count(world->history);
    g_autoptr(SimLink) link = sim_live_link(host);

    process->redirected = g_new0(bool, count + 1);
    process->finals = g_new(uint32_t, count + 1);
    for (uint32_t key = 0; key < count; key++) {
        process->finals[key] = UNKNOWN;
    }
    if (!read_keys(host, link)) {
        sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns,
                       "%s did not say what it holds at the end", host->spec->name);
    }
}

/* Valkey and Redis refuse even reads while their cluster is down. */
static void
allow_reads(SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i])) {
            g_autoptr(SimLink) link = sim_live_link(&world->hosts[i]);

            sim_answer_free(sim_link_ask(link, NULL, "CONFIG", "SET",
                                         "cluster-allow-reads-when-down", "yes", NULL));
        }
    }
}

/* Primaries first: a replica that is asked later has what its primary had. */
void
sim_live_collect(SimWorld *world)
{
    sim_live_wait(world->live, QUIET_NS);
    sim_live_refresh_views(world); /* Offsets and slots have moved since the last ones. */
    if (world->live->redis == NULL) {
        sim_live_compare_nodes(world);
    } else {
        sim_live_wait(world->live, QUIET_NS);
        allow_reads(world);
    }
    world->live->finals_count = sim_history_key_count(world->history);
    for (unsigned replicas = 0; replicas < 2; replicas++) {
        for (uint32_t i = 0; i < world->host_count; i++) {
            SimHost *host = &world->hosts[i];

            if (sim_host_runs(host) && host->spec->role != ORR_ROLE_WITNESS &&
                (host->view.role == ORR_ROLE_REPLICA) == (replicas == 1)) {
                collect_host(host);
            }
        }
    }
}

SimFinal
sim_live_final(const SimWorld *world, uint32_t host, uint32_t key)
{
    const uint32_t *finals = world->live->processes[host].finals;
    SimFinal final = {.known = finals != NULL && finals[key] != UNKNOWN};

    if (final.known && finals[key] != ABSENT) {
        final.present = true;
        final.corrupt = finals[key] == CORRUPT;
        final.number = finals[key];
    }
    return final;
}

/* The nodes are read one after the other, so a key may have expired between two of them. The
 * history has the time that the client computed, and the server's is a little different. */
static bool
may_have_expired(const SimWorld *world, uint32_t key)
{
    OrrTime expires_ns = sim_history_expiry(world->history, key);

    return expires_ns == ORR_NEVER ||
           (expires_ns != 0 && expires_ns <= sim_live_now(world) + ORR_NS_PER_S);
}

/* Until the end has been read, equal offsets of one history are all that can be known. */
bool
sim_live_same_data(const SimHost *host, const SimHost *other)
{
    const uint32_t *one = sim_live_process(host)->finals;
    const uint32_t *two = sim_live_process(other)->finals;

    for (uint32_t key = 0; one != NULL && two != NULL && key < host->world->live->finals_count;
         key++) {
        if (is_wanted(host, key) && one[key] != two[key] &&
            !sim_live_process(host)->redirected[key] &&
            !sim_live_process(other)->redirected[key] &&
            !(MIN(one[key], two[key]) == ABSENT && may_have_expired(host->world, key))) {
            return false;
        }
    }
    return true;
}
