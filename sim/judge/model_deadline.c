/* model_deadline.c - the rules of docs/lww.md for expiry: which writes may a deadline have
 * taken, and which deadline may a member show? */
#include "model_merge.h"

static bool
has_level(const ModelData *data, const ModelText *field)
{
    return field == NULL ? data->type != MODEL_NONE : sim_model_item(data, field) != NULL;
}

static int64_t
deadline_in(const ModelData *data, const ModelText *field)
{
    const ModelItem *item = field != NULL ? sim_model_item(data, field) : NULL;

    return field == NULL ? data->deadline_ms : item != NULL ? item->deadline_ms : 0;
}

static bool
only_sets_deadline(const ModelWrite *write, const ModelText *field)
{
    return field == NULL ? write->effect.act == MODEL_EXPIRES
                         : write->effect.act == MODEL_EXPIRES_FIELDS && names(write, field);
}

static bool
sets_deadline(const ModelWrite *write, const ModelText *field)
{
    return only_sets_deadline(write, field) || replaces(write, field);
}

/* Rule 3: the member has a renewal, and nothing ended the old life in ignorance of it. */
static bool
is_renewed_by(const ModelWindow *window, unsigned carrier, unsigned renewal,
              int64_t deadline_ms, const ModelText *field)
{
    const ModelWrite *write = window->writes[renewal];
    int64_t next_ms = deadline_in(&write->after, field);

    if (!has(window->known, renewal) || !only_sets_deadline(write, field) ||
        !knew(window, renewal, carrier) || (next_ms != 0 && next_ms <= window->peak_ms) ||
        write->stamp.wall_ms + window->slack_ms >= deadline_ms) {
        return false;
    }
    for (unsigned i = 0; i < window->count; i++) {
        const ModelWrite *other = window->writes[i];

        if (i > carrier && replaces(other, field)) {
            return false; /* a new life ends the old one, by the deadline that a member has */
        }
        if (i != renewal && !knew(window, renewal, i) && !knew(window, i, renewal) &&
            (other->clock_ms + window->slack_ms >= deadline_ms || replaces(other, field))) {
            return false;
        }
    }
    return true;
}

static bool
is_renewed(const ModelWindow *window, unsigned carrier, int64_t deadline_ms,
           const ModelText *field)
{
    for (unsigned i = 0; i < window->count && window->trusts_clocks && !window->is_cache; i++) {
        if (is_renewed_by(window, carrier, i, deadline_ms, field)) {
            return true;
        }
    }
    return false;
}

/* Rule 3: the member lacks this write, or one that lacked it wrote after the deadline. */
static bool
may_be_missed(const ModelWindow *window, unsigned index, int64_t deadline_ms)
{
    for (unsigned i = 1; i < window->count; i++) {
        if (i != index && !knew(window, index, i) && !knew(window, i, index) &&
            window->writes[i]->clock_ms + window->slack_ms >= deadline_ms) {
            return true;
        }
    }
    return !has(window->known, index);
}

/* A member behind a cut may have a write only through a later one of a third member. */
static bool
has_heard_of(const ModelWindow *window, unsigned index, unsigned earlier)
{
    for (unsigned i = earlier + 1; i < index; i++) {
        if (knew(window, index, i) && knew(window, i, earlier)) {
            return true;
        }
    }
    return knew(window, index, earlier);
}

/* True if this delete did not know of some write before `index`, whose data has survived it. */
static bool
has_missed_data(const ModelWindow *window, unsigned delete, unsigned index)
{
    for (unsigned i = 1; i < index && window->writes[delete]->effect.act == MODEL_DELETES;
         i++) {
        if (i != delete && !knew(window, delete, i) && !knew(window, i, delete) &&
            has_heard_of(window, index, i) && window->writes[i]->after.type != MODEL_NONE) {
            return true;
        }
    }
    return false;
}

/* True if the write knew that the life with the deadline of `carrier` had ended. */
static bool
is_of_later_life(const ModelWindow *window, unsigned index, unsigned carrier,
                 const ModelText *field)
{
    bool has_ended = false;

    for (unsigned i = 1; i <= index; i++) {
        const ModelWrite *write = window->writes[i];
        bool is_first = !has_level(&write->before, field) && write->key->evicted_ns < 0 &&
                        (field == NULL || names(write, field));

        bool is_seen =
            i == index ||
            (knew(window, index, i) &&
             (field != NULL || write->host == window->writes[index]->host ||
              !may_be_missed(window, i, deadline_in(&window->writes[carrier]->after, NULL))));

        has_ended |=
            knew(window, i, carrier) && is_seen && (replaces(write, field) || is_first);
        /* Rule 5: data that survives a delete gets its deadline back from its writer. */
        if (i != carrier && replaces(write, field) &&
            ((!knew(window, i, carrier) && !knew(window, carrier, i)) ||
             has_missed_data(window, i, index)) &&
            i < index && has_level(&window->writes[index]->before, field)) {
            return false;
        }
    }
    return has_ended;
}

