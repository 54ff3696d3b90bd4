#include <orrery/reconcile.h>

#include "lww/messages.h"

/* The work that orr_reconcile_item() does with each key. */
typedef enum Task {
    TASK_NONE = 0, /* nobody visits keys */
    TASK_SAMPLE,   /* add the key to `sample` */
    TASK_ADD,      /* add it to `symbols` */
    TASK_SUBTRACT, /* take it out of `symbols` */
    TASK_RESOLVE,  /* if it is in `found`, this member has it */
} Task;

struct OrrReconcile {
    const OrrReconcileSums *sums;
    OrrReconcileVisit visit;
    void *context;
    Coding slots_coding;
    Coding keys_coding;

    Task task;
    uint16_t visited; /* the slot */
    Sample sample;
    Symbol *symbols; /* numbers first to first + count - 1 */
    size_t first;
    size_t count;

    /* of the comparison that this member has asked for */
    ReconcileRequest asked;
    GArray *theirs;      /* of Symbol: all that came over keys, less our own */
    GArray *found;       /* of Element */
    GArray *differences; /* of OrrDifference, the same keys as in `found` */
    GByteArray *request;

    GByteArray *reply;
    GArray *scratch; /* of Symbol */
};

OrrReconcile *
orr_reconcile_new(const OrrReconcileSums *sums, OrrReconcileVisit visit, void *context)
{
    OrrReconcile *self = g_new0(OrrReconcile, 1);

    self->sums = sums;
    self->visit = visit;
    self->context = context;
    self->slots_coding = (Coding){sums->secret, ORR_SLOT_COUNT, false};
    self->keys_coding = (Coding){sums->secret, HASH_END, true};
    self->theirs = g_array_new(FALSE, TRUE, sizeof(Symbol));
    self->found = g_array_new(FALSE, FALSE, sizeof(Element));
    self->differences = g_array_new(FALSE, FALSE, sizeof(OrrDifference));
    self->request = g_byte_array_new();
    self->reply = g_byte_array_new();
    self->scratch = g_array_new(FALSE, TRUE, sizeof(Symbol));
    return self;
}

void
orr_reconcile_free(OrrReconcile *reconcile)
{
    if (reconcile == NULL) {
        return;
    }
    g_array_unref(reconcile->theirs);
    g_array_unref(reconcile->found);
    g_array_unref(reconcile->differences);
    g_byte_array_unref(reconcile->request);
    g_byte_array_unref(reconcile->reply);
    g_array_unref(reconcile->scratch);
    g_free(reconcile);
}

/* The place in `found` of a hash, or NULL. */
static Element *
find(const OrrReconcile *self, uint64_t hash)
{
    guint low = 0;
    guint high = self->found->len;

    while (low < high) {
        guint middle = low + (high - low) / 2;
        Element *element = &g_array_index(self->found, Element, middle);

        if (element->hash == hash) {
            return element;
        }
        low = element->hash < hash ? middle + 1 : low;
        high = element->hash < hash ? high : middle;
    }
    return NULL;
}

/* `found` has their value less ours. With ours added it is theirs, and 0 if they have none. */
static void
resolve(OrrReconcile *self, uint64_t hash, uint64_t value)
{
    Element *element = find(self, hash);

    if (element != NULL) {
        guint index = (guint)(element - &g_array_index(self->found, Element, 0));

        element->value = orr_field_add(element->value, value);
        g_array_index(self->differences, OrrDifference, index).ours = true;
    }
}

void
orr_reconcile_item(OrrReconcile *reconcile, uint64_t hash, uint64_t version)
{
    OrrReconcile *self = reconcile;
    Element element = {hash, 0};

    g_return_if_fail(self->task != TASK_NONE);
    g_return_if_fail(hash < HASH_END && orr_reconcile_slot(hash) == self->visited);
    element.value = orr_sums_value_of_key(self->sums, hash, version);
    switch (self->task) {
    case TASK_SAMPLE:
        orr_sample_add(&self->sample, orr_symbols_seed(&self->keys_coding, hash),
                       element.value);
        break;
    case TASK_SUBTRACT:
        element.value = FIELD_PRIME - element.value;
        [[fallthrough]];
    case TASK_ADD:
        orr_symbols_add(self->symbols, self->first, self->count,
                        orr_symbols_seed(&self->keys_coding, hash), element);
        break;
    case TASK_RESOLVE:
        resolve(self, hash, element.value);
        break;
    case TASK_NONE:
        break;
    }
}

static void
visit(OrrReconcile *self, const SlotSet *slots, Task task)
{
    self->task = task;
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (slot_set_has(slots, slot)) {
            self->visited = slot;
            self->visit(self->context, slot, self);
        }
    }
    self->task = TASK_NONE;
}

