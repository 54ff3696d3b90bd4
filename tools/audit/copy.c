#include "copy.h"

#include <string.h>

#include "cli/text.h"
#include "data/rdb.h"
#include "recipe.h"
#include "value.h"

#define TRIES 10u /* of one step of a key; the waits between them add up to about 10 s */
#define BACK_OFF_US 10000u
#define ROUND_SIZE (8u << 20) /* bytes in one round, by the census and the round before */
#define FIRST_BATCH 4u
#define RENEWAL_MS 1000 /* An expiry may grow by this much while its value is read. */

typedef enum Stage { LOOK, READ, WRITE, REPLACE, COUNT_KEPT, COUNT_SOURCE, DONE } Stage;

typedef struct Job {
    OrrBytes key;
    uint64_t bytes;
    Stage stage;
    bool existed; /* at the target */
    bool relabelled;
    bool by_values;
    GPtrArray *recipe; /* or NULL */
    SimServer *server; /* that was asked last */
    bool asking;       /* `server` imports the slot, and is to be asked next */
    unsigned tries;
    int64_t kept_fields; /* of the hash that the target had */
    SimAnswer *dump;
    SimAnswer *answer;
    SimAnswer *ttl_before; /* These two are read before and after the value. */
    SimAnswer *ttl_after;
    SimAnswer *memory; /* only for a reader */
    int64_t expire_us; /* by the monotonic clock here, so clocks need not agree; 0: never */
} Job;

static bool
is_at_source(const Job *job)
{
    return job->stage == READ || job->stage == COUNT_SOURCE;
}

static SimServers *
side_of(const SimCopy *self, const Job *job)
{
    return is_at_source(job) ? self->walk->servers : self->walk->target;
}

static void
fail(SimCopy *self, Job *job, const char *why)
{
    self->failed++;
    g_string_truncate(self->last_reason, 0);
    sim_text_bytes(self->last_reason, job->key);
    g_string_append_printf(self->last_reason,
                           " at the %s: ", is_at_source(job) ? "source" : "target");
    if (job->by_values &&
        (strstr(why, "unknown command") != NULL || strstr(why, "not supported") != NULL)) {
        g_string_append(self->last_reason, "it lacks this type, or is an older release: ");
    }
    sim_text_bytes(self->last_reason, orr_bytes_of_string(why));
    job->stage = DONE;
}

static void
say_asking(SimServers *side, const Job *job)
{
    if (job->asking) {
        sim_servers_ask(side, job->server, NULL, "ASKING");
    }
}

static void
ask_ttl(SimServers *side, const Job *job, SimAnswer **answer)
{
    say_asking(side, job);
    sim_servers_ask(side, job->server, answer, "PTTL %b", job->key);
}

/* This waits for the servers, and leaves the outcome in `answer`. */
static void
ask_by_values(SimServers *side, Job *job)
{
    SimKeyPlace place = {side, job->server, job->key, job->asking};
    SimAnswer *error = NULL;

    if (job->stage == READ) {
        job->recipe = sim_recipe_read(place, &error);
    } else {
        error = sim_recipe_write(place, job->recipe, job->stage == REPLACE);
    }
    sim_answer_free(job->answer);
    job->answer = error != NULL ? error : g_memdup2(&sim_answer_none, sizeof sim_answer_none);
}

static void
ask(SimCopy *self, Job *job)
{
    SimServers *side = side_of(self, job);
    int64_t left_ms = (job->expire_us - g_get_monotonic_time()) / 1000;

    if (!job->asking) {
        job->server = side->owner[orr_slot_of_key(job->key)];
    }
    if (job->server == NULL) {
        fail(self, job, "its slot has no owner");
        return;
    }
    if (job->stage == READ) {
        ask_ttl(side, job, &job->ttl_before);
    }
    say_asking(side, job);
    if (job->stage >= COUNT_KEPT) {
        sim_servers_ask(side, job->server, &job->answer, "HLEN %b", job->key);
    } else if (job->by_values) {
        ask_by_values(side, job);
        if (job->stage == READ) {
            ask_ttl(side, job, &job->ttl_after);
        }
    } else if (job->stage == LOOK) {
        sim_servers_ask(side, job->server, &job->answer, "EXISTS %b", job->key);
    } else if (job->stage == READ) {
        sim_servers_ask(side, job->server, &job->dump, "DUMP %b", job->key);
        ask_ttl(side, job, &job->answer);
        if (self->reader != NULL) {
            say_asking(side, job);
            sim_servers_ask(side, job->server, &job->memory, "MEMORY USAGE %b", job->key);
        }
    } else {
        if (self->relabels && !job->relabelled) {
            orr_rdb_relabel((uint8_t *)job->dump->text, job->dump->size);
            job->relabelled = true;
        }
        sim_servers_ask(side, job->server, &job->answer,
                        job->stage == WRITE ? "RESTORE %b %n %b" : "RESTORE %b %n %b REPLACE",
                        job->key, job->expire_us == 0 ? 0 : MAX(left_ms, 1),
                        sim_answer_bytes(job->dump));
    }
    job->asking = false;
}

