/* members.h - the table of members and shards, as this node knows them.
 *
 *     fact of a peer ----> orr_members_merge() ----> verdict: newer, known, about myself, ...
 *
 * Records of a member are ordered by incarnation, a number that only the member itself
 * increases. With equal incarnations the worse state wins: FAILED (a majority of the voters
 * suspects the member) wins over ALIVE, and the member refutes it with a greater incarnation.
 * FORGOTTEN is a tombstone: it wins over every incarnation until it expires, an administrator
 * admits the node again (ORR_ADMIT_STEP), or the node was elected since and refutes it.
 * Records of a shard, which name its primary, are ordered by epoch.
 *
 * The other machines of a node store their data about a member in the member's entry (probe,
 * reports). The comment at each field says which machine uses it. An entry keeps its address
 * in memory until it is purged.
 *
 * Voters are either all members or the primaries of shards that own slots. If there are more
 * such shards than settings.max_voters, the first ones by a hash of their ids have the votes.
 * So nodes that know the same members and slots agree on the voters, and if one shard gets its
 * first slots or loses its last ones, at most one vote changes.
 *
 * Source: Das, Gupta, Motivala, "SWIM", DSN 2002, section 4.2 (incarnations). Departures: a
 * failure needs a majority; tombstones. Cost: lookup O(1), addition O(n). Digests are updated
 * when entries change. Threads: one at a time.
 */
#ifndef ORRERY_MEMBERS_H
#define ORRERY_MEMBERS_H

#include <orrery/bus.h>
#include <orrery/node.h>

ORR_BEGIN_DECLS

/* When an administrator readmits a forgotten node with MEET, its incarnation grows by this
 * step, so that it is greater than any earlier one. CLUSTER RESET does the same with the
 * node's own incarnation. */
#define ORR_ADMIT_STEP (UINT64_C(1) << 32)
#define ORR_MEMBERS_MAX 4096u
#define ORR_SHARDS_MAX 4096u

/* Entries begin on a cache line of their own, and the fields that most steps read come first:
 * in a large cluster, each cache line costs an access to main memory. */

/* A shard and its primary. Epoch 0: it has never had a primary. */
typedef struct OrrShard {
    OrrId id;
    OrrId primary;
    uint64_t epoch;
    uint64_t kept; /* the latest epoch that is on this node's disk */
    /* Its members, ordered by id, with forgotten ones. Linked by `next_mate`. */
    struct OrrMember *mates;
    /* the epoch that is being written to disk */
    uint64_t keeping;
    /* replication offset at which `epoch` began */
    uint64_t start_offset;
    uint32_t slot_count; /* set by orr_members_set_slot_count() */
    uint32_t unserved;   /* of these slots, those without a working primary */
    bool can_vote;       /* it has slots and a primary */
    bool ownerless;      /* it has slots but no primary */
    bool seated;         /* its primary is a voter */
    /* The epoch in which the present primary became primary. The primary may take later epochs
     * without an election (BUMPEPOCH, or to settle a conflict with `twin`). Replicas with data
     * of this epoch or later have followed the present primary. */
    uint64_t since;
    OrrId twin; /* another node that claimed the shard in the same `epoch`; or none */
    /* Of this node's own shard: the greatest epoch that another member has claimed or may have
     * won, as far as the voters have told its primary. */
    uint64_t rival_epoch;
    /* the greatest replication offset that a member of the shard has reported */
    uint64_t filled;
    /* With a cache: when all members of the shard were first found dead. 0: one is alive. */
    OrrTime dead_since;
    /* One bit, chosen by the id, is set for each member whose tombstone has expired. */
    uint64_t expired_bans;
    bool may_run_lww; /* The Raft log has allowed the shard to change to lww. */
    /* A replica that does not have the data up to this offset may not replace the primary. */
    uint64_t required_offset;
    uint64_t required_since; /* `since` had this value when that offset was set. */
    /* A replica that is silent to its primary has at most this offset; 0: none is silent. */
    uint64_t stale_bound;
    uint64_t stale_bound_in;     /* The primary last confirmed that in this incarnation. */
    bool primary_lacks_required; /* The primary has reported less since then. */
    bool has_restarted;          /* This process has seen a member change its incarnation. */
    OrrTime primary_heard_at;    /* Its primary was last heard as its member then. */
} OrrShard;

