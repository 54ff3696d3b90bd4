#include "value.h"

#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "cli/text.h"

#define PAGE_ITEMS INT64_C(256)
#define PAGE_SIZE INT64_C(65536)

/* A value while it is read. Each step takes the answers to the questions of the step before. */
typedef struct Reader Reader;
typedef void (*Step)(Reader *self);

struct Reader {
    SimServers *servers;
    SimDialect dialect;
    SimAuditValue *value;
    Step next; /* NULL: done */
    SimAnswer *page;
    SimAnswer *extra;
    SimAnswer **details; /* of a vector set: two for each element of the page; or NULL */
    int64_t offset;
};

#define ASK(self, step, answer, ...)                                                           \
    ((self)->next = (step),                                                                    \
     sim_servers_ask((self)->servers, (self)->value->server, &(self)->answer, __VA_ARGS__))

/* ---- parts */

uint64_t
sim_value_hash(OrrBytes bytes, uint64_t seed)
{
    return XXH64(bytes.data, bytes.size, seed);
}

SimAuditPartKind
sim_part_kind(GBytes *name)
{
    return (SimAuditPartKind)sim_bytes_of(name).data[0];
}

OrrBytes
sim_part_name(GBytes *name)
{
    return orr_bytes(sim_bytes_of(name).data + 1, g_bytes_get_size(name) - 1);
}

int
sim_part_compare(gconstpointer a, gconstpointer b)
{
    GBytes *one = *(GBytes *const *)a;
    GBytes *other = *(GBytes *const *)b;

    if (sim_part_kind(one) == sim_part_kind(other) &&
        g_bytes_get_size(one) != g_bytes_get_size(other)) {
        return g_bytes_get_size(one) < g_bytes_get_size(other) ? -1 : 1; /* 9 before 10 */
    }
    return g_bytes_compare(one, other);
}

static void
part_free(gpointer data)
{
    SimAuditPart *part = data;

    g_bytes_unref(part->shown);
    g_free(part->version);
    g_free(part);
}

static void
add_part(SimAuditValue *value, SimAuditPartKind kind, OrrBytes name, OrrBytes content,
         SimAuditPart part, const char *version)
{
    uint8_t first = (uint8_t)kind;

    value->sum += sim_value_hash(name, part.digest + first);
    value->versions += sim_value_hash(orr_bytes_of_string(version), 0);
    if (value->parts == NULL) {
        return;
    }
    if (g_hash_table_size(value->parts) == SIM_VALUE_PARTS_MAX) {
        value->too_large = true;
        return;
    }

    GByteArray *whole = g_byte_array_append(g_byte_array_new(), &first, 1);

    g_byte_array_append(whole, name.data, (guint)name.size);
    part.version = g_strdup(version);
    part.shown = g_bytes_new(content.data, MIN(content.size, SIM_AUDIT_PART_SHOWN_MAX));
    g_hash_table_insert(value->parts, g_byte_array_free_to_bytes(whole),
                        g_memdup2(&part, sizeof part));
}

static SimAuditPart
part_of(OrrBytes content, int64_t expire_ms)
{
    return (SimAuditPart){.digest = sim_value_hash(content, (uint64_t)expire_ms),
                          .size = content.size,
                          .expire_ms = expire_ms};
}

static void
add(Reader *self, SimAuditPartKind kind, OrrBytes name, OrrBytes content)
{
    add_part(self->value, kind, name, content, part_of(content, 0), "");
}

static void
add_at_offset(Reader *self, SimAuditPartKind kind, OrrBytes content)
{
    char name[24];

    g_snprintf(name, sizeof name, SIM_I64, self->offset);
    add(self, kind, orr_bytes_of_string(name), content);
}

static void
add_head(Reader *self, const char *type, int64_t expire_ms, const char *version)
{
    OrrBytes content = orr_bytes_of_string(type);

    g_strlcpy(self->value->type, type, sizeof self->value->type);
    add_part(self->value, SIM_AUDIT_PART_TYPE, orr_bytes("", 0), content, part_of(content, 0),
             version);
    if (expire_ms > 0) {
        g_autoptr(GString) text = g_string_new("");

        if (self->dialect.audit || self->dialect.expire_time) {
            sim_text_time(text, expire_ms);
        } else {
            g_string_append(text, "set");
        }
        self->value->expire_ms = expire_ms;
        content = orr_bytes(text->str, text->len);
        add_part(self->value, SIM_AUDIT_PART_EXPIRY, orr_bytes("", 0), content,
                 part_of(content, 0), version);
    }
}

/* ---- by AUDIT KEY */

