/* host.h - calls of a member (lww.h) that only the node makes. */
#ifndef ORR_LWW_HOST_H
#define ORR_LWW_HOST_H

#include <orrery/lww.h>

/* Memory */

/* `*readers` is the keyspace to which the host applies the records of sink.changed(). From now
 * on a string that both have takes one entry (data/keyspace_share.h). Call it once, before the
 * start, while that keyspace or the store is new. The pointer must outlive the member. */
void orr_lww_share_with(OrrLww *lww, OrrKeyspace *const *readers);
/* The member owns and continues the `other` list. The caller frees the returned one. */
OrrConflicts *orr_lww_swap_conflicts(OrrLww *lww, OrrConflicts *other);
/* As orr_lww_free(), but the caller frees the store. */
OrrKeyspace *orr_lww_free_but_store(OrrLww *lww);

/* Parts of orr_lww_view() that are read at each step */

bool orr_lww_is_rebuilding(const OrrLww *lww);
/* Only the counters of the result are up to date. */
const OrrLwwView *orr_lww_counters(const OrrLww *lww);

/* The log */

/* The log must say which operations have arrived. Otherwise a member would after a crash take
 * them for new, if their writer offers them when their deletes are gone. So the member stores
 * its marks after each batch. After this call the host stores receipts, which are smaller. */
void orr_lww_use_receipts(OrrLww *lww);
/* The operations that have arrived since the last receipt or marks; empty if none have. */
OrrBytes orr_lww_take_receipt(OrrLww *lww);
/* Call it before the start, for each stored receipt. False: it is malformed. */
bool orr_lww_load_receipt(OrrLww *lww, OrrBytes receipt);
/* Calls sink.store_marks() now, if the marks have changed. */
void orr_lww_store_marks(OrrLww *self);

/* Eviction */

/* A full member waits only for seconds for a silent one, if both are caches. */
void orr_lww_set_cache(OrrLww *lww, OrrNow now, bool is_cache);
/* True from an eviction until the member has fetched all keys again; also after a restart. */
bool orr_lww_has_evicted(const OrrLww *lww);
/* The host has `room` bytes left, and is full below `reserve`; 0: it has no limit. A comparison
 * brings an evicted hash that exceeds the reserve back only if it fits. */
void orr_lww_set_room(OrrLww *lww, size_t room, size_t reserve);
bool orr_lww_has_room_for(const OrrLww *lww, OrrBytes key);
/* Members exchange their next heartbeats faster, as when the host can evict nothing. */
void orr_lww_hurry(OrrLww *lww, OrrNow now);
/* `on_part` gets the context of the sink when the first field of a hash, or its PERSIST,
 * arrives from another member, and the fields may have been evicted. It must not call the
 * machine. If it returns true, the store flags the hash as a part until orr_lww_end_part().
 * orr_lww_watch_parts() calls it with `from` NULL for each flagged hash, and for each PERSIST
 * without fields. */
typedef bool (*OrrLwwPartFunc)(void *context, const OrrId *from, const OrrLwwName *name);
void orr_lww_watch_parts(OrrLww *lww, OrrLwwPartFunc on_part);
/* Works as orr_lww_absorb() for an export that a tool has carried. Unless it has a whole key,
 * its fields may begin a part, whose rest comes from the member `from`, or with NULL from any.
 * ORR_AGAIN: this member has evicted a write that the export's member had yet to receive. */
OrrStatus orr_lww_absorb_unasked(OrrLww *lww, OrrNow now, const OrrId *from, bool is_whole,
                                 OrrBytes items);
/* The host lacks data that it may not evict, and a rebuild from this member would delete them
 * at a peer. So a full member waits for silent peers as long as one with room does. */
void orr_lww_set_needs_peers(OrrLww *lww, bool needs_peers);
void orr_lww_end_part(OrrLww *lww, OrrBytes key);
/* Returns ORR_OK if this member has fetched all fields that a peer has of the hashes that have
 * been here since `since_ns`. Otherwise it asks for a comparison (ORR_AGAIN), or the peer is
 * out of reach (ORR_REFUSED). If `from` is no peer, all peers count. */