/* The deadline of the hash whose last field was deleted before the base, or 0. Members keep it
 * until the next life begins. */
static int64_t
deadline_of_emptied(const ModelWindow *window)
{
    const ModelKey *key = window->sight->key;

    for (guint i = key->base; window->writes[0]->after.type == MODEL_NONE && i-- > 0;) {
        const ModelData *after = &model_write_at(key->writes, i)->after;

        if (after->type != MODEL_NONE) {
            return after->type == MODEL_HASH ? after->deadline_ms : 0;
        }
    }
    return 0;
}

/* Rule 3: a member that lacked the start of the new life wrote after the old deadline. */
static bool
may_end_with_emptied(const ModelWindow *window, unsigned index, int64_t deadline_ms)
{
    if (deadline_ms == 0 || window->writes[index]->clock_ms >= deadline_ms + window->slack_ms) {
        return false;
    }
    for (unsigned i = 2; i < window->count; i++) {
        if (!knew(window, i, 1) &&
            window->writes[i]->clock_ms + window->slack_ms >= deadline_ms) {
            return true;
        }
    }
    return false;
}

/* Rule 2. Returns the first deadline that may have taken this write, or INT64_MAX. */
int64_t
sim_model_may_expire_at(const ModelWindow *window, unsigned index, const ModelText *field)
{
    int64_t emptied_ms = field == NULL ? deadline_of_emptied(window) : 0;
    int64_t first_ms = may_end_with_emptied(window, index, emptied_ms) ? emptied_ms : INT64_MAX;

    for (unsigned i = 0; i < window->count; i++) {
        int64_t deadline_ms = deadline_in(&window->writes[i]->after, field);

        if (deadline_ms == 0 || deadline_ms > window->peak_ms) {
            continue;
        }
        if (!window->trusts_clocks ||
            (!is_of_later_life(window, index, i, field) &&
             (index == 0 || window->writes[index]->clock_ms < deadline_ms + window->slack_ms) &&
             !is_renewed(window, i, deadline_ms, field))) {
            first_ms = MIN(first_ms, deadline_ms);
        }
    }
    return first_ms;
}

/* Rule 2: a member that lacked this deadline has written after it. A member with a slower clock
 * may have both, and still shows that write as part of the old life. */
static bool
has_write_beyond(const ModelWindow *window, int64_t deadline_ms, const ModelText *field)
{
    unsigned first = 0;

    while (deadline_in(&window->writes[first]->after, field) != deadline_ms) {
        first++;
    }
    for (unsigned i = 1; i < window->count; i++) {
        if (i != first && !knew(window, i, first) && !knew(window, first, i) &&
            window->writes[i]->stamp.wall_ms >= deadline_ms) {
            return true;
        }
    }
    return false;
}

/* True if every other write came before the one that has this deadline, or knew all of these
 * and did not change it in time. */
static bool
is_undisputed(const ModelWindow *window, unsigned carrier, int64_t deadline_ms,
              const ModelText *field)
{
    uint64_t seen = window->writes[carrier]->knew | bit(carrier);

    for (unsigned i = 0; i < window->count; i++) {
        const ModelWrite *other = window->writes[i];
        bool is_timely = other->clock_ms < deadline_ms + window->slack_ms;

        if (!has(window->known, i) && deadline_in(&other->after, field) == deadline_ms) {
            return false; /* a field can arrive before the deadline of its hash */
        }
        /* A comparison may have fetched the end of the expiry, and not yet that of the fields.
         */
        if (field == NULL && !has(window->known, i) && other->clock_ms >= deadline_ms &&
            window->visible->type == MODEL_HASH) {
            return false;
        }
        /* The end of a hash names only the fields that its member has. Those that were deleted
         * before stay until that delete arrives. */
        if (field == NULL && !has(window->known, i) && other->effect.act == MODEL_DELETES &&
            knew(window, carrier, i) && window->visible->type == MODEL_HASH) {
            return false;
        }
        if (i != carrier && !knew(window, carrier, i) &&
            ((seen & ~other->knew) != 0 || (is_timely && sets_deadline(other, field)))) {
            return false;
        }
    }
    return !has_write_beyond(window, deadline_ms, field);
}

/* Rule 5: data that survives a delete gets its deadline back by an answer of its writer. That
 * is no write of a client, so the model cannot tell who has received it. */
static bool
may_lack_restored_deadline(const ModelWindow *window, unsigned index, unsigned carrier)
{
    if (window->is_settled || sets_deadline(window->writes[carrier], NULL)) {
        return false;
    }
    for (unsigned i = 1; i < carrier; i++) {
        if (i != index && replaces(window->writes[i], NULL) && knew(window, carrier, i) &&
            ((!knew(window, i, index) && !knew(window, index, i)) ||
             has_missed_data(window, i, carrier))) {
            return true;
        }
    }
    return false;
}

