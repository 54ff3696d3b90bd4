#include "node/base/listeners.h"

#include <glib.h>

static unsigned
place_of(const OrrListeners *listeners, const OrrListener *listener)
{
    unsigned at = 0;

    while (at < listeners->count && listeners->list[at] != listener) {
        at++;
    }
    return at;
}

/* The others keep their places, because a listener may leave while the list is being told. */
void
orr_listeners_set(OrrListeners *listeners, const OrrListener *listener, bool listens)
{
    unsigned at = place_of(listeners, listener);

    if ((at < listeners->count) == listens) {
        return;
    }
    if (listens) {
        at = place_of(listeners, NULL);
        g_assert(at < ORR_LISTENERS_MAX);
        listeners->count = MAX(listeners->count, at + 1);
    }
    listeners->list[at] = listens ? listener : NULL;
    listeners->hear_records = false;
    for (unsigned i = 0; i < listeners->count; i++) {
        const OrrListener *other = listeners->list[i];

        listeners->hear_records |=
            other != NULL && (other->on_write != NULL || other->on_replicated != NULL);
    }
}
