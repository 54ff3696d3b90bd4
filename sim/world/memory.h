/* memory.h - large pages for the memory of the simulated world.
 *
 * Each event is about another node, and a thousand nodes have a gigabyte of state: in pages of
 * 4 KiB nearly every step begins with a walk through page tables, which takes longer than the
 * step. Where the C library and the kernel allow it, what the world is going to allocate comes
 * in large pages; elsewhere this does nothing. It changes how long a run takes, and nothing
 * that happens in it.
 */
#ifndef SIM_MEMORY_H
#define SIM_MEMORY_H

#include <stddef.h>

/* Before the world of so many hosts is built. Reserves addresses, not memory. */
void sim_memory_prepare(size_t host_count);

/* Bytes that so many nodes take once they know each other, without keys and clients. */
size_t sim_memory_of(size_t host_count);
/* Bytes that this process can still have: what the machine, its container and its own limit
 * leave; SIZE_MAX: unknown. */
size_t sim_memory_free(void);

#endif
