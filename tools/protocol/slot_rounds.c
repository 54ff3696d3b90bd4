/* The commands of each step of a key-by-key move, and the reading of their answers. */
#include <string.h>

#include "slot_move_private.h"

#define DUMP_FOOTER_SIZE 10u /* version and checksum */

typedef enum Kind { PLAIN, STATE, DATABASES, NAMES, SIZE, SENT, VALUE, TRIAL } Kind;

/* Two servers dump an equal hash table in different orders, so unequal dumps prove nothing. */
static const struct {
    const char *command;
    size_t items; /* of one element of the answer */
} READERS[SIM_SLOT_READERS] = {{"DUMP", 1}, {"HGETALL", 2}, {"SMEMBERS", 1}};

static void
add_text(GArray *words, const char *text)
{
    OrrBytes word = orr_bytes_of_string(text);

    g_array_append_val(words, word);
}

static OrrBytes
name_at(const SimSlotMove *self, guint index)
{
    gsize size = 0;
    const void *data = g_bytes_get_data(key_at(self, index)->name, &size);

    return orr_bytes(size != 0 ? data : "", size);
}

static void
ask(SimSlotMove *self, Kind kind, const GArray *words)
{
    g_byte_array_append(self->asked, &(uint8_t){(uint8_t)kind}, 1);
    self->send(self->context, self->status.side, (const OrrBytes *)(const void *)words->data,
               words->len);
}

/* Blanks separate the words. The word "?" stands for the key `at`. */
static void say(SimSlotMove *self, Kind kind, const char *format, ...) G_GNUC_PRINTF(3, 4);

static void
say(SimSlotMove *self, Kind kind, const char *format, ...)
{
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));
    char line[128];
    va_list arguments;

    va_start(arguments, format);
    (void)g_vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    for (const char *at = line; *at != '\0'; at += strspn(at, " ")) {
        size_t size = strcspn(at, " ");
        OrrBytes word = *at == '?' ? name_at(self, self->at) : orr_bytes(at, size);

        g_array_append_val(words, word);
        at += size;
    }
    ask(self, kind, words);
}

static void
set_slot(SimSlotMove *self, const char *state, SimSide peer)
{
    say(self, PLAIN, "CLUSTER SETSLOT %u %s %s", self->order.slot, state,
        peer != SIM_SIDE_NONE ? self->ends[peer].id : "");
}

static void
list(SimSlotMove *self)
{
    say(self, NAMES, "CLUSTER GETKEYSINSLOT %u %u", self->order.slot, self->list_max);
}

static void
migrate(SimSlotMove *self)
{
    const SimSlotEnd *to = &self->ends[receiver_of(self)];
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));
    g_autofree char *port = g_strdup_printf("%u", to->port);
    g_autofree char *database = g_strdup_printf("%u", self->database);
    g_autofree char *timeout = g_strdup_printf("%u", self->order.timeout_ms);
    const char *const head[] = {"MIGRATE", to->host, port, "", database, timeout};

    for (size_t i = 0; i < G_N_ELEMENTS(head); i++) {
        add_text(words, head[i]);
    }
    if (self->replace) {
        add_text(words, "REPLACE");
    }
    if (to->password != NULL) {
        add_text(words, to->user != NULL ? "AUTH2" : "AUTH");
        if (to->user != NULL) {
            add_text(words, to->user);
        }
        add_text(words, to->password);
    }
    add_text(words, "KEYS");
    for (guint i = 0; i < self->keys->len; i++) {
        OrrBytes name = name_at(self, i);

        g_array_append_val(words, name);
    }
    ask(self, SENT, words);
}

static void
say_about_key(SimSlotMove *self, Kind kind, const char *command)
{
    if (self->status.side == SIM_SIDE_TARGET) {
        say(self, PLAIN, "ASKING");
    }
    say(self, kind, "%s ?", command);
}

static void
say_step(SimSlotMove *self)
{
    switch (self->step) {
    case RENEW_TARGET:
        set_slot(self, "NODE", SIM_SIDE_SOURCE);
        [[fallthrough]];
    case OPEN_TARGET:
        say(self, PLAIN, "CLUSTER SETSLOT %u IMPORTING %s %s", self->order.slot,
            self->ends[SIM_SIDE_SOURCE].id, self->takes_strays ? "STRAYS" : "");
        break;
    case OPEN_SOURCE:
        set_slot(self, "MIGRATING", SIM_SIDE_TARGET);
        if (self->goal == BACK && self->order.is_redis) {
            set_slot(self, "STABLE", SIM_SIDE_NONE); /* A migrating Redis takes no key back. */
        }
        break;
    case SURVEY:
        if (self->order.is_redis && self->goal == FORWARD) {
            say(self, STATE, "CLUSTER INFO");
        }
        say(self, DATABASES, "INFO keyspace");
        [[fallthrough]];
    case LIST:
        list(self);
        break;
    case PROBE: /* The server admits this write like a real one, and then rejects its dump. */
        say(self, TRIAL, "RESTORE-ASKING ? 0 probe");
        break;
    case SIZES:
        for (self->at = 0; self->at < self->keys->len; self->at++) {
            say_about_key(self, SIZE, "MEMORY USAGE");
        }
        self->at = 0;
        break;
    case SEND:
        migrate(self);
        list(self);
        break;
    case READ_HOLDER:
    case READ_RECEIVER:
        say_about_key(self, VALUE, READERS[self->reader].command);
        break;
    case DROP:
        say_about_key(self, VALUE, "UNLINK");
        break;
    case CONFIRM_TARGET:
        say(self, STATE, "CLUSTER INFO");
        break;
    case CLOSE_TARGET:
    case CLOSE_SOURCE:
        set_slot(self, "NODE", SIM_SIDE_TARGET);
        break;
    case SHUT_TARGET:
        list(self); /* Redis 8 lists no keys of a slot that it has stopped importing. */
        [[fallthrough]];
    case SHUT_SOURCE:
    case TIDY_TARGET:
        set_slot(self, "STABLE", SIM_SIDE_NONE);
        break;
    }
}

