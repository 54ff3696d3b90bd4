/* The ports of the nodes, which a run keeps from its start to its end. */
#include <arpa/inet.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "live_state.h"

#define PORT_FIRST 10000u /* below the ports that the system deals out by itself */
#define PORT_LAST 29999u

typedef struct Search {
    uint32_t first;
    uint32_t count;
    uint32_t start; /* where the search begins, counted from `first` */
    uint32_t tried;
    bool given; /* by the user, who may have used these ports a moment ago */
} Search;

int
sim_live_bind(const OrrAddress *address, uint16_t port, int type, bool reuse)
{
    struct sockaddr_in name = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);
    int yes = 1;

    memcpy(&name.sin_addr, address->ip + 12, 4);
    if (fd >= 0 && reuse) {
        (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    }
    if (fd >= 0 && bind(fd, (struct sockaddr *)&name, sizeof name) != 0) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

static bool
is_free(const OrrAddress *address, uint16_t port, int type, bool reuse)
{
    int fd = sim_live_bind(address, port, type, reuse);

    return fd >= 0 && close(fd) == 0;
}

/* An abstract socket with the port in its name keeps other runs away; -1 if one has it. */
static int
lock_port(uint16_t port)
{
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    int size = g_snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "orrery-port-%u", port);
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    if (fd >= 0 &&
        bind(fd, (struct sockaddr *)&name,
             (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)size)) != 0) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

static void
release_port(int held[2])
{
    for (unsigned i = 0; i < 2; i++) {
        if (held[i] >= 0) {
            (void)close(held[i]);
            held[i] = -1;
        }
    }
}

void
sim_live_release_ports(SimProcessState *process)
{
    for (unsigned i = 0; i < SIM_LIVE_PORTS; i++) {
        release_port(process->held[i]);
    }
}

/* Reserves a port by a socket that never listens. The node or the relay can bind it as well,
 * because both set SO_REUSEADDR. While the node is dead, connections are refused. With `reuse`,
 * closed connections of an earlier run do not count as a use. */
static bool
hold_port(const SimProcessState *process, uint16_t port, bool reuse, int held[2])
{
    int yes = 1;

    held[0] = lock_port(port);
    if (held[0] >= 0 && is_free(&process->address, port, SOCK_DGRAM, false) &&
        is_free(&process->bound, port, SOCK_STREAM, reuse)) {
        held[1] = sim_live_bind(&process->address, port, SOCK_STREAM, reuse);
    }
    if (held[1] < 0) {
        release_port(held);
        return false;
    }
    (void)setsockopt(held[1], SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    return true;
}

/* 0: none is left. */
static uint16_t
next_port(Search *search, SimProcessState *process, unsigned use)
{
    while (search->tried < search->count) {
        uint16_t port =
            (uint16_t)(search->first + (search->start + search->tried++) % search->count);

        if (hold_port(process, port, search->given, process->held[use])) {
            return port;
        }
    }
    return 0;
}

static bool
read_range(const char *text, Search *search)
{
    g_auto(GStrv) ends = g_strsplit(text, strstr(text, "..") != NULL ? ".." : "-", -1);
    guint64 first = 0;
    guint64 last = 0;

    if (g_strv_length(ends) != 2 ||
        !g_ascii_string_to_unsigned(ends[0], 10, 1, UINT16_MAX, &first, NULL) ||
        !g_ascii_string_to_unsigned(ends[1], 10, first, UINT16_MAX, &last, NULL)) {
        return false;
    }
    *search = (Search){
        .first = (uint32_t)first, .count = (uint32_t)(last - first + 1), .given = true};
    return true;
}

int
sim_live_find_ports(SimLive *live, const char *range)
{
    Search search = {.first = PORT_FIRST, .count = PORT_LAST - PORT_FIRST + 1};
    unsigned each = live->redis != NULL ? 2 : SIM_LIVE_PORTS;

    search.start = g_random_int() % search.count;
    if (range != NULL && !read_range(range, &search)) {
        fprintf(stderr, "orrery: --ports takes a range such as 7000-7099, not `%s`\n", range);
        return SIM_EXIT_USAGE;
    }
    for (unsigned i = 0; i < live->scenario->node_count; i++) {
        SimProcessState *process = &live->processes[i];

        process->address = orr_address_v4(127, 0, 0, 1, 0, 0);
        process->bound =
            live->redis != NULL ? sim_relay_address(i, &process->address) : process->address;
        process->address.port = process->bound.port = next_port(&search, process, 0);
        process->address.bus_port = process->bound.bus_port = next_port(&search, process, 1);
        process->view_port =
            live->redis != NULL ? process->address.port : next_port(&search, process, 2);
        if (process->address.bus_port == 0 || process->view_port == 0) {
            fprintf(stderr, "orrery: the nodes need %u free ports, and %u-%u has too few\n",
                    each * live->scenario->node_count, search.first,
                    search.first + search.count - 1);
            return SIM_EXIT_IO;
        }
    }
    return SIM_EXIT_HELD;
}
