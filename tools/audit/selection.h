/* selection.h - the keys that a command works on: all, or those of a pattern, a namespace or a
 * hash tag, in all slots or in some. */
#ifndef SIM_AUDIT_SELECTION_H
#define SIM_AUDIT_SELECTION_H

#include <orrery/slots.h>

#include "cli/option.h"

/* Rows for the option table of a command. */
#define SIM_SELECTION_OPTIONS                                                                  \
    {"match", 'm', "PATTERN", "Only keys that match a pattern, as in SCAN"},                   \
        {"namespace", 0, "NAME", "Only the hash NAME, and keys that begin with NAME:"},        \
        {"db", 0, "N", "Only keys in this database; by default all databases"},                \
        {"tag", 0, "TAG", "Only keys with the hash tag {TAG}"},                                \
        {"slots", 0, "RANGES", "Only keys in these slots, such as 0-99,500"}

typedef struct SimSelection {
    GPtrArray *patterns; /* texts for MATCH; no key matches two of them */
    char *tag;           /* or NULL */
    char *text;          /* for people: "keys that match a*" */
    int64_t database;    /* -1: all */
    bool all;
    bool slots[ORR_SLOT_COUNT];
} SimSelection;

SimSelection *sim_selection_new(const SimOptions *options, GError **error);
void sim_selection_free(SimSelection *selection);
/* True if a key that matches one of the patterns is selected. */
bool sim_selection_has(const SimSelection *selection, uint16_t slot, OrrBytes key);

#endif
