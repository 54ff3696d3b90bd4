/* limits.h - the error for a value that no node can store. Commands and moves both report it.
 */
#ifndef ORR_NODE_LIMITS_H
#define ORR_NODE_LIMITS_H

#define ORR_ERROR_TOO_LARGE "ERR string exceeds maximum allowed size (proto-max-bulk-len)"

#endif
