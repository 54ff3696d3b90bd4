/* The parts of app.h that all hosts share. */
#include <orrery/app.h>

#include <glib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

struct OrrObservations {
    GArray *values; /* of OrrObserved; unused bytes are zero */
    const char *problem;
};

struct OrrAppFeedback {
    char refusal[256];
    GArray *was_read; /* of bool, by option */
};

OrrAppFeedback *
orr_app_feedback_new(void)
{
    OrrAppFeedback *self = g_new0(OrrAppFeedback, 1);

    self->was_read = g_array_new(FALSE, TRUE, sizeof(bool));
    return self;
}

void
orr_app_feedback_free(OrrAppFeedback *feedback)
{
    if (feedback != NULL) {
        g_array_unref(feedback->was_read);
        g_free(feedback);
    }
}

const char *
orr_app_feedback_refusal(const OrrAppFeedback *feedback)
{
    return feedback->refusal[0] != '\0' ? feedback->refusal : NULL;
}

bool
orr_app_feedback_was_read(const OrrAppFeedback *feedback, size_t index)
{
    return index < feedback->was_read->len && g_array_index(feedback->was_read, bool, index);
}

void *
orr_app_refuse(const OrrAppConfig *config, const char *reason)
{
    OrrAppFeedback *feedback = config->feedback;

    if (feedback != NULL && reason != NULL) {
        g_strlcpy(feedback->refusal, reason, sizeof feedback->refusal);
        for (char *at = feedback->refusal; *at != '\0'; at++) {
            *at = (char)(g_ascii_isprint(*at) ? *at : '?');
        }
    }
    return NULL;
}

static void
note_read(OrrAppFeedback *feedback, guint index)
{
    if (feedback != NULL) {
        g_array_set_size(feedback->was_read, MAX(feedback->was_read->len, index + 1));
        g_array_index(feedback->was_read, bool, index) = true;
    }
}

const char *
orr_app_option(const OrrAppConfig *config, const char *name, const char *otherwise)
{
    size_t size = strlen(name);
    const char *value = otherwise;

    for (const char *const *option = config->options; option != NULL && *option != NULL;
         option++) {
        if (strncmp(*option, name, size) == 0 && (*option)[size] == '=') {
            value = *option + size + 1;
            note_read(config->feedback, (guint)(option - config->options));
        }
    }
    return value;
}

void
orr_app_note(OrrEffects *out, const char *format, ...)
{
    OrrTrace trace = orr_trace(ORR_TRACE_NOTE);
    char text[2 * ORR_TRACE_TEXT_MAX]; /* The trace cuts the text, and shows that it did. */
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    orr_trace_set_text(&trace, orr_bytes_of_string(text));
    orr_effects_trace(out, &trace);
}

static bool
is_name(const char *name)
{
    size_t size = 0;

    while (name != NULL && (g_ascii_isalnum(name[size]) || name[size] == '-' ||
                            name[size] == '_' || name[size] == '.')) {
        size++;
    }
    return size > 0 && size <= ORR_OBSERVED_NAME_MAX && name[size] == '\0';
}

/* Returns a new value with this name, or NULL after it has noted the problem. */
static OrrObserved *
add_value(OrrObservations *self, const char *name)
{
    OrrObserved *value = NULL;

    if (!is_name(name)) {
        self->problem = "a name must have 1 to 47 letters, digits, `-`, `_` or `.`";
        return NULL;
    }
    if (self->values->len == ORR_OBSERVED_MAX) {
        self->problem = "there are more than ORR_OBSERVED_MAX values";
        return NULL;
    }
    g_array_set_size(self->values, self->values->len + 1);
    value = &g_array_index(self->values, OrrObserved, self->values->len - 1);
    g_strlcpy(value->name, name, sizeof value->name);
    return value;
}

void
orr_observe(OrrObservations *out, const char *name, int64_t number)
{
    OrrObserved *value = add_value(out, name);

    if (value != NULL) {
        value->number = number;
    }
}

