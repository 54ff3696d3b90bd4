/* allocations.h - counts what a program allocates, its libraries included.
 *
 * Includes the definitions: for one file of a program. Without sanitizers malloc() and its kin
 * are defined here, and call glibc's own names; under AddressSanitizer its hook is told.
 */
#ifndef ORR_TESTS_ALLOCATIONS_H
#define ORR_TESTS_ALLOCATIONS_H

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

/* So far; from allocations_begin() on. */
static uint64_t allocations;
/* Called at each of them; NULL: all count. False: this one does not. */
static int (*allocation_counts)(void);

static void
count_allocation(void)
{
    if (allocation_counts == NULL || allocation_counts()) {
        allocations++;
    }
}

#if defined(__has_feature)
#define ALLOCATIONS_BY_HOOK __has_feature(address_sanitizer)
#elif defined(__SANITIZE_ADDRESS__)
#define ALLOCATIONS_BY_HOOK 1
#else
#define ALLOCATIONS_BY_HOOK 0
#endif

#if ALLOCATIONS_BY_HOOK
/* sanitizer/allocator_interface.h */
int __sanitizer_install_malloc_and_free_hooks(void (*malloc_hook)(const volatile void *,
                                                                  size_t),
                                              void (*free_hook)(const volatile void *));

static void
on_malloc(const volatile void *memory, size_t size)
{
    (void)memory;
    (void)size;
    count_allocation();
}

static void
on_free(const volatile void *memory)
{
    (void)memory;
}

static void
allocations_begin(void)
{
    static int installed;

    if (!installed) {
        installed = __sanitizer_install_malloc_and_free_hooks(on_malloc, on_free);
    }
    allocations = 0;
}
#else
extern void *__libc_malloc(size_t size);
extern void *__libc_calloc(size_t count, size_t size);
extern void *__libc_realloc(void *memory, size_t size);

void *
malloc(size_t size)
{
    count_allocation();
    return __libc_malloc(size);
}

void *
calloc(size_t count, size_t size)
{
    count_allocation();
    return __libc_calloc(count, size);
}

void *
realloc(void *memory, size_t size)
{
    count_allocation();
    return __libc_realloc(memory, size);
}

static void
allocations_begin(void)
{
    allocations = 0;
}
#endif

#endif
