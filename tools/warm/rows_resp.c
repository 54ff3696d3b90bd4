/* Commands as `redis-cli --pipe` takes them, in RESP or inline. The commands for one key follow
 * each other and make one entry, because an entry is written at once or not at all. */
#include "audit/value.h"
#include "data/rdb.h"
#include "rows_state.h"
#include "wire/decimal.h"

#define HASH_ROOM_MIN 1024u
#define SHOWN_MAX 60u
#define SHOWN(bytes) (int)MIN((bytes).size, SHOWN_MAX), (const char *)(bytes).data

typedef struct Unit {
    const char *option;  /* of SET */
    const char *command; /* that sets the expiry alone */
    int64_t ms;
    bool is_date;
} Unit;

static const Unit UNITS[] = {{"EX", "EXPIRE", 1000, false},
                             {"PX", "PEXPIRE", 1, false},
                             {"EXAT", "EXPIREAT", 1000, true},
                             {"PXAT", "PEXPIREAT", 1, true}};

static bool
is(OrrBytes word, const char *name)
{
    return word.size == strlen(name) &&
           g_ascii_strncasecmp((const char *)word.data, name, word.size) == 0;
}

static const Unit *
find_unit(OrrBytes word, bool as_option)
{
    for (size_t i = 0; i < G_N_ELEMENTS(UNITS); i++) {
        if (is(word, as_option ? UNITS[i].option : UNITS[i].command)) {
            return &UNITS[i];
        }
    }
    return NULL;
}

static SimRowResult
set_expiry(SimRows *self, const Unit *unit, OrrBytes word, OrrWarmEntry *entry)
{
    int64_t number = 0;

    if (!orr_decimal_read(word, &number) || number <= 0 || number > INT64_MAX / 2000) {
        return SIM_ROWS_REFUSE(self, "the expiry '%.*s' is no positive whole number",
                               SHOWN(word));
    }
    entry->ttl_ms = unit->is_date ? 0 : number * unit->ms;
    entry->expire_ms = unit->is_date ? number * unit->ms : 0;
    return SIM_ROW_FOUND;
}

static SimRowResult
read_set(SimRows *self, const OrrRequest *set, OrrWarmEntry *entry)
{
    entry->value = set->args[2];
    for (size_t i = 3; i < set->arg_count; i++) {
        const Unit *unit = find_unit(set->args[i], true);

        if (unit != NULL && i + 1 < set->arg_count) {
            if (set_expiry(self, unit, set->args[++i], entry) == SIM_ROW_BAD) {
                return SIM_ROW_BAD;
            }
        } else if (!is(set->args[i], "NX")) {
            return SIM_ROWS_REFUSE(self, "SET may have NX, EX, PX, EXAT and PXAT, not '%.*s'",
                                   SHOWN(set->args[i]));
        }
    }
    return SIM_ROW_FOUND;
}

static SimRowResult
read_restore(SimRows *self, const OrrRequest *restore, OrrWarmEntry *entry)
{
    const Unit *unit = &UNITS[1];

    entry->value = restore->args[3];
    entry->is_dump = true;
    if (orr_rdb_verify_sum(entry->value) != ORR_OK) {
        return SIM_ROWS_REFUSE(self, "the payload of RESTORE is damaged");
    }
    for (size_t i = 4; i < restore->arg_count; i++) {
        unit = is(restore->args[i], "ABSTTL") ? &UNITS[3] : unit;
    }
    return is(restore->args[2], "0") ? SIM_ROW_FOUND
                                     : set_expiry(self, unit, restore->args[2], entry);
}

static bool
is_hset(const OrrRequest *request)
{
    return request->arg_count >= 4 && request->arg_count % 2 == 0 &&
           (is(request->args[0], "HSET") || is(request->args[0], "HMSET"));
}

/* A later value of a field replaces the earlier one. */
static void
add_fields(GHashTable *fields, const OrrRequest *hset)
{
    for (size_t i = 2; i < hset->arg_count; i += 2) {
        g_hash_table_insert(fields, g_bytes_new(hset->args[i].data, hset->args[i].size),
                            g_bytes_new(hset->args[i + 1].data, hset->args[i + 1].size));
    }
}

