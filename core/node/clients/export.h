/* export.h - a client that takes all data as a file, in parts: command_export.c. */
#ifndef ORR_NODE_EXPORT_H
#define ORR_NODE_EXPORT_H

#include "node/clients/client.h"

/* Adds the next part to the reply of a client that has an export. True: that was the last, and
 * the client has none any more. */
bool orr_export_go_on(OrrNode *node, OrrClient *client);
/* Why the file can no longer be completed; or NULL. */
const char *orr_export_failure(const OrrExport *export);
void orr_export_end(OrrNode *node, OrrClient *client);

#endif
