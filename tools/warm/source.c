/* The order of the entries: each pattern of --first, then the classes of priority. */
#include <orrery/rng.h>
#include <stdlib.h>

#include "cli/fault.h"
#include "node/clients/command_util.h"
#include "warm.h"

#define SAMPLE_MAX 4096u      /* priorities from which the classes are made */
#define ROW_BITS 48u          /* of a position; the class is above them */
#define FETCH_SIZE (8u << 20) /* bytes of dumps in one batch, judged by the batch before */

static bool
is_selected(const SimWarm *self, OrrBytes key)
{
    const SimSelection *selection = self->walk->selection;

    if (selection->all) {
        return true;
    }
    for (guint i = 0; i < selection->patterns->len; i++) {
        if (orr_glob_matches(orr_bytes_of_string(selection->patterns->pdata[i]), key)) {
            return sim_selection_has(selection, orr_slot_of_key(key), key);
        }
    }
    return false;
}

static uint32_t
class_of(const SimWarm *self, const SimWarmRow *row)
{
    uint32_t index = 0;

    for (uint32_t i = 0; i < self->first_count; i++) {
        if (orr_glob_matches(orr_bytes_of_string(self->first[i]), row->entry.key)) {
            return i;
        }
    }
    while (index + 1 < self->class_count && row->priority < self->floors[index]) {
        index++;
    }
    return self->first_count + index;
}

static int
compare_descending(const void *a, const void *b)
{
    int64_t one = *(const int64_t *)a;
    int64_t other = *(const int64_t *)b;

    return (one < other) - (one > other);
}

/* Each priority is a class while there are few. Beyond that `class_count` is above the limit.
 */
static void
note_priority(SimWarm *self, int64_t priority)
{
    for (uint32_t i = 0; i < MIN(self->class_count, SIM_WARM_CLASSES_MAX); i++) {
        if (self->floors[i] == priority) {
            return;
        }
    }
    if (self->class_count < SIM_WARM_CLASSES_MAX) {
        self->floors[self->class_count] = priority;
    }
    self->class_count = MIN(self->class_count, SIM_WARM_CLASSES_MAX) + 1;
}

/* With many priorities, the first classes are small and the last ones large. */
static void
make_classes(SimWarm *self, int64_t *sample, size_t count)
{
    const size_t all = (size_t)SIM_WARM_CLASSES_MAX * SIM_WARM_CLASSES_MAX;

    if (self->class_count <= SIM_WARM_CLASSES_MAX) {
        qsort(self->floors, self->class_count, sizeof self->floors[0], compare_descending);
        return;
    }
    qsort(sample, count, sizeof sample[0], compare_descending);
    self->class_count = 0;
    for (size_t i = 1; i <= SIM_WARM_CLASSES_MAX; i++) {
        note_priority(self, sample[(count - 1) * i * i / all]);
    }
    if (self->class_count < SIM_WARM_CLASSES_MAX) { /* rare ones may be above the sample */
        note_priority(self, MIN(sample[0], INT64_MAX - 1) + 1);
        qsort(self->floors, self->class_count, sizeof self->floors[0], compare_descending);
    }
}

bool
sim_warm_read_ahead(SimWarm *warm)
{
    g_autofree int64_t *sample = g_new(int64_t, SAMPLE_MAX);
    OrrRng rng = orr_rng_new(1); /* a resumed run needs the same classes */
    SimWarmRow row;

    while (!sim_walk_is_interrupted() && sim_rows_next(warm->rows, &row, &warm->error)) {
        if (!is_selected(warm, row.entry.key)) {
            continue;
        }

        uint64_t place = warm->entries++;

        note_priority(warm, row.priority);
        if (place >= SAMPLE_MAX) {
            place = orr_rng_below(&rng, warm->entries);
        }
        if (place < SAMPLE_MAX) {
            sample[place] = row.priority;
        }
    }
    make_classes(warm, sample, MIN(warm->entries, SAMPLE_MAX));
    warm->content = sim_rows_digest(warm->rows);
    return warm->error == NULL && !sim_walk_is_interrupted();
}

void
sim_warm_count_unread(SimWarm *warm, OrrBytes key)
{
    if (warm->unread_by_slot == NULL) {
        warm->unread_by_slot = g_new0(SimWarmUnread, ORR_SLOT_COUNT);
    }

    SimWarmUnread *slot = &warm->unread_by_slot[orr_slot_of_key(key)];

    *slot = (SimWarmUnread){slot->count + 1, warm->passes};
    warm->unread++;
}

/* A repeated pass tries the entries of a slot again, so their earlier failures do not count. */
static void
forget_unread(SimWarm *self, OrrBytes key)
{
    SimWarmUnread *slot =
        self->unread_by_slot != NULL ? &self->unread_by_slot[orr_slot_of_key(key)] : NULL;

    if (slot != NULL && slot->pass < self->passes) {
        self->unread -= slot->count;
        slot->count = 0;
    }
}

/* Keys whose values are to be fetched from the source. */
typedef struct Batch {
    OrrWarmEntry names[SIM_WALK_BATCH_MAX];
    size_t count;
    size_t limit;
    GStringChunk *texts;
} Batch;

static bool
fetch(SimWarm *self, Batch *batch)
{
    uint64_t bytes = 0;
    bool good = batch->count == 0 || sim_warm_fetch(self, batch->names, batch->count, &bytes);

    batch->limit = CLAMP(batch->count * FETCH_SIZE / (bytes + 1), 1,
                         MIN(2 * batch->limit, SIM_WALK_BATCH_MAX));
    batch->count = 0;
    g_string_chunk_clear(batch->texts);
    return good;
}

static bool
take(SimWarm *self, Batch *batch, OrrWarmEntry *entry)
{
    forget_unread(self, entry->key);
    if (self->servers == NULL) {
        return sim_warm_load(self, entry);
    }
    entry->key.data = (const uint8_t *)g_string_chunk_insert_len(
        batch->texts, (const char *)entry->key.data, (gssize)entry->key.size);
    batch->names[batch->count++] = *entry;
    return batch->count < batch->limit || fetch(self, batch);
}

static bool
load_class(SimWarm *self, uint32_t rank, uint64_t from, Batch *batch)
{
    uint64_t position = (uint64_t)rank << ROW_BITS;
    SimWarmRow row;

    sim_rows_rewind(self->rows);
    for (; sim_rows_next(self->rows, &row, &self->error); position++) {
        if (!is_selected(self, row.entry.key) || class_of(self, &row) != rank) {
            continue;
        }
        row.entry.position = position;
        if (position < from || !orr_warm_wants(self->machine, row.entry.key)) {
            self->resumed += position < from;
            self->walk->done++;
        } else if (!take(self, batch, &row.entry)) {
            return false;
        }
    }
    return self->error == NULL && fetch(self, batch) && sim_warm_drain(self);
}

bool
sim_warm_load_all(SimWarm *warm)
{
    g_autoptr(GStringChunk) texts = g_string_chunk_new(4096);
    Batch batch = {.limit = 4, .texts = texts};
    uint64_t from = warm->passes++ == 0 ? warm->position : 0;

    warm->position = from;
    sim_walk_begin(warm->walk, warm->entries);
    for (uint32_t rank = 0; rank < warm->first_count + warm->class_count; rank++) {
        if (!load_class(warm, rank, from, &batch)) {
            return false;
        }
    }
    return true;
}