static void
add_described(Reader *self, SimAuditPartKind kind, const SimAnswer *map)
{
    int64_t expire_ms =
        kind == SIM_AUDIT_PART_FIELD ? sim_answer_get(map, "expires")->integer : 0;
    SimAuditPart part = part_of(sim_answer_bytes(sim_answer_get(map, "digest")), expire_ms);

    part.size = (uint64_t)sim_answer_get(map, "size")->integer;
    add_part(self->value, kind, sim_answer_bytes(sim_answer_get(map, "field")),
             sim_answer_bytes(sim_answer_get(map, "value")), part,
             sim_answer_text(map, "version"));
}

static void
on_described(Reader *self)
{
    SimAuditValue *value = self->value;
    const SimAnswer *fields = sim_answer_get(self->page, "fields");
    const char *type = sim_answer_text(self->page, "type");
    const char *cursor = sim_answer_cursor(sim_answer_get(self->page, "cursor"));

    if (value->type[0] == '\0') {
        add_head(self, type, sim_answer_get(self->page, "expires")->integer,
                 sim_answer_text(self->page, "version"));
    }
    value->moved |= sim_answer_get(self->page, "owned")->integer == 0;
    value->torn |= strcmp(type, value->type) != 0;
    if (strcmp(type, "string") == 0) {
        add_described(self, SIM_AUDIT_PART_VALUE, self->page);
    }
    for (size_t i = 0; i < fields->count; i++) {
        add_described(self, SIM_AUDIT_PART_FIELD, &fields->items[i]);
    }
    if (cursor != NULL) {
        ASK(self, on_described, page, "AUDIT KEY %b SLOT %n CURSOR %s", value->key,
            (int64_t)value->slot, cursor);
    }
}

/* ---- by the commands of each type */

/* PFCOUNT caches its result in the head of a HyperLogLog, also on a replica alone. */
static void
forget_cached_count(SimAnswer *page)
{
    if (page->size >= 16 && memcmp(page->text, "HYLL", 4) == 0) {
        memset(page->text + 8, 0, 8);
    }
}

static void
on_string(Reader *self)
{
    if (self->offset == 0) {
        forget_cached_count(self->page);
        add(self, SIM_AUDIT_PART_VALUE, orr_bytes("", 0), sim_answer_bytes(self->page));
    } else {
        add_at_offset(self, SIM_AUDIT_PART_PAGE, sim_answer_bytes(self->page));
    }
    self->offset += PAGE_SIZE;
    if (self->page->size == PAGE_SIZE) {
        ASK(self, on_string, page, "GETRANGE %b %n %n", self->value->key, self->offset,
            self->offset + PAGE_SIZE - 1);
    }
}

static void
on_list(Reader *self)
{
    for (size_t i = 0; i < self->page->count; i++, self->offset++) {
        add_at_offset(self, SIM_AUDIT_PART_INDEX, sim_answer_bytes(&self->page->items[i]));
    }
    if (self->page->count == PAGE_ITEMS) {
        ASK(self, on_list, page, "LRANGE %b %n %n", self->value->key, self->offset,
            self->offset + PAGE_ITEMS - 1);
    }
}

static void
scan_on(Reader *self, Step step, const char *command)
{
    const char *cursor = sim_answer_cursor(sim_answer_at(self->page, 0));

    if (cursor != NULL) {
        ASK(self, step, page, "%s %b %s COUNT %n", command, self->value->key, cursor,
            PAGE_ITEMS);
    }
}

static void on_hash(Reader *self);

static void
on_field_expiries(Reader *self)
{
    const SimAnswer *pairs = sim_answer_at(self->page, 1);

    for (size_t i = 0; i + 1 < pairs->count; i += 2) {
        OrrBytes content = sim_answer_bytes(&pairs->items[i + 1]);
        int64_t expire_ms = sim_answer_at(self->extra, i / 2)->integer;

        add_part(self->value, SIM_AUDIT_PART_FIELD, sim_answer_bytes(&pairs->items[i]), content,
                 part_of(content, MAX(expire_ms, 0)), "");
    }
    scan_on(self, on_hash, "HSCAN");
}

static void
on_hash(Reader *self)
{
    const SimAnswer *pairs = sim_answer_at(self->page, 1);
    g_autoptr(GArray) names = g_array_new(FALSE, FALSE, sizeof(OrrBytes));

    if (!self->dialect.field_expiry || pairs->count == 0) {
        on_field_expiries(self);
        return;
    }
    for (size_t i = 0; i < pairs->count; i += 2) {
        OrrBytes name = sim_answer_bytes(&pairs->items[i]);

        g_array_append_val(names, name);
    }
    ASK(self, on_field_expiries, extra, "HPEXPIRETIME %b FIELDS %n %v", self->value->key,
        (int64_t)names->len, names);
}

