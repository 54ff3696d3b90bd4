/* moment.h - times of expiry, between the cluster clock and the wall clock. Private. */
#ifndef ORR_BASE_MOMENT_H
#define ORR_BASE_MOMENT_H

#include <stdckdint.h>
#include <stdint.h>

/* Moves a time of expiry. A client may name any time, so the result is kept within 1 and
 * INT64_MAX. 0 means "never", and stays. */
static inline int64_t
orr_expiry_shift(int64_t expire_ms, int64_t by_ms)
{
    int64_t shifted_ms;

    if (expire_ms == 0) {
        return 0;
    }
    if (ckd_add(&shifted_ms, expire_ms, by_ms)) {
        return by_ms > 0 ? INT64_MAX : 1;
    }
    return shifted_ms > 0 ? shifted_ms : 1;
}

/* A hash has this deadline while its fields arrive from another shard. */
#define ORR_EXPIRE_INCOMPLETE INT64_C(1)

#endif