static void
on_error(SimCopy *self, Job *job, const SimAnswer *error)
{
    SimServer *other = sim_servers_follow(side_of(self, job), job->server, error);
    bool passes = other != NULL || sim_answer_has_code(error, "TRYAGAIN") ||
                  sim_answer_has_code(error, "CLUSTERDOWN") ||
                  sim_answer_has_code(error, "LOADING");
    bool foreign = strstr(error->text, "payload version") != NULL;

    if (sim_answer_has_code(error, "BUSYKEY") && job->stage == WRITE) {
        self->existing += !job->existed;
        job->existed = true;
        job->stage = self->replace ? REPLACE : self->spread ? COUNT_KEPT : DONE;
    } else if (sim_answer_has_code(error, "WRONGTYPE") && job->stage >= COUNT_KEPT) {
        job->stage = DONE;
    } else if (foreign && !job->relabelled && !job->by_values && job->stage >= WRITE) {
        self->relabels = true;
    } else if ((foreign || strstr(error->text, "Bad data format") != NULL) && !job->by_values &&
               job->stage >= WRITE) {
        job->by_values = true;
        job->stage = READ;
    } else if (!passes || ++job->tries == TRIES) {
        fail(self, job, error->text);
    } else {
        self->retries++;
        job->asking = sim_answer_has_code(error, "ASK");
        job->server = other;
    }
}

/* A client may have written the key between the reads of its value and of its expiry. */
static bool
has_other_expiry(const Job *job)
{
    int64_t before = job->ttl_before->integer;
    int64_t after = (job->by_values ? job->ttl_after : job->answer)->integer;

    return after != -2 && ((before < 0) != (after < 0) || after > before + RENEWAL_MS);
}

static void
take(SimCopy *self, Job *job)
{
    const SimAnswer *answer =
        job->stage == READ && sim_answer_is_error(job->dump) ? job->dump : job->answer;
    Stage stage = job->stage;

    if (sim_answer_is_error(answer)) {
        on_error(self, job, answer);
        return;
    }
    if (stage == READ && has_other_expiry(job)) {
        self->retries++;
        if (++job->tries == TRIES) {
            fail(self, job, "clients change its expiry all the time");
        }
        return;
    }
    job->tries = 0;
    job->stage = DONE;
    if (stage == LOOK) {
        self->existing += answer->integer != 0;
        self->new_bytes[orr_slot_of_key(job->key)] += answer->integer == 0 ? job->bytes : 0;
    } else if (stage == COUNT_KEPT) {
        job->kept_fields = answer->integer;
        job->stage = COUNT_SOURCE;
    } else if (stage == COUNT_SOURCE) {
        if (job->kept_fields < answer->integer) {
            fail(self, job,
                 "the hash has fewer fields than at the source, so it may be half copied; "
                 "--replace overwrites it");
        }
    } else if (stage != READ) {
        self->copied++;
        self->by_values += job->by_values;
        self->bytes += job->dump->size;
    } else if (job->by_values ? job->recipe->len == 0
                              : job->dump->text == NULL || answer->integer == -2) {
        self->gone++;
    } else if (self->reader != NULL) {
        self->reader(self->context,
                     &(SimCopyValue){job->key, sim_answer_bytes(job->dump),
                                     answer->integer < 0 ? 0 : MAX(answer->integer, 1),
                                     (uint64_t)MAX(job->memory->integer, 0)});
    } else {
        job->stage = WRITE;
        job->expire_us =
            answer->integer < 0
                ? 0
                : g_get_monotonic_time() + MIN(answer->integer, INT64_MAX / 2000) * 1000;
    }
}

