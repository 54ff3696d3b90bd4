/* codecs.h - the simulator's stand-ins for lz4 and zstd.
 *
 * The size of a compressed block decides when a disk is done, when it is full and where a write
 * tears. The output of the real libraries changes between their versions, and a run would
 * change with it. So simulated nodes get a small LZ77 of our own, whose output is fixed. Like
 * the real codecs, it refers to earlier blocks of its stream. The two stand-ins differ in how
 * far they look back, and each refuses the blocks of the other.
 *
 * Their ratios and speeds say nothing about the real libraries.
 * Source: Ziv and Lempel, "A Universal Algorithm for Sequential Data Compression", 1977.
 */
#ifndef SIM_WORLD_CODECS_H
#define SIM_WORLD_CODECS_H

#include <orrery/codec.h>

extern const OrrCodecs sim_codecs;

#endif
