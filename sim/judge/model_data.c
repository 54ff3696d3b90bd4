/* model_data.c - the content of a key in the model: reading, comparing and showing it. */
#include "base/xxh3.h"
#include "model_state.h"

#include <orrery/keyspace.h>
#include <orrery/resp.h>

ModelText
sim_model_text(OrrBytes bytes)
{
    ModelText text = {.size = (uint32_t)bytes.size};

    if (bytes.size > 0) {
        text.hash = orr_xxh3(bytes, 0);
        memcpy(text.head, bytes.data, MIN(bytes.size, sizeof text.head));
    }
    return text;
}

bool
sim_model_same_text(const ModelText *a, const ModelText *b)
{
    return a->hash == b->hash && a->size == b->size;
}

bool
sim_model_number(const ModelText *text, int64_t *number)
{
    char digits[sizeof text->head + 1] = "";
    char again[sizeof digits];

    if (text->size == 0 || text->size > sizeof text->head) {
        return false;
    }
    memcpy(digits, text->head, text->size);
    *number = g_ascii_strtoll(digits, NULL, 10);
    return (uint32_t)g_snprintf(again, sizeof again, "%" G_GINT64_FORMAT, *number) ==
               text->size &&
           strcmp(digits, again) == 0;
}

void
sim_model_draft(ModelDraft *draft, const ModelData *data)
{
    draft->data = *data;
    draft->data.items = draft->room;
    if (data->count > 0) {
        memcpy(draft->room, data->items, data->count * sizeof(ModelItem));
    }
}

ModelData
sim_model_copy(const ModelData *data)
{
    ModelData copy = *data;

    copy.items = g_memdup2(data->items, data->count * sizeof(ModelItem));
    return copy;
}

ModelItem *
sim_model_item(const ModelData *data, const ModelText *name)
{
    for (uint32_t i = 0; i < data->count; i++) {
        if (sim_model_same_text(&data->items[i].name, name)) {
            return &data->items[i];
        }
    }
    return NULL;
}

static int
order_names(const ModelText *a, const ModelText *b)
{
    int order = memcmp(a->head, b->head, sizeof a->head);

    return order != 0 ? order : (a->hash > b->hash) - (a->hash < b->hash);
}

ModelItem *
sim_model_put(ModelData *data, const ModelText *name)
{
    ModelItem *item = sim_model_item(data, name);
    uint32_t place = data->count;

    if (item != NULL) {
        return item;
    }
    for (; place > 0 && order_names(&data->items[place - 1].name, name) > 0; place--) {
        data->items[place] = data->items[place - 1];
    }
    data->count++;
    data->items[place] = (ModelItem){.name = *name};
    return &data->items[place];
}

void
sim_model_remove(ModelData *data, const ModelText *name)
{
    ModelItem *item = sim_model_item(data, name);

    if (item != NULL) {
        data->count--;
        memmove(item, item + 1, (size_t)(data->items + data->count - item) * sizeof *item);
    }
    if (data->count == 0) {
        *data = (ModelData){.items = data->items};
    }
}

void
sim_model_expire(ModelData *data, int64_t now_ms)
{
    bool is_over = data->deadline_ms != 0 && data->deadline_ms <= now_ms;

    for (uint32_t i = data->count; i-- > 0;) {
        ModelItem item = data->items[i];

        if (is_over || (item.deadline_ms != 0 && item.deadline_ms <= now_ms)) {
            sim_model_remove(data, &item.name);
        }
    }
}

static bool
same_deadline(int64_t a, int64_t b, int64_t slack_ms)
{
    return (a == 0) == (b == 0) && ABS(a - b) <= slack_ms;
}

bool
sim_model_same(const ModelData *a, const ModelData *b, int64_t slack_ms)
{
    if (a->type != b->type || a->count != b->count ||
        !same_deadline(a->deadline_ms, b->deadline_ms, slack_ms)) {
        return false;
    }
    for (uint32_t i = 0; i < a->count; i++) {
        if (!sim_model_same_text(&a->items[i].name, &b->items[i].name) ||
            !sim_model_same_text(&a->items[i].value, &b->items[i].value) ||
            !same_deadline(a->items[i].deadline_ms, b->items[i].deadline_ms, slack_ms)) {
            return false;
        }
    }
    return true;
}

/* ---- reading a node */

static bool
take_field(const OrrValue *value, void *context)
{
    ModelText name = sim_model_text(value->key);
    ModelItem *item = sim_model_put(context, &name);

    item->value = sim_model_text(value->value);
    item->deadline_ms = value->field_expire_ms;
    return true;
}

bool
sim_model_read(const SimHost *host, const ModelKey *key, ModelDraft *draft, OrrBytes *string)
{
    const OrrKeyspace *keyspace = orr_node_keyspace(host->node);
    ModelData *data = &draft->data;
    uint64_t cursor = 0;
    OrrValue value;

    *data = (ModelData){.items = draft->room};
    if (orr_keyspace_get(keyspace, key->slot, key->name, ORR_ANY_TIME, &value) != ORR_OK) {
        return true;
    }
    data->deadline_ms = value.expire_ms;
    if (value.type == ORR_KEY_STRING) {
        data->type = MODEL_STRING;
        sim_model_put(data, &(ModelText){0})->value = sim_model_text(value.value);
        if (string != NULL) {
            *string = value.value;
        }
        return true;
    }
    if (value.field_count > MODEL_FIELDS_MAX) {
        return false;
    }
    data->type = MODEL_HASH;
    do {
        cursor = orr_keyspace_scan_fields(keyspace, key->slot, key->name, cursor,
                                          MODEL_FIELDS_MAX, take_field, data);
    } while (cursor != 0);
    return true;
}

