/* model_command.c - the commands of simulated clients, as the documentation of Redis describes
 * them. Each function returns false for a form of its command that it does not know. */
#include "model_run.h"

#define OFFSET_MAX (1 << 20) /* The model leaves larger ones to the tests of the commands. */

/* ---- any key */

static bool
run_del(ModelRun *run)
{
    int64_t count = 0;

    for (uint32_t i = 0; i < run->count; i++) {
        count += run->operands[i].expected.data.type != MODEL_NONE;
        delete_key(&run->operands[i]);
    }
    return say_number(run, count);
}

static bool
run_exists(ModelRun *run)
{
    return say_number(run, data_of(run)->type != MODEL_NONE);
}

static bool
run_pexpire(ModelRun *run)
{
    int64_t old_ms = data_of(run)->deadline_ms != 0 ? data_of(run)->deadline_ms : INT64_MAX;
    bool is_past = word_is(run, 2, "-1") && run->command->arg_count == 3;
    bool if_later = word_is(run, 3, "gt");
    bool if_earlier = word_is(run, 3, "lt");
    int64_t deadline_ms = 0;

    if ((!is_past && !deadline_at(run, 2, &deadline_ms)) ||
        run->command->arg_count != (if_later || if_earlier ? 4 : 3)) {
        return false;
    }
    if (data_of(run)->type == MODEL_NONE || (if_later && deadline_ms <= old_ms) ||
        (if_earlier && deadline_ms >= old_ms)) {
        return say_number(run, 0);
    }
    if (is_past) {
        delete_key(run->operands);
    } else {
        set_deadline(run, deadline_ms);
    }
    return say_number(run, 1);
}

/* Nodes send this form to each other for a spread hash. */
static bool
run_pexpireat(ModelRun *run)
{
    bool is_nx = run->command->arg_count == 4 && word_is(run, 3, "nx");
    int64_t deadline_ms = 0;
    bool is_valid = number_at(run, 2, &deadline_ms) && (run->command->arg_count == 3 || is_nx);

    deadline_ms -= run->command->wall_ahead_ms;
    if (!is_valid || deadline_ms <= run->command->now_ms) {
        return false;
    }
    if (data_of(run)->type == MODEL_NONE || (is_nx && data_of(run)->deadline_ms != 0)) {
        return say_number(run, 0);
    }
    set_deadline(run, deadline_ms);
    return say_number(run, 1);
}

static bool
run_persist(ModelRun *run)
{
    bool had = data_of(run)->deadline_ms != 0;

    if (had) {
        set_deadline(run, 0);
    }
    return say_number(run, had);
}

static bool
run_pttl(ModelRun *run)
{
    return say_ttl(run, data_of(run)->type != MODEL_NONE, data_of(run)->deadline_ms);
}

/* Returns false if the first key does not exist, or the second one may not be replaced. */
static bool
copy_key(ModelRun *run, bool replaces)
{
    ModelOperand *target = &run->operands[1];

    if (data_of(run)->type == MODEL_NONE ||
        (target->expected.data.type != MODEL_NONE && !replaces)) {
        return false;
    }
    sim_model_draft(&target->expected, data_of(run));
    target->effect.act = MODEL_REPLACES;
    return true;
}

static bool
run_rename(ModelRun *run)
{
    bool replaces = word_is(run, 0, "rename");

    if (data_of(run)->type == MODEL_NONE) {
        return say(run, "-ERR");
    }
    if (!copy_key(run, replaces)) {
        return say_number(run, 0);
    }
    delete_key(&run->operands[0]);
    return say(run, replaces ? "OK" : "1");
}

static bool
run_copy(ModelRun *run)
{
    bool replaces = word_is(run, 3, "replace");

    return run->command->arg_count == (replaces ? 4 : 3) &&
           say_number(run, copy_key(run, replaces));
}

static bool
run_restore(ModelRun *run)
{
    bool replaces = word_is(run, 4, "replace");
    int64_t deadline_ms = 0;
    ModelDraft restored;

    if (run->command->arg_count != (replaces ? 5 : 4) ||
        !(word_is(run, 2, "0") || deadline_at(run, 2, &deadline_ms)) ||
        !sim_model_read_dump(run->command->args[3], &restored)) {
        return false;
    }
    if (data_of(run)->type != MODEL_NONE && !replaces) {
        return say(run, "-BUSYKEY");
    }
    restored.data.deadline_ms = deadline_ms;
    sim_model_draft(&run->operands->expected, &restored.data);
    run->operands->effect.act = MODEL_REPLACES;
    return say(run, "OK");
}

