/* poll_loop.c - a group inside a daemon's own loop: one UDP socket, and files in one folder.
 *
 *     poll_loop --init NAME FOLDER IP:PORT      once for each seed of a new group
 *     poll_loop NAME FOLDER IP:PORT SEED...
 *
 * It prints the news of the group, and `token N` when it gains or loses the lease.
 */
#define _GNU_SOURCE 1
#include <arpa/inet.h>
#include <dirent.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <orrery/group.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define FILES_MAX 16

static OrrGroup *group;
static OrrEffects *effects;
static int udp;

/* CLOCK_MONOTONIC stands still while the machine sleeps, and a lease would outlast that. */
static OrrNow read_clocks(void) {
    struct timespec mono, wall;
    clock_gettime(CLOCK_BOOTTIME, &mono);
    clock_gettime(CLOCK_REALTIME, &wall);
    return (OrrNow){mono.tv_sec * ORR_NS_PER_S + mono.tv_nsec,
                    wall.tv_sec * 1000 + wall.tv_nsec / ORR_NS_PER_MS};
}

/* An OrrAddress has an IPv4 address in its last four bytes. */
static struct sockaddr_in to_socket(const OrrAddress *address) {
    struct sockaddr_in result = {.sin_family = AF_INET, .sin_port = htons(address->bus_port)};
    memcpy(&result.sin_addr, address->ip + 12, 4);
    return result;
}

static OrrAddress from_socket(const struct sockaddr_in *address) {
    const uint8_t *ip = (const uint8_t *)&address->sin_addr;
    return orr_address_v4(ip[0], ip[1], ip[2], ip[3], 0, ntohs(address->sin_port));
}

static OrrAddress parse_address(const char *text) {
    const char *colon = strchr(text, ':');
    char *end = NULL;
    long port = colon != NULL ? strtol(colon + 1, &end, 10) : 0;
    OrrAddress address;
    if (port < 1 || port > 65535 || *end != '\0' ||
        orr_address_parse_ip(orr_bytes(text, (size_t)(colon - text)), &address) != ORR_OK) {
        errx(64, "%s is no address such as 127.0.0.1:7001", text);
    }
    address.bus_port = (uint16_t)port;
    return address;
}

/* A process that stops at a failed write keeps all rules of the STORE effect. */
static void store(const OrrEffect *effect) {
    char name[32];
    snprintf(name, sizeof name, "group.%u", effect->store.generation);
    if (effect->store.action == ORR_STORE_REMOVE) {
        unlink(name);
        return;
    }
    OrrBytes bytes = effect->store.bytes;
    int file = open(name, O_WRONLY | O_APPEND | O_CREAT, 0600);
    int folder = open(".", O_RDONLY);
    if (file < 0 || folder < 0 || write(file, bytes.data, bytes.size) != (ssize_t)bytes.size ||
        (effect->store.sync && (fsync(file) != 0 || fsync(folder) != 0))) {
        err(74, "cannot write %s", name);
    }
    close(file);
    close(folder);
}

/* Passes one event. Returns the number of the write that it began, or 0. The group has at most
 * one write open, and asks for no other effects than these unless it gets LEAVE. */
static uint64_t step(const OrrEvent *event, OrrStatus *status) {
    static const char *const words[] = {"joined", "changed", "left", "failed", "sent", "leads"};
    uint64_t op = 0;
    char line[256];
    *status = orr_group_step(group, read_clocks(), event, effects);
    for (OrrGroupNews news; orr_group_next(group, &news);) {
        printf("%s %s\n", news.name[0] != '\0' ? news.name : "nobody", words[news.type]);
    }
    for (size_t i = 0; i < orr_effects_count(effects); i++) {
        const OrrEffect *effect = orr_effects_at(effects, i);
        if (effect->type == ORR_EFFECT_SEND) {
            struct sockaddr_in to = to_socket(&effect->send.to);
            sendto(udp, effect->send.frame.data, effect->send.frame.size, MSG_DONTWAIT,
                   (struct sockaddr *)&to, sizeof to); /* a frame may be lost */
        } else if (effect->type == ORR_EFFECT_STORE) {
            store(effect);
            op = effect->store.op != 0 ? effect->store.op : op;
        } else if (effect->type == ORR_EFFECT_TRACE) {
            orr_trace_format(&effect->trace, NULL, NULL, line, sizeof line);
            fprintf(stderr, "%s\n", line);
        }
    }
    orr_effects_clear(effects);
    return op;
}

/* Passes an event, and then the results of its writes. */
static OrrStatus deliver(OrrEvent event) {
    OrrStatus status, ignored;
    uint64_t op = step(&event, &status);
    while (op != 0) {
        op = step(&(OrrEvent){ORR_EVENT_STORED, .stored = {op, ORR_OK}}, &ignored);
    }
    return status;
}

