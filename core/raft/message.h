/* message.h - the messages between Raft members. Private.
 *
 * All types have the same head, in little endian. Only APPEND and SNAPSHOT have a payload.
 *
 *     format u8 | type u8 | flags u16 | crc32c u32 | to 20 bytes | from 20 bytes |
 *     address of the sender 20 bytes, or zeros |
 *     to_disk | from_disk | log_id | term | round | index | log_term | commit   (u64 each) |
 *     offset u32 | size u32 | payload
 *
 * The checksum covers the bytes after it. It starts from the first four bytes of the frame,
 * read as a u32. A member refuses formats, types and flags that it does not know. So a later
 * release keeps these bytes, and sends new ones only after the application has said that all
 * members know them.
 *
 *     type            round            index, log_term      commit
 *     PRE_VOTE        a nonce          the last entry
 *     VOTE                             the last entry
 *     APPEND          leader's round   the previous entry   the sender's commit index
 *     APPEND_REPLY    last accepted    stored up to here    the follower's commit index
 *       if DENIED     the denied one   may match up to here
 *     SNAPSHOT        leader's round   of the snapshot      the snapshot's checksum
 *     SNAPSHOT_REPLY  the same         the same             the same
 *     READ            a nonce
 *     READ_REPLY      the same                              the read index
 *     FETCH                            of a partial         the follower's commit index
 *                                      snapshot; log_term
 *                                      is its checksum
 *     FOUND           hash of disks    index: hash of ids
 *
 * A reply to a vote or to FOUND repeats the round. `offset` is the position of a piece in a
 * snapshot of `size` bytes; in SNAPSHOT_REPLY and FETCH it counts the bytes received.
 */
#ifndef ORR_RAFT_MESSAGE_H
#define ORR_RAFT_MESSAGE_H

#include <orrery/raft.h>

#define RAFT_MESSAGE_FORMAT 1u
#define RAFT_MESSAGE_HEAD 140u              /* bytes */
#define RAFT_NUMBER_MAX (UINT64_C(1) << 62) /* of terms, indexes and rounds in a message */

typedef enum RaftMessageType {
    RAFT_PRE_VOTE = 1,
    RAFT_PRE_VOTE_REPLY = 2,
    RAFT_VOTE = 3, /* RequestVote */
    RAFT_VOTE_REPLY = 4,
    RAFT_APPEND = 5, /* AppendEntries */
    RAFT_APPEND_REPLY = 6,
    RAFT_SNAPSHOT = 7, /* InstallSnapshot */
    RAFT_SNAPSHOT_REPLY = 8,
    RAFT_TIMEOUT_NOW = 9,
    RAFT_READ = 10,
    RAFT_READ_REPLY = 11,
    RAFT_FETCH = 12,
    RAFT_FOUND = 13,
    RAFT_FOUND_REPLY = 14,
} RaftMessageType;

#define RAFT_DENIED 1u   /* replies */
#define RAFT_FORCED 2u   /* VOTE: the leader has asked for this election */
#define RAFT_QUIET 4u    /* APPEND: only news of a commit, which needs no reply */
#define RAFT_RELAYED 8u  /* APPEND, SNAPSHOT: the answer to FETCH, which is all committed */
#define RAFT_BLOCKED 16u /* replies to the leader: see OrrRaftProgress */
#define RAFT_SLOW 32u
#define RAFT_RESTORED 64u /* replies: see trust.h */
#define RAFT_FLAGS 127u

/* The other end of a message. */
typedef struct RaftContact {
    OrrId id;
    OrrAddress address;
    uint64_t disk; /* of a recipient; 0: any disk of that member */
} RaftContact;

typedef struct RaftMessage {
    RaftMessageType type;
    unsigned flags;
    RaftContact to;
    RaftContact from;
    uint64_t log_id;
    uint64_t term;
    uint64_t round;
    uint64_t index;
    uint64_t log_term;
    uint64_t commit;
    uint32_t offset;
    uint32_t size;
    OrrBytes payload;
    uint32_t payload_checksum; /* orr_crc32c(0, payload), or 0 if it is unknown */
} RaftMessage;

/* Writes RAFT_MESSAGE_HEAD bytes and the payload. */
void orr_raft_message_encode(const RaftMessage *message, uint8_t *frame);
/* Sets the checksum of a frame that has at least a head. */
void orr_raft_message_seal(uint8_t *frame, size_t size);
/* Returns NULL, or the fault of the frame. It leaves the recipient's address unchanged. */
const char *orr_raft_message_decode(OrrBytes frame, RaftMessage *message);

#endif
