/* dump.h - what DUMP gives of a key, made a little at a time: a hash of a million fields, or a
 * string of hundreds of megabytes, holds nobody else up. Private to a node.
 *
 *     +------+--------+---------------------------+---------+------+
 *     | type | length | the value                 | version | sum  |
 *     +------+--------+---------------------------+---------+------+
 *     `---- head -----´---- body: a string's own, ´---- foot ------´
 *                           or the fields, copied
 *
 * The key must not change meanwhile. Memory: a large string is kept, not copied; a hash is, up
 * to ORR_DUMP_SIZE_MAX.
 */
#ifndef ORR_NODE_DUMP_H
#define ORR_NODE_DUMP_H

#include "node/moves/keys/move.h"

#define ORR_DUMP_SIZE_MAX (512u << 20) /* bytes; what Redis takes as one word */
#define ORR_DUMP_STEP_SIZE (64u << 10) /* bytes of fields; about a millisecond */
#define ORR_DUMP_SUM_SIZE (1u << 20)   /* bytes that are added up at once; less */

typedef struct OrrDump OrrDump;

typedef enum OrrDumpStatus {
    ORR_DUMP_DONE,
    ORR_DUMP_MORE, /* call again, in another step */
    ORR_DUMP_GONE, /* there is no such key any more */
    ORR_DUMP_TOO_LARGE,
} OrrDumpStatus;

OrrDump *orr_dump_new(void);
void orr_dump_free(OrrDump *dump);
/* Goes on with the value of that object, for about a millisecond. */
OrrDumpStatus orr_dump_read(OrrDump *dump, const OrrNode *node, const OrrCellName *cell);
/* A bulk of a DONE one. */
void orr_dump_write(const OrrDump *dump, OrrReply *words);

#endif
