/* answer.h - an answer of a server as a tree.
 *
 *     *2 $5 state :7  -->  ARRAY [ BULK "state", INTEGER 7 ]
 *
 * Maps of RESP3 and the flat lists that stand for them in RESP2 are read in the same way.
 */
#ifndef SIM_REMOTE_ANSWER_H
#define SIM_REMOTE_ANSWER_H

#include <glib.h>
#include <orrery/resp.h>

typedef struct SimAnswer SimAnswer;

struct SimAnswer {
    OrrItemType type;
    char *text; /* of simple strings, errors and bulk strings, with a NUL after it; or NULL */
    size_t size;
    int64_t integer;
    SimAnswer *items; /* `count` of them */
    size_t count;
};

/* Reads one whole answer. Free with sim_answer_free(). */
SimAnswer *sim_answer_read(OrrBytes bytes);
void sim_answer_free(SimAnswer *answer);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimAnswer, sim_answer_free)

static inline bool
sim_answer_is_error(const SimAnswer *answer)
{
    return answer->type == ORR_ITEM_ERROR;
}

/* The value of `name` in a map or a flat list of names and values; or NULL. */
const SimAnswer *sim_answer_field(const SimAnswer *answer, const char *name);
/* Its text; "" if there is none. */
const char *sim_answer_text(const SimAnswer *answer, const char *name);

/* The following functions accept an answer of any shape, and never return NULL for a part that
 * is missing: this answer stands for it, with no text, no items and the integer 0. */
extern const SimAnswer sim_answer_none;
const SimAnswer *sim_answer_at(const SimAnswer *answer,
                               size_t index); /* `answer` may be NULL */
const SimAnswer *sim_answer_get(const SimAnswer *answer, const char *name);
const char *sim_answer_string(const SimAnswer *answer);
OrrBytes sim_answer_bytes(const SimAnswer *answer);

/* True for an error whose first word is `code`. */
bool sim_answer_has_code(const SimAnswer *answer, const char *code);
/* The text of a cursor of SCAN; NULL at the end, or if it is no cursor. */
const char *sim_answer_cursor(const SimAnswer *answer);

/* The value of a field of INFO, owned by the caller; or NULL. */
char *sim_answer_info(const SimAnswer *info, const char *name);
/* The same as a number; 0 if there is none. */
uint64_t sim_answer_info_number(const SimAnswer *info, const char *name);
/* Adds the databases that INFO lists to a sorted set of uint32_t. */
void sim_answer_databases(const SimAnswer *info, GArray *databases);
void sim_databases_add(GArray *databases, uint32_t database);

/* This part of maxmemory stays free for clients' writes and for buffers. */
#define SIM_HEADROOM_PERCENT 10u

typedef struct SimMemory {
    bool limited;        /* the server has maxmemory */
    bool evicts;         /* it deletes keys at that limit */
    bool overfull;       /* it does not, and is above the limit */
    uint64_t room_bytes; /* up to the headroom; 0 without a limit */
    uint64_t free_bytes; /* up to the limit itself */
    uint64_t data_bytes; /* in use, without buffers and what an empty server needs */
} SimMemory;

SimMemory sim_answer_memory(const SimAnswer *info);

#endif
