/* xxhash.h selects its instructions when it is compiled, so this file compiles it once more.
 * Only gcc announces the pragma to the header; other compilers make the usual code. */
#if defined(__x86_64__) && defined(__GNUC__) && !defined(__clang__)
#pragma GCC target("avx2")
#endif

#include "base/xxh3.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

uint64_t
orr_xxh3_avx2(OrrBytes bytes, uint64_t seed)
{
    return XXH3_64bits_withSeed(bytes.data, bytes.size, seed);
}