void
orr_observe_text(OrrObservations *out, const char *name, const char *text)
{
    OrrObserved *value = add_value(out, name);
    size_t size = text == NULL ? 0 : strlen(text);

    if (value == NULL) {
        return;
    }
    value->is_text = true;
    value->number = size == 0 ? 0 : (int64_t)(XXH64(text, size, 0) | 1);
    for (size_t i = 0; i < MIN(size, ORR_OBSERVED_TEXT_MAX); i++) {
        value->text[i] = (char)(g_ascii_isprint(text[i]) ? text[i] : '?');
    }
}

OrrObservations *
orr_observations_new(void)
{
    OrrObservations *self = g_new0(OrrObservations, 1);

    self->values = g_array_new(FALSE, TRUE, sizeof(OrrObserved));
    return self;
}

void
orr_observations_free(OrrObservations *observations)
{
    if (observations != NULL) {
        g_array_unref(observations->values);
        g_free(observations);
    }
}

const char *
orr_observations_take(OrrObservations *observations, const OrrApp *app, const void *instance,
                      OrrNow now)
{
    g_array_set_size(observations->values, 0);
    observations->problem = NULL;
    if (app->observe != NULL) {
        app->observe(instance, now, observations);
    }
    return observations->problem;
}

size_t
orr_observations_count(const OrrObservations *observations)
{
    return observations->values->len;
}

const OrrObserved *
orr_observations_at(const OrrObservations *observations, size_t index)
{
    g_return_val_if_fail(index < observations->values->len, NULL);
    return &g_array_index(observations->values, OrrObserved, index);
}

const char *
orr_app_check(const OrrApp *app)
{
    if (app->version != ORR_APP_VERSION) {
        return "it was built for another release; compile it with the headers of "
               "Orrery " ORR_VERSION_STRING;
    }
    if (app->create == NULL || app->destroy == NULL || app->step == NULL ||
        app->deadline == NULL) {
        return "its table lacks a function; only `observe` may be NULL";
    }
    return NULL;
}

static const char *
check_send(const OrrEffect *effect, const OrrAddress *self)
{
    size_t size = effect->send.frame.size;

    switch (effect->send.lane) {
    case ORR_LANE_CONTROL:
        return size > ORR_CONTROL_FRAME_MAX
                   ? "a CONTROL frame is larger than ORR_CONTROL_FRAME_MAX; use the DATA lane"
                   : NULL;
    case ORR_LANE_DATA:
        if (orr_address_compare(&effect->send.to, self) == 0) {
            return "a DATA frame is for the node itself";
        }
        return size > ORR_DATA_FRAME_MAX ? "a DATA frame is larger than ORR_DATA_FRAME_MAX"
                                         : NULL;
    }
    return "a frame has an unknown lane";
}

const char *
orr_app_check_effect(const OrrEffect *effect, const OrrAddress *self)
{
    switch (effect->type) {
    case ORR_EFFECT_SEND:
        return check_send(effect, self);
    case ORR_EFFECT_STORE:
        if (effect->store.generation == 0) {
            return "a STORE names generation 0; generations count from 1";
        }
        return (unsigned)effect->store.kind >= ORR_FILE_KINDS ||
                       (unsigned)effect->store.action > ORR_STORE_REMOVE
                   ? "a STORE has an unknown kind of file, or an unknown action"
                   : NULL;
    case ORR_EFFECT_TRACE:
        return (unsigned)effect->trace.kind >= ORR_TRACE_KINDS ? "a trace has an unknown kind"
                                                               : NULL;
    case ORR_EFFECT_ASK:
        return "no host answers the effect ASK of a program";
    case ORR_EFFECT_REPLY:
    case ORR_EFFECT_HOST:
    case ORR_EFFECT_CALL:
        break;
    }
    return NULL;
}