/* The detector's data about a member: see detector.h. Times are monotonic. */
typedef struct OrrProbe {
    /* When this node sent the latest probe whose answer granted it a lease. See
     * orr_members_set_leased(). */
    OrrTime leased;
    OrrTime sent;          /* when the latest probe was sent; 0: never */
    OrrTime awaiting;      /* when the first unanswered probe was sent; 0: all are answered */
    OrrTime answered;      /* when the latest answered probe was sent; 0: never */
    OrrTime refused_since; /* since when its host refuses connections; 0: it does not */
    OrrTime granted_until; /* end of the lease that this node granted to the member */
    /* The lease belongs to a vote for the member in this epoch. 0: the member was already
     * primary. */
    uint64_t promised;
    /* The member agreed to be replaced by the winner of this epoch, so its lease does not
     * prevent that. 0: it did not agree. */
    uint64_t yielded;
    OrrTime probe_again; /* when to probe a refusing host again; or ORR_NEVER */
    /* Used to recognise messages that were sent long ago. Both are times of
     * probes that the member has answered. */
    OrrTime proving; /* at least a node timeout after `proven` */
    OrrTime proven; /* messages that were sent before the member received this probe are late */
    OrrTime heard;  /* when its latest frame of any type arrived */
    /* When its first frame arrived after a long silence, or after this node was suspended. 0:
     * never. */
    OrrTime back;
    OrrTime doubted;        /* when other nodes reported that it does not answer; 0: never */
    OrrSuspicion suspicion; /* set by orr_members_set_suspicion() */
    uint8_t withdrawals;    /* how many more times to report that the suspicion is withdrawn */
    bool slow;              /* a majority of the voters finds it slow */
    bool new_voter;         /* it reports that it became a voter recently */
    bool was_new_voter;     /* It has reported that since its admission. */
    bool had_same_slots;    /* it has reported the slot map that this node had at that time */
    bool serves_same_slots; /* It has done so while it served all slots of our shard. */
    bool merges;            /* It has said that it runs lww, or this node must assume that. */
    bool is_replica;        /* Its latest probe or answer said that it is no primary. */
    /* It was a replica when this node was elected, and has not said so since. */
    bool may_have_won;
    /* Its latest request for data showed that this primary may replace what it has. */
    bool takes_our_data;
    /* That request showed data from before a loss, after which this primary has taken writes.
     * Only an operator may choose between the two histories. */
    bool has_diverged;
    bool is_ban_confirmed;  /* It is forgotten, and a majority of the voters has stored that. */
    bool keeps_data;        /* It has said that it is no cache. */
    bool has_other_voters;  /* Its setting `voters` differs from this node's, or may differ. */
    bool has_told_settings; /* The two fields above are from a message of this life. */
    bool has_mixed_voters;  /* It has said that some member may count other voters than it does.
                             */
    uint8_t settings_answers; /* It has answered this many probes, counted up to two. */
    bool disk_failed; /* Its latest probe or answer said that it cannot write its log. */
    /* only used for members that are suspected, and to find slow ones */
    OrrTime refused_last;    /* when its host last refused a connection */
    OrrTime suspected_since; /* unused */
    /* When it last reported that no majority of the voters answers it. 0: a majority does. */
    OrrTime fenced_at;
    OrrTime reported;   /* when this node last reported its suspicion */
    OrrTime slow_since; /* since when it is slow; 0: it is not */
    /* Since when a slow member answers in time again. 0: it does not yet. */
    OrrTime fast_since;
    uint64_t latency_ns; /* smoothed latency of its ECHO messages */
    OrrTime echo_first;  /* when the first unanswered ECHO was sent; 0: none is unanswered */
    OrrTime echo_last;   /* when the latest ECHO was sent */
    /* Until then a late ECHO may be due to a connection that still recovers from an outage. */
    OrrTime stalled_until;
    /* When it got a new address, or that address last refused a connection. 0: it has answered
     * a node timeout later. Until then refusals prove no death, since the address may be wrong.
     */
    OrrTime moved_at;
    uint64_t other_hash_slots_in; /* the incarnation that has another `hash-slot-by`; or 0 */
    struct OrrReports *reports;   /* nodes that suspect it; or NULL */
    /* At this time it last reported the members and slots that this node knew; or 0. */
    OrrTime same_map_at;
    /* At this time it last reported the same members, and slots that this node knew; or 0. */
    OrrTime known_map_at;
    OrrTime merged_at;    /* It last said at this time that it runs lww; or 0. */
    OrrTime same_bans_at; /* It then knew the same members, and had stored all bans. */
    /* These are the sending times of the last probes with ORR_PULSE_MERGES that went to the
     * member, that it answered, and that it answered with this node's map of slots. */
    struct {
        OrrTime sent;
        OrrTime answered;
        OrrTime confirmed;
    } announced;
    OrrTime tombstone_at; /* A node last called it forgotten at this time; or 0. */
    /* It has told this node's departure of that time that it stays, or that it leaves. */
    OrrTime stays_for;
    OrrTime leaves_for;
    bool has_sent_summary; /* This node is forgotten, and has compared its data with the member.
                            */
    /* A restored node notes here what the member has told it. */
    struct {
        uint64_t applied; /* It has applied the Raft log up to this index. */
        bool has_answered;
        bool has_same_map;
        bool confirms_map; /* It has the same map, and does not doubt it. */
        bool trusts_data;  /* It does not doubt its own data. */
    } restore;
    /* This is `had_same_slots` of a cache that has yet to store them. */
    bool had_unsaved_slots;
    bool had_unsaved_epoch;  /* It gave its latest grant without storing this node's epoch. */
    bool had_unsaved_offset; /* Its latest answer had OrrPulse.has_unsaved_offset. */
    bool had_held_slots; /* It has reported a map with the claims that this node holds back. */
    uint64_t slots_digest; /* Its latest probe or answer had this digest of the slot map. */
    bool has_rough_clock;  /* Its latest answer was too slow to confirm this node's clock. */
    bool has_followed;     /* It has acknowledged this node's stream, or asked with data. */
    /* It had this digest of the slot map when it last reported no change of the voters. */
    uint64_t settled_slots_digest;
} OrrProbe;

