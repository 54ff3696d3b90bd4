#include "node/clients/client_filter.h"

#include "node/clients/client_line.h"
#include "node/clients/command_util.h"

typedef struct Word {
    const char *name;
    OrrClientTrait trait;
    bool negated; /* it has a NOT-... */
} Word;

static const Word WORDS[] = {
    {"id", ORR_TRAIT_ID, true},
    {"type", ORR_TRAIT_TYPE, true},
    {"user", ORR_TRAIT_USER, true},
    {"addr", ORR_TRAIT_ADDRESS, true},
    {"laddr", ORR_TRAIT_LOCAL_ADDRESS, true},
    {"ip", ORR_TRAIT_IP, true},
    {"name", ORR_TRAIT_NAME, true},
    {"flags", ORR_TRAIT_FLAGS, true},
    {"lib-name", ORR_TRAIT_LIBRARY_NAME, true},
    {"lib-ver", ORR_TRAIT_LIBRARY_VERSION, true},
    {"db", ORR_TRAIT_DATABASE, true},
    {"capa", ORR_TRAIT_CAPABILITIES, true},
    {"maxage", ORR_TRAIT_AGE, false},
    {"idle", ORR_TRAIT_IDLE, false},
    {"skipme", ORR_TRAIT_IS_ME, false},
};

#define NOT "not-"
#define NOT_SIZE (sizeof NOT - 1)

/* The filter of this name, or NULL. */
static const Word *
find_word(OrrBytes text, bool *negated)
{
    *negated = text.size > NOT_SIZE && orr_arg_is(orr_bytes(text.data, NOT_SIZE), NOT);
    if (*negated) {
        text = orr_bytes(text.data + NOT_SIZE, text.size - NOT_SIZE);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(WORDS); i++) {
        if (orr_arg_is(text, WORDS[i].name) && (!*negated || WORDS[i].negated)) {
            return &WORDS[i];
        }
    }
    return NULL;
}

/* Reading */

/* A number of seconds, or of a database; false: it is none, and the client is told. */
static bool
number_fits(OrrCommandContext *context, const char *name, OrrBytes value, int64_t least,
            int64_t most)
{
    char text[96];
    int64_t number;

    if (!orr_parse_integer(value, &number)) {
        g_snprintf(text, sizeof text, "ERR %s is not an integer or out of range", name);
    } else if (number >= least && number <= most) {
        return true;
    } else if (most == INT64_MAX) {
        g_snprintf(text, sizeof text, "ERR %s should be greater than 0", name);
    } else {
        g_snprintf(text, sizeof text, "ERR %s number should be between 0 and 0", name);
    }
    orr_reply_error(context->reply, text);
    return false;
}

static bool
letters_fit(OrrCommandContext *context, const char *what, const char *letters, bool negated,
            OrrBytes value)
{
    char text[64];

    for (size_t i = 0; i < value.size; i++) {
        if (value.data[i] == 0 || strchr(letters, value.data[i]) == NULL) {
            g_autofree char *upper = g_ascii_strup(what, -1);

            if (negated) {
                g_snprintf(text, sizeof text,
                           "ERR Unknown %s found in the NOT-%s filter: ", what, upper);
            } else {
                g_snprintf(text, sizeof text,
                           "ERR Unknown %s found in the provided filter: ", what);
            }
            orr_reply_error_about(context->reply, text, value, "");
            return false;
        }
    }
    return true;
}

static bool
yes_or_no(OrrCommandContext *context, OrrBytes value)
{
    bool fits = orr_arg_is(value, "yes") || orr_arg_is(value, "no");

    if (!fits) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    }
    return fits;
}

static bool
value_fits(OrrCommandContext *context, OrrClientTrait trait, bool negated, OrrBytes value)
{
    OrrClientType type;

    switch (trait) {
    case ORR_TRAIT_TYPE:
        if (!orr_client_type_parse(value, &type)) {
            orr_reply_error_about(context->reply, "ERR Unknown client type '", value, "'");
            return false;
        }
        return true;
    case ORR_TRAIT_USER:
        if (!orr_bytes_equal(value, orr_bytes_of_string("default"))) {
            orr_reply_error_about(context->reply, "ERR No such user '", value, "'");
            return false;
        }
        return true;
    case ORR_TRAIT_FLAGS:
        return letters_fit(context, "flags", "OSMPxbtRBdcuAUreTIN", negated, value);
    case ORR_TRAIT_CAPABILITIES:
        return letters_fit(context, "capa", "r", negated, value);
    case ORR_TRAIT_DATABASE:
        return number_fits(context, negated ? "NOT-DB" : "DB", value, 0, 0);
    case ORR_TRAIT_AGE:
        return number_fits(context, "maxage", value, 1, INT64_MAX);
    case ORR_TRAIT_IDLE:
        return number_fits(context, "idle", value, 1, INT64_MAX);
    case ORR_TRAIT_IS_ME:
        return yes_or_no(context, value);
    case ORR_TRAIT_ID:
    case ORR_TRAIT_ADDRESS:
    case ORR_TRAIT_LOCAL_ADDRESS:
    case ORR_TRAIT_IP:
    case ORR_TRAIT_NAME:
    case ORR_TRAIT_LIBRARY_NAME:
    case ORR_TRAIT_LIBRARY_VERSION:
    case ORR_TRAITS:
        break;
    }
    return true;
}

/* Numbers from word `i` on, as many as there are; returns how many, 0: wrong, and the client is
 * told. */