/* ---- strings */

static bool
run_get(ModelRun *run)
{
    return say_value(run, sim_model_item(data_of(run), &NO_NAME));
}

static bool
run_mget(ModelRun *run)
{
    g_string_append_printf(run->reply, "[%u] ", run->count);
    for (uint32_t i = 0; i < run->count; i++) {
        const ModelData *data = &run->operands[i].expected.data;

        say_value(run, data->type == MODEL_STRING ? data->items : NULL);
    }
    return true;
}

static bool
set_all(ModelRun *run)
{
    if (run->command->arg_count != 1 + 2 * (size_t)run->count) {
        return false;
    }
    for (uint32_t i = 0; i < run->count; i++) {
        replace(&run->operands[i], word(run, 2 + 2 * (size_t)i), 0);
    }
    return true;
}

static bool
run_mset(ModelRun *run)
{
    return set_all(run) && say(run, "OK");
}

static bool
run_msetnx(ModelRun *run)
{
    for (uint32_t i = 0; i < run->count; i++) {
        if (run->operands[i].expected.data.type != MODEL_NONE) {
            return say_number(run, 0);
        }
    }
    return set_all(run) && say_number(run, 1);
}

static bool
run_getset(ModelRun *run)
{
    return run_get(run) && set_all(run);
}

static bool
run_psetex(ModelRun *run)
{
    int64_t deadline_ms;
    bool is_valid = deadline_at(run, 2, &deadline_ms);

    replace(run->operands, word(run, 3), deadline_ms);
    return is_valid && say(run, "OK");
}

/* The model knows SET with one option at most. */
static bool
run_set(ModelRun *run)
{
    size_t options = run->command->arg_count - 3;
    bool exists = data_of(run)->type != MODEL_NONE;
    int64_t deadline_ms = 0;

    if (options == 1 && word_is(run, 3, exists ? "nx" : "xx")) {
        return say(run, "nil");
    }
    if (options == 2 && word_is(run, 3, "pxat") && word_is(run, 4, "1")) {
        delete_key(run->operands);
        return say(run, "OK");
    }
    if (options == 1 && word_is(run, 3, "keepttl")) {
        deadline_ms = data_of(run)->deadline_ms;
    } else if (!(options == 0 || (options == 1 && word_is(run, 3, exists ? "xx" : "nx")) ||
                 (options == 2 && word_is(run, 3, "px") &&
                  deadline_at(run, 4, &deadline_ms)))) {
        return false;
    }
    replace(run->operands, word(run, 2), deadline_ms);
    return say(run, "OK");
}

static bool
run_getdel(ModelRun *run)
{
    run_get(run);
    if (data_of(run)->type != MODEL_NONE) {
        delete_key(run->operands);
    }
    return true;
}

static bool
run_getex(ModelRun *run)
{
    bool persists = word_is(run, 2, "persist");
    int64_t deadline_ms = 0;

    if (run->command->arg_count != (persists ? 3 : 4) ||
        !(persists || (word_is(run, 2, "px") && deadline_at(run, 3, &deadline_ms)))) {
        return false;
    }
    if (persists ? data_of(run)->deadline_ms != 0 : data_of(run)->type != MODEL_NONE) {
        set_deadline(run, deadline_ms);
    }
    return run_get(run);
}

/* Returns a copy of the string, filled up with zeros to `size_min` bytes. */
static GString *
copy_string(const ModelOperand *operand, size_t size_min)
{
    GString *whole = g_string_new(NULL);

    if (operand->expected.data.type != MODEL_NONE) {
        g_string_append_len(whole, (const char *)operand->string.data,
                            (gssize)operand->string.size);
    }
    while (whole->len < size_min) {
        g_string_append_c(whole, 0);
    }
    return whole;
}

static bool
offset_at(const ModelRun *run, size_t index, size_t *offset)
{
    int64_t number = 0;
    bool is_valid = number_at(run, index, &number) && number >= 0 && number < OFFSET_MAX;

    *offset = (size_t)number;
    return is_valid;
}