typedef struct OrrMember {
    OrrId id;
    uint8_t tally;        /* how it is counted in OrrMembers */
    bool watched;         /* it is in OrrMembers.watched */
    uint16_t place;       /* its index in OrrMembers.grants, or ORR_NO_VOTE */
    OrrMemberState state; /* never SUSPECTED; probe.suspicion has this node's suspicion */
    OrrRole role;         /* as configured: WITNESS or not */
    OrrShard *shard;      /* never NULL */
    uint64_t incarnation;
    struct OrrMember *next_mate; /* the next member of its shard, by id */
    /* from its latest PING, PONG or MEET */
    uint64_t shard_epoch;
    uint64_t offset;
    OrrTime pulse_at;  /* when that message arrived; 0: none since this node started */
    OrrTime lease_at;  /* when it reported `lease_ms` */
    uint32_t lease_ms; /* the longest lease that it may have; 0: not reported yet */
    /* for redirections of clients to the member: orr_members_set_face() */
    uint16_t tls_port; /* 0: none */
    bool no_failover;
    bool fresh_vote;   /* with ORR_VOTERS_ALL, like OrrSeat.fresh */
    bool learned_vote; /* with ORR_VOTERS_ALL, like OrrSeat.learned */
    /* the election's: its answer to this node's vote request in `ballot_epoch` */
    uint8_t ballot;
    char *hostname; /* NULL: none */
    /* An earlier value of `offset`, from the time `mid_at`. It is updated when it is half as
     * old as a replica's data may be (replica_validity_ns); the previous value then becomes
     * `offset_then`. */
    uint64_t offset_mid;
    OrrTime mid_at;
    int64_t clock_ahead_ms;
    int64_t wall_ahead_ms;    /* jumps of its host's wall clock: OrrContext.host_ahead_ms */
    uint64_t capabilities;    /* ORR_CAN_... from its latest probe; see orr_member_can() */
    uint64_t capabilities_of; /* the incarnation that reported them */
    OrrTime pinged_ns; /* when it sent the latest PING that arrived here, by its own clock */
    OrrAddress address;
    /* OrrMembers.seats_change when it was last seen to know the same voters */
    uint32_t seats_known;
    OrrProbe probe;
    /* A primary's value becomes the `required_offset` of its shard. */
    uint64_t offset_then;
    uint64_t ballot_epoch;
    OrrTime ban_until;   /* FORGOTTEN: when it may join again. FAILED: since when it is. */
    OrrContact *contact; /* from its latest pulse; NULL: an empty one */
    bool named_voter;    /* with OrrMembers.voters_named: it has a vote */
    /* It was added at this time, and may have been forgotten before. 0: it was not, or it has
     * caught up since. */
    OrrTime returned_at;
    /* those of OrrContext, from its latest answer */
    bool clock_is_new;
    int64_t clock_stepped_ms;
    OrrTime forgotten_at; /* FORGOTTEN: this process has known that since then. */
} OrrMember;

