#include "node/lww/forwarded_fetch.h"

#include "node/clients/forward.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define FETCHES_MAX 1024u /* Further writes are repeated until one of these has ended. */

typedef struct Fetch {
    uint64_t round;
    OrrTime began_ns;
    GByteArray *question; /* It has a key and a field for each absent field. */
    GByteArray *versions;
    GArray *answered; /* of OrrId */
    bool is_partial;  /* A mate has left its versions out. */
} Fetch;

static void
free_fetch(gpointer data)
{
    Fetch *fetch = data;

    g_byte_array_unref(fetch->question);
    g_byte_array_unref(fetch->versions);
    g_array_unref(fetch->answered);
    g_free(fetch);
}

void
orr_forwarded_fetch_clear(OrrNode *node)
{
    if (node->lww.inside->cache.fetches != NULL) {
        g_ptr_array_unref(node->lww.inside->cache.fetches);
        node->lww.inside->cache.fetches = NULL;
    }
}

static guint
count_fetches(const OrrNode *node)
{
    return node->lww.inside->cache.fetches != NULL ? node->lww.inside->cache.fetches->len : 0;
}

static Fetch *
fetch_at(const OrrNode *node, guint index)
{
    return g_ptr_array_index(node->lww.inside->cache.fetches, index);
}

static bool
is_abandoned(const OrrNode *node, const Fetch *fetch)
{
    return node->now.mono_ns - fetch->began_ns > 2 * orr_client_park_ns(node);
}

bool
orr_forwarded_fetch_has(const OrrNode *node, OrrBytes key)
{
    for (guint i = 0; i < count_fetches(node); i++) {
        OrrReader names = {orr_array_bytes(fetch_at(node, i)->question), false};

        if (!is_abandoned(node, fetch_at(node, i)) &&
            orr_bytes_equal(orr_take_sized(&names), key)) {
            return true;
        }
    }
    return false;
}

/* Returns NULL if there is no room for another fetch. */
static Fetch *
find_or_begin(OrrNode *node, GByteArray *question)
{
    GPtrArray **all = &node->lww.inside->cache.fetches;
    Fetch *fetch;

    if (*all == NULL) {
        *all = g_ptr_array_new_with_free_func(free_fetch);
    }
    while ((*all)->len > 0 && is_abandoned(node, fetch_at(node, 0))) {
        g_ptr_array_remove_index(*all, 0);
    }
    for (guint i = 0; i < (*all)->len; i++) {
        fetch = fetch_at(node, i);
        if (orr_bytes_equal(orr_array_bytes(fetch->question), orr_array_bytes(question))) {
            return fetch;
        }
    }
    if ((*all)->len == FETCHES_MAX) {
        return NULL;
    }
    fetch = g_new(Fetch, 1);
    *fetch = (Fetch){.round = orr_reads_ask_mates(node, ORR_LWW_FOR_FORWARDED,
                                                  orr_array_bytes(question),
                                                  ORR_LWW_ONE_FIELD | ORR_LWW_FOR_WRITE),
                     .began_ns = node->now.mono_ns,
                     .question = g_byte_array_ref(question),
                     .versions = g_byte_array_new(),
                     .answered = g_array_new(false, false, sizeof(OrrId))};
    g_ptr_array_add(*all, fetch);
    return fetch;
}

void
orr_forwarded_fetch_on_answer(OrrNode *node, const OrrId *mate, uint64_t round,
                              OrrBytes versions, bool is_whole)
{
    for (guint i = 0; i < count_fetches(node); i++) {
        Fetch *fetch = fetch_at(node, i);

        if (fetch->round == round) {
            g_byte_array_append(fetch->versions, versions.data, (guint)versions.size);
            g_array_append_val(fetch->answered, *mate);
            fetch->is_partial |= !is_whole;
        }
    }
}

/* The member waits for a silent mate only half as long as the other node waits for it. */
bool
orr_forwarded_fetch_admit(OrrNode *node, GByteArray *question)
{
    Fetch *fetch = find_or_begin(node, question);
    bool is_partial;

    if (fetch == NULL || (orr_reads_expect_answer(node, fetch->answered) &&
                          node->now.mono_ns - fetch->began_ns < orr_client_park_ns(node) / 2)) {
        orr_forward_postpone(node, "TRYAGAIN This node fetches a field that it has evicted");
        return false;
    }
    orr_node_group_begin(node);
    (void)orr_reads_absorb(node, NULL, orr_array_bytes(fetch->versions), true);
    orr_node_group_end(node, node->out);
    is_partial = fetch->is_partial;
    g_ptr_array_remove(node->lww.inside->cache.fetches, fetch);
    if (is_partial) {
        orr_reply_error(node->reply, ORR_ERROR_EVICTED_TOO_LARGE);
    }
    return !is_partial;
}
