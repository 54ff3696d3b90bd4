/* What a process thinks: its /cluster page, read and taken for the view of a simulated node. */
#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <tree.h>
#include <unistd.h>

#include "data/replication_kind.h"
#include "judge.h"
#include "redis.h"

#define ASK_EVERY_NS (100 * ORR_NS_PER_MS)
#define ASK_TIMEOUT_NS (2 * ORR_NS_PER_S)
#define ANSWER_MAX (4u << 20)
#define REST_PER_BYTE_NS                                                                       \
    INT64_C(400) /* A node with a map in many pieces is asked less often. */

/* ---- members of JSON objects; a missing one counts as empty, 0 or false */

static const char *
text_at(const ConfigNode *object, const char *key)
{
    const ConfigNode *value = object != NULL ? config_node_find(object, key) : NULL;

    return value != NULL && value->kind == CONFIG_NODE_TEXT ? value->text : "";
}

static uint64_t
number_at(const ConfigNode *object, const char *key)
{
    return g_ascii_strtoull(text_at(object, key), NULL, 10);
}

static bool
flag_at(const ConfigNode *object, const char *key)
{
    return strcmp(text_at(object, key), "true") == 0;
}

static OrrId
id_at(const ConfigNode *object, const char *key)
{
    OrrId id;

    return orr_id_parse(orr_bytes_of_string(text_at(object, key)), &id) == ORR_OK ? id
                                                                                  : ORR_ID_NONE;
}

static uint64_t
digest_at(const ConfigNode *object, const char *key)
{
    return g_ascii_strtoull(text_at(object, key), NULL, 16);
}

/* The number of the word at `key` in `words`, or 0. */
static unsigned
word_at(const ConfigNode *object, const char *key, const char *const *words, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(text_at(object, key), words[i]) == 0) {
            return i;
        }
    }
    return 0;
}

static OrrRole
role_at(const ConfigNode *object)
{
    static const char *const roles[] = {"primary", "replica", "witness"};

    return (OrrRole)word_at(object, "role", roles, G_N_ELEMENTS(roles));
}

/* ---- the parts of the page */

static void
read_node(SimHost *host, const ConfigNode *object)
{
    OrrNodeView *view = &host->view;
    bool endless = text_at(object, "lease_ms")[0] == '-';

    view->id = id_at(object, "id");
    view->cluster = id_at(object, "cluster");
    view->shard = id_at(object, "shard");
    view->primary = id_at(object, "primary");
    view->role = role_at(object);
    view->votes = flag_at(object, "votes");
    view->serving = flag_at(object, "serving");
    view->loading = flag_at(object, "loading");
    view->link_up = flag_at(object, "link_up");
    view->lease_until_ns = endless ? ORR_NEVER : (OrrTime)number_at(object, "lease_until_ns");
    view->incarnation = number_at(object, "incarnation");
    view->current_epoch = number_at(object, "epoch");
    view->shard_epoch = number_at(object, "shard_epoch");
    view->shard_epoch_kept = view->shard_epoch; /* a killed process has written it */
    view->vote_epoch = number_at(object, "vote_epoch");
    view->offset = number_at(object, "offset");
    view->key_count = number_at(object, "keys");
    view->elections = number_at(object, "elections");
    view->expired_attempts = number_at(object, "elections_expired");
    view->full_syncs_out = number_at(object, "full_syncs_out");
    view->full_syncs_in = number_at(object, "full_syncs_in");
    view->partial_syncs_in = number_at(object, "partial_syncs_in");
    view->frames_refused = number_at(object, "frames_refused");
    view->frames_malformed = number_at(object, "frames_malformed");
    view->writes_dropped = number_at(object, "writes_dropped");
    view->writes_fenced = number_at(object, "writes_fenced");
    view->change = number_at(object, "change");
    host->shadow->memory = number_at(object, "memory");
}

static void
read_cluster(SimHost *host, const ConfigNode *object)
{
    OrrNodeView *view = &host->view;
    uint64_t slots = digest_at(object, "slots_digest");

    host->slots_moved = host->slots_moved || slots != view->slots_digest;
    view->cluster_ok = strcmp(text_at(object, "state"), "ok") == 0;
    view->slots_uncovered = (uint32_t)number_at(object, "slots_uncovered");
    view->member_count = (uint32_t)number_at(object, "members");
    view->failed_count = (uint32_t)number_at(object, "failed");
    view->voter_count = (uint32_t)number_at(object, "voters");
    view->members_digest = digest_at(object, "members_digest");
    view->slots_digest = slots;
}

/* `object` is NULL unless the node is in a Raft log. */
static void
read_raft(OrrNodeView *view, const ConfigNode *object)
{
    view->log_id = digest_at(object, "log");
    view->log_leader = flag_at(object, "leader");
    view->log_term = number_at(object, "term");
    view->log_applied = number_at(object, "applied");
    view->log_lag = number_at(object, "lag");
    view->map_digest = digest_at(object, "map_digest");
}

