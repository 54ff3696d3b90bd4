/* log.h - the files of a node as bytes: logs and snapshots of the data, and small state.
 *
 * Each file consists of a header and a sequence of entries:
 *
 *     header: magic u64 | format u16 | kind u8 | flags u8 | generation u32 | sequence u64 |
 *             node id 20 bytes | crc32c u32
 *     entry:  size u32 | crc32c u32 | sequence u64 | type u8 | payload
 *
 * All integers are little endian. `size` counts sequence, type and payload, and the checksum
 * covers the same bytes. The sequence grows by one with each entry and continues in the next
 * generation of a log. The header contains the first sequence of the file, so a missing file
 * is detected.
 *
 * A power cut can destroy everything that was not synced, at the end of a file or in its
 * middle, because blocks reach the disk in any order and the size of a file may be updated
 * before its content. Therefore the log regularly contains a mark: all entries up to this
 * number were on disk. Recovery cuts the file at the first damaged entry after the last mark
 * and reports the size of the lost part. A damaged entry before the last mark is a real fault:
 * recovery fails and reports file and position. In files without marks (of earlier releases,
 * or with `appendfsync: no`), a block of zeros among the writes of the last minute counts as
 * the result of a power cut.
 *
 * Data files: generation g consists of a snapshot and a log. The snapshot contains all data as
 * records and is written while other writes continue. Rotation begins log g+1, writes snapshot
 * g+1 in pieces, and removes older files when the snapshot is complete on disk. Recovery
 * ignores an incomplete snapshot. It reads the newest complete snapshot and then all logs from
 * that generation on. Because records have versions, the result is the state at the end of the
 * log.
 *
 * With compression, the records of one flush share an entry. Headers, metas, marks and
 * checksums stay as they are, so all of the above holds. A file may mix entries of all methods.
 *
 * The functions do no I/O: recovery computes the state from bytes, and writing produces STORE
 * effects. Threads: one at a time.
 */
#ifndef ORRERY_LOG_H
#define ORRERY_LOG_H

#include <orrery/codec.h>
#include <orrery/effects.h>
#include <orrery/event.h>
#include <orrery/keyspace.h>
#include <orrery/record.h>
#include <orrery/settings.h>

ORR_BEGIN_DECLS

#define ORR_LOG_META_MAX (32u << 10)
#define ORR_LOG_META_FIRST_MAX 1024u /* the first release refuses files with a longer one */

/* Describes the records that follow it in the log. The log stores these bytes without
 * interpreting them; the node uses an encoded OrrLineage. Each generation and each snapshot
 * begins with one. */
typedef struct OrrLogMeta {
    size_t size; /* at most ORR_LOG_META_MAX */
    uint8_t bytes[ORR_LOG_META_MAX];
} OrrLogMeta;

typedef struct OrrLog OrrLog;

typedef struct OrrLogRecovery {
    OrrVersion version; /* of the last record */
    OrrLogMeta meta;    /* the last one; size 0: none */
    uint64_t records;   /* read from the log */
    uint64_t snapshot_records;
    uint64_t torn_size;           /* bytes that were cut off after a power cut */
    uint32_t generation;          /* the newest of all data files; 0: there are none */
    uint32_t oldest_generation;   /* the oldest of all data files */
    uint32_t snapshot_generation; /* 0: no snapshot was complete */
    uint32_t last_generation;     /* of the newest log that was used; 0: none */
    /* Files from this generation on belong to an incomplete full copy and were ignored. 0:
     * none. */
    uint32_t ignored_from;
    uint64_t sequence; /* of the last entry of the log */
    char refused[160]; /* with ORR_MALFORMED: the file, the position and the reason */
} OrrLogRecovery;

/* Functions that recovery calls while it reads, in the order of the log: first with the meta
 * of the snapshot, then with each meta and each encoded record of the logs from its generation
 * on. They do not get the records of the snapshot. Either may be NULL. */
typedef struct OrrLogRecoverySink {
    void *context;
    void (*meta)(void *context, OrrBytes meta);
    void (*records)(void *context, OrrBytes encoded_records);
} OrrLogRecoverySink;

/* Selects the files to read. */
typedef struct OrrLogOwner {
    /* Files of another node are refused. None: files of any node are read. */
    OrrId node;
    /* files of earlier generations are ignored, because their data was given up; 0: read all */
    uint32_t from;
} OrrLogOwner;

/* Reads the LOG and SNAPSHOT files in `files` into an empty keyspace and ignores other files.
 * `sink` may be NULL. Compressed files need a loader with codecs. A million records take well
 * under two seconds.
 *
 * ORR_OK         success; the end of the log may have been lost in a power cut (`torn_size`)
 * ORR_MALFORMED  a file is damaged; the keyspace is incomplete and must not be served
 */