/* Writes the last argument into the string. */
static bool
edit_string(ModelRun *run, size_t offset)
{
    OrrBytes part = run->command->args[run->command->arg_count - 1];
    g_autoptr(GString) whole = copy_string(run->operands, offset);

    g_string_overwrite_len(whole, offset, (const char *)part.data, (gssize)part.size);
    replace(run->operands, sim_model_text(orr_bytes(whole->str, whole->len)),
            data_of(run)->deadline_ms);
    return say_number(run, (int64_t)whole->len);
}

static bool
run_append(ModelRun *run)
{
    return edit_string(run, data_of(run)->count > 0 ? data_of(run)->items->value.size : 0);
}

static bool
run_setrange(ModelRun *run)
{
    size_t offset;

    return offset_at(run, 2, &offset) && run->command->args[3].size > 0 &&
           edit_string(run, offset);
}

/* Writes `width` bits, the highest first, and answers with the old ones. */
static bool
edit_bits(ModelRun *run, size_t offset, unsigned width, int64_t bits)
{
    g_autoptr(GString) whole = copy_string(run->operands, (offset + width + 7) / 8);
    const ModelItem *item = sim_model_item(data_of(run), &NO_NAME);
    int64_t old = 0;
    ModelText result;

    for (size_t at = offset; at < offset + width; at++) {
        uint8_t *byte = (uint8_t *)&whole->str[at / 8];
        uint8_t mask = (uint8_t)(0x80u >> at % 8);

        old = 2 * old + ((*byte & mask) != 0);
        *byte = (bits >> (offset + width - 1 - at) & 1) != 0 ? *byte | mask : *byte & ~mask;
    }
    result = sim_model_text(orr_bytes(whole->str, whole->len));
    if (item == NULL || !sim_model_same_text(&item->value, &result)) {
        replace(run->operands, result, data_of(run)->deadline_ms);
    }
    return say_number(run, old);
}

static bool
run_setbit(ModelRun *run)
{
    size_t offset;

    return offset_at(run, 2, &offset) && word_is(run, 3, "1") && edit_bits(run, offset, 1, 1);
}

static bool
run_bitfield(ModelRun *run)
{
    size_t offset;
    int64_t bits;

    return word_is(run, 2, "set") && word_is(run, 3, "u8") && offset_at(run, 4, &offset) &&
           number_at(run, 5, &bits) && bits >= 0 && bits <= UINT8_MAX && say(run, "[1]") &&
           edit_bits(run, offset, 8, bits);
}

static bool
run_bitop(ModelRun *run)
{
    g_autoptr(GString) first = NULL;
    g_autoptr(GString) whole = NULL;

    if (!word_is(run, 1, "xor") || run->operands[1].expected.data.type == MODEL_HASH ||
        run->operands[2].expected.data.type == MODEL_HASH) {
        return false;
    }
    first = copy_string(&run->operands[1], 0);
    whole = copy_string(&run->operands[2], first->len);
    for (size_t i = 0; i < first->len; i++) {
        whole->str[i] = (char)(whole->str[i] ^ first->str[i]);
    }
    if (whole->len > 0) {
        replace(run->operands, sim_model_text(orr_bytes(whole->str, whole->len)), 0);
    } else if (data_of(run)->type != MODEL_NONE) {
        delete_key(run->operands);
    }
    return say_number(run, (int64_t)whole->len);
}

static bool
run_strlen(ModelRun *run)
{
    return say_number(run, data_of(run)->count > 0 ? data_of(run)->items->value.size : 0);
}

/* ---- counters */

static bool
add(ModelRun *run, ModelType type, const ModelText *name, int64_t amount)
{
    const ModelItem *item = sim_model_item(data_of(run), name);
    int64_t count = 0;
    char digits[24];

    if (item != NULL && !is_modest(&item->value, &count)) {
        return false;
    }
    g_snprintf(digits, sizeof digits, "%" G_GINT64_FORMAT, count + amount);
    data_of(run)->type = type;
    sim_model_put(data_of(run), name)->value = sim_model_text(orr_bytes_of_string(digits));
    touch_field(run, MODEL_ADDS, name);
    run->operands[0].effect.amount = amount;
    return say(run, digits);
}

static bool
run_incr(ModelRun *run)
{
    return add(run, MODEL_STRING, &NO_NAME, 1);
}

static bool
run_incrby(ModelRun *run)
{
    int64_t amount;

    return number_at(run, 2, &amount) && add(run, MODEL_STRING, &NO_NAME, amount);
}