static void
read_member(SimShadow *shadow, const ConfigNode *object)
{
    static const char *const states[] = {"alive", "suspected", "failed", "forgotten"};
    OrrMemberView member = {.id = id_at(object, "id"), .shard = id_at(object, "shard")};

    member.state = (OrrMemberState)word_at(object, "state", states, G_N_ELEMENTS(states));
    member.role = role_at(object);
    member.incarnation = number_at(object, "incarnation");
    member.address = orr_address_v4(127, 0, 0, 1, (uint16_t)number_at(object, "port"),
                                    (uint16_t)number_at(object, "bus_port"));
    g_array_append_val(shadow->members, member);
}

/* The number after the next colon, behind which *text then points. */
static uint64_t
next_number(const char **text)
{
    const char *colon = strchr(*text, ':');

    *text = colon != NULL ? colon + 1 : "";
    return g_ascii_strtoull(*text, NULL, 10);
}

/* A map can have 16,384 claims, which the general parser would read for a tenth of a second.
 * Each is {"shard": "ID", "first": N, "last": N, "version": N}. */
static void
read_claims(SimShadow *shadow, const char *text)
{
    static const char start[] = "{\"shard\": \"";

    orr_slotmap_free(shadow->slots);
    shadow->slots = orr_slotmap_new();
    while ((text = strchr(text + 1, '{')) != NULL && strncmp(text, start, strlen(start)) == 0) {
        const char *id = text + strlen(start);
        const char *rest = id;
        OrrSlotsRecord claim = {0};
        uint64_t first = next_number(&rest);
        uint64_t last = next_number(&rest);

        claim.version = next_number(&rest);
        claim.range = (OrrSlotRange){(uint16_t)first, (uint16_t)last};
        if (orr_id_parse(orr_bytes(id, strcspn(id, "\"")), &claim.shard) != ORR_OK) {
            claim.shard = ORR_ID_NONE;
        }
        if (first <= last && last < ORR_SLOT_COUNT) {
            (void)orr_slotmap_overwrite(shadow->slots, &claim);
        }
    }
}

static bool
read_parts(SimHost *host, const ConfigNode *page, bool with_members)
{
    const ConfigNode *node = config_node_find(page, "node");
    const ConfigNode *cluster = config_node_find(page, "cluster");
    const ConfigNode *members = config_node_find(page, "members");

    if (node == NULL || cluster == NULL || (with_members && members == NULL)) {
        return false;
    }
    read_node(host, node);
    read_cluster(host, cluster);
    read_raft(&host->view, config_node_find(page, "raft"));
    if (with_members) {
        g_array_set_size(host->shadow->members, 0);
        for (size_t i = 0; i < members->child_count; i++) {
            read_member(host->shadow, members->children[i]);
        }
    }
    host->shadow->seen = true;
    return true;
}

/* JSON is a subset of YAML, so the reader of configuration files reads the body. */
static bool
read_json(SimHost *host, const char *text, bool with_members)
{
    ConfigProblems *problems = config_problems_new();
    const ConfigSource *source = config_problems_source(problems, "page", text, strlen(text));
    ConfigTree *tree = config_tree_parse(source, problems);
    bool fine = tree != NULL && read_parts(host, config_tree_root(tree), with_members);

    if (tree != NULL) {
        config_tree_free(tree);
    }
    config_problems_free(problems);
    return fine;
}

/* The lists of members and slots end the page, and rarely change. Unchanged lists are cut off:
 * with 64 nodes, parsing them ten times a second for each node would take a whole processor. */
static bool
read_page(SimHost *host, char *answer)
{
    SimProcessState *process = sim_live_process(host);
    char *body = strstr(answer, "\r\n\r\n");
    char *lists = body != NULL ? strstr(body, ",\n \"members\": [") : NULL;
    char *slots = lists != NULL ? strstr(lists, ",\n \"slots\": [") : NULL;
    g_autofree char *copy = NULL;

    if (slots == NULL) {
        return false;
    }
    if (host->shadow->seen && g_strcmp0(lists, process->lists) == 0) {
        memcpy(lists, "}", sizeof "}");
        return read_json(host, body, false);
    }
    copy = g_strdup(lists);
    memcpy(slots, "}", sizeof "}");
    if (!read_json(host, body, true)) {
        return false;
    }
    read_claims(host->shadow, copy + (slots - lists));
    g_free(process->lists);
    process->lists = g_steal_pointer(&copy);
    return true;
}

/* ---- views of different moments */

static bool
follows_stream(const SimHost *replica, const SimHost *primary)
{
    if (!sim_host_runs(replica) || !replica->view.link_up ||
        orr_replication_kind(&replica->config.settings)->merges) {
        return false;
    }
    return replica->world->live->redis != NULL
               ? strcmp(sim_redis_node(replica)->history, sim_redis_node(primary)->history) == 0
               : replica->view.shard_epoch == primary->view.shard_epoch;
}

void
sim_live_align_offsets(SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *replica = &world->hosts[i];
        uint32_t index =
            sim_roster_index(world->names, SIM_ROSTER_NODE, &replica->view.primary);
        SimHost *primary = index != SIM_ROSTER_NONE ? &world->hosts[index] : NULL;

        if (primary != NULL && follows_stream(replica, primary)) {
            primary->view.offset = MAX(primary->view.offset, replica->view.offset);
        }
    }
}

