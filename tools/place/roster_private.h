/* roster_private.h - between the files that read nodes. */
#ifndef SIM_BALANCE_ROSTER_PRIVATE_H
#define SIM_BALANCE_ROSTER_PRIVATE_H

#include "cli/sheet.h"
#include "roster.h"

/* Where a fault is, for messages of the form file:line:column. */
typedef struct SimRosterPlace {
    const char *path;
    size_t line;
    size_t shift;      /* columns before the piece of the line that is read */
    bool in_twemproxy; /* the node is in a pool of twemproxy, so it has a weight */
} SimRosterPlace;

/* Reads one node from a piece of a line that is not blank. */
bool sim_roster_read_node(const SimRosterPlace *place, const char *line, size_t size,
                          SimMember *member, GError **error);
/* Appends the nodes of a text in any form to `members`. `pool` chooses one of several lists of
 * a proxy's configuration, or is NULL. */
bool sim_roster_read_forms(const SimSheet *sheet, const char *pool, GArray *members);

#endif
