/* scan_check.h - tells whether a scan of one primary after the other has seen all keys.
 *
 *     SimScanCheck check = sim_scan_check_begin(servers);
 *     ... SCAN each primary ...
 *     g_autofree char *doubt = sim_scan_check_end(&check, servers);
 */
#ifndef SIM_REMOTE_SCAN_CHECK_H
#define SIM_REMOTE_SCAN_CHECK_H

#include "servers.h"

typedef struct SimScanCheck {
    uint64_t moves;            /* This number changes when keys move between the primaries. */
    const SimServer *unmerged; /* The primary lacks writes of this lww member; or NULL. */
} SimScanCheck;

SimScanCheck sim_scan_check_begin(SimServers *servers);
/* Returns NULL, or why the scan may have missed keys. The caller frees the text. */
char *sim_scan_check_end(const SimScanCheck *check, SimServers *servers);
/* The same, but it only compares the owners of the slots. */
char *sim_scan_check_owners(SimServers *servers);

/* Returns NULL, or why a primary of an lww shard may lack a key that another member has. */
char *sim_scan_check_members(SimServers *servers);
/* Adds a text for each primary of an lww shard that has evicted keys, which a scan misses. */
void sim_scan_check_evictions(SimServers *servers, GPtrArray *warnings);
/* A number that changes when keys or slots are moved, and in most failovers does not. Sets
 * `*is_open` if a slot is open now. */
uint64_t sim_scan_check_moves(SimServers *servers, bool *is_open);

#endif
