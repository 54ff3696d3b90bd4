#include "node/commands/command_audit.h"

#include "lww/host.h"
#include "node/lww/lww_node.h"

#define ID_SHOWN 8 /* hex digits of a node's id in a version */

/* NULL: the shard does not run lww, and the client is told. */
static OrrLww *
machine_of(OrrCommandContext *context)
{
    OrrLww *lww = orr_node_lww(orr_command_node(context));

    if (lww == NULL) {
        orr_reply_error(context->reply, "ERR this shard does not run replication lww");
    }
    return lww;
}

static void
add_stamp(GString *text, const char *before, const OrrStamp *stamp)
{
    char id[ORR_ID_HEX_SIZE + 1];

    if (!orr_stamp_is_none(stamp)) {
        orr_id_format(&stamp->node, id);
        g_string_append_printf(text, "%s%s%" G_GINT64_FORMAT ".%u@%.*s",
                               text->len == 0 ? "" : ", ", before, stamp->wall_ms,
                               stamp->logical, ID_SHOWN, id);
    }
}

void
orr_audit_reply_stamps(OrrReply *reply, const OrrNode *node, OrrBytes key,
                       const OrrBytes *field)
{
    OrrLww *lww = orr_node_lww(node);
    g_autoptr(GString) text = g_string_new("");
    OrrVersioned item;
    OrrStatus status = field == NULL ? orr_lww_get(lww, key, &item)
                                     : orr_lww_get_field(lww, key, *field, &item);

    if (status == ORR_OK) {
        add_stamp(text, item.write.kind == ORR_WRITE_DELETE ? "deleted " : "",
                  &item.write.stamp);
        add_stamp(text, "expiry ", &item.expiry.stamp);
        for (size_t i = 0; i < item.share_count; i++) {
            if (item.shares[i].count > 0) {
                add_stamp(text, "added ", &item.shares[i].stamp);
            }
        }
    }
    orr_reply_bulk_string(reply, text->str);
}

void
orr_audit_run_state(OrrCommandContext *context)
{
    const OrrLww *lww = orr_node_lww(orr_command_node(context));
    OrrLwwPeerView peer;
    OrrLwwView view;

    orr_reply_map(context->reply, lww == NULL ? 1 : 5);
    orr_audit_reply_number(context->reply, "lww", lww != NULL);
    if (lww == NULL) {
        return;
    }

    uint64_t confirmed = orr_lww_position(lww);

    for (size_t i = 0; orr_lww_peer(lww, i, &peer) == ORR_OK; i++) {
        confirmed = MIN(confirmed, peer.acked);
    }
    orr_lww_view(lww, &view);
    orr_audit_reply_number(context->reply, "position", (int64_t)orr_lww_position(lww));
    orr_audit_reply_number(context->reply, "confirmed", (int64_t)confirmed);
    orr_audit_reply_number(context->reply, "complete",
                           !orr_node_lww_lacks_data(orr_command_node(context)));
    orr_audit_reply_number(context->reply, "comparing", view.comparing);
}

void
orr_audit_run_export(OrrCommandContext *context)
{
    OrrLww *lww = machine_of(context);

    if (lww == NULL) {
        return;
    }
    if (context->arg_count == 3) {
        orr_reply_bulk(context->reply, orr_lww_export(lww, context->args[2]));
    } else if (context->arg_count == 4) {
        orr_reply_bulk(context->reply,
                       orr_lww_export_field(lww, context->args[2], context->args[3]));
    } else {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    }
}

void
orr_audit_run_merge(OrrCommandContext *context)
{
    OrrLww *lww = machine_of(context);
    bool is_whole = context->arg_count == 4 && orr_arg_is(context->args[3], "whole");
    bool has_source = context->arg_count > 3 && !is_whole;
    OrrId from;

    if (lww == NULL) {
        return;
    }
    if (has_source &&
        (context->arg_count > 4 || orr_id_parse(context->args[3], &from) != ORR_OK)) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return;
    }

    OrrStatus status =
        orr_lww_absorb_unasked(lww, orr_node_lww_now(orr_command_node(context)),
                               has_source ? &from : NULL, is_whole, context->args[2]);

    if (status == ORR_OK) {
        orr_reply_ok(context->reply);
    } else if (status == ORR_AGAIN) {
        orr_reply_error(context->reply, "TRYAGAIN writes are under way; export the key again");
    } else {
        orr_reply_error(context->reply,
                        status == ORR_REFUSED
                            ? "ERR a stamp is too far ahead of this node's clock"
                            : "ERR this is no export of AUDIT EXPORT");
    }
}

void
orr_audit_run_sync(OrrCommandContext *context)
{
    OrrLww *lww = machine_of(context);

    if (lww != NULL) {
        orr_lww_compare_now(lww, orr_node_lww_now(orr_command_node(context)));
        orr_reply_ok(context->reply);
    }
}
