/* disk_health.h - how long the writes of the log take. cluster/relief.h acts on it. */
#ifndef ORR_NODE_DISK_HEALTH_H
#define ORR_NODE_DISK_HEALTH_H

#include <orrery/node.h>

/* This replaces an answer that was still waiting when the log failed. */
#define ORR_ERROR_LOG_FAILED                                                                   \
    "IOERR the disk of this node has failed, and the command may have run in part"

#define ORR_ERROR_DISK_FAILED                                                                  \
    "MISCONF The disk of this node takes no writes. Repair it and try again"

typedef struct OrrDiskHealth {
    uint64_t op;        /* the write that is timed; 0: none is */
    OrrTime since;      /* it was given to the disk */
    OrrTime took_ns;    /* smoothed */
    OrrTime slow_since; /* the start of the present slow-window; 0: it is not slow */
    OrrTime least_ns;   /* the least latency in that window */
    uint32_t writes;    /* how many ended in that window */
    OrrTime waited_ns;  /* their time together */
    OrrTime lasting_ns; /* the least in that window and the one before; 0: this is the first */
    OrrTime worst_ns;   /* the greatest latency of late */
    OrrTime worst_at;   /* when the latency was last above half of that */
    uint32_t told;      /* how often replicas were told, since it is slow or full */
} OrrDiskHealth;

/* A write has been given to the disk, or is done. */
void orr_node_disk_begins(OrrNode *node, uint64_t op);
void orr_node_disk_answers(OrrNode *node, uint64_t op);
/* Once a second: sets `lasting_ns`. */
void orr_node_judge_disk(OrrNode *node);
/* The greatest latency within `slow-return`. */
OrrTime orr_node_disk_worst(const OrrNode *node);
/* Clients' writes: its disk takes none, and they are promised to be there. */
bool orr_node_refuses_writes(const OrrNode *node);

#endif
