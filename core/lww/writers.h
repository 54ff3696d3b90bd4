/* writers.h - the limit on the length of version vectors (marks.h), for the host. */
#ifndef ORR_LWW_WRITERS_H
#define ORR_LWW_WRITERS_H

#include <orrery/lww.h>

/* Entries of a vector. It is far below MARKS_MAX, because members that are cut off add entries
 * without knowing of each other. */
#define ORR_LWW_WRITERS_MAX 2048

size_t orr_lww_writer_count(const OrrLww *lww);
/* False if a write of this member would add an entry beyond the limit. The host refuses the
 * writes of clients then. */
bool orr_lww_may_write(const OrrLww *lww);

#endif
