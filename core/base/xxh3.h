/* xxh3.h - the XXH3-64 hash of bytes that may be long. Private. */
#ifndef ORR_BASE_XXH3_H
#define ORR_BASE_XXH3_H

#include <orrery/types.h>

/* The result of XXH3_64bits_withSeed(). It uses AVX2 where the processor has it. */
uint64_t orr_xxh3(OrrBytes bytes, uint64_t seed);

/* The same from xxh3_avx2.c. Only a processor with AVX2 may call it. */
uint64_t orr_xxh3_avx2(OrrBytes bytes, uint64_t seed);

#endif
