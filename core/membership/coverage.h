/* coverage.h - the slots that have an owner, as a node tells a node of another cluster.
 *
 * Two clusters with owners for the same slot must not merge, because one owner's keys would be
 * lost. The content of ORR_FACT_COVERAGE is one byte, which is 1 if the sender has keys, and
 * the first and last slot of each of the first 16 ranges. */
#ifndef ORR_COVERAGE_H
#define ORR_COVERAGE_H

#include <orrery/context.h>

/* Writes the fact into `buffer`. Returns its size, or 0 if it is larger than `room`. */
size_t orr_coverage_encode(const OrrContext *context, uint8_t *buffer, size_t room);
/* Returns a slot that has an owner both here and at the sender of `pulse`, if one of the two
 * clusters may have keys. Otherwise returns ORR_SLOT_COUNT. */
uint32_t orr_coverage_conflict(const OrrContext *context, const OrrPulse *pulse);

#endif
