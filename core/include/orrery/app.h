/* app.h - a program of your own that runs unchanged in the simulator and on real sockets.
 *
 *                       +--> orrery run --app ./program.so FILE, or pkg-config orrery-sim
 *     ORR_APP(...) -----+
 *                       +--> pkg-config orrery-host: real sockets, files and time
 *
 * A program is a table of five functions. The host makes one instance for each start of a node,
 * gives it events (event.h), and performs its effects (effects.h).
 *
 * A program must be deterministic. It takes time only from `now`, random numbers only from
 * OrrAppConfig.seed, and keeps all state in its instance, because the simulator runs all nodes
 * in one process. It does no input or output except through effects.
 *
 * Events    BOOT comes first, with the files of the node. RECEIVED, TIME, REQUEST, STORED, LINK
 *           and CALL follow in any order. LEAVE comes before a graceful stop.
 * Effects   All except ASK. A frame may have any content, up to the size limit of its lane. A
 *           CONTROL frame may be lost, repeated, reordered or damaged. A node sends no DATA
 *           frame to itself. ORR_HOST_SHUTDOWN ends the process.
 *
 * Threads: the host calls all functions on one thread.
 */
#ifndef ORRERY_APP_H
#define ORRERY_APP_H

#include <orrery/effects.h>
#include <orrery/version.h>

ORR_BEGIN_DECLS

typedef struct OrrAppFeedback OrrAppFeedback;

/* The host lends this until it destroys the instance. Later releases may append fields. */
typedef struct OrrAppConfig {
    const char *name;   /* of this node; the same after a restart */
    OrrId id;           /* follows from the name */
    OrrAddress address; /* at which the other nodes reach this one */
    /* The nodes that start together, in the same order at each of them. Compare addresses with
     * orr_address_compare(). */
    const OrrAddress *nodes;
    size_t node_count;
    size_t index;  /* of this node in `nodes`; node_count if it joins later */
    uint64_t seed; /* for orr_rng_new(); differs between nodes and between starts */
    const char *const *options; /* "NAME=VALUE", ended by NULL; see orr_app_option() */
    OrrAppFeedback *feedback;   /* the host's; may be NULL */
    /* The operator has declared that the cluster is new: with --init on a real host, and for
     * all `nodes` at time 0 of a scenario. It is true until a write of this node is confirmed,
     * and never after a lost disk. Without it, no files may mean that the node has lost them.
     */
    bool first_start;
} OrrAppConfig;

/* The values that a node shows to the checks of a scenario, and in the log of a real host. */
typedef struct OrrObservations OrrObservations;

#define ORR_APP_LEAVE_MAX_NS (5 * ORR_NS_PER_S)

/* A host refuses a table of another version. */
#define ORR_APP_VERSION (ORR_VERSION_MAJOR * 1000u + ORR_VERSION_MINOR)

typedef struct OrrApp {
    uint32_t version; /* ORR_APP_VERSION */
    /* Returns a new instance, or NULL if the configuration is not acceptable; see
     * orr_app_refuse(). */
    void *(*create)(const OrrAppConfig *config);
    /* Frees the instance. The simulator also calls this when it kills a node. */
    void (*destroy)(void *self);
    /* Processes one event, and appends effects to `out`. The status counts for two events:
     *
     * BOOT    Any status but ORR_OK ends the process, for example after a damaged file.
     * LEAVE   After ORR_AGAIN the process runs until it asks for ORR_HOST_SHUTDOWN, but for
     *         ORR_APP_LEAVE_MAX_NS at most. After any other status it ends at once. */
    OrrStatus (*step)(void *self, OrrNow now, const OrrEvent *event, OrrEffects *out);
    /* The monotonic time of the next TIME event, or ORR_NEVER. The host asks after each
     * step. */
    OrrTime (*deadline)(const void *self);
    /* Shows values with orr_observe(), and changes nothing. The host may call this at any time
     * after BOOT, so a value may depend on `now`, as a lease does. May be NULL. */
    void (*observe)(const void *self, OrrNow now, OrrObservations *out);
} OrrApp;

