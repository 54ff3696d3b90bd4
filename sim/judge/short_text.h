/* short_text.h - values and replies in a short form that can be compared and printed. */
#ifndef SIM_SHORT_TEXT_H
#define SIM_SHORT_TEXT_H

#include <glib.h>
#include <orrery/types.h>

#define SIM_TEXT_HEAD 32u

/* A byte string of any size. All zeros is the empty string. */
typedef struct SimText {
    uint64_t size;
    uint64_t sum;             /* a checksum of all bytes */
    char head[SIM_TEXT_HEAD]; /* the first bytes, and a NUL */
} SimText;

SimText sim_text_of(OrrBytes bytes);
SimText sim_text_of_number(int64_t number);
void sim_text_append(SimText *text, OrrBytes bytes);
/* False if the text is not an integer in its shortest form. */
bool sim_text_number(const SimText *text, int64_t *number);
/* A total order; 0 for equal texts. */
int sim_text_compare(const SimText *a, const SimText *b);
/* Appends the text to `out`, after a blank unless `out` is empty. */
void sim_text_print(const SimText *text, GString *out);

/* Appends the scalars of a reply to an array of SimText. A null is `nil`, an empty container
 * is `empty`, and an error is its first word. */
void sim_texts_read(OrrBytes reply, GArray *answer);
void sim_texts_print(const GArray *answer, GString *out);

#endif