OrrStatus orr_lww_fetch_rest(OrrLww *lww, const OrrId *from, OrrTime since_ns);
/* True if a result of orr_lww_export() has a field. A deleted one counts if `or_deletes`. */
bool orr_lww_export_has_fields(OrrLww *lww, OrrBytes items, bool or_deletes);

/* For a checker: the function is called with the context of orr_lww_watch() after each new
 * entry of the list of conflicts. One step can add more entries than the list keeps. */
typedef void (*OrrLwwListedFunc)(void *context);
void orr_lww_watch_conflicts(OrrLww *lww, OrrLwwListedFunc on_listed);
/* For a checker: true if the member has had this operation, or one that has replaced it. */
bool orr_lww_has_seen(const OrrLww *lww, const OrrStamp *operation);

/* The change to async */

/* True if a member with this token has all operations of `seen`, a result of orr_lww_seen(). */
bool orr_lww_token_has(OrrLww *lww, OrrBytes token, OrrBytes seen);

/* A slot that returns to the shard */

/* True if this member has all writes that each peer had at that time, and no peer lacks a
 * delete that this member has dropped. */
bool orr_lww_has_writes_until(const OrrLww *lww, OrrTime until_ns);
/* True if each peer has all writes of the slot that this member has, and a working disk. */
bool orr_lww_is_slot_shared(OrrLww *lww, uint16_t slot);

/* A member that leaves */

/* From now on the member acknowledges operations only in heartbeats, which say that it leaves.
 * So no other member relies on it for more than it has at this moment. If it is still there at
 * the time `until`, it stays. */
void orr_lww_begin_leave(OrrLww *lww, OrrNow now, OrrTime until);
/* True if `member` has all operations of third members that this one had at that moment. */
bool orr_lww_has_passed_on(const OrrLww *lww, const OrrId *member);
bool orr_lww_is_leaving(const OrrLww *lww, const OrrId *member);
/* Ends the comparison with a member that is removed or whose process has ended, so that one
 * with another member can begin. */
void orr_lww_end_comparison(OrrLww *lww, OrrNow now, const OrrId *member);

/* Heartbeats say whether the member's disk has failed. If an acknowledgement promises that
 * disk, the member is then "unstored", and acknowledges only in heartbeats, too. */
void orr_lww_set_disk(OrrLww *lww, bool has_failed, bool acks_need_it);
bool orr_lww_is_unstored(const OrrLww *lww, const OrrId *member);

/* While this is set, no item goes to another member. */
void orr_lww_hold_items(OrrLww *lww, bool holds);

/* True if this member keeps all keys, and another one evicts. */
bool orr_lww_backs_cache(const OrrLww *lww);
/* Returns ORR_OK if this member has evicted no key that such a member keeps. Otherwise it
 * fetches these keys (ORR_AGAIN), or has no room for them (ORR_FULL). */
OrrStatus orr_lww_fetch_evicted(OrrLww *lww);
/* That result depends on the last heartbeats of the peers. Returns false, and asks for new
 * ones, if this member has evicted keys and some heartbeat may be older than `since_ns`. */
bool orr_lww_ask_limits(OrrLww *lww, OrrNow now, OrrTime since_ns);
/* True within `changed` while such a member is rebuilt, and drops data that its source has
 * either deleted or evicted. */
bool orr_lww_drops_evicted(const OrrLww *lww);
/* True once after messages that may carry only a part of a command: a repair, or the start of a
 * purge. The host syncs its log before it sends them, or a power cut could lose the rest. */
bool orr_lww_take_sync_request(OrrLww *lww);

/* Hashes that are spread by field, at a member that has evicted keys */

/* Set this while the host deletes a whole hash. The delete in the slot of its name then also
 * takes the evicted fields of all other slots. */
void orr_lww_set_deleting_whole(OrrLww *lww, bool deletes_whole);
/* Set this while the host cannot know whether a slot without fields has evicted ones. A new
 * field then joins the life and the deadline that the slot has had. */
