/* The length of a shard's leases changes while its primary may be replaced. The code is in
 * core/node/raft/lease.c.
 *
 * The log has the length. A voter that grants the successor has applied its election, and so all
 * changes of the length before it. It waits for that length after its last grant to the old
 * primary, or after its own start. One voter stands for the one that both majorities share.
 *
 * The old primary must not serve once the voter has granted the successor.
 */
#ifndef LEASE
#define LEASE 1
#endif
#define SHORT LEASE
#define LONG (LEASE + 2)

/* The rules. tests/models/check.sh leaves out each in turn, and requires a counterexample. */
#define LONGER_APPLIED 1  /* A primary counts longer leases only when it has applied the length. */
#define SHORTER_DROPS 2   /* It drops its grants before it proposes a shorter length. */
#define ANSWER_CAPPED 3   /* It counts no answer for longer than its present length. */
#define PROPOSAL_CAPS 4   /* Its length is at most that of an entry without a verdict. */
#define SHORTER_SETTLED 5 /* The log shortens the length only for a primary that has had a lease. */

byte without;
#define RULE(rule) (without != rule)

/* The log. */
byte length = SHORT;
bool replaced;

/* The old primary. */
byte wanted = SHORT;  /* This is its setting. */
byte applied = SHORT; /* This is the length in its map. */
byte proposed;        /* This is the length in its entry without a verdict, or 0. */
bool is_decided;      /* The log has accepted or refused that entry. */
byte own = SHORT;
byte grant_left;

/* One answer is on its way, and can arrive at any time and repeatedly. */
byte answer_length;
byte answer_age;

/* The voter. */
byte quiet; /* It has not granted the old primary for this many ticks. */
bool moved_on;

#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define IN_LOG (RULE(LONGER_APPLIED) -> MIN(wanted, applied) : wanted)
#define ALLOWED (proposed > 0 && RULE(PROPOSAL_CAPS) -> MIN(IN_LOG, proposed) : IN_LOG)
#define COUNTED (RULE(ANSWER_CAPPED) -> MIN(answer_length, own) : answer_length)

proctype steps() {
    do
    :: d_step { grant_left = grant_left - (grant_left > 0);
            answer_age = answer_age + (answer_age < LONG);
            quiet = quiet + (quiet < LONG) }
    :: d_step { wanted = SHORT + LONG - wanted }
    :: d_step { grant_left = (ALLOWED < own && RULE(SHORTER_DROPS) -> 0 : grant_left);
            own = ALLOWED }
    :: d_step { proposed == 0 && wanted > applied -> proposed = wanted }
    :: d_step { proposed == 0 && own < applied -> proposed = own }
    :: d_step { proposed > 0 && !is_decided ->
            length = (replaced -> length : proposed);
            is_decided = true }
    :: d_step { is_decided ->
            applied = length;
            proposed = 0;
            is_decided = false }
    :: d_step { !moved_on -> answer_length = own; answer_age = 0; quiet = 0 }
    :: d_step { COUNTED > answer_age + grant_left -> grant_left = COUNTED - answer_age }
    :: d_step { replaced = true }
    :: d_step { replaced && !RULE(SHORTER_SETTLED) -> length = SHORT }
    :: d_step { replaced && quiet >= length -> moved_on = true }
    :: d_step { assert(!(moved_on && grant_left > 0)) }
    od
}

init {
    c_code { now.without = atoi(getenv("WITHOUT")); };
    run steps()
}
