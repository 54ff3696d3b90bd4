/* other_clock.c - other clocks for a daemon under test, by LD_PRELOAD.
 *
 * The file that OTHER_CLOCK names holds two numbers of 8 bytes, read at each look at a clock:
 * the nanoseconds that the host has slept, by which CLOCK_MONOTONIC stands behind
 * CLOCK_BOOTTIME, and those by which the wall clock is ahead of the right time. The test writes
 * them while the daemon runs.
 */
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S INT64_C(1000000000)

int clock_gettime(clockid_t id, struct timespec *now);

static const volatile int64_t *
find_settings(void)
{
    static const int64_t none[2];
    static const volatile int64_t *settings;
    const char *path = getenv("OTHER_CLOCK");
    int fd;

    if (settings != NULL) {
        return settings;
    }
    settings = none;
    fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd >= 0) {
        void *mapped = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, fd, 0);

        settings = mapped != MAP_FAILED ? mapped : none;
        (void)close(fd);
    }
    return settings;
}

int
clock_gettime(clockid_t id, struct timespec *now)
{
    const volatile int64_t *settings = find_settings();
    int status = (int)syscall(SYS_clock_gettime, id, now);
    int64_t ns = now->tv_sec * NS_PER_S + now->tv_nsec;

    switch (id) {
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
        ns -= settings[0];
        break;
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
        ns += settings[1];
        break;
    default:
        break;
    }
    now->tv_sec = ns / NS_PER_S;
    now->tv_nsec = ns % NS_PER_S;
    return status;
}
