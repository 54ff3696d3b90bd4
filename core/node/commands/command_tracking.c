/* command_tracking.c - CLIENT TRACKING, CACHING, TRACKINGINFO, GETREDIR: who is told of changes
 * of what it has cached. */
#include "node/commands/command_tracking.h"

#include "node/clients/tracking.h"
#include "node/commands/command.h"

/* What TRACKING ON is to do. */
typedef struct Wish {
    uint32_t modes;
    int64_t redirect;
    OrrBytes prefixes[ORR_TRACKING_PREFIXES_MAX];
    size_t prefix_count;
} Wish;

static bool
mode_option(OrrBytes word, uint32_t *modes)
{
    static const char *const NAMES[] = {"bcast", "optin", "optout", "noloop"};

    for (size_t i = 0; i < G_N_ELEMENTS(NAMES); i++) {
        if (orr_arg_is(word, NAMES[i])) {
            *modes |= 1u << i;
            return true;
        }
    }
    return false;
}

static bool
redirect_option(OrrCommandContext *context, size_t index, int64_t *redirect)
{
    if (*redirect != 0) {
        orr_reply_error(context->reply,
                        "ERR A client can only redirect to a single other client");
        return false;
    }
    if (!orr_integer_arg(context, index, redirect)) {
        return false;
    }
    if (orr_client_find(orr_command_node(context), (uint64_t)*redirect) == NULL) {
        orr_reply_error(context->reply,
                        "ERR The client ID you want redirect to does not exist");
        return false;
    }
    return true;
}

/* From word 3 on; false: wrong, and the client is told. */
static bool
read_wish(OrrCommandContext *context, Wish *wish)
{
    wish->modes = 0;
    wish->redirect = 0;
    wish->prefix_count = 0;
    for (size_t i = 3; i < context->arg_count; i++) {
        OrrBytes word = context->args[i];
        bool more = i + 1 < context->arg_count;

        if (more && orr_arg_is(word, "redirect")) {
            if (!redirect_option(context, ++i, &wish->redirect)) {
                return false;
            }
        } else if (more && orr_arg_is(word, "prefix") &&
                   wish->prefix_count < ORR_TRACKING_PREFIXES_MAX) {
            wish->prefixes[wish->prefix_count++] = context->args[++i];
        } else if (!mode_option(word, &wish->modes)) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    return true;
}

/* Modes that exclude each other, or those that the client has. */
static const char *
conflict(const Wish *wish, const OrrTracker *now)
{
    bool broadcasts = (wish->modes & ORR_TRACKING_BCAST) != 0;
    uint32_t choice = wish->modes & (ORR_TRACKING_OPTIN | ORR_TRACKING_OPTOUT);
    uint32_t chosen = now == NULL ? 0 : now->modes & (ORR_TRACKING_OPTIN | ORR_TRACKING_OPTOUT);

    if (!broadcasts && wish->prefix_count > 0) {
        return "ERR PREFIX option requires BCAST mode to be enabled";
    }
    if (now != NULL && broadcasts != ((now->modes & ORR_TRACKING_BCAST) != 0)) {
        return "ERR You can't switch BCAST mode on/off before disabling tracking for this "
               "client, and then re-enabling it with a different mode.";
    }
    if (broadcasts && choice != 0) {
        return "ERR OPTIN and OPTOUT are not compatible with BCAST";
    }
    if (choice == (ORR_TRACKING_OPTIN | ORR_TRACKING_OPTOUT)) {
        return "ERR You can't specify both OPTIN mode and OPTOUT mode";
    }
    if (choice != 0 && chosen != 0 && choice != chosen) {
        return "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this "
               "client, and then re-enabling it with a different mode.";
    }
    return NULL;
}

static bool
overlap(OrrBytes a, OrrBytes b)
{
    size_t size = MIN(a.size, b.size);

    return size == 0 || memcmp(a.data, b.data, size) == 0;
}

static bool
refuse_overlap(OrrReply *reply, OrrBytes prefix, OrrBytes other, const char *which)
{
    g_autofree char *text =
        g_strdup_printf("ERR Prefix '%.*s' overlaps with %s prefix '%.*s'. Prefixes for a "
                        "single client must not overlap.",
                        (int)prefix.size, (const char *)prefix.data, which, (int)other.size,
                        (const char *)other.data);

    orr_reply_error(reply, text);
    return false;
}

static bool
prefixes_fit(OrrCommandContext *context, const Wish *wish, const OrrTracker *now)
{
    for (size_t i = 0; i < wish->prefix_count; i++) {
        for (guint k = 0; now != NULL && k < now->prefixes->len; k++) {
            gsize size;
            const void *data = g_bytes_get_data(g_ptr_array_index(now->prefixes, k), &size);

            if (overlap(wish->prefixes[i], orr_bytes(data, size))) {
                return refuse_overlap(context->reply, wish->prefixes[i], orr_bytes(data, size),
                                      "an existing");
            }
        }
        for (size_t k = i + 1; k < wish->prefix_count; k++) {
            if (overlap(wish->prefixes[i], wish->prefixes[k])) {
                return refuse_overlap(context->reply, wish->prefixes[i], wish->prefixes[k],
                                      "another provided");
            }
        }
    }
    return now == NULL || now->prefixes->len + wish->prefix_count <= ORR_TRACKING_PREFIXES_MAX;
}

static void
track(OrrCommandContext *context, const Wish *wish)
{
    OrrClient *client = orr_command_client(context);
    const char *error = conflict(wish, client->tracker);

    if (orr_hashes_are_spread(context)) {
        error = "ERR with `hash-slot-by: field` nobody can be told of all changes of a key";
    }
    if (error != NULL) {
        orr_reply_error(context->reply, error);
    } else if (prefixes_fit(context, wish, client->tracker)) {
        orr_tracking_begin(orr_command_node(context), client, wish->modes,
                           (uint64_t)wish->redirect, wish->prefixes, wish->prefix_count);
        orr_reply_ok(context->reply);
    }
}

void
orr_run_client_tracking(OrrCommandContext *context)
{
    Wish wish;

    if (!read_wish(context, &wish)) {
        return;
    }
    if (orr_arg_is(context->args[2], "on")) {
        track(context, &wish);
    } else if (orr_arg_is(context->args[2], "off")) {
        orr_tracking_end(orr_command_node(context), orr_command_client(context));
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    }
}

void
orr_run_client_caching(OrrCommandContext *context)
{
    OrrTracker *tracker = orr_command_client(context)->tracker;
    bool yes = orr_arg_is(context->args[2], "yes");
    uint32_t needed = yes ? ORR_TRACKING_OPTIN : ORR_TRACKING_OPTOUT;

    if (tracker == NULL) {
        orr_reply_error(context->reply,
                        "ERR CLIENT CACHING can be called only when the client "
                        "is in tracking mode with OPTIN or OPTOUT mode enabled");
    } else if (!yes && !orr_arg_is(context->args[2], "no")) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    } else if ((tracker->modes & needed) == 0) {
        orr_reply_error(
            context->reply,
            yes ? "ERR CLIENT CACHING YES is only valid when tracking is enabled in "
                  "OPTIN mode."
                : "ERR CLIENT CACHING NO is only valid when tracking is enabled in "
                  "OPTOUT mode.");
    } else {
        tracker->caching = true;
        orr_reply_ok(context->reply);
    }
}