static void
sample_keys(OrrReconcile *self, const SlotSet *slots)
{
    memset(&self->sample, 0, sizeof self->sample);
    visit(self, slots, TASK_SAMPLE);
}

static void
sample_slots(OrrReconcile *self)
{
    memset(&self->sample, 0, sizeof self->sample);
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (self->sums->counts[slot] != 0) {
            orr_sample_add(&self->sample, orr_symbols_seed(&self->slots_coding, slot),
                           orr_sums_value_of_slot(self->sums, slot));
        }
    }
}

/* Adds the sums of all slots to the symbols, or takes them out. */
static void
code_slots(OrrReconcile *self, GArray *symbols, Task task)
{
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t value = orr_sums_value_of_slot(self->sums, slot);

        if (value != 0) {
            value = task == TASK_ADD ? value : FIELD_PRIME - value;
            orr_symbols_add(&g_array_index(symbols, Symbol, 0), 0, symbols->len,
                            orr_symbols_seed(&self->slots_coding, slot),
                            (Element){slot, value});
        }
    }
}

/* Adds the keys of some slots to the symbols from number `first` on, or takes them out. */
static void
code_keys(OrrReconcile *self, const SlotSet *slots, GArray *symbols, guint first, Task task)
{
    self->symbols = &g_array_index(symbols, Symbol, task == TASK_ADD ? 0 : first);
    self->first = first;
    self->count = task == TASK_ADD ? symbols->len : symbols->len - first;
    visit(self, slots, task);
    self->symbols = NULL;
}

/* The paper needs 1.35 symbols for each of many differences, and 1.72 for each of ten. The rest
 * is for an estimate that is too low. */
static uint32_t
symbols_for(size_t differences)
{
    size_t count = 24 + differences + differences * 3 / 4;

    return count <= ORR_RECONCILE_SYMBOLS_MAX ? (uint32_t)count : TOO_MANY;
}

static void
clear_symbols(GArray *symbols, uint32_t count)
{
    g_array_set_size(symbols, 0);
    g_array_set_size(symbols, count != TOO_MANY ? count : 0); /* zeros */
}

OrrStatus
orr_reconcile_answer(OrrReconcile *reconcile, OrrBytes request, OrrBytes *reply)
{
    OrrReconcile *self = reconcile;
    ReconcileRequest asked;
    ReconcileReply answer = {0};

    if (!orr_reconcile_decode_request(self->sums, request, &asked)) {
        return ORR_MALFORMED;
    }
    answer.stage = asked.stage;
    answer.request_seal = orr_reconcile_seal_of(request);
    if (asked.stage == STAGE_SLOTS) {
        size_t differences;

        sample_slots(self);
        differences = orr_sample_differences(&self->sample, &asked.sample);
        /* With half of the slots, comparing all keys takes fewer bytes. */
        answer.count = differences <= ORR_SLOT_COUNT / 2 ? symbols_for(differences) : TOO_MANY;
        clear_symbols(self->scratch, answer.count);
        if (answer.count != TOO_MANY) {
            code_slots(self, self->scratch, TASK_ADD);
        }
    } else {
        answer.count = asked.count;
        if (asked.stage == STAGE_KEYS) {
            sample_keys(self, &asked.slots);
            answer.count = symbols_for(orr_sample_differences(&self->sample, &asked.sample));
        }
        clear_symbols(self->scratch, answer.count);
        if (answer.count != TOO_MANY) {
            code_keys(self, &asked.slots, self->scratch, asked.first, TASK_ADD);
        }
    }
    orr_reconcile_encode_reply(self->sums, &answer, (const Symbol *)(void *)self->scratch->data,
                               self->reply);
    *reply = orr_bytes(self->reply->data, self->reply->len);
    return ORR_OK;
}

static OrrBytes
ask(OrrReconcile *self, ReconcileStage stage)
{
    self->asked.stage = stage;
    self->asked.number++;
    self->asked.sample = self->sample;
    orr_reconcile_encode_request(self->sums, &self->asked, self->request);
    return orr_bytes(self->request->data, self->request->len);
}

OrrBytes
orr_reconcile_start(OrrReconcile *reconcile)
{
    OrrReconcile *self = reconcile;

    memset(&self->asked.slots, 0, sizeof self->asked.slots);
    g_array_set_size(self->theirs, 0);
    g_array_set_size(self->found, 0);
    g_array_set_size(self->differences, 0);
    sample_slots(self);
    return ask(self, STAGE_SLOTS);
}

static OrrStatus
finish(OrrReconcile *self, OrrStatus status)
{
    self->asked.stage = STAGE_NONE;
    return status;
}