/* The size of the part of an entry that is used while the member is healthy. */
#define ORR_MEMBER_HOT offsetof(OrrMember, probe.refused_last)

/* An entry of the hash table by id. It contains the hash, so most failed lookups do not access
 * the member. */
typedef struct OrrMemberSlot {
    uint64_t hash;
    OrrMember *member; /* NULL: the entry is free */
} OrrMemberSlot;

/* A copy of the fields that are needed most when the lists are searched. It lies next to the
 * lists, because in a large cluster each access to an entry costs an access to main memory. */
typedef struct OrrKey {
    uint32_t prefix; /* the first bits of the id as a number; the lists have this order */
    uint16_t bucket; /* orr_members_bucket_of() */
    uint16_t place;  /* OrrMember.place */
} OrrKey;

/* The vote of a shard's primary. */
typedef struct OrrSeat {
    uint64_t rank; /* hash of the shard's id */
    OrrShard *shard;
    /* When it took the vote over from another shard. 0: there was a free vote, or it had the
     * vote when this node started. */
    OrrTime since;
    /* Earlier voters may not know that this shard has a vote. See orr_members_firm_up(). */
    bool fresh;
    /* The shard had its vote before this node joined, so its primary tells whether the vote is
     * `fresh`. */
    bool learned;
    /* Its primary has reported the vote as `fresh`, and so can tell when it no longer is. */
    bool reported;
} OrrSeat;

/* A former voter that was forgotten or has lost its slots. It still counts until the other
 * voters know of the change. */
typedef struct OrrDeparted {
    OrrId id;    /* of the member, or with ORR_VOTERS_PRIMARIES of its shard */
    bool before; /* it was a voter that all others knew, not a `fresh` one */
} OrrDeparted;

#define ORR_NO_VOTE UINT16_MAX /* OrrKey.place of a member that is not a voter */

/* The lease that a voter has granted to this node. A primary counts them often, so they lie
 * together in memory. */
typedef struct OrrGrant {
    struct OrrMember *voter;
    OrrTime leased; /* a copy of its probe.leased */
} OrrGrant;

typedef struct OrrShardSlot {
    uint64_t hash;
    OrrShard *shard; /* NULL: the entry is free */
} OrrShardSlot;

