/* waits.h - tells the story why nodes wait, with the reasons that INFO shows. */
#ifndef SIM_WAITS_H
#define SIM_WAITS_H

#include "world.h"

/* Called once a second, it tells each wait that was there at the last call, too. With `all`,
 * as before a failed check, it also tells the waits that have just begun. */
void sim_waits_tell(SimWorld *world, bool all);

#endif
