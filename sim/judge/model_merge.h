/* model_merge.h - the order of the writes in a window, for model_merge.c and model_deadline.c.
 *
 * Sets of writes are bits: bit i stands for ModelWindow.writes[i].
 */
#ifndef SIM_MODEL_MERGE_H
#define SIM_MODEL_MERGE_H

#include "model_state.h"

static inline uint64_t
bit(unsigned index)
{
    return index < MODEL_WINDOW_MAX ? UINT64_C(1) << index : 0;
}

static inline bool
has(uint64_t set, unsigned index)
{
    return (set & bit(index)) != 0;
}

static inline bool
knew(const ModelWindow *window, unsigned later, unsigned earlier)
{
    return has(window->writes[later]->knew, earlier);
}

/* Stamps of one millisecond, and all stamps under wrong clocks, tell the model nothing. */
static inline bool
is_later(const ModelWindow *window, unsigned a, unsigned b)
{
    return knew(window, a, b) ||
           (window->trusts_clocks && !knew(window, b, a) &&
            window->writes[a]->stamp.wall_ms > window->writes[b]->stamp.wall_ms);
}

static inline bool
names(const ModelWrite *write, const ModelText *name)
{
    for (uint32_t i = 0; i < write->effect.name_count; i++) {
        if (sim_model_same_text(&write->effect.names[i], name)) {
            return true;
        }
    }
    return false;
}

static inline bool
is_whole(const ModelWrite *write)
{
    return write->effect.act == MODEL_REPLACES || write->effect.act == MODEL_DELETES;
}

static inline bool
replaces(const ModelWrite *write, const ModelText *field)
{
    return is_whole(write) || (field != NULL && names(write, field) &&
                               (write->effect.act == MODEL_PUTS_FIELDS ||
                                write->effect.act == MODEL_DELETES_FIELDS));
}

/* ---- model_deadline.c. `field` is NULL for the deadline of the key. */

int64_t sim_model_may_expire_at(const ModelWindow *window, unsigned index,
                                const ModelText *field);
bool sim_model_must_expire(const ModelWindow *window, unsigned index, const ModelText *field);
bool sim_model_has_passed_deadline(const ModelWindow *window, const ModelText *field);
bool sim_model_explains_deadline(const ModelWindow *window, const ModelText *field);

#endif
