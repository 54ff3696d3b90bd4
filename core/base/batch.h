/* batch.h - the size of one step of long work, such as a snapshot, a copy or a purge.
 *
 * With the small data of a test, such work would end in its first step, and no write or fault
 * could meet it half-way. So a tiny `piece-size` makes all these steps tiny, too. */
#ifndef ORR_BASE_BATCH_H
#define ORR_BASE_BATCH_H

#include <stddef.h>

#define ORR_TINY_PIECE_SIZE 1024u /* A smaller `piece-size` is meant for tests. */

/* With pieces of 64 bytes, a step of 1,000 records has 2. It grows with the bytes of all
 * `data`, so that the work still ends in a few hundred steps. */
static inline size_t
orr_batch_size(size_t piece_size, size_t data, size_t usual)
{
    size_t tiny = (usual * (piece_size + data / 512) + 32767) / 32768;

    return piece_size < ORR_TINY_PIECE_SIZE && tiny < usual ? tiny : usual;
}

#endif