void orr_lww_set_keeping_life(OrrLww *lww, bool keeps_life);

/* RENAME */

/* Set this while the host deletes the old name, after it has written the new one. */
void orr_lww_set_renaming(OrrLww *lww, bool renames);
/* True if a result of orr_lww_export() has the old name of a RENAME that has yet to arrive.
 * orr_lww_absorb() then merges nothing, and returns ORR_AGAIN. */
bool orr_lww_export_is_early(OrrLww *lww, OrrBytes items);

/* A member that the others have forgotten */

/* Visits all items. Here and below, an item that a purge has yet to remove is a delete. */
void orr_lww_all_items(OrrLww *lww, OrrLwwItemFunc visit, void *context);
/* Visits the items with a write that some peer that stays may not have stored. */
void orr_lww_unshared_items(OrrLww *lww, OrrLwwItemFunc visit, void *context);
/* True if this member has dropped deletes that all peers that stay may lack. */
bool orr_lww_has_dropped_unshared(const OrrLww *lww);
/* Visits the items with a write that the member should have, and that its token lacks. */
void orr_lww_items_lost_by(OrrLww *lww, const OrrId *member, OrrBytes token,
                           OrrLwwItemFunc visit, void *context);

/* The others do not keep deletes for such a member. While this is set, a rebuild drops the
 * increments that continue a sum which they have deleted, because these would bring it back. */
void orr_lww_forget_sums(OrrLww *lww, bool forgets);

/* Before a command */

/* Shows the writes that have outlasted a deadline since the last call. Returns true if the
 * clock has been set back, so that the host may have dropped keys too early. */
bool orr_lww_catch_up(OrrLww *lww, OrrNow now);
/* Shows such a key again. */
void orr_lww_revive(OrrLww *lww, OrrBytes key);
/* While this is set, expired data stays stored, because the clock may yet be set back. */
void orr_lww_doubt_clock(OrrLww *lww, bool doubts);

/* Removing many items in the background */

#define ORR_LWW_BATCH_SIZE 1024u
/* Changes the number of items in one step of a purge or a repair. */
void orr_lww_set_batch_size(OrrLww *lww, size_t size);
/* Without this, or once it is taken back, all items are removed at once. */
void orr_lww_allow_purges(OrrLww *lww, bool allowed);
/* While this is set, a large DELETE or a FLUSH of all slots goes to sink.changed() as it is,
 * and the items are removed later. */
void orr_lww_set_unlinking(OrrLww *lww, bool unlinks);
/* True until then. A token does not cover these deletes yet. */
bool orr_lww_is_unlinking(const OrrLww *lww);

/* True while any items are being removed in the background. */
bool orr_lww_is_purging(const OrrLww *lww);
/* Removes the key, or with `field` one of its fields, now if that is still to come. The host
 * may show it until then. */
void orr_lww_purge_now(OrrLww *lww, OrrBytes key, const OrrBytes *field);

/* Removes the next items at the cursor of which the token has all writes. So it may be late or
 * repeated. Returns ORR_OK or ORR_MALFORMED. */
OrrStatus orr_lww_remove_some(OrrLww *lww, OrrNow now, OrrBytes token,
                              OrrKeyspaceCursor *cursor);

/* orr_lww_remove_seen() leaves an item with a concurrent increment or expiry. This removes the
 * older parts of the next such items at the cursor. Call it when the deletes of the FLUSH have
 * arrived. Returns ORR_OK or ORR_MALFORMED. */
OrrStatus orr_lww_remove_old_parts(OrrLww *lww, OrrNow now, OrrBytes seen,
                                   OrrKeyspaceCursor *cursor);

/* Before the start: the imported data are those of a log up to `offset`. A member that has
 * imported less of it is rebuilt, since it may have keys that the rest deletes. `version`
 * is the greatest one in that log. */
void orr_lww_set_import_end(OrrLww *lww, uint64_t offset, OrrVersion version);

#endif
