/* effects_private.h - an addition to orrery/effects.h for the machines of this library. */
#ifndef ORR_BASE_EFFECTS_PRIVATE_H
#define ORR_BASE_EFFECTS_PRIVATE_H

#include <orrery/effects.h>

/* Appends a STORE effect whose bytes are in the memory from orr_effects_reserve(). */
void orr_effects_commit_store(OrrEffects *effects, uint64_t op, OrrFileKind kind,
                              uint32_t generation, OrrStoreAction action, bool sync,
                              size_t size);

#endif
