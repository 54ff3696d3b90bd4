#include "short_text.h"

#include <orrery/resp.h>

#define SHOWN_OF_LONG 10u

/* Each word of eight bytes has its own odd weight, so a sum can be continued at any offset. */
static uint64_t
weight_at(uint64_t offset)
{
    uint64_t weight = (offset / 8 + 1) * UINT64_C(0x9e3779b97f4a7c15);

    return (weight ^ weight >> 29) | 1;
}

void
sim_text_append(SimText *text, OrrBytes bytes)
{
    for (size_t i = 0; i < bytes.size && text->size + i < SIM_TEXT_HEAD - 1; i++) {
        text->head[text->size + i] = (char)bytes.data[i];
    }
    for (size_t i = 0; i < bytes.size;) {
        uint64_t offset = text->size + i;
        uint64_t word = (uint64_t)bytes.data[i] << offset % 8 * 8;

        if (offset % 8 == 0 && bytes.size - i >= 8) {
            memcpy(&word, bytes.data + i, 8);
            word = GUINT64_FROM_LE(word);
            i += 7;
        }
        text->sum += word * weight_at(offset);
        i++;
    }
    text->size += bytes.size;
}

SimText
sim_text_of(OrrBytes bytes)
{
    SimText text = {0};

    sim_text_append(&text, bytes);
    return text;
}

SimText
sim_text_of_number(int64_t number)
{
    char digits[24];

    g_snprintf(digits, sizeof digits, "%" G_GINT64_FORMAT, number);
    return sim_text_of(orr_bytes_of_string(digits));
}

bool
sim_text_number(const SimText *text, int64_t *number)
{
    int64_t read = g_ascii_strtoll(text->head, NULL, 10);
    SimText shortest = sim_text_of_number(read);

    if (sim_text_compare(text, &shortest) != 0) {
        return false;
    }
    *number = read;
    return true;
}

int
sim_text_compare(const SimText *a, const SimText *b)
{
    int order = memcmp(a->head, b->head, sizeof a->head);

    if (order == 0 && a->size != b->size) {
        return a->size < b->size ? -1 : 1;
    }
    return order != 0 ? order : (a->sum > b->sum) - (a->sum < b->sum);
}

void
sim_text_print(const SimText *text, GString *out)
{
    bool is_long = text->size >= SIM_TEXT_HEAD;

    g_string_append(out, out->len > 0 ? " " : "");
    for (size_t i = 0; i < (is_long ? SHOWN_OF_LONG : text->size); i++) {
        g_string_append_c(out, g_ascii_isprint(text->head[i]) ? text->head[i] : '?');
    }
    if (is_long) {
        g_string_append_printf(out, "...(%" G_GUINT64_FORMAT "B)", text->size);
    }
}

void
sim_texts_read(OrrBytes reply, GArray *answer)
{
    OrrItem item;

    while (reply.size > 0 && orr_item_read(&reply, &item) == ORR_OK) {
        bool is_container = item.type >= ORR_ITEM_ARRAY;
        SimText text;

        if (is_container && item.count > 0) {
            continue;
        }
        if (is_container || item.type == ORR_ITEM_NULL) {
            item.text = orr_bytes_of_string(is_container ? "empty" : "nil");
        }
        for (size_t i = 0; item.type == ORR_ITEM_ERROR && i < item.text.size; i++) {
            item.text.size = item.text.data[i] == ' ' ? i : item.text.size;
        }
        text = item.type == ORR_ITEM_INTEGER || item.type == ORR_ITEM_BOOL
                   ? sim_text_of_number(item.integer)
                   : sim_text_of(item.text);
        g_array_append_val(answer, text);
    }
}

void
sim_texts_print(const GArray *answer, GString *out)
{
    for (guint i = 0; i < answer->len; i++) {
        sim_text_print(&g_array_index(answer, SimText, i), out);
    }
}