static bool
run_decrby(ModelRun *run)
{
    int64_t amount;

    return number_at(run, 2, &amount) && add(run, MODEL_STRING, &NO_NAME, -amount);
}

static bool
run_hincrby(ModelRun *run)
{
    ModelText name = word(run, 2);
    int64_t amount;

    return number_at(run, 3, &amount) && add(run, MODEL_HASH, &name, amount);
}

/* ---- hashes */

static bool
run_hset(ModelRun *run)
{
    size_t words = run->command->arg_count;
    uint32_t before = data_of(run)->count;

    if (words % 2 != 0 || words > 2 + 2 * MODEL_NAMES_MAX) {
        return false;
    }
    data_of(run)->type = MODEL_HASH;
    for (size_t i = 2; i < words; i += 2) {
        ModelText name = word(run, i);

        *sim_model_put(data_of(run), &name) = (ModelItem){name, word(run, i + 1), 0};
        touch_field(run, MODEL_PUTS_FIELDS, &name);
    }
    return say_number(run, data_of(run)->count - before);
}

static bool
run_hsetnx(ModelRun *run)
{
    ModelText name = word(run, 2);

    return sim_model_item(data_of(run), &name) != NULL ? say_number(run, 0) : run_hset(run);
}

static bool
run_hget(ModelRun *run)
{
    ModelText name = word(run, 2);

    return say_value(run, sim_model_item(data_of(run), &name));
}

static bool
run_hdel(ModelRun *run)
{
    ModelText name = word(run, 2);
    uint32_t before = data_of(run)->count;

    sim_model_remove(data_of(run), &name);
    touch_field(run, MODEL_DELETES_FIELDS, &name);
    return say_number(run, before - data_of(run)->count);
}

static bool
run_hgetall(ModelRun *run)
{
    const ModelData *data = data_of(run);

    g_string_append_printf(run->reply, "[%u] ", 2 * data->count);
    for (uint32_t i = 0; i < data->count; i++) {
        say_text(run, &data->items[i].name);
        say_text(run, &data->items[i].value);
    }
    return true;
}

/* Finds the field of a command that ends in "FIELDS 1 name", and begins the reply. */
static bool
one_field(ModelRun *run, ModelItem **item)
{
    size_t last = run->command->arg_count - 1;
    ModelText name = word(run, last);

    *item = sim_model_item(data_of(run), &name);
    return word_is(run, last - 2, "fields") && word_is(run, last - 1, "1") && say(run, "[1]");
}

/* Gives the field, if it exists, a deadline. A deadline of 0 deletes it. */
static bool
expire_field(ModelRun *run, ModelItem *item, int64_t deadline_ms)
{
    if (item != NULL) {
        ModelText name = item->name;

        item->deadline_ms = deadline_ms;
        touch_field(run, deadline_ms != 0 ? MODEL_EXPIRES_FIELDS : MODEL_DELETES_FIELDS, &name);
        if (deadline_ms == 0) {
            sim_model_remove(data_of(run), &name);
        }
    }
    return true;
}

static bool
run_hpexpire(ModelRun *run)
{
    int64_t deadline_ms = 0;
    ModelItem *item;

    return (word_is(run, 2, "0") || deadline_at(run, 2, &deadline_ms)) &&
           one_field(run, &item) &&
           say_number(run, item == NULL       ? -2
                           : deadline_ms == 0 ? 2
                                              : 1) &&
           expire_field(run, item, deadline_ms);
}

static bool
run_hgetex(ModelRun *run)
{
    int64_t deadline_ms;
    ModelItem *item;

    return word_is(run, 2, "px") && deadline_at(run, 3, &deadline_ms) &&
           one_field(run, &item) && say_value(run, item) &&
           expire_field(run, item, deadline_ms);
}

static bool
run_hgetdel(ModelRun *run)
{
    ModelItem *item;

    return one_field(run, &item) && say_value(run, item) && expire_field(run, item, 0);
}

static bool
run_hsetex(ModelRun *run)
{
    ModelText name = word(run, 6);
    int64_t deadline_ms;

    if (!word_is(run, 2, "px") || !deadline_at(run, 3, &deadline_ms)) {
        return false;
    }
    data_of(run)->type = MODEL_HASH;
    *sim_model_put(data_of(run), &name) = (ModelItem){name, word(run, 7), deadline_ms};
    touch_field(run, MODEL_PUTS_FIELDS, &name);
    return say_number(run, 1);
}