/* Defines the table `orr_app`, which both hosts look for. Write it once, at file scope:
 *
 *     ORR_APP(create, destroy, step, deadline, observe);
 */
#define ORR_APP(create, destroy, step, deadline, observe)                                      \
    const OrrApp orr_app = {ORR_APP_VERSION, create, destroy, step, deadline, observe}
extern ORR_API const OrrApp orr_app;

/* The value of an option, or `otherwise` if it is not given. A scenario has options under
 * `cluster.options`, and a real host takes them as `--option NAME=VALUE`. Both hosts warn of
 * an option that the program has not asked for. */
ORR_API const char *orr_app_option(const OrrAppConfig *config, const char *name,
                                   const char *otherwise);
/* For `create`: gives the host the reason for a refusal, of which it copies and prints 255
 * bytes. Returns NULL, so that `create` can return the result. */
ORR_API void *orr_app_refuse(const OrrAppConfig *config, const char *reason);
/* Appends a line for the report of a simulation, or for the log of a real host. */
ORR_API void orr_app_note(OrrEffects *out, const char *format, ...)
#if defined(__GNUC__)
    __attribute__((format(printf, 2, 3)))
#endif
    ;

#define ORR_OBSERVED_MAX 1024u    /* values in one call of `observe` */
#define ORR_OBSERVED_NAME_MAX 47u /* characters: letters, digits, `-`, `_` and `.` */
#define ORR_OBSERVED_TEXT_MAX 63u /* bytes that are printed; all bytes are compared */

/* Shows a number. A node "has" the value if the number is not 0. The name is copied. */
ORR_API void orr_observe(OrrObservations *out, const char *name, int64_t number);
/* Shows a text, which is copied. A node "has" the value unless the text is empty or NULL. */
ORR_API void orr_observe_text(OrrObservations *out, const char *name, const char *text);

/* The rest of this header is for hosts, and for tests that call a table themselves. */

/* Collects the calls of orr_app_refuse() and orr_app_option(). Nodes with the same options may
 * share one. */
ORR_API OrrAppFeedback *orr_app_feedback_new(void);
ORR_API void orr_app_feedback_free(OrrAppFeedback *feedback);
/* The last reason, with `?` for bytes that are not printable ASCII; NULL if there is none. */
ORR_API const char *orr_app_feedback_refusal(const OrrAppFeedback *feedback);
/* True if the program has asked for the option at `index` of OrrAppConfig.options. */
ORR_API bool orr_app_feedback_was_read(const OrrAppFeedback *feedback, size_t index);

typedef struct OrrObserved {
    char name[ORR_OBSERVED_NAME_MAX + 1];
    char text[ORR_OBSERVED_TEXT_MAX + 1]; /* with `?` for bytes that are not printable ASCII */
    bool is_text;
    int64_t number; /* of a text: its hash, which is 0 only for the empty text */
} OrrObserved;

ORR_API OrrObservations *orr_observations_new(void);
ORR_API void orr_observations_free(OrrObservations *observations);
/* Replaces the values by those that `instance` shows now. Returns NULL, or says in a constant
 * text why a value was left out: it had a bad name, or there were too many. */
ORR_API const char *orr_observations_take(OrrObservations *observations, const OrrApp *app,
                                          const void *instance, OrrNow now);
ORR_API size_t orr_observations_count(const OrrObservations *observations);
/* The value is lent until the next orr_observations_take(). `index` must be below the count. */
ORR_API const OrrObserved *orr_observations_at(const OrrObservations *observations,
                                               size_t index);

/* Returns NULL if a host of this release can run the table, or a constant text that says why
 * it cannot. */
ORR_API const char *orr_app_check(const OrrApp *app);
/* The same for an effect of the node at `self`. */
ORR_API const char *orr_app_check_effect(const OrrEffect *effect, const OrrAddress *self);

ORR_END_DECLS

#endif