typedef struct OrrMembers {
    struct OrrPool *member_pool;
    struct OrrPool *shard_pool;
    OrrMember **list; /* ordered by id */
    OrrKey *keys;     /* for each entry of `list` */
    OrrGrant *grants; /* `voters` entries, one for each voter, in any order */
    size_t count;
    OrrShard **shards; /* ordered by id */
    OrrKey *shard_keys;
    size_t shard_count;
    OrrMember *self;
    uint64_t digest;   /* over all buckets */
    uint64_t change;   /* grows with each change of a record or of OrrShard.slot_count */
    uint32_t voters;   /* the number of voters, with failed ones */
    uint32_t can_vote; /* shards with slots and a primary; may be more than `seat_count` */
    uint32_t seat_count;
    uint32_t seat_room;
    OrrSeat *seats;     /* the shards whose primaries vote, ordered by rank */
    bool seats_undated; /* votes have changed since the last call of orr_members_date_seats() */
    /* the number of `fresh` voters */
    uint32_t fresh_seats;
    uint32_t seats_change; /* grows with each change of the voters */
    /* Since when a majority of the voters knows the present voters. 0: it does not. */
    OrrTime firm_since;
    OrrDeparted *departed; /* former voters that still count */
    uint32_t departed_count;
    uint32_t departed_room;
    uint32_t departed_before; /* of these, those with `before` */
    uint64_t departures;      /* grows with each change of `departed` */
    /* `departures` when the list was last stored on disk */
    uint64_t departures_kept;
    /* true: new voters are `fresh`. false: this node is still learning who the voters are. See
     * orr_members_watch_seats(). */
    bool seats_watched;
    /* After a restart: the number of possible voters before it. Used until this node knows
     * what became of them. */
    uint32_t voters_once;
    uint32_t voters_there;   /* voters that answer: orr_member_answers() */
    uint32_t counting;       /* members that are not forgotten */
    uint32_t failed;         /* of these, the failed ones */
    uint32_t slots_unserved; /* slots of shards whose primary has failed or is not a member */
    uint64_t voters_change;  /* grows when a member becomes a voter or stops being one */
    uint64_t claims; /* number of new primaries that this node has learned of since its start */
    OrrMember **watched; /* see orr_members_watch() */
    size_t watched_count;
    size_t watched_room;
    size_t list_room;
    size_t grant_room;
    size_t shard_room;
    OrrShardSlot *shard_index; /* hash table of the shards by id, like `index` */
    size_t shard_index_size;
    OrrMemberSlot *index; /* hash table of the members by id, with open addressing */
    size_t index_size;
    OrrMember **addresses; /* the same by bus address, without forgotten members */
    size_t addresses_size;
    bool addresses_stale; /* `addresses` must be rebuilt before its next use */
    const OrrSettings *settings;
    /* the sum of the hashes of the records in each bucket */
    uint64_t buckets[ORR_MEMBER_BUCKETS];
    uint16_t bucket_counts[ORR_MEMBER_BUCKETS];
    /* A node's kind of coordination names the voters. Members and slots do not change them. */
    bool voters_named;
    /* This limit replaces settings.max_voters, unless it is 0. Set it before any shard votes.
     */
    uint32_t max_seats;
    uint64_t voter_hashes; /* This is the sum of the hashes of the ids that have a vote. */
    /* A restart would forget a new voter, so this node does not yet count as knowing it. */
    bool has_unsaved_voters;
} OrrMembers;

/* Creates a table that contains only this node, as a member of `shard`. The caller frees it.
 * `settings` must exist as long as the table. */
ORR_API OrrMembers *orr_members_new(const OrrSettings *settings, const OrrId *self,
                                    const OrrId *shard, const OrrAddress *address,
                                    OrrRole role);
ORR_API void orr_members_free(OrrMembers *members);

/* Finds a member by id, also a forgotten one. Returns NULL if there is none. */
ORR_API OrrMember *orr_members_find(const OrrMembers *members, const OrrId *id);
/* Optional: loads the memory that the lookup of this id will read into the cache. Call it with
 * stage 0, and a little later with stage 1. */
ORR_API void orr_members_expect(const OrrMembers *members, const OrrId *id, unsigned stage);
ORR_API void orr_members_expect_shard(const OrrMembers *members, const OrrId *id,
                                      unsigned stage);
/* The member with this bus address, or NULL. Forgotten members are ignored. If there are
 * several, the result is the one with the smallest id. O(1), or O(n) after an address has
 * changed. */
ORR_API OrrMember *orr_members_find_address(const OrrMembers *members, const OrrAddress *at);
/* Finds a shard, or creates it with epoch 0. Returns NULL if there are ORR_SHARDS_MAX
 * others. */
ORR_API OrrShard *orr_members_shard(OrrMembers *members, const OrrId *id);

typedef enum OrrMerge {
    ORR_MERGE_KNOWN,     /* the record is known or out of date; nothing changed */
    ORR_MERGE_ADDED,     /* a new member */
    ORR_MERGE_MOVED,     /* the member has another address */
    ORR_MERGE_CHANGED,   /* another field of a member changed, or a shard has a newer primary */
    ORR_MERGE_FAILED,    /* a majority of the voters finds that the member has failed */
    ORR_MERGE_RETURNED,  /* a failed or forgotten member is alive again */
    ORR_MERGE_FORGOTTEN, /* the member was forgotten */
    /* the record is about this node, which must refute or obey it; nothing changed */
    ORR_MERGE_ABOUT_SELF,
    ORR_MERGE_COLLISION, /* two nodes claim a shard in the same epoch; nothing changed */
    ORR_MERGE_REFUSED,   /* the record is invalid, or a maximum is reached; nothing changed */
} OrrMerge;