static void
run_batch(SimCopy *self, Job *jobs, size_t count)
{
    for (bool more = true; more;) {
        unsigned tries = 0;

        more = false;
        for (size_t i = 0; i < count; i++) {
            if (jobs[i].stage != DONE) {
                ask(self, &jobs[i]);
            }
        }
        sim_servers_wait(self->walk->servers);
        sim_servers_wait(self->walk->target);
        for (size_t i = 0; i < count; i++) {
            if (jobs[i].stage != DONE) {
                take(self, &jobs[i]);
            }
            if (jobs[i].stage != DONE) {
                more = true;
                tries = MAX(tries, jobs[i].tries);
            }
        }
        if (tries > 1) {
            g_usleep((gulong)(g_random_double_range(0.5, 1.5) * (BACK_OFF_US << tries)));
        }
    }
    for (size_t i = 0; i < count; i++) {
        sim_answer_free(jobs[i].dump);
        sim_answer_free(jobs[i].answer);
        sim_answer_free(jobs[i].ttl_before);
        sim_answer_free(jobs[i].ttl_after);
        sim_answer_free(jobs[i].memory);
        g_clear_pointer(&jobs[i].recipe, g_ptr_array_unref);
    }
}

static void
run_all(SimCopy *self, const SimCensus *census, Stage first)
{
    const GArray *keys = census->keys;
    SimWalk *walk = self->walk;
    size_t batch = MIN(FIRST_BATCH, walk->batch);

    self->existing = self->failed = self->retries = 0;
    sim_walk_begin(walk, keys->len);
    sim_walk_pace(walk, 0);
    while (walk->done < keys->len && !sim_walk_is_interrupted()) {
        Job jobs[SIM_WALK_BATCH_MAX];
        const SimCensusKey *next = sim_census_key(census, walk->done);
        size_t count = 0;
        uint64_t bytes = 0;
        uint64_t before = walk->servers->received_bytes;

        for (; count < MIN(batch, keys->len - walk->done) &&
               next[count].database == next->database && bytes < ROUND_SIZE;
             count++) {
            bytes += first == READ ? next[count].bytes : 0;
            jobs[count] = (Job){.key = sim_bytes_of(next[count].name),
                                .bytes = next[count].bytes,
                                .stage = first};
        }
        sim_servers_select(walk->servers, next->database);
        sim_servers_select(walk->target, next->database);
        run_batch(self, jobs, count);
        batch = count * ROUND_SIZE / (walk->servers->received_bytes - before + 1);
        batch = CLAMP(batch, 1, MIN(2 * count, walk->batch));
        walk->done += count;
        g_snprintf(walk->status, sizeof walk->status,
                   SIM_U64 " copied, " SIM_U64 " at the target already", self->copied,
                   self->existing);
        sim_walk_pace(walk, count);
    }
    sim_walk_clear(walk);
}

void
sim_copy_look(SimCopy *copy, const SimCensus *census)
{
    run_all(copy, census, LOOK);
}

void
sim_copy_run(SimCopy *copy, const SimCensus *census)
{
    run_all(copy, census, READ);
}

void
sim_copy_keys(SimCopy *copy, const OrrBytes *keys, size_t count)
{
    Job jobs[SIM_WALK_BATCH_MAX];

    g_return_if_fail(count <= SIM_WALK_BATCH_MAX);
    for (size_t i = 0; i < count; i++) {
        jobs[i] = (Job){.key = keys[i], .stage = READ};
    }
    run_batch(copy, jobs, count);
}

uint64_t
sim_copy_stamp(SimServers *servers, SimServer *server, bool with_failovers)
{
    static const char *const NAMES[] = {"\nrun_id:",
                                        "\ncmdstat_flushall:",
                                        "\ncmdstat_flushdb:",
                                        "\ncmdstat_cluster|flushslot:",
                                        "\ncmdstat_cluster|delslots:",
                                        "\ncmdstat_cluster|delslotsrange:",
                                        "\norrery_writes_dropped:",
                                        "\nrole:",
                                        "\nmaster_replid:"};
    const char *info = sim_servers_call(servers, server, "INFO all")->text;
    uint64_t stamp = 0;

    for (size_t i = 0; info != NULL && i < G_N_ELEMENTS(NAMES) - (with_failovers ? 0 : 2);
         i++) {
        const char *field = strstr(info, NAMES[i]);

        stamp += field != NULL ? sim_value_hash(orr_bytes(field, strcspn(field, ",\r")), 0) : 0;
    }
    return stamp;
}