/* A hash that begins after an eviction may meet the old deadline at a member that has no old
 * field, and that member may drop it again. */
static bool
has_met_evicted_deadline(const ModelWindow *window, unsigned index, unsigned carrier)
{
    const ModelWrite *first = window->writes[index];
    const ModelData *met = &window->writes[carrier]->before;
    bool is_new = index > 0 && first->key->evicted_ns >= 0 &&
                  first->before.type == MODEL_NONE && first->after.type == MODEL_HASH &&
                  first->after.deadline_ms == 0 && met->count == first->after.count;

    for (unsigned i = index; i <= carrier; i++) {
        is_new &= !sets_deadline(window->writes[i], NULL);
    }
    return is_new;
}

/* Rule 4. */
bool
sim_model_must_expire(const ModelWindow *window, unsigned index, const ModelText *field)
{
    for (unsigned i = index; i < window->count && window->trusts_clocks; i++) {
        int64_t deadline_ms = deadline_in(&window->writes[i]->after, field);

        if (deadline_ms != 0 && deadline_ms + window->slack_ms < window->sight->now_ms &&
            has(window->known, i) && (i == index || knew(window, i, index)) &&
            is_undisputed(window, i, deadline_ms, field) &&
            (field != NULL || (!may_lack_restored_deadline(window, index, i) &&
                               !has_met_evicted_deadline(window, index, i)))) {
            return true;
        }
    }
    return false;
}

/* ---- the deadline that the member shows */

/* True if one life has lasted through all writes, so that rule 1 alone decides. */
static bool
is_one_life(const ModelWindow *window)
{
    bool has_deadline = false;

    for (unsigned i = 0; i < window->count; i++) {
        const ModelWrite *write = window->writes[i];
        ModelDraft rest;

        /* A member that has a deadline and none of its data yet begins a new life. */
        if (has_deadline && write->before.type == MODEL_NONE) {
            return false;
        }
        has_deadline |= write->after.deadline_ms != 0;
        sim_model_draft(&rest, &write->after);
        sim_model_expire(&rest.data, window->peak_ms);
        if (rest.data.count != write->after.count ||
            (i > 0 &&
             (write->effect.act == MODEL_DELETES || write->effect.act == MODEL_DELETES_FIELDS ||
              (write->effect.act == MODEL_REPLACES &&
               (write->after.type == MODEL_HASH || write->key->has_counted))))) {
            return false;
        }
    }
    return window->sight->key->evicted_ns < 0;
}

bool
sim_model_has_passed_deadline(const ModelWindow *window, const ModelText *field)
{
    for (unsigned i = 0; i < window->count; i++) {
        const ModelData *after = &window->writes[i]->after;

        if ((after->deadline_ms != 0 && after->deadline_ms <= window->peak_ms) ||
            (deadline_in(after, field) != 0 && deadline_in(after, field) <= window->peak_ms)) {
            return true;
        }
    }
    return false;
}

static bool
is_superseded(const ModelWindow *window, unsigned carrier, const ModelText *field,
              bool one_life)
{
    bool is_change = sets_deadline(window->writes[carrier], field);

    for (unsigned i = 1; i < window->count; i++) {
        if (i != carrier && has(window->known, i) && sets_deadline(window->writes[i], field) &&
            (one_life ? !is_change || is_later(window, i, carrier)
                      : knew(window, i, carrier) && window->is_settled && !window->has_races)) {
            return true;
        }
    }
    return false;
}

/* Rule 3: the member lacks the write that began this life, and still has the deadline of a hash
 * whose last field was deleted before the base. */
static bool
is_of_earlier_life(const ModelWindow *window, int64_t deadline_ms)
{
    bool lacks_start = false;

    for (unsigned i = 1; i < window->count; i++) {
        lacks_start |= !has(window->known, i) && window->writes[i]->before.type == MODEL_NONE;
    }
    return lacks_start && !window->is_settled && deadline_ms == deadline_of_emptied(window);
}

/* Rules 1 and 5. */
bool
sim_model_explains_deadline(const ModelWindow *window, const ModelText *field)
{
    int64_t found_ms = deadline_in(window->visible, field);
    bool one_life = is_one_life(window);

    if (found_ms == 0 && !one_life &&
        (!window->is_settled || window->sight->key->evicted_ns >= 0 ||
         sim_model_has_passed_deadline(window, field))) {
        return true;
    }
    if (found_ms == 0 && !window->is_settled && !has_level(&window->writes[0]->after, field)) {
        return true; /* a field can arrive before the deadline of its hash */
    }
    for (unsigned i = 0; i < window->count; i++) {
        const ModelData *after = &window->writes[i]->after;

        if (has_level(after, field) && deadline_in(after, field) == found_ms &&
            !is_superseded(window, i, field, one_life)) {
            return true;
        }
    }
    return field == NULL && found_ms != 0 && is_of_earlier_life(window, found_ms);
}
