/* bytes_key.h - channels and keys, kept as GBytes, as keys of hash tables. Private.
 *
 * With g_bytes_equal(). Nothing may depend on the order of such a table.
 */
#ifndef ORR_NODE_BYTES_KEY_H
#define ORR_NODE_BYTES_KEY_H

#include "base/xxh3.h"

#include <orrery/types.h>

#include <glib.h>

/* Lent as long as `key` is kept. */
static inline OrrBytes
orr_bytes_of_key(GBytes *key)
{
    gsize size;
    const void *data = g_bytes_get_data(key, &size);

    return orr_bytes(data, size);
}

static inline guint
orr_bytes_key_hash(gconstpointer key)
{
    return (guint)orr_xxh3(orr_bytes_of_key((GBytes *)(uintptr_t)key), 0);
}

#endif