static void boot(bool first_start) {
    OrrFile files[FILES_MAX];
    void *contents[FILES_MAX];
    size_t count = 0;
    DIR *folder = opendir(".");
    if (folder == NULL) {
        err(74, "cannot read the folder");
    }
    for (struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        if (strncmp(entry->d_name, "group.", 6) != 0) {
            continue;
        }
        if (count == FILES_MAX) {
            errx(74, "the folder has more than %d files of the group", FILES_MAX);
        }
        struct stat about;
        int file = open(entry->d_name, O_RDONLY);
        if (file < 0 || fstat(file, &about) != 0 ||
            (contents[count] = malloc((size_t)about.st_size + 1)) == NULL ||
            read(file, contents[count], (size_t)about.st_size) != about.st_size) {
            err(74, "cannot read %s", entry->d_name);
        }
        close(file);
        files[count] = (OrrFile){ORR_FILE_STATE, (uint32_t)strtoul(entry->d_name + 6, NULL, 10),
                                 orr_bytes(contents[count], (size_t)about.st_size)};
        count++;
    }
    closedir(folder);
    if (first_start && count > 0) {
        errx(65, "the folder has the files of a member; start it without --init, or, for a new "
                 "group, stop all members and remove their folders first");
    }
    if (deliver((OrrEvent){ORR_EVENT_BOOT, .boot = {files, count, false}}) != ORR_OK) {
        errx(74, "the group refuses its files");
    }
    while (count > 0) {
        free(contents[--count]);
    }
}

static void run(void) {
    uint64_t shown = 0;
    for (;;) {
        OrrTime wait_ns = orr_group_deadline(group) - read_clocks().mono_ns;
        struct pollfd watched[] = {{udp, POLLIN, 0}}; /* and the daemon's own descriptors */
        uint8_t frame[ORR_CONTROL_FRAME_MAX];
        struct sockaddr_in from = {0};
        socklen_t from_size = sizeof from;

        poll(watched, 1, wait_ns > 0 ? (int)(wait_ns / ORR_NS_PER_MS) + 1 : 0);
        ssize_t size = recvfrom(udp, frame, sizeof frame, MSG_DONTWAIT,
                                (struct sockaddr *)&from, &from_size);
        if (size >= 0) {
            deliver((OrrEvent){ORR_EVENT_RECEIVED,
                               .received = {from_socket(&from), ORR_LANE_CONTROL,
                                            orr_bytes(frame, (size_t)size)}});
        }
        if (orr_group_deadline(group) <= read_clocks().mono_ns) {
            deliver((OrrEvent){.type = ORR_EVENT_TIME});
        }

        uint64_t token = orr_group_token(group, read_clocks()); /* not 0: this process leads */
        if (token != shown) {
            printf("token %llu\n", (unsigned long long)(shown = token));
        }
    }
}

int main(int argc, char **argv) {
    OrrAddress seeds[ORR_GROUP_SEEDS_MAX];
    uint64_t random_seed;
    bool first_start = argc > 1 && strcmp(argv[1], "--init") == 0;
    argc -= first_start;
    argv += first_start;
    if (argc < 4 || argc - 4 > (int)ORR_GROUP_SEEDS_MAX) {
        errx(64, "usage: poll_loop [--init] NAME FOLDER IP:PORT SEED...");
    }
    if (getrandom(&random_seed, sizeof random_seed, 0) != sizeof random_seed) {
        err(74, "no random numbers");
    }
    OrrAddress address = parse_address(argv[3]);
    OrrGroupConfig config = orr_group_config(argv[1], &address, random_seed);
    config.first_start = first_start;
    config.seeds = seeds;
    for (int i = 4; i < argc; i++) {
        seeds[config.seed_count++] = parse_address(argv[i]);
    }
    if ((group = orr_group_new(&config)) == NULL) {
        errx(64, "%s", orr_group_config_fault(&config));
    }

    struct sockaddr_in own = to_socket(&address);
    if ((udp = socket(AF_INET, SOCK_DGRAM, 0)) < 0 ||
        bind(udp, (struct sockaddr *)&own, sizeof own) != 0) {
        err(74, "cannot listen on %s", argv[3]);
    }
    if ((mkdir(argv[2], 0700) != 0 && errno != EEXIST) || chdir(argv[2]) != 0) {
        err(74, "cannot use the folder %s", argv[2]);
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    effects = orr_effects_new();
    boot(first_start);
    if (!first_start) { /* --init only stores the permission, so it cannot stay in a unit file
                         */
        run();
    }
}
