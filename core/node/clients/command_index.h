/* command_index.h - finds the row of a command by its name. commands/command.c makes the index
 * of all rows, and the node hands it down to its clients. */
#ifndef ORR_NODE_COMMAND_INDEX_H
#define ORR_NODE_COMMAND_INDEX_H

#include "node/clients/command_row.h"

typedef struct OrrCommandIndex OrrCommandIndex;

/* Copies the rows of `count` arrays. The copies have a number and know their parent. */
OrrCommandIndex *orr_command_index_new(const OrrCommand *const *arrays, size_t count);
/* The row called `text`, in any case, or NULL. O(1). */
const OrrCommand *orr_command_index_find(const OrrCommandIndex *index, OrrBytes text);
/* The subcommand of a row, or NULL. */
const OrrCommand *orr_command_find_sub(const OrrCommand *command, OrrBytes text);
/* The row that a call means, subcommands included; NULL: there is none. The row of the first
 * word stands for a call that lacks the second. */
const OrrCommand *orr_command_index_resolve(const OrrCommandIndex *index, const OrrBytes *args,
                                            size_t arg_count);
/* Commands have the numbers below `count`, in order of their names. Subcommands follow, up to
 * `total`. A number without a row gives NULL. */
size_t orr_command_index_count(const OrrCommandIndex *index);
size_t orr_command_index_total(const OrrCommandIndex *index);
const OrrCommand *orr_command_index_row(const OrrCommandIndex *index, size_t id);

/* "ERR unknown command 'x', with args beginning with: ..." (or subcommand; or that it is known
 * and not supported here), as Redis 7.0 words it. */
void orr_command_index_reply_unknown(const OrrCommandIndex *index, OrrReply *reply,
                                     const OrrBytes *args, size_t arg_count);
/* True if Redis has a command of this name that this node does not: lists, scripts, ... *what
 * says what it is for. */
bool orr_command_is_absent(OrrBytes name, const char **what);

#endif