/* Applies a peer's record of a member. A record of this node itself is only compared. */
ORR_API OrrMerge orr_members_merge_member(OrrMembers *members, OrrTime now_ns,
                                          const OrrMemberRecord *record);
/* Applies a record that names the primary of a shard. */
ORR_API OrrMerge orr_members_merge_shard(OrrMembers *members, const OrrShardRecord *record);

/* Changes that this node makes by its own decision. */
ORR_API void orr_members_set_state(OrrMembers *members, OrrMember *member,
                                   OrrMemberState state);
ORR_API void orr_members_set_self(OrrMembers *members, uint64_t incarnation,
                                  const OrrAddress *address, const OrrId *shard);
ORR_API void orr_members_set_primary(OrrMembers *members, const OrrShardRecord *record);
/* Notes that another node claims the shard in the same epoch as its present primary. */
ORR_API void orr_members_note_twin(OrrShard *shard, const OrrId *twin);
/* Notes that the present primary was elected in the present epoch, also if it had led before.
 */
ORR_API void orr_members_note_elected(OrrShard *shard);
/* Sets what clients need to know of a member besides its address, and whether it refuses to
 * start elections. */
ORR_API void orr_members_set_face(OrrMember *member, OrrBytes hostname, uint16_t tls_port,
                                  bool no_failover);
/* Stores a copy of where clients find the member. NULL: where nodes find it. */
ORR_API void orr_members_set_contact(OrrMember *member, const OrrContact *contact);
/* Stores the capabilities that the member reported in this incarnation. */
ORR_API void orr_members_set_capabilities(OrrMember *member, uint64_t incarnation,
                                          uint64_t capabilities);
/* Sets the number of the shard's slots, as the slot map counts them. Its primary may gain or
 * lose its vote. */
ORR_API void orr_members_set_slot_count(OrrMembers *members, OrrShard *shard, uint32_t count);
/* Changes this node's own suspicion of a member. */
ORR_API void orr_members_set_suspicion(OrrMembers *members, OrrMember *member,
                                       OrrSuspicion suspicion);
/* Notes that the member granted a lease in its answer to a probe sent at `sent_ns`. 0: its
 * leases are no longer valid. */
ORR_API void orr_members_set_leased(OrrMembers *members, OrrMember *member, OrrTime sent_ns);
/* Adds a member to the list of those that the detector checks at each tick, because they have
 * not answered yet, refuse connections or are suspected. Each is listed once, in the order of
 * addition. */
ORR_API void orr_members_watch(OrrMembers *members, OrrMember *member);
/* Removes all members from that list for which `keep` returns false. */
ORR_API void orr_members_watch_only(OrrMembers *members, bool (*keep)(const OrrMember *member));
/* Adds a node at the request of an administrator, even if it is unknown or forgotten. Returns
 * its entry, or NULL if the table is full. */
ORR_API OrrMember *orr_members_admit(OrrMembers *members, OrrTime now_ns,
                                     const OrrMemberRecord *record);
/* Turns the member into a tombstone for settings.forget_ns. */
ORR_API void orr_members_forget(OrrMembers *members, OrrTime now_ns, OrrMember *member);
/* Removes expired tombstones. Returns true if there were any. */
ORR_API bool orr_members_purge(OrrMembers *members, OrrTime now_ns);

/* The entries as facts for gossip. */
ORR_API OrrFact orr_member_fact(const OrrMember *member, OrrTime now_ns);
ORR_API OrrFact orr_shard_fact(const OrrShard *shard);
ORR_API uint32_t orr_members_bucket_of(const OrrId *id);
ORR_API uint64_t orr_members_digest(const OrrMembers *members);

/* Roles and voters, as far as this node knows. */
ORR_API bool orr_member_is_primary(const OrrMember *member);
ORR_API bool orr_member_counts(const OrrMember *member); /* it is not forgotten */
/* True if this node does not suspect the member of being silent or dead. The opinion of other
 * nodes does not matter. */
ORR_API bool orr_member_answers(const OrrMember *member);
ORR_API bool orr_members_is_voter(const OrrMembers *members, const OrrMember *member);
ORR_API uint32_t orr_members_voters(const OrrMembers *members);
/* The number of members that could vote: may be above the number of voters because of
 * settings.max_voters. */
