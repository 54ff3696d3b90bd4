#include "inbox.h"

typedef struct Waiting {
    OrrEventType type;
    OrrLane lane;
    OrrAddress from;
    uint64_t number; /* client, op, call or p99 */
    uint32_t state;  /* OrrLinkState, OrrStatus, OrrCallState or load */
    uint32_t size;
} Waiting;

static uint8_t *
inbox_room(SimInbox *inbox, size_t size)
{
    if (inbox->tail + size > inbox->room && inbox->head > 0) {
        memmove(inbox->data, inbox->data + inbox->head, inbox->tail - inbox->head);
        inbox->tail -= inbox->head;
        inbox->head = 0;
    }
    if (inbox->tail + size > inbox->room) {
        inbox->room = MAX(inbox->room * 2, inbox->tail + size + 4096);
        inbox->data = g_realloc(inbox->data, inbox->room);
    }
    inbox->tail += size;
    return inbox->data + inbox->tail - size;
}

void
sim_inbox_put(SimInbox *inbox, const OrrEvent *event)
{
    Waiting waiting = {.type = event->type};
    OrrBytes bytes = ORR_BYTES_EMPTY;

    switch (event->type) {
    case ORR_EVENT_RECEIVED:
        waiting.lane = event->received.lane;
        waiting.from = event->received.from;
        bytes = event->received.frame;
        break;
    case ORR_EVENT_REQUEST:
        waiting.number = event->request.client;
        bytes = event->request.bytes;
        break;
    case ORR_EVENT_STORED:
        waiting.number = event->stored.op;
        waiting.state = (uint32_t)event->stored.status;
        break;
    case ORR_EVENT_LINK:
        waiting.number = event->link.client;
        waiting.from = event->link.peer;
        waiting.state = (uint32_t)event->link.state;
        break;
    case ORR_EVENT_ANSWER:
        waiting.number = event->answer.client;
        bytes = event->answer.bytes;
        break;
    case ORR_EVENT_CALL:
        waiting.number = event->call.number;
        waiting.state = (uint32_t)event->call.state;
        bytes = event->call.bytes;
        break;
    case ORR_EVENT_MEASURED:
        waiting.number = (uint64_t)event->measured.p99_ns;
        waiting.state = event->measured.load_ppm;
        break;
    case ORR_EVENT_SETTINGS:
        bytes = orr_bytes(event->settings, sizeof *event->settings);
        break;
    case ORR_EVENT_BOOT:
    case ORR_EVENT_TIME:
    case ORR_EVENT_LEAVE:
    case ORR_EVENT_SEEDS:
        break;
    }
    if (inbox->tail - inbox->head + bytes.size > SIM_INBOX_MAX) {
        return; /* a socket buffer has an end, too */
    }
    waiting.size = (uint32_t)bytes.size;
    uint8_t *room = inbox_room(inbox, sizeof waiting + bytes.size);

    memcpy(room, &waiting, sizeof waiting);
    if (bytes.size != 0) {
        memcpy(room + sizeof waiting, bytes.data, bytes.size);
    }
}

bool
sim_inbox_take(SimInbox *inbox, OrrEvent *event, OrrSettings *settings)
{
    Waiting waiting;
    OrrBytes bytes;

    if (inbox->head == inbox->tail) {
        inbox->head = inbox->tail = 0;
        return false;
    }
    memcpy(&waiting, inbox->data + inbox->head, sizeof waiting);
    bytes = orr_bytes(inbox->data + inbox->head + sizeof waiting, waiting.size);
    inbox->head += sizeof waiting + waiting.size;
    *event = (OrrEvent){.type = waiting.type};
    switch (waiting.type) {
    case ORR_EVENT_RECEIVED:
        event->received.lane = waiting.lane;
        event->received.from = waiting.from;
        event->received.frame = bytes;
        break;
    case ORR_EVENT_REQUEST:
        event->request.client = waiting.number;
        event->request.bytes = bytes;
        break;
    case ORR_EVENT_STORED:
        event->stored.op = waiting.number;
        event->stored.status = (OrrStatus)waiting.state;
        break;
    case ORR_EVENT_LINK:
        event->link.client = waiting.number;
        event->link.peer = waiting.from;
        event->link.state = (OrrLinkState)waiting.state;
        break;
    case ORR_EVENT_ANSWER:
        event->answer.client = waiting.number;
        event->answer.bytes = bytes;
        break;
    case ORR_EVENT_CALL:
        event->call.number = waiting.number;
        event->call.state = (OrrCallState)waiting.state;
        event->call.bytes = bytes;
        break;
    case ORR_EVENT_MEASURED:
        event->measured.p99_ns = (OrrTime)waiting.number;
        event->measured.load_ppm = waiting.state;
        break;
    case ORR_EVENT_SETTINGS:
        memcpy(settings, bytes.data, sizeof *settings); /* bytes in an inbox are not aligned */
        event->settings = settings;
        break;
    case ORR_EVENT_BOOT:
    case ORR_EVENT_TIME:
    case ORR_EVENT_LEAVE:
    case ORR_EVENT_SEEDS:
        break;
    }
    return true;
}