/* ---- text */

static bool
take_short_text(OrrBytes *rest, ModelText *text)
{
    size_t size = rest->size > 0 ? rest->data[0] : 0;

    if (size >= MIN(rest->size, 64)) {
        return false;
    }
    *text = sim_model_text(orr_bytes(rest->data + 1, size));
    *rest = orr_bytes(rest->data + 1 + size, rest->size - 1 - size);
    return true;
}

bool
sim_model_read_dump(OrrBytes dump, ModelDraft *draft)
{
    bool is_hash = dump.size > 2 && dump.data[0] == 4 && dump.data[1] < MODEL_FIELDS_MAX;
    size_t head = is_hash ? 2 : 1;
    OrrBytes rest;

    if (!is_hash && (dump.size < 2 || dump.data[0] != 0)) {
        return false;
    }
    rest = orr_bytes(dump.data + head, dump.size - head);
    sim_model_draft(draft, &(ModelData){.type = is_hash ? MODEL_HASH : MODEL_STRING});
    for (unsigned i = 0; i < (is_hash ? dump.data[1] : 1u); i++) {
        ModelItem item = {0};

        if ((is_hash && !take_short_text(&rest, &item.name)) ||
            !take_short_text(&rest, &item.value)) {
            return false;
        }
        *sim_model_put(&draft->data, &item.name) = item;
    }
    return true;
}

void
sim_model_show_text(GString *out, const ModelText *text)
{
    for (size_t i = 0; i < MIN(text->size, sizeof text->head); i++) {
        g_string_append_c(out, g_ascii_isgraph(text->head[i]) ? text->head[i] : '?');
    }
    if (text->size > sizeof text->head) {
        g_string_append_printf(out, "...(%u bytes, hash %u)", text->size, (uint32_t)text->hash);
    }
}

static void
show_deadline(GString *out, int64_t deadline_ms, int64_t now_ms)
{
    if (deadline_ms != 0) {
        g_string_append_printf(out, " (TTL %" G_GINT64_FORMAT " ms)", deadline_ms - now_ms);
    }
}

void
sim_model_show(GString *out, const ModelData *data, int64_t now_ms)
{
    g_string_append(out, data->type == MODEL_NONE   ? "nil"
                         : data->type == MODEL_HASH ? "{"
                                                    : "");
    for (uint32_t i = 0; i < data->count; i++) {
        if (data->type == MODEL_HASH) {
            g_string_append(out, i > 0 ? " " : "");
            sim_model_show_text(out, &data->items[i].name);
            g_string_append_c(out, '=');
        }
        sim_model_show_text(out, &data->items[i].value);
        show_deadline(out, data->items[i].deadline_ms, now_ms);
    }
    g_string_append(out, data->type == MODEL_HASH ? "}" : "");
    show_deadline(out, data->deadline_ms, now_ms);
}

/* Returns false if the rest of the reply is no list of pairs. */
static bool
show_pairs(GString *out, OrrBytes reply)
{
    ModelDraft pairs;
    OrrItem name;
    OrrItem value;

    sim_model_draft(&pairs, &(ModelData){.type = MODEL_HASH});
    while (reply.size > 0) {
        if (pairs.data.count == MODEL_FIELDS_MAX || orr_item_read(&reply, &name) != ORR_OK ||
            orr_item_read(&reply, &value) != ORR_OK) {
            return false;
        }
        ModelText text = sim_model_text(name.text);

        sim_model_put(&pairs.data, &text)->value = sim_model_text(value.text);
    }
    for (uint32_t i = 0; i < pairs.data.count; i++) {
        sim_model_show_text(out, &pairs.room[i].name);
        g_string_append_c(out, ' ');
        sim_model_show_text(out, &pairs.room[i].value);
        g_string_append_c(out, ' ');
    }
    return true;
}

/* Each item ends with a space. Of an error only the code counts. */
void
sim_model_show_reply(GString *out, OrrBytes reply, bool has_pairs)
{
    OrrItem item;

    while (reply.size > 0 && orr_item_read(&reply, &item) == ORR_OK) {
        if (item.type == ORR_ITEM_INTEGER) {
            g_string_append_printf(out, "%" G_GINT64_FORMAT, item.integer);
        } else if (item.type == ORR_ITEM_NULL) {
            g_string_append(out, "nil");
        } else if (item.type == ORR_ITEM_ARRAY || item.type == ORR_ITEM_MAP) {
            g_string_append_printf(out, "[%zu] ", item.count);
            if (has_pairs && show_pairs(out, reply)) {
                return;
            }
            continue;
        } else if (item.type == ORR_ITEM_ERROR) {
            g_string_append_c(out, '-');
            for (size_t i = 0; i < item.text.size && item.text.data[i] != ' '; i++) {
                g_string_append_c(out, (char)item.text.data[i]);
            }
        } else {
            ModelText text = sim_model_text(item.text);

            sim_model_show_text(out, &text);
        }
        g_string_append_c(out, ' ');
    }
}
