#include "node/commands/slot_cursor.h"

#include <orrery/slots.h>

#include <glib.h>

#define POLYNOMIAL 0x11021u /* of the CRC16 of keys */

/* Completes `tag` with two letters or digits so that it hashes to the slot; false: there are no
 * such. The CRC of two bytes is their value times x^16, so dividing by x^16 finds them. */
static bool
complete_tag(uint32_t slot, char first, char *tag)
{
    uint32_t before = (uint32_t)first;
    uint32_t best = UINT32_MAX;

    for (int i = 0; i < 16; i++) {
        before = (before << 1) ^ ((before & 0x8000u) != 0 ? POLYNOMIAL : 0);
    }
    for (uint32_t crc = slot; crc <= UINT16_MAX; crc += ORR_SLOT_COUNT) {
        uint32_t pair = crc;

        for (int i = 0; i < 16; i++) {
            pair = (pair ^ ((pair & 1u) != 0 ? POLYNOMIAL : 0)) >> 1;
        }
        pair ^= before;
        if (g_ascii_isalnum(pair >> 8) && g_ascii_isalnum(pair & 0xffu)) {
            best = MIN(best, pair);
        }
    }
    if (first != '\0') {
        *tag++ = first;
    }
    tag[0] = (char)(best >> 8 & 0x7fu);
    tag[1] = (char)(best & 0x7fu);
    return best != UINT32_MAX;
}

void
orr_slot_cursor_format(OrrSlotCursor cursor, const char *fingerprint, char *text)
{
    const char *first = G_CSET_DIGITS G_CSET_A_2_Z G_CSET_a_2_z;
    char tag[4] = "";

    if (cursor.slot == ORR_SLOT_COUNT) {
        g_strlcpy(text, "0", ORR_SLOT_CURSOR_SIZE);
        return;
    }
    for (bool found = complete_tag(cursor.slot, '\0', tag); !found; first++) {
        g_assert(*first != '\0'); /* every slot has a tag of three characters */
        found = complete_tag(cursor.slot, *first, tag);
    }
    g_snprintf(text, ORR_SLOT_CURSOR_SIZE, "%s-{%s}-%" G_GUINT64_FORMAT, fingerprint, tag,
               cursor.position);
}

bool
orr_slot_cursor_parse(OrrBytes text, const char *fingerprint, OrrSlotCursor *cursor)
{
    char copy[ORR_SLOT_CURSOR_SIZE] = "";
    char *open;
    char *close;
    guint64 position;

    if (text.size == 0 || text.size >= sizeof copy) {
        return false;
    }
    memcpy(copy, text.data, text.size);
    open = strstr(copy, "-{");
    close = open == NULL ? NULL : strstr(open, "}-");
    if (close == NULL ||
        !g_ascii_string_to_unsigned(close + 2, 10, 0, G_MAXUINT64, &position, NULL)) {
        return false;
    }
    *open = '\0';
    cursor->slot = orr_slot_of_key(text);
    cursor->position = strcmp(copy, fingerprint) == 0 ? position : 0;
    return true;
}
