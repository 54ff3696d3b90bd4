/* first_start.h - the file by which --init tells the next start that the cluster is new.
 *
 * The file is in the node's directory, so it is lost together with the disk. An option of the
 * running process would instead stay in a unit file, and declare each wiped node as new.
 */
#ifndef LIVE_APP_FIRST_START_H
#define LIVE_APP_FIRST_START_H

bool live_first_start_is_marked(const char *directory);
/* Creates or removes the file, and syncs the directory. Returns NULL, or a reason that the
 * caller owns. */
char *live_first_start_mark(const char *directory, bool marked);

#endif
