#include "base/xxh3.h"

#include "placement/vectors.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#define SHORT_MAX 240u /* XXH3 uses no vectors up to this number of bytes. */

uint64_t
orr_xxh3(OrrBytes bytes, uint64_t seed)
{
    if (bytes.size > SHORT_MAX && vectors_here() != VECTORS_NONE) {
        return orr_xxh3_avx2(bytes, seed);
    }
    return XXH3_64bits_withSeed(bytes.data, bytes.size, seed);
}
