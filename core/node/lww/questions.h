/* questions.h - the keys that a member names when it asks its mates for a read level. */
#ifndef ORR_NODE_LWW_QUESTIONS_H
#define ORR_NODE_LWW_QUESTIONS_H

#include "node/lww/client_lww.h"

typedef struct OrrQuestion {
    GByteArray *body;  /* If it is empty, the mates send only their tokens. */
    bool one_field;    /* A field follows each key. */
    bool needs_tokens; /* One of the reads names no key. */
} OrrQuestion;

/* Returns the question for a read, or for all reads in the queue of EXEC. The caller frees its
 * body. */
OrrQuestion orr_question_of_reads(const OrrCommandContext *context);
/* True if the body of a question, which may be NULL, names the key. */
bool orr_question_names(const GByteArray *body, bool one_field, OrrBytes key);

#endif