static void
on_set(Reader *self)
{
    const SimAnswer *members = sim_answer_at(self->page, 1);

    for (size_t i = 0; i < members->count; i++) {
        add(self, SIM_AUDIT_PART_MEMBER, sim_answer_bytes(&members->items[i]),
            orr_bytes_of_string("present"));
    }
    scan_on(self, on_set, "SSCAN");
}

/* Releases and encodings print the same score with different digits, and -0 as 0. */
static void
on_sorted_set(Reader *self)
{
    const SimAnswer *pairs = sim_answer_at(self->page, 1);

    for (size_t i = 0; i + 1 < pairs->count; i += 2) {
        char score[G_ASCII_DTOSTR_BUF_SIZE];

        g_ascii_dtostr(score, sizeof score,
                       g_ascii_strtod(sim_answer_string(&pairs->items[i + 1]), NULL) + 0.0);
        add(self, SIM_AUDIT_PART_MEMBER, sim_answer_bytes(&pairs->items[i]),
            orr_bytes_of_string(score));
    }
    scan_on(self, on_sorted_set, "ZSCAN");
}

static void
on_groups(Reader *self)
{
    for (size_t i = 0; i < self->page->count; i++) {
        const SimAnswer *group = &self->page->items[i];
        g_autofree char *text = g_strdup_printf("delivered up to %s, " SIM_I64 " pending",
                                                sim_answer_text(group, "last-delivered-id"),
                                                sim_answer_get(group, "pending")->integer);

        add(self, SIM_AUDIT_PART_GROUP, sim_answer_bytes(sim_answer_get(group, "name")),
            orr_bytes_of_string(text));
    }
}

static void
add_entry(Reader *self, const SimAnswer *entry)
{
    const SimAnswer *words = sim_answer_at(entry, 1);
    g_autoptr(GString) text = g_string_new("");
    SimAuditPart part = {0};

    for (size_t i = 0; i < words->count; i++) {
        part.digest = sim_value_hash(sim_answer_bytes(&words->items[i]), part.digest);
        g_string_append(text, i == 0 ? "" : " ");
        g_string_append_len(text, words->items[i].text, (gssize)words->items[i].size);
    }
    part.size = text->len;
    add_part(self->value, SIM_AUDIT_PART_ENTRY, sim_answer_bytes(sim_answer_at(entry, 0)),
             orr_bytes(text->str, text->len), part, "");
}

/* The last entry of a full page begins the next: Redis before 6.2 has no exclusive ranges. */
static void
on_stream(Reader *self)
{
    bool more = self->page->count == PAGE_ITEMS;

    for (size_t i = 0; i < self->page->count - more; i++) {
        add_entry(self, &self->page->items[i]);
    }
    if (more) {
        ASK(self, on_stream, page, "XRANGE %b %b + COUNT %n", self->value->key,
            sim_answer_bytes(sim_answer_at(&self->page->items[PAGE_ITEMS - 1], 0)), PAGE_ITEMS);
    } else {
        ASK(self, on_groups, page, "XINFO GROUPS %b", self->value->key);
    }
}

static bool is_usable(SimAuditValue *value, const SimAnswer *answer);
static void on_vector_set(Reader *self);

static void
add_vector(Reader *self, OrrBytes name, const SimAnswer *vector, const SimAnswer *attributes)
{
    g_autoptr(GString) text = g_string_new("");

    for (size_t i = 0; i < vector->count; i++) {
        g_string_append_printf(text, "%s ", sim_answer_string(&vector->items[i]));
    }
    g_string_append_len(text, sim_answer_string(attributes), (gssize)attributes->size);
    add(self, SIM_AUDIT_PART_MEMBER, name, orr_bytes(text->str, text->len));
}

static void
on_vectors(Reader *self)
{
    g_autofree SimAnswer **details = g_steal_pointer(&self->details);

    for (size_t i = 0; i < self->page->count; i++) {
        g_autoptr(SimAnswer) vector = details[2 * i];
        g_autoptr(SimAnswer) attributes = details[2 * i + 1];

        if (is_usable(self->value, vector) && is_usable(self->value, attributes)) {
            add_vector(self, sim_answer_bytes(&self->page->items[i]), vector, attributes);
        }
    }
    if (self->page->count == PAGE_ITEMS) {
        const SimAnswer *last = &self->page->items[PAGE_ITEMS - 1];
        g_autoptr(GString) after = g_string_new("(");

        g_string_append_len(after, sim_answer_string(last), (gssize)last->size);
        ASK(self, on_vector_set, page, "VRANGE %b %b + %n", self->value->key,
            orr_bytes(after->str, after->len), PAGE_ITEMS);
    }
}

/* Each server builds its own graph of a vector set, so the dumps of equal sets differ. */
static void
on_vector_set(Reader *self)
{
    self->details = g_new0(SimAnswer *, 2 * self->page->count);
    for (size_t i = 0; i < self->page->count; i++) {
        OrrBytes name = sim_answer_bytes(&self->page->items[i]);

        ASK(self, on_vectors, details[2 * i], "VEMB %b %b", self->value->key, name);
        ASK(self, on_vectors, details[2 * i + 1], "VGETATTR %b %b", self->value->key, name);
    }
}