/* Returns the place of a digest in the table of hashes, or the free place where it belongs. */
static uint64_t *
find_hash(const SimRows *self, uint64_t digest)
{
    size_t at = (size_t)(digest % self->hash_room);

    while (self->hashes[at] != 0 && self->hashes[at] != digest) {
        at = (at + 1) % self->hash_room;
    }
    return &self->hashes[at];
}

static void
grow_hashes(SimRows *self)
{
    g_autofree uint64_t *old = self->hashes;
    size_t old_room = self->hash_room;

    self->hash_room = MAX(2 * old_room, HASH_ROOM_MIN);
    self->hashes = g_new0(uint64_t, self->hash_room);
    for (size_t i = 0; i < old_room; i++) {
        if (old[i] != 0) {
            *find_hash(self, old[i]) = old[i];
        }
    }
}

static SimRowResult
finish_hash(SimRows *self, GHashTable *fields, OrrWarmEntry *entry)
{
    GHashTableIter iterator;
    gpointer pair[2];

    orr_rdb_begin(g_byte_array_set_size(self->dump, 0), ORR_RDB_HASH);
    orr_rdb_put_length(self->dump, g_hash_table_size(fields));
    g_hash_table_iter_init(&iterator, fields);
    while (g_hash_table_iter_next(&iterator, &pair[0], &pair[1])) {
        for (size_t i = 0; i < 2; i++) {
            orr_rdb_put_string(self->dump, orr_bytes(g_bytes_get_data(pair[i], NULL),
                                                     g_bytes_get_size(pair[i])));
        }
    }
    orr_rdb_end(self->dump, 0);
    entry->value = orr_bytes(self->dump->data, self->dump->len);
    entry->is_dump = true;

    uint64_t name = sim_value_hash(entry->key, 0);

    if (self->hash_count++ >= self->hash_room / 4 * 3) {
        grow_hashes(self);
    }
    if (*find_hash(self, name) != 0) {
        return SIM_ROWS_REFUSE(self,
                               "the hash '%.*s' has fields further up; keep the commands of a "
                               "key together",
                               SHOWN(entry->key));
    }
    *find_hash(self, name) = name;
    return SIM_ROW_FOUND;
}

/* A command that begins an entry. */
static SimRowResult
read_first(SimRows *self, const OrrRequest *request, SimWarmRow *row)
{
    const OrrBytes *args = request->args;
    size_t count = request->arg_count;
    OrrWarmEntry *entry = &row->entry;

    entry->key = args[MIN(1, count - 1)];
    if (count >= 3 && (is(args[0], "SET") || (is(args[0], "SETNX") && count == 3))) {
        return read_set(self, request, entry);
    }
    if (count == 4 && (is(args[0], "SETEX") || is(args[0], "PSETEX"))) {
        entry->value = args[3];
        return set_expiry(self, &UNITS[is(args[0], "PSETEX")], args[2], entry);
    }
    if (count >= 4 && is(args[0], "RESTORE")) {
        return read_restore(self, request, entry);
    }
    if (is_hset(request)) {
        return SIM_ROW_FOUND;
    }
    if (count == 2 && is(args[0], "SELECT") && is(args[1], "0")) {
        return SIM_ROW_SKIPPED;
    }
    if (find_unit(args[0], false) != NULL) {
        return SIM_ROWS_REFUSE(self, "%.*s wants a key and a time, right after the key's value",
                               SHOWN(args[0]));
    }
    return SIM_ROWS_REFUSE(self,
                           "%.*s with %zu arguments is no entry; use SET, SETEX, MSET, HSET, "
                           "RESTORE and EXPIRE",
                           SHOWN(args[0]), count - 1);
}

/* The last line of a file may lack its end. */
static OrrStatus
parse(SimRows *self, size_t at, OrrRequest *request)
{
    OrrBytes rest = orr_bytes(self->rest.data + at, self->rest.size - at);
    OrrStatus status =
        rest.size == 0 ? ORR_AGAIN : orr_request_parse(self->parser, rest, request);

    if (status != ORR_OK) {
        orr_request_parser_reset(self->parser);
    }
    if (status == ORR_AGAIN && self->at_end && rest.size > 0 && rest.data[0] != '*' &&
        rest.data[rest.size - 1] != '\n') {
        self->buffer[self->rest.data - self->buffer + (ptrdiff_t)self->rest.size++] = '\n';
        return parse(self, at, request);
    }
    return status;
}

