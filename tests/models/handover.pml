/* A planned failover through the log. The code is in core/node/raft/failover.c, and the
 * conditions of the entries are in core/map/apply.c.
 *
 * The primary pauses and consents, and a replica bids for the shard. The primary may resume or
 * restart at any time, and may pause again. An entry that was sent can be committed at any later
 * time and repeatedly. The replica must never become primary without an acknowledged write, and
 * the old primary must take no write after that.
 */
#define WRITES 2
#define TICKETS 4

/* The rules. tests/models/check.sh leaves out each in turn, and requires a counterexample. */
#define BID_NEEDS_CONSENT 1 /* The map refuses a bid unless it has the primary's consent. */
#define BID_NEEDS_OFFSET 2  /* It refuses a bid with fewer writes than that consent names. */
#define STOPS_WHEN_SENT 3   /* The primary takes no write while its consent is under way. */
#define STOPS_WHILE_GIVEN 4 /* It takes none while its own map has the consent. */
#define TICKETS_RISE 5      /* An entry is void after a later one of the same member. */

byte without;
#define RULE(rule) (without != rule)

#define GIVE 1
#define WITHDRAW 2
#define JOIN 3

/* The primary's entries, by ticket. A JOIN stands for the change of process, too. */
byte sent[TICKETS + 1];
byte sent_offset[TICKETS + 1];
byte ticket;

/* The map. */
byte applied;
bool consents;
byte consent_offset;
bool replaced;

/* The primary. */
byte offset;
bool paused;
bool joined = true;
bool consent_sent;
bool sees_consent;

byte bid_offset; /* the replica's, at the time of any of its bids */
byte t;

#define SERVES \
    (joined && !paused && (!consent_sent || !RULE(STOPS_WHEN_SENT)) && \
     (!sees_consent || !RULE(STOPS_WHILE_GIVEN)))

inline send(type) {
    ticket++;
    sent[ticket] = type;
    sent_offset[ticket] = offset
}

proctype primary() {
    do
    :: d_step { SERVES && offset < WRITES -> offset++; assert(!replaced) }
    :: d_step { paused = !paused }
    :: d_step { joined && ticket < TICKETS ->
            send((paused -> GIVE : WITHDRAW));
            consent_sent = true }
    :: d_step { ticket < TICKETS ->
            send(JOIN);
            joined = false;
            consent_sent = false;
            sees_consent = false }
    /* It applies the log up to the verdict on its last entry. */
    :: d_step { applied == ticket && !replaced ->
            consent_sent = false;
            sees_consent = consents;
            joined = true }
    od
}

proctype map() {
    do
    :: d_step { t = (t + 1) % (TICKETS + 1) }
    :: d_step { bid_offset = (bid_offset + 1) % (offset + 1) }
    :: d_step { sent[t] != 0 && (t > applied || !RULE(TICKETS_RISE)) && !replaced ->
            applied = (t > applied -> t : applied);
            consents = (sent[t] == GIVE);
            consent_offset = (sent[t] == GIVE -> sent_offset[t] : consent_offset) }
    :: d_step { (consents || !RULE(BID_NEEDS_CONSENT)) &&
                (bid_offset >= consent_offset || !RULE(BID_NEEDS_OFFSET)) ->
            replaced = true;
            assert(bid_offset == offset) }
    od
}

init {
    c_code { now.without = atoi(getenv("WITHOUT")); };
    atomic { run primary(); run map() }
}
