/* model_run.h - reads the words of a command in the model, and writes its reply and effects. */
#ifndef SIM_MODEL_RUN_H
#define SIM_MODEL_RUN_H

#include "model_state.h"

static const ModelText NO_NAME;

/* ---- words and replies */

static inline bool
word_is(const ModelRun *run, size_t index, const char *word)
{
    const OrrBytes *arg = &run->command->args[index];

    return index < run->command->arg_count && arg->size == strlen(word) &&
           g_ascii_strncasecmp((const char *)arg->data, word, arg->size) == 0;
}

static inline ModelText
word(const ModelRun *run, size_t index)
{
    return sim_model_text(run->command->args[index]);
}

/* Numbers near the limits of 64 bits are left to the tests of the commands. */
static inline bool
is_modest(const ModelText *text, int64_t *number)
{
    return sim_model_number(text, number) && *number > INT64_MIN / 4 && *number < INT64_MAX / 4;
}

static inline bool
number_at(const ModelRun *run, size_t index, int64_t *number)
{
    ModelText text = index < run->command->arg_count ? word(run, index) : NO_NAME;

    return is_modest(&text, number);
}

static inline bool
deadline_at(const ModelRun *run, size_t index, int64_t *deadline_ms)
{
    int64_t ttl_ms = 0;
    bool is_valid = number_at(run, index, &ttl_ms) && ttl_ms > 0 && ttl_ms < INT32_MAX;

    *deadline_ms = run->command->now_ms + ttl_ms;
    return is_valid;
}

static inline bool
say(ModelRun *run, const char *text)
{
    g_string_append_printf(run->reply, "%s ", text);
    return true;
}

static inline bool
say_number(ModelRun *run, int64_t number)
{
    g_string_append_printf(run->reply, "%" G_GINT64_FORMAT " ", number);
    return true;
}

static inline bool
say_text(ModelRun *run, const ModelText *text)
{
    sim_model_show_text(run->reply, text);
    return say(run, "");
}

static inline bool
say_value(ModelRun *run, const ModelItem *item)
{
    return item != NULL ? say_text(run, &item->value) : say(run, "nil");
}

static inline bool
say_ttl(ModelRun *run, bool exists, int64_t deadline_ms)
{
    return say_number(run, !exists            ? -2
                           : deadline_ms == 0 ? -1
                                              : deadline_ms - run->command->now_ms);
}

/* ---- changes */

static inline ModelData *
data_of(ModelRun *run)
{
    return &run->operands[0].expected.data;
}

static inline void
replace(ModelOperand *operand, ModelText value, int64_t deadline_ms)
{
    ModelItem item = {.value = value};

    sim_model_draft(&operand->expected, &(ModelData){MODEL_STRING, 1, deadline_ms, &item});
    operand->effect.act = MODEL_REPLACES;
}

static inline void
delete_key(ModelOperand *operand)
{
    sim_model_draft(&operand->expected, &(ModelData){0});
    operand->effect.act = MODEL_DELETES;
}

static inline void
set_deadline(ModelRun *run, int64_t deadline_ms)
{
    data_of(run)->deadline_ms = deadline_ms;
    run->operands[0].effect.act = MODEL_EXPIRES;
}

static inline void
touch_field(ModelRun *run, ModelAct act, const ModelText *name)
{
    ModelEffect *effect = &run->operands[0].effect;

    effect->act = act;
    effect->names[effect->name_count++] = *name;
}

#endif
