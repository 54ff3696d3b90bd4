/* restored.h - the files by which a node knows that its directory is a copy.
 *
 * Each start writes a new file `stamp`, which holds its own time of creation. No tool can copy
 * that time, so a stamp that differs from it was copied. The start then renames it to
 * `restored`. An operator creates that file after a snapshot of a whole disk.
 */
#ifndef LIVE_RESTORED_H
#define LIVE_RESTORED_H

#include "files.h"

/* Returns true if the directory may be an old copy. Call it once, before BOOT. */
bool live_restored_detect(LiveFiles *files);
/* The node is up to date, so its next start is an ordinary one. */
void live_restored_clear(LiveFiles *files);

#endif
