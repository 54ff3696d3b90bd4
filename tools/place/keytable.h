/* keytable.h - keys that come as a table with a heading (`key,requests`), or as a JSON list. */
#ifndef SIM_BALANCE_KEYTABLE_H
#define SIM_BALANCE_KEYTABLE_H

#include "cli/sheet.h"

typedef void (*SimKeyFunc)(void *user, const char *key, uint32_t requests);

/* True if the text begins like such a table or list. */
bool sim_keytable_is(const SimSheet *sheet);
/* Calls `take` for each key; `requests` is 1 without such a column. False: the error is set. */
bool sim_keytable_read(const SimSheet *sheet, SimKeyFunc take, void *user);

#endif
