/* evict.h - eviction, for the other files of a member. Private to lww/. */
#ifndef ORR_LWW_EVICT_H
#define ORR_LWW_EVICT_H

#include "lww/member.h"

/* True if this member, or one in reach, is a full cache. */
bool orr_lww_is_pressed(const OrrLww *self);
bool orr_lww_is_backed_by(const OrrLww *self, const Peer *peer);
/* This member lacks a key again, whatever it has fetched so far. */
void orr_lww_forget_refills(OrrLww *self);
/* A comparison with the peer has finished. */
void orr_lww_note_refill(OrrLww *self, Peer *peer);
/* This member has been rebuilt from the peer, and lacks what that one has evicted. */
void orr_lww_inherit_evictions(OrrLww *self, const Peer *source);
/* The `expire_ms` for the next record of a field in the store. It flags a part of a hash. */
int64_t orr_lww_part_flag(OrrLww *self, const OrrLwwName *field);
/* Tells the host that the first field of a hash, or its PERSIST, has arrived. */
void orr_lww_begin_part(OrrLww *self, const OrrId *from, const OrrLwwName *name);
/* True if only the PERSIST of this hash is here, and the host waits for its fields. */
bool orr_lww_awaits_fields(const OrrLww *self, OrrBytes key);

#endif