void
orr_run_client_getredir(OrrCommandContext *context)
{
    const OrrTracker *tracker = orr_command_client(context)->tracker;

    orr_reply_integer(context->reply, tracker == NULL ? -1 : (int64_t)tracker->redirect);
}

static void
reply_flags(OrrReply *reply, const OrrTracker *tracker)
{
    uint32_t modes = tracker == NULL ? 0 : tracker->modes;
    bool caching = tracker != NULL && tracker->caching;
    const struct {
        bool set;
        const char *name;
    } FLAGS[] = {
        {tracker == NULL, "off"},
        {tracker != NULL, "on"},
        {(modes & ORR_TRACKING_BCAST) != 0, "bcast"},
        {(modes & ORR_TRACKING_OPTIN) != 0, "optin"},
        {(modes & ORR_TRACKING_OPTIN) != 0 && caching, "caching-yes"},
        {(modes & ORR_TRACKING_OPTOUT) != 0, "optout"},
        {(modes & ORR_TRACKING_OPTOUT) != 0 && caching, "caching-no"},
        {(modes & ORR_TRACKING_NOLOOP) != 0, "noloop"},
        {tracker != NULL && tracker->broken, "broken_redirect"},
    };
    size_t count = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(FLAGS); i++) {
        count += FLAGS[i].set;
    }
    orr_reply_set(reply, count);
    for (size_t i = 0; i < G_N_ELEMENTS(FLAGS); i++) {
        if (FLAGS[i].set) {
            orr_reply_bulk_string(reply, FLAGS[i].name);
        }
    }
}

void
orr_run_client_trackinginfo(OrrCommandContext *context)
{
    const OrrTracker *tracker = orr_command_client(context)->tracker;

    orr_reply_map(context->reply, 3);
    orr_reply_bulk_string(context->reply, "flags");
    reply_flags(context->reply, tracker);
    orr_reply_bulk_string(context->reply, "redirect");
    orr_reply_integer(context->reply, tracker == NULL ? -1 : (int64_t)tracker->redirect);
    orr_reply_bulk_string(context->reply, "prefixes");
    orr_reply_array(context->reply, tracker == NULL ? 0 : tracker->prefixes->len);
    for (guint i = 0; tracker != NULL && i < tracker->prefixes->len; i++) {
        gsize size;
        const void *data = g_bytes_get_data(g_ptr_array_index(tracker->prefixes, i), &size);

        orr_reply_bulk(context->reply, orr_bytes(data, size));
    }
}
