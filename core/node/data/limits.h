/* limits.h - the errors for a value that a node cannot store. Commands and moves report them.
 */
#ifndef ORR_NODE_LIMITS_H
#define ORR_NODE_LIMITS_H

#define ORR_ERROR_TOO_LARGE "ERR string exceeds maximum allowed size (proto-max-bulk-len)"
#define ORR_ERROR_LWW_TOO_LARGE                                                                \
    "ERR with replication lww key, field and value may have 2 MiB together, and the key "      \
    "524286 bytes"

#endif