ORR_API ORR_MUST_USE OrrStatus orr_log_recover(const OrrFile *files, size_t file_count,
                                               const OrrLogOwner *owner,
                                               OrrHashSlotBy hash_slot_by,
                                               OrrKeyspace *keyspace,
                                               const OrrLogRecoverySink *sink,
                                               OrrLogRecovery *recovery);

/* The same in steps, for hosts that have other work to do meanwhile. The content of the files
 * must stay valid until the loader is freed; the array `files` need not. */
typedef struct OrrLogLoader OrrLogLoader;

ORR_API OrrLogLoader *orr_log_loader_new(const OrrFile *files, size_t file_count,
                                         const OrrLogOwner *owner, OrrHashSlotBy hash_slot_by,
                                         OrrKeyspace *keyspace, const OrrLogRecoverySink *sink);
ORR_API void orr_log_loader_free(OrrLogLoader *loader);
/* Call it before the first step; the table is copied. A file that needs a missing codec is
 * refused with ORR_MALFORMED. */
ORR_API void orr_log_loader_set_codecs(OrrLogLoader *loader, const OrrCodecs *codecs);
/* Reads about `budget` more bytes. Returns ORR_AGAIN if there is more to read; otherwise
 * ORR_OK or ORR_MALFORMED as above. */
ORR_API ORR_MUST_USE OrrStatus orr_log_loader_step(OrrLogLoader *loader, size_t budget);
/* The records from here on go into another keyspace. `set_slot` replaces
 * orr_record_set_slot() unless it is NULL. The sink's `meta` may call this function. */
ORR_API void orr_log_loader_redirect(OrrLogLoader *loader, OrrKeyspace *keyspace,
                                     void (*set_slot)(OrrRecord *record));
/* For a planted bug (plant.h): treats damage in the middle of the unsynced part as a real
 * fault. */
ORR_API void orr_log_loader_refuse_holes(OrrLogLoader *loader);
/* The part of all bytes that was read, in thousandths. */
ORR_API uint32_t orr_log_loader_milli(const OrrLogLoader *loader);
/* The result so far. It belongs to the loader. */
ORR_API const OrrLogRecovery *orr_log_loader_result(const OrrLogLoader *loader);

/* Creates the writer of a node's data files. It begins a new generation of the log after those
 * in `recovery` (NULL: there are no files) and never appends to an older file. The caller
 * frees it. */
ORR_API OrrLog *orr_log_new(const OrrId *node, const OrrLogRecovery *recovery,
                            const OrrLogMeta *meta);
ORR_API void orr_log_free(OrrLog *log);

/* Compresses the records from here on, in the log and in snapshots. `codec` must stay valid as
 * long as it is set. It is NULL exactly for ORR_COMPRESSION_NO, which a new log begins with. */
ORR_API void orr_log_set_compression(OrrLog *log, OrrCompression method, const OrrCodec *codec);

/* Totals of the records that were written with compression, in logs and snapshots. */
typedef struct OrrLogCompression {
    uint64_t input_size;  /* bytes that they would have taken without it */
    uint64_t output_size; /* bytes that they took */
} OrrLogCompression;

/* `log` may be NULL. */
ORR_API OrrLogCompression orr_log_compression(const OrrLog *log);

/* Adds a record to the next flush. Returns the encoded record, valid until the next call. */
ORR_API OrrBytes orr_log_record(OrrLog *log, const OrrRecord *record);
/* The same for an encoded record. */
ORR_API void orr_log_encoded(OrrLog *log, OrrBytes record);
/* Adds a new meta for the records that follow. */
ORR_API void orr_log_meta(OrrLog *log, const OrrLogMeta *meta);
/* Bytes that wait for a flush. In this function and orr_log_size(), `log` may be NULL for a
 * log that does not exist yet. */
ORR_API size_t orr_log_pending(const OrrLog *log);
/* True if bytes were flushed without `sync` after the host's last flush with `sync`. */
ORR_API bool orr_log_dirty(const OrrLog *log);
/* Bytes of the present generation of the log, with those that wait, before compression. */
ORR_API size_t orr_log_size(const OrrLog *log);
/* The same after compression. `log` may be NULL. */
ORR_API size_t orr_log_file_size(const OrrLog *log);
ORR_API uint32_t orr_log_generation(const OrrLog *log);

/* Appends a STORE effect for everything that waits. With `sync` and nothing waiting, the
 * effect has no bytes and only syncs. If necessary, the flush also writes a mark with the last
 * entry known to be on disk. If the last flush wrote only that mark and nothing waits, this one
 * syncs the mark. Returns false if there was nothing to do. */
ORR_API bool orr_log_flush(OrrLog *log, uint64_t op, bool sync, OrrEffects *out);

/* Call it when the flush `op` is stored, if it had `sync`. */
ORR_API void orr_log_synced(OrrLog *log, uint64_t op);

/* Begins the next generation: flushes what waits to the old log (synced, as `op`), begins the
 * new log with `meta`, and starts a snapshot. Returns ORR_OK, or ORR_REFUSED if a snapshot is
 * already being written. */
