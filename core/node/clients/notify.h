/* notify.h - messages about keys that change, for those who subscribe to them:
 * `notify-keyspace-events`. Private to a node.
 *
 *     SET user:1 x  ---> __keyspace@0__:user:1  "set"       with K in the setting
 *                  `---> __keyevent@0__:set     "user:1"    with E
 *
 * The node where the command runs tells its own subscribers, as in Redis. What a replica, a log
 * or another shard repeats is no event. The setting is empty by default, and costs nothing.
 */
#ifndef ORR_NODE_NOTIFY_H
#define ORR_NODE_NOTIFY_H

#include "node/clients/client.h"

static inline bool
orr_notify_is_on(const OrrNode *node)
{
    return node->config.settings.keyspace_events[0] != '\0';
}

/* What a key is like before a command's record is written. */
typedef struct OrrNotifyBefore {
    bool there;
    bool expired;       /* there, and its time is over */
    bool field_expired; /* the same of the record's field */
} OrrNotifyBefore;

OrrNotifyBefore orr_notify_look(const OrrCommandContext *context, const OrrRecord *record);
/* The record has been written. */
void orr_notify_written(OrrNode *node, OrrCommandContext *context, const OrrRecord *record,
                        OrrNotifyBefore before);
/* The command has run: keys that it looked for in vain. */
void orr_notify_misses(OrrNode *node, const OrrCommandContext *context);

/* Something happened to a key, of the class with this letter: 'x' "expired", 'e' "evicted". */
void orr_notify_add(OrrNode *node, char letter, const char *event, OrrBytes key);
/* Makes the events of expiry and eviction. */
extern const OrrListener orr_notify_listener;
/* Subscribers hear it now: not before a command's answer is whole, or they might hear it in the
 * middle of their own. */
void orr_notify_deliver(OrrNode *node, OrrEffects *out);

#endif
