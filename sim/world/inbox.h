/* inbox.h - events that wait for the busy processor of a host, with copies of their bytes. */
#ifndef SIM_INBOX_H
#define SIM_INBOX_H

#include "world.h"

/* Drops the event if SIM_INBOX_MAX bytes wait. */
void sim_inbox_put(SimInbox *inbox, const OrrEvent *event);
/* The first event of an inbox; its bytes stay there until something is put in, settings in
 * `settings`. */
bool sim_inbox_take(SimInbox *inbox, OrrEvent *event, OrrSettings *settings);

#endif
