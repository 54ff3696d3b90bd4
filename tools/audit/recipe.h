/* recipe.h - a value as the commands that build it, for a target that cannot read its dump.
 *
 *     source: HGETALL k, HPTTL k ...  -->  target: MULTI, DEL k, HSET k ..., HPEXPIRE k ...,
 * EXEC
 *
 * One command reads the elements and one transaction writes them, so that the copy is as atomic
 * as one by DUMP and RESTORE. Memory: the whole value.
 */
#ifndef SIM_AUDIT_RECIPE_H
#define SIM_AUDIT_RECIPE_H

#include "remote/servers.h"

typedef struct SimKeyPlace {
    SimServers *servers;
    SimServer *server;
    OrrBytes key;
    bool asking; /* the server imports the key's slot */
} SimKeyPlace;

/* Returns the commands, which are none if the key is gone. NULL: `*error` is an error answer
 * that the caller owns. */
GPtrArray *sim_recipe_read(SimKeyPlace place, SimAnswer **error);
/* Returns NULL, or an error answer that the caller owns: as from RESTORE, it is BUSYKEY if the
 * key exists and `replace` is false. */
SimAnswer *sim_recipe_write(SimKeyPlace place, const GPtrArray *recipe, bool replace);

#endif
