/* notes.h - the texts of the notes in a node's trace that the simulator acts on. */
#ifndef ORR_NODE_NOTES_H
#define ORR_NODE_NOTES_H

/* A forgotten member of lww begins to serve again. */
#define ORR_NOTE_MEMBER_AGAIN "is a member again"
/* A node takes a slot of a dead shard. The note goes on with the number of the slot. */
#define ORR_NOTE_TAKES_SLOT "takes slot "
#define ORR_NOTE_GIVES_UP_FILES "gives up its files raft.*: "
/* A source closes a slot whose target is dead. The note goes on in the same way. */
#define ORR_NOTE_CLOSES_SLOT "closes slot "
/* A node stops although it could not hand over all its writes. */
#define ORR_NOTE_STOPS_UNCONFIRMED                                                             \
    "stops with writes that its successor may lack; start it again before any CLUSTER FORGET " \
    "of it"

#endif
