/* One sample: all nodes are asked at once, and none is waited for too long. */
#include <string.h>

#include "top.h"

static void
hang_up(TopNode *node, const char *why)
{
    g_strlcpy(node->error, why, sizeof node->error);
    g_clear_pointer(&node->link, sim_link_free);
}

static bool
is_done(const TopNode *node)
{
    return node->link == NULL || node->got == TOP_ANSWERS;
}

static void
begin(const Top *top, TopNode *node)
{
    node->got = 0;
    node->answered = false;
    node->error[0] = '\0';
    if (node->link == NULL) {
        node->link = sim_link_new(top->access, node->host, node->port);
    }
    sim_link_say(node->link, "INFO", NULL);
    sim_link_say(node->link, "CLUSTER", "INFO", NULL);
    sim_link_say(node->link, "CLUSTER", "NODES", NULL);
}

static void
take_answers(TopNode *node)
{
    SimAnswer *answer;

    while (!is_done(node) && (answer = sim_link_take(node->link)) != NULL) {
        if (sim_answer_is_error(answer)) {
            g_strlcpy(node->error, answer->text, sizeof node->error);
        }
        g_free(node->text[node->got]);
        node->text[node->got] =
            answer->type == ORR_ITEM_BULK ? g_steal_pointer(&answer->text) : NULL;
        node->got++;
        sim_answer_free(answer);
    }
    if (!is_done(node) && sim_link_error(node->link) != NULL) {
        hang_up(node, sim_link_error(node->link));
    }
}

/* A node that has lost its disk has a new id, and its old one stays listed at the same address.
 */
static bool
is_replaced(const Top *top, const TopNode *node)
{
    const char *table = node->text[TOP_ANSWER_CLUSTER_NODES];
    const char *line = table != NULL ? strstr(table, " myself,") : NULL;

    while (line != NULL && line > table && line[-1] != '\n') {
        line--;
    }
    for (guint i = 0; line != NULL && i < top->nodes->len; i++) {
        const TopNode *other = g_ptr_array_index(top->nodes, i);

        if (other != node && other->id[0] != '\0' && g_str_has_prefix(line, other->id)) {
            return true;
        }
    }
    return false;
}

static void
end(const Top *top, TopNode *node)
{
    node->answered = node->got == TOP_ANSWERS && node->text[TOP_ANSWER_INFO] != NULL;
    if (node->answered && is_replaced(top, node)) {
        node->answered = false;
        g_strlcpy(node->error, "another node has its address", sizeof node->error);
    }
    if (node->answered) {
        node->before = node->facts;
        node->before_us = node->at_us;
        node->at_us = g_get_monotonic_time();
    } else if (!is_done(node)) {
        hang_up(node, "no answer"); /* what comes later would be taken for the next one */
    }
}

/* False: nobody is left to wait for. */
static bool
wait_once(const Top *top, int64_t wait_ns)
{
    g_autofree SimLink **links = g_new0(SimLink *, top->nodes->len);
    bool open = false;

    for (guint i = 0; i < top->nodes->len; i++) {
        TopNode *node = g_ptr_array_index(top->nodes, i);

        take_answers(node);
        links[i] = is_done(node) ? NULL : node->link;
        open = open || links[i] != NULL;
    }
    if (open) {
        sim_links_wait(links, top->nodes->len, wait_ns);
    }
    return open;
}

bool
top_sample(Top *top, int wait_ms, bool (*stop)(void))
{
    gint64 until = g_get_monotonic_time() + (gint64)wait_ms * 1000;
    gint64 left = (gint64)wait_ms * 1000;

    for (guint i = 0; i < top->nodes->len; i++) {
        begin(top, g_ptr_array_index(top->nodes, i));
    }
    while (left > 0 && !stop() && wait_once(top, left * ORR_NS_PER_US)) {
        left = until - g_get_monotonic_time();
    }
    for (guint i = 0; i < top->nodes->len; i++) {
        end(top, g_ptr_array_index(top->nodes, i));
    }
    return !stop();
}
