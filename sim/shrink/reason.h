/* reason.h - why a run failed, precisely enough to tell one failure from another.
 *
 * Two runs fail for the same reason when the same check failed, with the same words but for
 * names and numbers, and when the second is no more excusable than the first: a shard that
 * could have been served and was not is another failure than one whose copies were all dead.
 */
#ifndef SIM_REASON_H
#define SIM_REASON_H

#include "verdict.h"
#include "world.h"

#define SIM_REASON_TEXT_MAX 240u

typedef enum SimEnding {
    SIM_ENDING_CHECK,    /* an expectation failed */
    SIM_ENDING_CRASH,    /* of the simulator, by a signal: an assertion */
    SIM_ENDING_SPIN,     /* a node asks to be stepped again and again */
    SIM_ENDING_UNFORMED, /* the cluster never formed, so that nothing began */
} SimEnding;

/* What cannot be excused: a sign that the first failure had, the smaller one must have, too. */
enum {
    SIM_SIGN_SERVABLE = 1u << 0, /* a copy of the shard ran and reached a majority of voters */
    SIM_SIGN_WHOLE = 1u << 1,    /* every node ran, and no link was cut */
    SIM_SIGN_CALM = 1u << 2,     /* nothing had been done to the cluster for a while */
    SIM_SIGN_DEPOSED = 1u << 3,  /* an owner was replaced that had not died */
    SIM_SIGN_LOST_BY_LIVING = 1u << 4, /* lost, and the node that acknowledged it never died */
    SIM_SIGN_LOST_SILENTLY = 1u << 5,  /* in no ledger */
    SIM_SIGN_PASSED_OVER = 1u << 6,    /* promoted, and a copy with newer data was at hand */
};

typedef struct SimReason {
    SimEnding ending;
    int signal;            /* CRASH */
    SimSentenceKind check; /* CHECK */
    bool safety;
    bool implied;   /* the rule holds in every scenario, and is not in this one */
    unsigned line;  /* of the expectation in the text; 0: implied */
    unsigned signs; /* SIM_SIGN_* */
    unsigned lost;  /* a bit for each SimOperation of which a write was lost */
    OrrTime at_ns;  /* of the scenario, when it was seen */
    /* The state of the cluster then; all zero for a rule, which holds in any state. */
    uint64_t faults;                  /* a bit for each kind of fault that had not ended */
    unsigned down;                    /* nodes that did not run */
    OrrTime quiet_ns;                 /* since a command or a repair */
    OrrTime idle_ns;                  /* since a client's request */
    bool at_end;                      /* only the end of the run showed it */
    char text[SIM_REASON_TEXT_MAX];   /* of the expectation */
    char note[SIM_REASON_TEXT_MAX];   /* why it failed */
    char detail[SIM_REASON_TEXT_MAX]; /* the note without names and numbers */
} SimReason;

/* What a run has shown so far; zero at its start. */
typedef struct SimWitness {
    guint marks; /* of the judge's, looked at */
    bool passed_over;
} SimWitness;

/* True if the check may fail in a sound cluster that has not recovered from its faults. */
bool sim_reason_needs_recovery(SimSentenceKind check);
/* After each event. */
void sim_reason_watch(SimWorld *world, SimWitness *witness);
/* Appends a SimReason to `reasons` for each check that has failed and is not yet in `seen`,
 * which has room for sim_judge_count(). */
void sim_reason_look(SimWorld *world, const SimWitness *witness, bool *seen, GArray *reasons);
/* Does the same when the run is over, and adds a reason if the run itself went wrong. */
void sim_reason_finish(SimWorld *world, const SimWitness *witness, bool *seen, GArray *reasons);
/* `other` fails for the reason `first`. */
bool sim_reason_same(const SimReason *first, const SimReason *other);
/* The cluster of `other` was in no worse a state to pass the check: no more faults lasted, and
 * it had about as much time to recover from the others and from its clients' requests. */
bool sim_reason_as_fair(const SimReason *first, const SimReason *other);
/* Worse first: unsafe before late, then the earlier. */
gint sim_reason_compare(gconstpointer a, gconstpointer b);

#endif