ORR_API OrrStatus orr_log_rotate(OrrLog *log, const OrrLogMeta *meta, uint64_t op,
                                 OrrEffects *out);
/* Call it when the `op` of the last rotation is stored. The new log then contains a mark that
 * the old one is complete, so recovery detects missing entries there as damage. Without this
 * mark, entries missing at the end of the old log count as never stored, and the new log is
 * valid only with its own snapshot. Therefore, if a write to the old log has failed, nothing
 * in the new log may be acknowledged. */
ORR_API void orr_log_rotated(OrrLog *log);
/* True while a snapshot is being written or waits for its STORED event. */
ORR_API bool orr_log_snapshotting(const OrrLog *log);
/* Writes about `budget` more records of the snapshot, or about 256 KiB, as a STORE effect with
 * op 0. The last part is synced and has the op `end_op`; then the function returns true. */
ORR_API bool orr_log_step(OrrLog *log, OrrKeyspace *keyspace, size_t budget, uint64_t end_op,
                          OrrEffects *out);
/* Call it with the result of `end_op`. If the snapshot is on disk, older files are removed.
 * Otherwise the snapshot is removed, older files stay, and the next rotation tries again. */
ORR_API void orr_log_stored(OrrLog *log, uint64_t op, OrrStatus status, OrrEffects *out);
/* Replaces all data after a full copy. It begins a generation that is valid only when its
 * first snapshot is complete; until then recovery returns the previous data. */
ORR_API void orr_log_restart(OrrLog *log, const OrrLogMeta *meta, OrrEffects *out);

/* State: the latest value of each tag. */

/* For STATE and CONFIG files: ids, epochs, votes, knowledge of other nodes. Each value is a
 * byte string with a tag, and the latest value of each tag is valid. The values of one flush
 * are stored together or not at all. Recovery reads all generations in order, so an incomplete
 * new generation loses nothing while the older one exists. */
typedef struct OrrStateLog OrrStateLog;

#define ORR_STATE_TAGS 63u /* tags are 0 to 62 */
/* One more tag. Releases before 0.4.0 refuse a file in which it was ever set. */
#define ORR_STATE_TAG_STRICT 64u
#define ORR_STATE_PAYLOAD_MAX (1u << 20) /* bytes of one value */

/* Creates an empty state; the caller frees it. `kind` is ORR_FILE_STATE or ORR_FILE_CONFIG. */
ORR_API OrrStateLog *orr_state_new(OrrFileKind kind);
ORR_API void orr_state_free(OrrStateLog *state);
/* True if a value was set that no flush has covered yet. */
ORR_API bool orr_state_pending(const OrrStateLog *state);
/* Reads the files of its kind and ignores others. If they are refused, the reason is in
 * `where`, which must have room for 160 bytes.
 *
 * ORR_OK         `*torn_size` bytes were cut off after a power cut
 * ORR_MALFORMED  a file is damaged; the values before the damage are available. The next flush
 *                begins a new file and removes the damaged ones when it is stored
 */
ORR_API ORR_MUST_USE OrrStatus orr_state_recover(OrrStateLog *state, const OrrFile *files,
                                                 size_t file_count, uint64_t *torn_size,
                                                 char *where);
/* Gets the latest value of `tag`, valid until the next call. Returns ORR_OK or
 * ORR_NOT_FOUND. */
ORR_API OrrStatus orr_state_get(const OrrStateLog *state, uint8_t tag, OrrBytes *payload);
/* Sets a value and adds it to the next flush, unless it is equal to the present one. Returns
 * ORR_OK, or ORR_INVALID if tag or size are out of range. */
ORR_API OrrStatus orr_state_set(OrrStateLog *state, uint8_t tag, OrrBytes payload);
/* Frees the memory of a large value that is stored and not needed any more. The files contain
 * it only until the next generation begins, so the caller must set this value again whenever
 * it sets another. */
ORR_API void orr_state_release(OrrStateLog *state, uint8_t tag);
/* Appends a synced STORE effect for everything that waits, including what orr_state_write()
 * has written. Several flushes may be in progress. After recovery, and when the file is many
 * times as large as its values, a flush begins a new generation with all values; older files
 * are removed when `op` is stored. Returns false if nothing waits; then `op` is not used. */
ORR_API bool orr_state_flush(OrrStateLog *state, uint64_t op, OrrEffects *out);
/* Writes changed values without a sync and without a STORED event. They survive the end of the
 * process, but perhaps not a power cut before the next flush. Returns false if a new
 * generation is due, which only a flush can begin. */
ORR_API bool orr_state_write(OrrStateLog *state, OrrEffects *out);
/* Call it with the result of each flush. After ORR_IO the next flush writes all values to a
 * new generation. */
ORR_API void orr_state_stored(OrrStateLog *state, uint64_t op, OrrStatus status,
                              OrrEffects *out);

ORR_END_DECLS

#endif
