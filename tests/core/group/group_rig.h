/* group_rig.h - members of a group on a virtual network, with disks and clocks of their own.
 *
 * After each step the rig checks that at most one member has a token, paused ones included,
 * that no token is below an earlier one, and that the news add up to the list of members.
 */
#ifndef ORR_TESTS_GROUP_RIG_H
#define ORR_TESTS_GROUP_RIG_H

#include <orrery/group.h>
#include <orrery/rng.h>

#include <glib.h>

#define MS ORR_NS_PER_MS
#define S ORR_NS_PER_S
#define NOBODY (-1)

typedef struct Member {
    char name[16];
    OrrGroupConfig config; /* for the next start */
    OrrGroup *group;       /* NULL: it does not run */
    unsigned starts;
    GArray *files;
    int side; /* frames pass only between members of the same side */
    bool paused;
    bool disk_fails;
    OrrTime disk_ns;  /* the time of a write */
    OrrTime fast_ppm; /* of its clock; change it only while the member does not run */
    int64_t wall_ahead_ms;
    OrrTime wakes_ns;
    GString *news; /* "+b -c !d ~b b:hello ", without the news of leaders */
    GString *traces;
    char leader[ORR_GROUP_NAME_MAX + 1]; /* by the news */
    size_t member_count;                 /* by the news */
    size_t frames[2];                    /* sent, by lane */
} Member;

typedef struct Rig {
    Member *members;
    int count;
    OrrAddress seeds[32];
    OrrTime now_ns;
    OrrRng rng;
    GSequence *queue;
    uint64_t sequence;
    OrrEffects *out;
    uint32_t loss_ppm; /* also the chance of a copy, and of a delay of up to three seconds */
    uint64_t token;    /* the highest so far */
    int token_holder;
    bool expects_two_leaders; /* the rig then follows the greatest token, and checks none */
    unsigned faults;          /* of the checks; each is printed */
    uint64_t digest;          /* of all frames */
} Rig;

/* The members are a, b, c and so on, and do not run yet. The first `seeds` are the seeds. Each
 * has `first_start` until a write is confirmed or it is wiped. */
Rig *rig_new(int count, int seeds, uint64_t seed);
/* Returns the number of faults. */
unsigned rig_free(Rig *rig);
OrrAddress rig_address(int number);
OrrNow rig_now(const Rig *rig, int member);

OrrStatus rig_step(Rig *rig, int member, const OrrEvent *event);
OrrStatus rig_start(Rig *rig, int member);
void rig_start_all(Rig *rig);
/* A power cut: the writes that were not synced are lost. */
void rig_kill(Rig *rig, int member);
void rig_wipe(Rig *rig, int member);
OrrStatus rig_leave(Rig *rig, int member);
OrrStatus rig_send(Rig *rig, int member, const char *to, OrrBytes message);
void rig_pause(Rig *rig, int member, bool paused);

void rig_run(Rig *rig, OrrTime duration_ns);
/* The member that runs, is not paused and has a token; or NOBODY. */
int rig_leader(const Rig *rig);
/* Runs until there is such a member, for `limit_ns` at most. */
int rig_await_leader(Rig *rig, OrrTime limit_ns);
/* True if each running member lists exactly the running ones, and names the one with a token.
 */
bool rig_agrees(const Rig *rig);
bool rig_await_agreement(Rig *rig, OrrTime limit_ns);

#endif