ORR_API uint32_t orr_members_could_vote(const OrrMembers *members);
/* The number of voters that make a majority. Failed voters count, and so do former voters
 * until all others know that they have lost their votes. */
ORR_API uint32_t orr_members_majority(const OrrMembers *members);
/* The same without former voters. */
ORR_API uint32_t orr_members_majority_now(const OrrMembers *members);
/* Sets the time of all votes that have changed since the last call to `now_ns`. */
ORR_API void orr_members_date_seats(OrrMembers *members, OrrTime now_ns);
/* Call it while this node's table agrees with that of another. Once the primary of every slot
 * is known, each further voter counts as `fresh`. Agreement alone is not enough: two nodes
 * that have just started may agree because both know very little. */
ORR_API void orr_members_watch_seats(OrrMembers *members);

/* Changes of the set of voters. Until a change is settled, both the previous
 * and the present voters count. */
typedef struct OrrElector {
    OrrMember *member; /* NULL: the voter is no longer a member, so it cannot agree */
    /* it was a voter before the change */
    bool before;
    /* it is a voter after the change */
    bool now;
} OrrElector;

typedef bool OrrElectorTest(const OrrMembers *members, const OrrMember *elector,
                            const void *context);

/* The number of previous and present voters, and one of them by its index below that number. */
ORR_API uint32_t orr_members_electors(const OrrMembers *members);
ORR_API OrrElector orr_members_elector(const OrrMembers *members, uint32_t index);
/* True if no change is in progress: the previous and the present voters are the same. */
ORR_API bool orr_members_is_settled(const OrrMembers *members);
/* True if this node is one of the previous or the present voters. */
ORR_API bool orr_members_is_elector(const OrrMembers *members);
/* True if `test` is true for more than half of the previous voters, of the present voters, and
 * of both together. */
ORR_API bool orr_members_agree(const OrrMembers *members, OrrElectorTest *test,
                               const void *context);
/* Settles a change if all voters know it, or if a majority of the previous voters has known it
 * for `term_ns`, the longest length of a lease. */
ORR_API void orr_members_firm_up(OrrMembers *members, OrrTime now_ns, OrrTime term_ns);
/* Settles a change at once: an administrator requests it, or a peer has already found that it
 * is settled. */
ORR_API void orr_members_settle(OrrMembers *members);
/* Notes from a peer's probe whether it knows the same members and the same slots as this node,
 * and whether it considers the set of voters `settled`. */
ORR_API void orr_members_note_knowing(OrrMembers *members, OrrMember *peer, bool same_members,
                                      bool same_slots, bool settled);
/* Restores the former voters that still counted before a restart. */
ORR_API void orr_members_restore_departed(OrrMembers *members, const OrrId *ids, size_t count);
/* True if this node is a former voter. Other nodes may still count the leases that it
 * grants. */
ORR_API bool orr_members_has_departed(const OrrMembers *members);
/* Notes whether a voter reports that its vote is `fresh`. It matters if this node joined after
 * the voter got its vote. */
ORR_API void orr_members_note_voter(OrrMembers *members, OrrMember *voter, bool is_new);
/* True if this node itself is a `fresh` voter. */
ORR_API bool orr_members_is_new_voter(const OrrMembers *members);
/* True if the shard has had its vote since `then_ns` or longer. */
ORR_API bool orr_members_had_seat(const OrrSeat *seat, OrrTime then_ns);
/* True if the member has all capabilities in `what` (ORR_CAN_..., bus.h). False until it has
 * reported them in its present incarnation, because it may have restarted with an older
 * program. */
ORR_API bool orr_member_can(const OrrMember *member, uint64_t what);
/* The same for all members that are not forgotten, or for all voters. Failed ones are
 * included, because they may return. O(n). */
ORR_API bool orr_members_all_can(const OrrMembers *members, uint64_t what);
ORR_API bool orr_voters_all_can(const OrrMembers *members, uint64_t what);
/* The member that is primary of the shard, or NULL. */
ORR_API OrrMember *orr_members_primary_of(const OrrMembers *members, const OrrShard *shard);

ORR_END_DECLS

#endif