static size_t
read_ids(OrrCommandContext *context, size_t i, GArray **ids)
{
    size_t count = 0;
    int64_t id;

    if (*ids == NULL) {
        *ids = g_array_new(false, false, sizeof(uint64_t));
    }
    for (; i + count < context->arg_count && orr_parse_integer(context->args[i + count], &id);
         count++) {
        uint64_t number = (uint64_t)id;

        if (id < 1) {
            orr_reply_error(context->reply, "ERR client-id should be greater than 0");
            return 0;
        }
        g_array_append_val(*ids, number);
    }
    if (count == 0) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    }
    return count;
}

bool
orr_client_filter_parse(OrrCommandContext *context, size_t from, bool skips_me,
                        OrrClientFilter *filter)
{
    *filter = (OrrClientFilter){.skips_me = skips_me};
    for (size_t i = from; i < context->arg_count;) {
        bool negated;
        const Word *word = find_word(context->args[i], &negated);
        size_t taken = 1;

        if (word == NULL || i + 1 == context->arg_count) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
        if (word->trait == ORR_TRAIT_ID) {
            taken = read_ids(context, i + 1, negated ? &filter->not_ids : &filter->ids);
        } else if (!value_fits(context, word->trait, negated, context->args[i + 1])) {
            return false;
        } else {
            (negated ? filter->is_not : filter->is)[word->trait] = context->args[i + 1];
        }
        if (taken == 0) {
            return false;
        }
        i += 1 + taken;
    }
    if (filter->is[ORR_TRAIT_IS_ME].data != NULL) {
        filter->skips_me = orr_arg_is(filter->is[ORR_TRAIT_IS_ME], "yes");
        filter->is[ORR_TRAIT_IS_ME] = ORR_BYTES_EMPTY;
    }
    return true;
}

void
orr_client_filter_clear(OrrClientFilter *filter)
{
    g_clear_pointer(&filter->ids, g_array_unref);
    g_clear_pointer(&filter->not_ids, g_array_unref);
}

/* Comparing */

static bool
is_among(const GArray *ids, uint64_t id)
{
    for (guint i = 0; i < ids->len; i++) {
        if (g_array_index(ids, uint64_t, i) == id) {
            return true;
        }
    }
    return false;
}

static bool
is_at(const OrrAddress *address, OrrBytes wanted)
{
    char text[ORR_CLIENT_PLACE_SIZE];

    orr_client_format_place(address, text);
    return orr_bytes_equal(wanted, orr_bytes_of_string(text));
}

static bool
comes_from(const OrrAddress *address, OrrBytes wanted)
{
    char text[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(address, text);
    return orr_bytes_equal(wanted, orr_bytes_of_string(text));
}

static bool
is_called(const char *name, OrrBytes wanted)
{
    return name != NULL && orr_bytes_equal(wanted, orr_bytes_of_string(name));
}

static bool
has_flags(const OrrClient *client, OrrBytes wanted)
{
    g_autoptr(GString) flags = g_string_new(NULL);

    orr_client_add_flags(client, flags);
    for (size_t i = 0; i < wanted.size; i++) {
        if (strchr(flags->str, wanted.data[i]) == NULL) {
            return false;
        }
    }
    return true;
}

static bool
has_lasted(const OrrNode *node, OrrTime since, OrrBytes seconds)
{
    int64_t least = 0;

    (void)orr_parse_integer(seconds, &least);
    return (node->now.mono_ns - since) / ORR_NS_PER_S >= least;
}

static bool
has_trait(const OrrNode *node, const OrrClient *client, OrrClientTrait trait, OrrBytes value)
{
    OrrClientType type = ORR_CLIENT_NORMAL;

    switch (trait) {
    case ORR_TRAIT_TYPE:
        return orr_client_type_parse(value, &type) && orr_client_type(client) == type;
    case ORR_TRAIT_ADDRESS:
        return is_at(&client->remote, value);
    case ORR_TRAIT_LOCAL_ADDRESS:
        return is_at(&client->local, value);
    case ORR_TRAIT_IP:
        return comes_from(&client->remote, value);
    case ORR_TRAIT_NAME:
        return is_called(client->name, value);
    case ORR_TRAIT_LIBRARY_NAME:
        return is_called(client->library_name, value);
    case ORR_TRAIT_LIBRARY_VERSION:
        return is_called(client->library_version, value);
    case ORR_TRAIT_FLAGS:
        return has_flags(client, value);
    case ORR_TRAIT_CAPABILITIES:
        return value.size == 0 || client->takes_redirects; /* the only capability */
    case ORR_TRAIT_AGE:
        return has_lasted(node, client->since, value);
    case ORR_TRAIT_IDLE:
        return has_lasted(node, client->active_at, value);
    case ORR_TRAIT_USER:
    case ORR_TRAIT_DATABASE:
    case ORR_TRAIT_ID:
    case ORR_TRAIT_IS_ME:
    case ORR_TRAITS:
        break;
    }
    return true; /* there is one user, and one database */
}

bool
orr_client_filter_passes(const OrrClientFilter *filter, const OrrNode *node,
                         const OrrClient *client, const OrrClient *me)
{
    if ((filter->skips_me && client == me) ||
        (filter->ids != NULL && !is_among(filter->ids, client->id)) ||
        (filter->not_ids != NULL && is_among(filter->not_ids, client->id))) {
        return false;
    }
    for (OrrClientTrait trait = 0; trait < ORR_TRAITS; trait++) {
        OrrBytes is = filter->is[trait];
        OrrBytes is_not = filter->is_not[trait];

        if ((is.data != NULL && !has_trait(node, client, trait, is)) ||
            (is_not.data != NULL && has_trait(node, client, trait, is_not))) {
            return false;
        }
    }
    return true;
}