/* The parser's words do not outlive its next call. */
static void
keep(SimRows *self, OrrWarmEntry *entry)
{
    g_string_truncate(self->scratch, 0);
    g_string_append_len(self->scratch, (const char *)entry->key.data, (gssize)entry->key.size);
    g_string_append_len(self->scratch, (const char *)entry->value.data,
                        (gssize)entry->value.size);
    entry->key.data = (const uint8_t *)self->scratch->str;
    entry->value.data = entry->key.data + entry->key.size;
}

/* Adds the HSETs and the expiry that follow for the same key. */
static SimRowResult
read_entry(SimRows *self, OrrRequest request, SimWarmRow *row)
{
    g_autoptr(GHashTable) fields = NULL;
    SimRowResult result = read_first(self, &request, row);
    size_t used = request.used;

    if (result == SIM_ROW_FOUND && is_hset(&request)) {
        fields =
            g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref,
                                  (GDestroyNotify)g_bytes_unref);
        add_fields(fields, &request);
        row->entry.value = orr_bytes("", 0);
    }
    if (result == SIM_ROW_FOUND) {
        keep(self, &row->entry);
    }
    for (; result == SIM_ROW_FOUND; used += request.used) {
        OrrStatus status = parse(self, used, &request);

        if (status == ORR_AGAIN && !self->at_end) {
            return SIM_ROW_SHORT;
        }
        if (status == ORR_OK && request.arg_count == 0) {
            continue;
        }
        if (status != ORR_OK || request.arg_count < 3 ||
            !orr_bytes_equal(request.args[1], row->entry.key)) {
            break;
        }

        const Unit *unit = find_unit(request.args[0], false);

        if (fields != NULL && is_hset(&request)) {
            add_fields(fields, &request);
        } else if (unit != NULL && request.arg_count == 3 &&
                   set_expiry(self, unit, request.args[2], &row->entry) == SIM_ROW_BAD) {
            return SIM_ROW_BAD;
        } else if (unit == NULL || request.arg_count != 3) {
            break;
        }
    }
    if (result == SIM_ROW_FOUND && fields != NULL) {
        result = finish_hash(self, fields, &row->entry);
    }
    sim_rows_skip(self, used);
    return result;
}

/* An MSET stays at the beginning of `rest` until its last pair is taken. */
static SimRowResult
read_pair(SimRows *self, const OrrRequest *mset, SimWarmRow *row)
{
    row->entry.key = mset->args[1 + 2 * self->pair];
    row->entry.value = mset->args[2 + 2 * self->pair];
    if (++self->pair == mset->arg_count / 2) {
        self->pair = 0;
        sim_rows_skip(self, mset->used);
    }
    return SIM_ROW_FOUND;
}

SimRowResult
sim_rows_read_resp(SimRows *rows, SimWarmRow *row)
{
    OrrRequest *request = &rows->request;
    OrrStatus status = rows->pair > 0 ? ORR_OK : parse(rows, 0, request);

    if (status == ORR_AGAIN) {
        return rows->at_end ? SIM_ROWS_REFUSE(rows, "the file ends inside a command")
                            : SIM_ROW_SHORT;
    }
    if (status != ORR_OK) {
        return SIM_ROWS_REFUSE(rows, "%s", request->error);
    }
    if (request->arg_count == 0) {
        sim_rows_skip(rows, request->used);
        return SIM_ROW_SKIPPED;
    }
    if (rows->format == SIM_ROWS_NAMES) {
        row->entry.key = request->args[0];
        (void)orr_decimal_read(request->args[request->arg_count - 1], &row->priority);
        sim_rows_skip(rows, request->used);
        return SIM_ROW_FOUND;
    }
    return is(request->args[0], "MSET") && request->arg_count >= 3 &&
                   request->arg_count % 2 == 1
               ? read_pair(rows, request, row)
               : read_entry(rows, *request, row);
}
