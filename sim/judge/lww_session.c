/* The operations of each client, held against the trees of writes (lww_judge.h). */
#include "client.h"
#include "lww_state.h"

bool
sim_lww_was_requested(const SimHistory *history, uint32_t key, const LwwWrite *write)
{
    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);
        bool deletes = call->kind == SIM_DO_DEL || call->kind == SIM_DO_HDEL;

        if (call->key != key || call->invoked_ns > write->at_ns ||
            !sim_operation_is_write((SimOperation)call->kind)) {
            continue;
        }
        if (write->is_delete
                ? deletes && (call->done_ns >= write->at_ns || sim_call_may_be_late(call))
                : call->number == write->number) {
            return true;
        }
    }
    return false;
}

LwwItem *
sim_lww_item_of_call(const SimWorld *world, const SimCall *call)
{
    OrrLwwName name = {.slot = sim_history_key_slot(world->history, call->key)};
    size_t cluster = sim_clients_cluster_of_key(world, call->key);
    LwwItem *item = NULL;

    name.key.data =
        (const uint8_t *)sim_history_key_text(world->history, call->key, &name.key.size);
    name.field.data =
        (const uint8_t *)sim_history_key_field(world->history, call->key, &name.field.size);
    name.is_field = name.field.data != NULL;
    if (call->node != SIM_NODE_NONE) {
        item = sim_lww_find_item(world->judge->lww,
                                 world->judge->lww->members[call->node].shard, &name);
    }
    /* the node may have forwarded the command */
    return item != NULL
               ? item
               : sim_lww_find_item(world->judge->lww,
                                   world->first_owner[cluster * ORR_SLOT_COUNT + name.slot],
                                   &name);
}

/* The latest write of a key that a client has made or read. */
typedef struct Session {
    uint64_t client_and_key;
    const LwwWrite *write;
    OrrTime since_ns;
} Session;

/* The write that an operation made or found. NULL also if it is ambiguous: a request that was
 * sent twice makes two. */
static const LwwWrite *
write_of_call(const LwwItem *item, const SimCall *call, size_t op)
{
    bool deletes = call->kind == SIM_DO_DEL || call->kind == SIM_DO_HDEL;
    const LwwWrite *found = NULL;

    for (guint i = item->writes->len; i-- > 0;) {
        const LwwWrite *write = lww_write_at(item, i);

        if (deletes ? write->is_delete && write->op == op + 1
                    : !write->is_delete && write->number == call->number) {
            if (found != NULL) {
                return NULL;
            }
            found = write;
        } else if (found != NULL && write->op != found->op) {
            break;
        }
    }
    return found;
}

/* True if a reader may find nothing after this write. */
static bool
may_be_gone(const LwwWrite *known)
{
    const LwwItem *item = known->item;

    for (guint i = item->writes->len; i-- > 0;) {
        const LwwWrite *write = lww_write_at(item, i);

        if ((write->is_delete || write->expire_ms != 0) && sim_lww_order(write, known) >= 0) {
            return true;
        }
    }
    return false;
}

/* The stamps of two shards have no order. A slot moves with all its writes, so time decides. */
static int
order_of(const LwwWrite *a, const LwwWrite *b)
{
    return a->item == b->item ? sim_lww_order(a, b)
                              : (a->at_ns > b->at_ns) - (a->at_ns < b->at_ns);
}

void
sim_lww_on_call(SimWorld *world, size_t op)
{
    const SimCall *call = sim_history_at(world->history, op);
    SimLww *self = world->judge->lww;
    uint64_t id = (uint64_t)call->key << 24 | call->client;
    const LwwWrite *write;
    Session *session;
    LwwItem *item;

    if (self == NULL || call->outcome != SIM_OUTCOME_OK || call->kind == SIM_DO_HGETALL ||
        call->kind == SIM_DO_EXPIRE || call->kind == SIM_DO_INCR) {
        return;
    }
    item = sim_lww_item_of_call(world, call);
    write = item != NULL && call->number != 0 ? write_of_call(item, call, op) : NULL;
    session = g_hash_table_lookup(self->sessions, &id);
    if (session != NULL && !session->write->outdated && session->since_ns <= call->invoked_ns &&
        (write != NULL ? order_of(write, session->write) < 0
                       : call->number == 0 && !may_be_gone(session->write) &&
                             !sim_lww_has_expiry(self, session->write->item))) {
        g_array_append_val(self->violations, op);
    }
    if (write != NULL &&
        (session == NULL || session->write->outdated || order_of(write, session->write) > 0)) {
        g_hash_table_add(self->sessions,
                         g_memdup2(&(Session){id, write, world->now_ns}, sizeof(Session)));
    }
}