/* Their symbols over slots are in `scratch`. If they are too few, all slots may differ: the
 * next stage finds the same keys, only with more work. */
static OrrStatus
on_slots(OrrReconcile *self, const ReconcileReply *reply, OrrBytes *request)
{
    SlotSet *slots = &self->asked.slots;
    bool solved = false;

    g_array_set_size(self->found, 0);
    if (reply->count != TOO_MANY) {
        code_slots(self, self->scratch, TASK_SUBTRACT);
        solved =
            orr_symbols_solve(&self->slots_coding, &g_array_index(self->scratch, Symbol, 0),
                              self->scratch->len, self->found);
    }
    if (!solved) {
        memset(slots->bits, 0xff, sizeof slots->bits);
    }
    for (guint i = 0; solved && i < self->found->len; i++) {
        slot_set_add(slots, (unsigned)g_array_index(self->found, Element, i).hash);
    }
    if (solved && self->found->len == 0) {
        return finish(self, ORR_OK);
    }
    g_array_set_size(self->found, 0);
    sample_keys(self, slots);
    *request = ask(self, STAGE_KEYS);
    return ORR_AGAIN;
}

/* Solves a copy of `theirs`, since more symbols may have to be added to them. */
static bool
solve_keys(OrrReconcile *self)
{
    g_array_set_size(self->found, 0);
    g_array_set_size(self->scratch, 0);
    g_array_append_vals(self->scratch, self->theirs->data, self->theirs->len);
    if (!orr_symbols_solve(&self->keys_coding, &g_array_index(self->scratch, Symbol, 0),
                           self->scratch->len, self->found)) {
        return false;
    }
    for (guint i = 0; i < self->found->len; i++) {
        uint64_t hash = g_array_index(self->found, Element, i).hash;

        if (!slot_set_has(&self->asked.slots, orr_reconcile_slot(hash))) {
            return false;
        }
    }
    return true;
}

static void
list_differences(OrrReconcile *self)
{
    for (guint i = 0; i < self->found->len; i++) {
        OrrDifference difference = {.hash = g_array_index(self->found, Element, i).hash};

        g_array_append_val(self->differences, difference);
    }
    visit(self, &self->asked.slots, TASK_RESOLVE);
    for (guint i = 0; i < self->found->len; i++) {
        g_array_index(self->differences, OrrDifference, i).theirs =
            g_array_index(self->found, Element, i).value != 0;
    }
}

/* Their next symbols over keys are in `scratch`. */
static OrrStatus
on_keys(OrrReconcile *self, const ReconcileReply *reply, OrrBytes *request)
{
    guint first = self->theirs->len;

    if (reply->count == TOO_MANY) {
        return finish(self, ORR_FULL);
    }
    g_array_append_vals(self->theirs, self->scratch->data, self->scratch->len);
    code_keys(self, &self->asked.slots, self->theirs, first, TASK_SUBTRACT);
    if (solve_keys(self)) {
        list_differences(self);
        return finish(self, ORR_OK);
    }
    g_array_set_size(self->found, 0);
    self->asked.first = self->theirs->len;
    self->asked.count =
        MIN(24 + self->theirs->len / 2,
            ORR_RECONCILE_SYMBOLS_MAX - MIN(self->theirs->len, ORR_RECONCILE_SYMBOLS_MAX));
    if (self->asked.stage == STAGE_MORE || self->asked.count == 0) {
        return finish(self, ORR_FULL);
    }
    *request = ask(self, STAGE_MORE);
    return ORR_AGAIN;
}

OrrStatus
orr_reconcile_step(OrrReconcile *reconcile, OrrBytes reply, OrrBytes *request)
{
    OrrReconcile *self = reconcile;
    ReconcileReply answer;

    if (!orr_reconcile_decode_reply(self->sums, reply, &answer, self->scratch)) {
        return ORR_MALFORMED;
    }
    if (self->asked.stage == STAGE_NONE || answer.stage != self->asked.stage ||
        answer.request_seal !=
            orr_reconcile_seal_of(orr_bytes(self->request->data, self->request->len))) {
        return ORR_STALE;
    }
    return answer.stage == STAGE_SLOTS ? on_slots(self, &answer, request)
                                       : on_keys(self, &answer, request);
}

const OrrDifference *
orr_reconcile_differences(const OrrReconcile *reconcile, size_t *count)
{
    *count = reconcile->differences->len;
    return (const OrrDifference *)(void *)reconcile->differences->data;
}

bool
orr_reconcile_has_slot(const OrrReconcile *reconcile, uint16_t slot)
{
    return slot < ORR_SLOT_COUNT && slot_set_has(&reconcile->asked.slots, slot);
}