/* The type of a module. The end of a dump has the version of the format and a checksum. */
static void
on_dump(Reader *self)
{
    OrrBytes dump = sim_answer_bytes(self->page);

    add(self, SIM_AUDIT_PART_VALUE, orr_bytes("", 0),
        orr_bytes(dump.data, dump.size - MIN(dump.size, 10)));
}

static void
on_type(Reader *self)
{
    static const struct {
        const char *type;
        Step step;
        const char *question;
        int64_t number;
    } types[] = {
        {"string", on_string, "GETRANGE %b 0 %n", PAGE_SIZE - 1},
        {"list", on_list, "LRANGE %b 0 %n", PAGE_ITEMS - 1},
        {"hash", on_hash, "HSCAN %b 0 COUNT %n", PAGE_ITEMS},
        {"set", on_set, "SSCAN %b 0 COUNT %n", PAGE_ITEMS},
        {"zset", on_sorted_set, "ZSCAN %b 0 COUNT %n", PAGE_ITEMS},
        {"stream", on_stream, "XRANGE %b - + COUNT %n", PAGE_ITEMS},
        {"vectorset", on_vector_set, "VRANGE %b - + %n", PAGE_ITEMS},
        {NULL, on_dump, "DUMP %b", 0},
    };
    int64_t expire_ms = self->extra->integer;
    size_t row = 0;

    if (expire_ms >= 0 && expire_ms < INT64_MAX / 2 && !self->dialect.expire_time) {
        expire_ms += g_get_real_time() / 1000;
    }
    add_head(self, sim_answer_string(self->page), expire_ms, "");
    while (types[row].type != NULL && strcmp(types[row].type, self->value->type) != 0) {
        row++;
    }
    if (strcmp(self->value->type, "none") != 0) {
        ASK(self, types[row].step, page, types[row].question, self->value->key,
            types[row].number);
    }
}

/* ---- all */

static void
begin(Reader *self)
{
    const SimAuditValue *value = self->value;

    if (self->dialect.audit) {
        ASK(self, on_described, page, "AUDIT KEY %b SLOT %n", value->key, (int64_t)value->slot);
    } else {
        ASK(self, on_type, page, "TYPE %b", value->key);
        ASK(self, on_type, extra, self->dialect.expire_time ? "PEXPIRETIME %b" : "PTTL %b",
            value->key);
    }
}

static bool
is_usable(SimAuditValue *value, const SimAnswer *answer)
{
    if (answer == NULL || !sim_answer_is_error(answer)) {
        return true;
    }
    if (sim_answer_has_code(answer, "MOVED") || sim_answer_has_code(answer, "ASK") ||
        sim_answer_has_code(answer, "TRYAGAIN")) {
        value->moved = true;
    } else if (sim_answer_has_code(answer, "WRONGTYPE") ||
               strstr(answer->text, "no such key") != NULL) {
        value->torn = true;
    } else if (strcmp(value->type, "vectorset") == 0) {
        value->unreadable = true; /* Early releases of Redis 8 lack VRANGE. */
    } else {
        sim_server_give_up(value->server, answer->text);
    }
    return false;
}

void
sim_value_reset(SimAuditValue *value)
{
    g_clear_pointer(&value->parts, g_hash_table_unref);
    *value = (SimAuditValue){.server = value->server, .key = value->key, .slot = value->slot};
}

void
sim_values_read(SimWalk *walk, SimDialect dialect, SimAuditValue *values, size_t count,
                bool with_parts)
{
    g_autofree Reader *readers = g_new(Reader, count);
    bool asked = true;

    for (size_t i = 0; i < count; i++) {
        sim_value_reset(&values[i]);
        if (with_parts) {
            values[i].parts = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                                    (GDestroyNotify)g_bytes_unref, part_free);
        }
        readers[i] = (Reader){
            .servers = walk->servers, .dialect = dialect, .value = &values[i], .next = begin};
    }
    while (asked) {
        asked = false;
        for (size_t i = 0; i < count; i++) {
            Reader *reader = &readers[i];
            Step step = reader->next;

            reader->next = NULL;
            if (step != NULL && is_usable(&values[i], reader->page) &&
                is_usable(&values[i], reader->extra)) {
                step(reader);
            }
            asked |= reader->next != NULL;
        }
        sim_servers_wait(walk->servers);
        sim_walk_pace(walk, 0);
    }
    for (size_t i = 0; i < count; i++) {
        sim_answer_free(readers[i].page);
        sim_answer_free(readers[i].extra);
    }
}
