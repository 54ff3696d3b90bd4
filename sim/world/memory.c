#include "memory.h"

#include <glib.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#define FEW_HOSTS 64u         /* with fewer, the keys take more memory than the nodes */
#define PER_HOST (160u << 10) /* bytes: slots, queues, counters */
#define PER_ACQUAINTANCE 960u /* what one host knows of another, in memory and on disk */

size_t
sim_memory_of(size_t host_count)
{
    return host_count * (PER_HOST + host_count * PER_ACQUAINTANCE);
}

/* The number behind `name` in a file of the system, times `unit`; SIZE_MAX: it is not there. */
static size_t
number_in(const char *path, const char *name, size_t unit)
{
    g_autofree char *text = NULL;
    const char *found = NULL;

    if (g_file_get_contents(path, &text, NULL, NULL)) {
        found = g_strstr_len(text, -1, name);
    }
    found = found == NULL ? NULL : found + strlen(name) + strspn(found + strlen(name), " ");
    return found != NULL && g_ascii_isdigit(*found)
               ? (size_t)g_ascii_strtoull(found, NULL, 10) * unit
               : SIZE_MAX;
}

size_t
sim_memory_free(void)
{
    size_t machine = number_in("/proc/meminfo", "MemAvailable:", 1024);
    size_t most = number_in("/sys/fs/cgroup/memory.max", "", 1);
    size_t used = number_in("/sys/fs/cgroup/memory.current", "", 1);
    struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
    size_t free = machine;

    if (most != SIZE_MAX && used != SIZE_MAX) {
        free = MIN(free, most > used ? most - used : 0);
    }
    if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) {
        free = MIN(free, (size_t)limit.rlim_cur);
    }
    return free;
}

#ifdef __GLIBC__
#include <malloc.h>
#include <sys/mman.h>

#define MAPPINGS 65536              /* the library's own limit */
#define MAPPED_FROM (32 << 20)      /* bytes: whole files of what a node knows come and go */
#define FOR_KEYS ((size_t)48 << 20) /* bytes: keys, logs and history of a small cluster */
#define SMALL_PAGE ((size_t)4096)

/* The heap grows by one block, which is told to be of large pages; when that is given back, the
 * heap keeps it, and all that follows is cut from it. There is no more of it than the nodes
 * need to know each other: what comes then is in part room for keys that never come, and a
 * large page is cleared as a whole. A small cluster gets a fixed amount. */
void
sim_memory_prepare(size_t host_count)
{
    size_t size = host_count < FEW_HOSTS ? FOR_KEYS : sim_memory_of(host_count);
    char *block;

    if (mallopt(M_MMAP_MAX, 0) == 0) {
        return;
    }
    (void)mallopt(M_TRIM_THRESHOLD, INT_MAX);
    block = malloc(size);
    if (block != NULL) {
        size_t into_page = (uintptr_t)block % SMALL_PAGE;

        (void)madvise(block + SMALL_PAGE - into_page, size - 2 * SMALL_PAGE, MADV_HUGEPAGE);
        free(block);
    }
    (void)mallopt(M_MMAP_MAX, MAPPINGS);
    (void)mallopt(M_MMAP_THRESHOLD, MAPPED_FROM);
}
#else
void
sim_memory_prepare(size_t host_count)
{
    (void)host_count;
}
#endif
