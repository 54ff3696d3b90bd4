/* check_waits.h - finds nodes that wait although nothing is in their way. */
#ifndef SIM_CHECK_WAITS_H
#define SIM_CHECK_WAITS_H

#include "resolve.h"

/* Decides `every wait has a cause`. If it is false, `text` names the node that waits. */
bool sim_check_waits(SimWorld *world, char *text, size_t size);
/* Decides `no moved key is hidden` in the same way. */
bool sim_check_no_hidden_key(SimWorld *world, char *text, size_t size);

#endif
