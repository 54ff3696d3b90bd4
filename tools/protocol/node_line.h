/* node_line.h - reads the lines of CLUSTER NODES, as Redis, Valkey and orreryd print them.
 *
 *     07c3...1 10.0.0.1:7001@17001,host-1 myself,master - 0 14262 4 connected 0-5460
 * [93-<-29...] id       endpoint                   flags   primary         epoch       ranges
 * open slots
 *
 * This module only reads. Each command decides for itself which lines it accepts.
 *
 * Memory: all texts belong to their line.
 */
#ifndef SIM_PROTOCOL_NODE_LINE_H
#define SIM_PROTOCOL_NODE_LINE_H

#include <glib.h>
#include <orrery/settings.h>
#include <orrery/slots.h>
#include <orrery/types.h>

/* A slot that the node gives away or takes: [93->-id] or [93-<-id]. */
typedef struct SimOpenSlot {
    uint16_t slot;
    bool importing;
    char peer[ORR_ID_HEX_SIZE + 1]; /* empty: the entry has another form */
} SimOpenSlot;

typedef struct SimNodeLine {
    const char *id;       /* not checked */
    const char *endpoint; /* the whole second word */
    char *address;        /* its part before `@` or a comma */
    char *ip;             /* NULL: the node is at the address of the server that answered */
    uint16_t port;        /* 0: it has no address */
    char *host_name;      /* that it announces; or NULL */
    char *zone;           /* from a nodes.conf of Valkey; or NULL */
    const char *primary;  /* the id that a replica follows; or "" */
    uint64_t epoch;
    GArray *ranges;        /* of OrrSlotRange */
    GArray *open;          /* of SimOpenSlot */
    bool lists_slots;      /* words follow the state of the link */
    const char *bad_range; /* the first of them that is no range or open slot; or NULL */
    guint ranges_before_bad;
    char **flags;
    char **words;
} SimNodeLine;

/* Blanks and quotes separate the words. NULL: there are too few of them. */
SimNodeLine *sim_node_line_new(const char *text);
void sim_node_line_free(SimNodeLine *line);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimNodeLine, sim_node_line_free)
/* All lines of an answer that have enough words, as an array of SimNodeLine that owns them. */
GPtrArray *sim_node_lines_new(const char *text);

/* True if the node has this flag, such as "master" or "fail?". */
bool sim_node_line_has(const SimNodeLine *line, const char *flag);
/* True if `text` has no word at all. */
bool sim_node_line_is_blank(const char *text);

/* Reads "ip:port", which "@bus,name" may follow, also as MOVED has it. Returns the ip, owned by
 * the caller, or NULL if there is none. `*port` is 0 if there is none. */
char *sim_node_address_read(const char *text, uint16_t *port);
/* Reads "5" or "0-5460", with nothing before or after it. */
bool sim_node_range_read(const char *text, OrrSlotRange *range);

#endif
