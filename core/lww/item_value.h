/* item_value.h - questions about the name and value of one item. Private to lww/. */
#ifndef ORR_LWW_ITEM_VALUE_H
#define ORR_LWW_ITEM_VALUE_H

#include "lww/codec.h"
#include "lww/versioned.h"

/* True for a string or a counter, also an expired one. */
static inline bool
lww_has_value(const OrrVersioned *value)
{
    return value->write.kind == ORR_WRITE_STRING ||
           (value->share_count > 0 && orr_versioned_read(value, -1).kind != ORR_READING_NONE);
}

static inline bool
lww_is_expired(const OrrVersioned *value, int64_t wall_ms)
{
    int64_t expire_ms = orr_versioned_expire_ms(value);

    return expire_ms != 0 && expire_ms <= wall_ms;
}

/* True if the last change of value or expiry was a client's delete. */
static inline bool
lww_is_deleted(const OrrVersioned *value)
{
    return value->write.kind == ORR_WRITE_DELETE && orr_lww_is_set(&value->write.stamp) &&
           !orr_lww_is_set(&value->write.removed) && !orr_lww_is_set(&value->expiry.stamp);
}

/* True if the share has increments that no write has replaced. */
static inline bool
lww_counts(const OrrCounterShare *share)
{
    return share->count != share->known_count;
}

static inline Mark
lww_last_increment(const OrrVersioned *value)
{
    Mark last = 0;

    for (size_t i = 0; i < value->share_count; i++) {
        if (lww_counts(&value->shares[i])) {
            last = MAX(last, orr_mark_of(&value->shares[i].stamp));
        }
    }
    return last;
}

static inline Mark
lww_last_write(const OrrVersioned *value)
{
    return MAX(orr_mark_of(&value->write.stamp), lww_last_increment(value));
}

static inline OrrLwwName
lww_whole_key(const OrrLwwName *name)
{
    return (OrrLwwName){.slot = name->slot, .key = name->key};
}

/* The stamps of the operations that make up a value: of write, expiry and each share. */
static inline size_t
lww_part_count(const OrrVersioned *value)
{
    return 2 + value->share_count;
}

static inline const OrrStamp *
lww_part(const OrrVersioned *value, size_t index)
{
    if (index == 0) {
        return orr_lww_is_set(&value->write.removed) ? &value->write.removed
                                                     : &value->write.stamp;
    }
    return index == 1 ? &value->expiry.stamp : &value->shares[index - 2].stamp;
}

#endif