static bool
run_hpersist(ModelRun *run)
{
    ModelItem *item;

    if (!one_field(run, &item)) {
        return false;
    }
    if (item == NULL || item->deadline_ms == 0) {
        return say_number(run, item == NULL ? -2 : -1);
    }
    item->deadline_ms = 0;
    touch_field(run, MODEL_EXPIRES_FIELDS, &item->name);
    return say_number(run, 1);
}

static bool
run_hpttl(ModelRun *run)
{
    ModelItem *item;

    return one_field(run, &item) &&
           say_ttl(run, item != NULL, item != NULL ? item->deadline_ms : 0);
}

/* ---- the table */

static const struct {
    const char *name;
    size_t words;   /* 0: the function checks their number */
    ModelType type; /* that the key must have if it exists; MODEL_NONE: any */
    bool (*run)(ModelRun *run);
} COMMANDS[] = {
    {"get", 2, MODEL_STRING, run_get},
    {"set", 0, MODEL_NONE, run_set},
    {"del", 0, MODEL_NONE, run_del},
    {"unlink", 0, MODEL_NONE, run_del},
    {"exists", 2, MODEL_NONE, run_exists},
    {"pexpire", 0, MODEL_NONE, run_pexpire},
    {"persist", 2, MODEL_NONE, run_persist},
    {"pttl", 2, MODEL_NONE, run_pttl},
    {"rename", 3, MODEL_NONE, run_rename},
    {"mget", 0, MODEL_NONE, run_mget},
    {"mset", 0, MODEL_NONE, run_mset},
    {"getdel", 2, MODEL_STRING, run_getdel},
    {"getex", 0, MODEL_STRING, run_getex},
    {"append", 3, MODEL_STRING, run_append},
    {"strlen", 2, MODEL_STRING, run_strlen},
    {"incr", 2, MODEL_STRING, run_incr},
    {"incrby", 3, MODEL_STRING, run_incrby},
    {"decrby", 3, MODEL_STRING, run_decrby},
    {"hincrby", 4, MODEL_HASH, run_hincrby},
    {"hset", 0, MODEL_HASH, run_hset},
    {"hsetnx", 4, MODEL_HASH, run_hsetnx},
    {"hget", 3, MODEL_HASH, run_hget},
    {"hdel", 3, MODEL_HASH, run_hdel},
    {"hgetall", 2, MODEL_HASH, run_hgetall},
    {"hpexpire", 6, MODEL_HASH, run_hpexpire},
    {"hpersist", 5, MODEL_HASH, run_hpersist},
    {"hpttl", 5, MODEL_HASH, run_hpttl},
    {"pexpireat", 0, MODEL_NONE, run_pexpireat},
    {"renamenx", 3, MODEL_NONE, run_rename},
    {"copy", 0, MODEL_NONE, run_copy},
    {"restore", 0, MODEL_NONE, run_restore},
    {"msetnx", 0, MODEL_NONE, run_msetnx},
    {"setnx", 3, MODEL_NONE, run_msetnx},
    {"getset", 3, MODEL_STRING, run_getset},
    {"psetex", 4, MODEL_NONE, run_psetex},
    {"setrange", 4, MODEL_STRING, run_setrange},
    {"hgetex", 7, MODEL_HASH, run_hgetex},
    {"hgetdel", 5, MODEL_HASH, run_hgetdel},
    {"hsetex", 8, MODEL_HASH, run_hsetex},
    {"setbit", 4, MODEL_STRING, run_setbit},
    {"bitfield", 6, MODEL_STRING, run_bitfield},
    {"bitop", 5, MODEL_NONE, run_bitop},
};

bool
sim_model_execute(ModelRun *run)
{
    ModelType type = data_of(run)->type;

    g_string_truncate(run->reply, 0);
    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        if (strcmp(COMMANDS[i].name, run->command->name) == 0) {
            bool fits = COMMANDS[i].type == MODEL_NONE || type == MODEL_NONE ||
                        type == COMMANDS[i].type;

            return (COMMANDS[i].words == 0 || COMMANDS[i].words == run->command->arg_count) &&
                   (fits ? COMMANDS[i].run(run) : say(run, "-WRONGTYPE"));
        }
    }
    return false;
}
