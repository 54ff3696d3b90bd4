/* judge_state.h - what judge*.c share and nobody else sees. */
#ifndef SIM_JUDGE_STATE_H
#define SIM_JUDGE_STATE_H

#include "judge.h"

#define SIM_NOTE_SIZE 200u

/* One expectation, and what is known of it so far. */
typedef struct SimItem {
    const SimSentence *check;
    SimSection section;
    bool expect; /* of the timeline */
    bool implied;
    SimMoment since;
    OrrTime within_ns;
    bool has_deadline;
    bool once;
    SimMeasured measured;
    bool decided;
    bool started;          /* the moment that it counts from has come */
    OrrTime moment_ns;     /* when */
    OrrTime true_since_ns; /* -1: it is false now */
    bool guarded;          /* the deadline has passed; it must stay true */
    bool came;             /* it was true at some time since the moment */
    bool polling;
    bool excused; /* a rule was broken while a clock was off, and was not judged since */
    uint64_t failures;
} SimItem;

/* The states of all nodes in the view of one: check_state.c. */
typedef struct SimMembersSeen {
    uint8_t *states; /* NULL: they were never read */
    uint64_t boots;
    uint64_t change;
} SimMembersSeen;

struct SimJudge {
    SimMembersSeen *members_seen; /* by host */
    uint32_t host_count;
    char unserved[96]; /* after the end: "nobody serves shard a"; or empty */
    SimItem *items;
    uint32_t count;
    SimTally *tally;
    struct SimLww *lww;      /* lww_judge.h; NULL until a node runs lww */
    struct SimModel *model;  /* model.h; NULL unless an expectation needs it */
    GPtrArray *scripts;      /* script.h; NULL until one begins */
    struct SimAppJudge *app; /* listener_app.c; NULL for the cache */
    bool unsafe;
};

/* judge_item.c: verdicts; the first one stands. */
void sim_item_decide(SimItem *item, SimVerdict verdict, OrrTime at, const char *note);
void sim_item_fail(SimWorld *world, SimItem *item, const char *note);
/* A state is not there at its deadline, or any more. */
void sim_item_fail_late(SimWorld *world, SimItem *item, const char *note);
/* The bound does not hold for this value. */
void sim_item_fail_number(SimWorld *world, SimItem *item, int64_t value, const char *note);
void sim_item_set_value(SimItem *item, SimUnit unit, int64_t value);

/* judge.c */
OrrTime sim_item_deadline_ns(const SimItem *item);
/* `all requests succeed`: of those that began in [from, to). */
void sim_item_judge_requests(SimWorld *world, SimItem *item, OrrTime from, OrrTime to);
/* True for what is looked at after every event. */
bool sim_check_is_rule(SimSentenceKind kind);

#endif