/* ---- asking */

/* Each view of Valkey or Redis costs three commands, and their logs tell the urgent news. */
static OrrTime
next_ask_ns(const SimHost *host)
{
    bool costly = host->world->live->redis != NULL && host->world->begun;

    return host->world->now_ns + (costly ? 2 : 1) * ASK_EVERY_NS;
}

static bool
send_question(const SimAsk *ask)
{
    SimWorld *world = ask->watch.world;
    g_autofree char *question = world->live->redis != NULL
                                    ? sim_redis_question(&world->hosts[ask->host])
                                    : g_strdup("GET /cluster HTTP/1.1\r\nHost: node\r\n\r\n");

    return send(ask->watch.fd, question, strlen(question), MSG_NOSIGNAL) >= 0;
}

static void
end_ask(SimAsk *ask)
{
    SimProcessState *process = &ask->watch.world->live->processes[ask->host];

    process->ask = process->ask == ask ? NULL : process->ask;
    sim_watch_end(&ask->watch);
}

static void
finish(SimAsk *ask)
{
    SimWorld *world = ask->watch.world;
    SimHost *host = &world->hosts[ask->host];
    SimProcessState *process = sim_live_process(host);
    bool again = process->ask_again;
    guint8 end = 0;

    g_byte_array_append(ask->answer, &end, 1);
    end_ask(ask);
    process->ask_again = false;
    process->ask_at = next_ask_ns(host) + ask->answer->len * REST_PER_BYTE_NS;
    if (host->shadow != NULL && world->live->redis != NULL) {
        sim_redis_read_view(host, orr_bytes(ask->answer->data, ask->answer->len - 1),
                            ask->begun_ns);
    } else if (host->shadow != NULL && read_page(host, (char *)ask->answer->data)) {
        sim_live_align_offsets(world);
        sim_judge_on_change(world, host);
        sim_judge_on_keys(world, host);
    }
    if (again) {
        sim_live_ask(host);
    }
}

static void
on_ready(SimWatch *watch, uint32_t events)
{
    SimAsk *ask = (SimAsk *)(void *)watch;
    char buffer[65536];
    ssize_t size;

    if (!ask->sent) {
        if ((events & (EPOLLERR | EPOLLHUP)) != 0 || !send_question(ask)) {
            end_ask(ask); /* it does not listen yet, or any more */
            return;
        }
        ask->sent = true;
        sim_watch_change(watch, EPOLLIN);
        return;
    }
    while ((size = recv(watch->fd, buffer, sizeof buffer, 0)) > 0) {
        g_byte_array_append(ask->answer, (guint8 *)buffer, (guint)size);
    }
    if (size == 0 && ask->answer->len < ANSWER_MAX) {
        finish(ask);
    } else if (size == 0 || (errno != EAGAIN && errno != EINTR)) {
        end_ask(ask);
    }
}

static void
release(SimWatch *watch)
{
    SimAsk *ask = (SimAsk *)(void *)watch;

    g_byte_array_unref(ask->answer);
    g_free(ask);
}

void
sim_live_ask(SimHost *host)
{
    SimWorld *world = host->world;
    SimProcessState *process = sim_live_process(host);
    SimAsk *ask;

    if (process->ask != NULL) {
        process->ask_again = true;
        return;
    }
    process->ask_at = next_ask_ns(host);
    if (host->shadow == NULL || host->process != SIM_PROCESS_RUNNING) {
        return;
    }
    ask = g_new0(SimAsk, 1);
    ask->watch = (SimWatch){sim_live_dial(NULL, &process->bound, process->view_port), on_ready,
                            release, world};
    ask->host = host->index;
    ask->answer = g_byte_array_new();
    ask->begun_ns = world->now_ns;
    if (ask->watch.fd < 0) {
        release(&ask->watch);
        return;
    }
    process->ask = ask;
    sim_watch_begin(&ask->watch, EPOLLOUT);
}

void
sim_live_drop_ask(SimHost *host)
{
    SimProcessState *process = sim_live_process(host);

    if (process->ask != NULL) {
        end_ask(process->ask);
    }
    process->ask_again = false;
}

void
sim_live_ask_due(SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimProcessState *process = &world->live->processes[i];

        if (process->ask != NULL && world->now_ns - process->ask->begun_ns > ASK_TIMEOUT_NS) {
            sim_live_drop_ask(&world->hosts[i]);
            sim_redis_on_silence(&world->hosts[i]);
        }
        if (process->ask == NULL && process->ask_at <= world->now_ns) {
            sim_live_ask(&world->hosts[i]);
        }
    }
}

OrrTime
sim_live_ask_next_ns(const SimWorld *world)
{
    OrrTime next = ORR_NEVER;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimProcessState *process = &world->live->processes[i];

        if (process->ask == NULL) {
            next = MIN(next, process->ask_at);
        }
    }
    return next;
}