static SimSide
side_of(const SimSlotMove *self, Step step)
{
    if (step == OPEN_SOURCE || step == CLOSE_SOURCE || step == SHUT_SOURCE) {
        return SIM_SIDE_SOURCE;
    }
    if (step == PROBE || step == READ_RECEIVER) {
        return receiver_of(self);
    }
    return step >= SURVEY && step <= DROP ? holder_of(self) : SIM_SIDE_TARGET;
}

/* Moves share connections, so each round leaves its connection in database 0. */
void
sim_slot_round_begin(SimSlotMove *self, Step step)
{
    bool selects = step >= LIST && step <= DROP && self->database != 0;

    g_assert(self->answered == self->asked->len);
    g_byte_array_set_size(self->asked, 0);
    g_array_set_size(self->listed, 0);
    g_clear_pointer(&self->error, g_free);
    self->answered = 0;
    self->step = step;
    self->status.state = SIM_SLOT_ASKS;
    self->status.side = side_of(self, step);
    self->status.sending = step == SEND;
    if (selects) {
        say(self, PLAIN, "SELECT %u", self->database);
    }
    say_step(self);
    if (selects) {
        say(self, PLAIN, "SELECT 0");
    }
}

/* The digest does not depend on the order of the elements. */
static Copy
copy_of(const SimAnswer *answer, size_t items)
{
    Copy copy = {.exists = answer->text != NULL || answer->count != 0, .readable = true};
    const SimAnswer *parts = answer->text != NULL ? answer : answer->items;
    size_t count = answer->text != NULL ? 1 : answer->count;
    size_t footer = MIN(answer->size, DUMP_FOOTER_SIZE);

    for (size_t first = 0; first < count; first += items) {
        g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
        uint8_t digest[sizeof copy.digest];
        gsize size = sizeof digest;

        for (size_t i = first; i < MIN(first + items, count); i++) {
            g_checksum_update(sum, (const guchar *)&parts[i].size, sizeof parts[i].size);
            g_checksum_update(sum, (const guchar *)sim_answer_string(&parts[i]),
                              (gssize)(parts[i].size - footer));
        }
        g_checksum_get_digest(sum, digest, &size);
        for (size_t i = 0; i < size; i++) {
            copy.digest[i] ^= digest[i];
        }
    }
    return copy;
}

/* Returns the error that fails the round, or NULL. */
static const char *
take(SimSlotMove *self, Kind kind, const SimAnswer *answer)
{
    const char *error = sim_answer_is_error(answer) ? answer->text : NULL;

    switch (kind) {
    case PLAIN:
        break;
    case STATE:
        self->epochs[self->status.side] =
            (Epochs){sim_answer_info_number(answer, "cluster_my_epoch"),
                     sim_answer_info_number(answer, "cluster_current_epoch")};
        return error == NULL && strstr(sim_answer_string(answer), "cluster_state:ok") == NULL
                   ? SIM_FAILURE_NOT_OK
                   : error;
    case DATABASES:
        g_array_set_size(self->databases, 0);
        sim_answer_databases(answer, self->databases);
        break;
    case NAMES:
        for (size_t i = 0; i < answer->count; i++) {
            Key key = {g_bytes_new(answer->items[i].text, answer->items[i].size), 0};

            g_array_append_val(self->listed, key);
        }
        return error == NULL && answer->type != ORR_ITEM_ARRAY ? "the answer is no list of keys"
                                                               : error;
    case SIZE:
        key_at(self, self->at++)->bytes = (uint64_t)MAX(answer->integer, 0);
        return NULL; /* A key of unknown size moves, too. */
    case SENT:
        self->sent_nothing = strcmp(sim_answer_string(answer), "NOKEY") == 0;
        break;
    case VALUE:
        if (sim_answer_has_code(answer, "ASK") || sim_answer_has_code(answer, "WRONGTYPE")) {
            self->copies[self->status.side] =
                (Copy){.exists = !sim_answer_has_code(answer, "ASK")};
            return NULL;
        }
        self->copies[self->status.side] = copy_of(answer, READERS[self->reader].items);
        break;
    case TRIAL:
        if (error != NULL && (strstr(error, "BUSYKEY") || strstr(error, "DUMP payload"))) {
            return NULL;
        }
        break;
    }
    return error;
}

bool
sim_slot_round_take(SimSlotMove *self, const SimAnswer *answer, const char *failure)
{
    g_assert(self->answered < self->asked->len);

    Kind kind = self->asked->data[self->answered++];
    const char *error = answer != NULL ? take(self, kind, answer) : failure;

    if (error != NULL && self->error == NULL) {
        self->error = g_strdup(error);
        self->silent = answer == NULL;
    }
    return self->answered == self->asked->len;
}
