/* log_trailer.h - bytes of the caller that a snapshot carries in its last entry. Recovery does
 * not apply them, and earlier releases skip them. */
#ifndef ORR_DATA_LOG_TRAILER_H
#define ORR_DATA_LOG_TRAILER_H

#include <orrery/log.h>

typedef void (*OrrLogTrailerSink)(void *context, OrrBytes trailer);

/* Adds bytes to the trailer of the snapshot that is being written. */
void orr_log_add_trailer(OrrLog *log, OrrBytes bytes);
/* The loader passes the trailer to `sink`, with the context of its other sink, before it reads
 * the logs. */
void orr_log_loader_on_trailer(OrrLogLoader *loader, OrrLogTrailerSink sink);
/* True if the beginning of the present generation is synced, and so is the log before it. */
bool orr_log_has_synced_start(const OrrLog *log);

#endif
