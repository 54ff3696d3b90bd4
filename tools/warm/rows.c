/* The file below the formats, and the meaning of cells. */
#include <errno.h>
#include <fcntl.h>
#include <glib/gstdio.h>
#include <quantity.h>
#include <sys/stat.h>
#include <unistd.h>

#include "audit/value.h"
#include "cli/fault.h"
#include "cli/text.h"
#include "rows_state.h"
#include "wire/decimal.h"

#define READ_SIZE (1u << 20)
#define COPY_SIZE 16384u
#define NOTES_MAX 20u
#define CELL_SHOWN_MAX 64u
#define TIME_LIKE_S INT64_C(1000000000) /* 31 years: no time to live, but a date */
#define DATE_MAX_S INT64_C(10000000000) /* 2286; other numbers may be in another unit */

/* The file */

static bool
fail_io(SimRows *self, SimFault fault, const char *verb)
{
    g_set_error(self->sheet.error, SIM_FAULT, (int)fault, "cannot %s %s: %s", verb,
                self->sheet.path, g_strerror(errno));
    return false;
}

/* A write sets the time of a file before its bytes, so this check follows a read. A file that
 * is renamed over this one changes nothing that the run reads. */
static bool
is_unchanged(SimRows *self)
{
    struct stat now;

    if (fstat(self->fd, &now) != 0) {
        return fail_io(self, SIM_FAULT_IO, "read");
    }
    if (S_ISREG(now.st_mode) && (now.st_size != self->facts.st_size ||
                                 now.st_mtim.tv_sec != self->facts.st_mtim.tv_sec ||
                                 now.st_mtim.tv_nsec != self->facts.st_mtim.tv_nsec)) {
        self->has_changed = true;
        g_set_error(self->sheet.error, SIM_FAULT, SIM_FAULT_IO,
                    "%s has changed during the run; run again when the file is complete",
                    self->sheet.path);
        return false;
    }
    return true;
}

/* Converts as much of `input` as is whole. False: it is damaged. */
static bool
convert(GIConv converter, GString *input, GString *output)
{
    gsize left = input->len;
    gsize room = 2 * input->len;
    char *from = input->str;
    char *to = g_string_set_size(output, room)->str;
    bool good = g_iconv(converter, &from, &left, &to, &room) != (gsize)-1 || errno == EINVAL;

    g_string_truncate(output, (gsize)(to - output->str));
    g_string_erase(input, 0, from - input->str);
    return good;
}

static bool
copy_all(SimRows *self, FILE *copy, GIConv converter)
{
    g_autoptr(GString) input = g_string_new("");
    g_autoptr(GString) output = g_string_new("");
    char piece[COPY_SIZE];
    ssize_t size = 0;
    bool whole = true;

    while (whole && (size = read(self->fd, piece, sizeof piece)) > 0) {
        if (converter == NULL) {
            g_string_append_len(g_string_truncate(output, 0), piece, size);
        } else {
            whole = convert(converter, g_string_append_len(input, piece, size), output);
        }
        if (fwrite(output->str, 1, output->len, copy) != output->len) {
            return fail_io(self, SIM_FAULT_IO, "keep a copy of");
        }
    }
    if (!whole || input->len > 0) {
        return sim_sheet_refuse(&self->sheet, 1, 1, "begins as UTF-16, and is not");
    }
    return (size == 0 && fflush(copy) == 0) || fail_io(self, SIM_FAULT_IO, "read");
}

/* Replaces the file by a temporary one without a name. `encoding` may be NULL. */
static bool
spool(SimRows *self, const char *folder, const char *encoding)
{
    g_autofree char *name = g_build_filename(folder, "orrery-warm-XXXXXX", NULL);
    int fd = g_mkstemp(name);
    FILE *copy = fd < 0 ? NULL : fdopen(fd, "w+");
    GIConv converter = NULL;
    bool good = false;

    if (copy == NULL) {
        return fail_io(self, SIM_FAULT_IO, "keep a copy of");
    }
    (void)g_unlink(name);
    if (encoding != NULL) {
        (void)lseek(self->fd, 0, SEEK_SET);
        converter = g_iconv_open("UTF-8", encoding);
    }
    good = copy_all(self, copy, converter) && is_unchanged(self);
    if (converter != NULL) {
        g_iconv_close(converter);
    }
    (void)dup2(fd, self->fd);
    (void)fclose(copy);
    return good && (fstat(self->fd, &self->facts) == 0 || fail_io(self, SIM_FAULT_IO, "read"));
}

static bool
read_more(SimRows *self)
{
    size_t kept = self->rest.size;

    if (kept > ORR_WARM_ENTRY_SIZE_MAX) {
        return sim_sheet_refuse(&self->sheet, self->line, 1,
                                "the row has more than 512 MiB; is a quote not closed?");
    }
    memmove(self->buffer, self->rest.data, kept);
    if (kept > self->room / 2) {
        self->room *= 2;
        self->buffer = g_realloc(self->buffer, self->room);
    }

    ssize_t size = pread(self->fd, self->buffer + kept, self->room - kept, (off_t)self->offset);

    if (size < 0) {
        return fail_io(self, SIM_FAULT_IO, "read");
    }
    if (!is_unchanged(self)) {
        return false;
    }
    self->digest = sim_value_hash(orr_bytes(self->buffer + kept, (size_t)size), self->digest);
    self->offset += (uint64_t)size;
    self->at_end = size == 0;
    self->rest = orr_bytes(self->buffer, kept + (size_t)size);
    return true;
}

void
sim_rows_rewind(SimRows *rows)
{
    rows->offset = rows->begin;
    rows->digest = 0;
    rows->rest = orr_bytes(rows->buffer, 0);
    rows->at_end = false;
    rows->line = 1;
    rows->pair = 0;
    rows->hash_count = rows->hash_room = 0;
    g_clear_pointer(&rows->hashes, g_free);
}

static bool
begins_with(OrrBytes text, const char *start)
{
    return text.size >= strlen(start) &&
           g_ascii_strncasecmp((const char *)text.data, start, strlen(start)) == 0;
}

static SimRowsFormat
detect(OrrBytes text)
{
    static const char *const COMMANDS[] = {"SET ",  "SETEX ", "PSETEX ", "SETNX ",
                                           "MSET ", "HSET ",  "HMSET ",  "SELECT "};

    while (text.size > 0 && g_ascii_isspace(text.data[0])) {
        text = orr_bytes(text.data + 1, text.size - 1);
    }
    if (text.size > 1 && text.data[0] == '*' && g_ascii_isdigit(text.data[1])) {
        return SIM_ROWS_RESP;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        if (begins_with(text, COMMANDS[i])) {
            return SIM_ROWS_RESP;
        }
    }
    /* A key of CSV may begin with a hash tag, such as {a}. */
    for (size_t i = 0; i < text.size && strchr("[{ \t\r\n", text.data[i]) != NULL; i++) {
        if (i + 1 < text.size && text.data[i + 1] == '"') {
            return SIM_ROWS_JSON;
        }
    }
    return SIM_ROWS_CSV;
}

static bool
look_at_beginning(SimRows *self, const char *folder)
{
    if (!read_more(self)) {
        return false;
    }

    const char *advice = sim_sheet_advice((const char *)self->buffer, self->rest.size);
    const char *encoding = sim_sheet_encoding((const char *)self->buffer, self->rest.size);

    if (advice != NULL ||
        (begins_with(self->rest, "REDIS00") || begins_with(self->rest, "VALKEY0"))) {
        return sim_sheet_refuse(
            &self->sheet, 1, 1, "%s",
            advice != NULL ? advice
                           : "an RDB file; start a server on it, and give its address");
    }
    if (encoding != NULL) {
        sim_rows_rewind(self);
        if (!spool(self, folder, encoding) || !read_more(self)) {
            return false;
        }
    }
    self->begin = begins_with(self->rest, "\xef\xbb\xbf") ? 3 : 0;
    sim_rows_skip(self, self->begin);
    self->format = self->format == SIM_ROWS_DETECT ? detect(self->rest) : self->format;
    return self->format != SIM_ROWS_CSV || sim_rows_begin_csv(self);
}

SimRows *
sim_rows_new(const char *path, SimRowsFormat format, const char *folder, GPtrArray *notes,
             GError **error)
{
    SimRows *self = g_new0(SimRows, 1);
    bool is_input = strcmp(path, "-") == 0;
    OrrRequestLimits limits = orr_request_limits_default();

    self->sheet =
        (SimSheet){.path = g_strdup(is_input ? "standard input" : path), .error = error};
    self->format = format;
    self->notes = notes;
    self->room = READ_SIZE;
    self->buffer = g_malloc(self->room);
    self->newline = '\n';
    self->ttl_unit_ms = 1000;
    self->scratch = g_string_new("");
    self->heading = g_string_new("");
    self->dump = g_byte_array_new();
    self->parser = orr_request_parser_new(&limits);
    self->fd = is_input ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC);
    sim_rows_rewind(self);
    if (self->fd < 0 || fstat(self->fd, &self->facts) != 0) {
        (void)fail_io(self, SIM_FAULT_NO_FILE, "read");
    } else if ((S_ISREG(self->facts.st_mode) || spool(self, folder, NULL)) &&
               look_at_beginning(self, folder)) {
        sim_rows_rewind(self);
        return self;
    }
    sim_rows_free(self);
    return NULL;
}

void
sim_rows_free(SimRows *rows)
{
    if (rows == NULL) {
        return;
    }
    if (rows->fd >= 0) {
        (void)close(rows->fd);
    }
    g_free((gpointer)(uintptr_t)rows->sheet.path);
    g_free(rows->buffer);
    g_free(rows->hashes);
    g_string_free(rows->scratch, TRUE);
    g_string_free(rows->heading, TRUE);
    g_byte_array_unref(rows->dump);
    orr_request_parser_free(rows->parser);
    g_free(rows);
}

uint64_t
sim_rows_digest(const SimRows *rows)
{
    return rows->digest;
}

bool
sim_rows_have_changed(const SimRows *rows)
{
    return rows->has_changed;
}

bool
sim_rows_identify(SimRows *rows, uint64_t *digest, GError **error)
{
    rows->sheet.error = error;
    for (sim_rows_rewind(rows); !rows->at_end; rows->rest.size = 0) {
        if (!read_more(rows)) {
            return false;
        }
    }
    *digest = rows->digest;
    sim_rows_rewind(rows);
    return true;
}

void
sim_rows_skip(SimRows *rows, size_t size)
{
    const uint8_t *end = rows->rest.data + size;

    for (const uint8_t *at = rows->rest.data;
         at < end && (at = memchr(at, rows->newline, (size_t)(end - at))) != NULL; at++) {
        rows->line++;
    }
    rows->rest = orr_bytes(end, rows->rest.size - size);
}

static SimRowResult
read_row(SimRows *self, SimWarmRow *row)
{
    *row = (SimWarmRow){0};
    if (self->format == SIM_ROWS_CSV) {
        return sim_rows_read_csv(self, row);
    }
    return self->format == SIM_ROWS_JSON ? sim_rows_read_json(self, row)
                                         : sim_rows_read_resp(self, row);
}

bool
sim_rows_next(SimRows *rows, SimWarmRow *row, GError **error)
{
    rows->sheet.error = error;
    while (rows->rest.size > 0 || !rows->at_end) {
        SimRowResult result = rows->rest.size == 0 ? SIM_ROW_SHORT : read_row(rows, row);

        if (result == SIM_ROW_FOUND || result == SIM_ROW_BAD) {
            return result == SIM_ROW_FOUND;
        }
        g_assert(result == SIM_ROW_SKIPPED || !rows->at_end);
        if (result == SIM_ROW_SHORT && !read_more(rows)) {
            return false;
        }
    }
    return false;
}

/* Cells */

void
sim_rows_note(SimRows *rows, const char *what, OrrBytes text)
{
    if (rows->notes->len >= NOTES_MAX) {
        return;
    }

    GString *note = g_string_new("");

    g_string_printf(note, "%s: %s", rows->sheet.path, what);
    sim_text_bytes(note, orr_bytes(text.data, MIN(text.size, CELL_SHOWN_MAX)));
    if (g_ptr_array_find_with_equal_func(rows->notes, note->str, g_str_equal, NULL)) {
        g_string_free(note, TRUE);
    } else {
        g_ptr_array_add(rows->notes, g_string_free(note, FALSE));
    }
}

/* A copy with a NUL after it and without blanks around it; a long one is cut. */
static char *
text_of(OrrBytes cell, char text[CELL_SHOWN_MAX + 1])
{
    size_t size = MIN(cell.size, CELL_SHOWN_MAX);

    for (size_t i = 0; i < size; i++) {
        text[i] = (char)(cell.data[i] == '\0' ? '?' : cell.data[i]);
    }
    text[size] = '\0';
    return g_strstrip(text);
}

int64_t
sim_rows_unit_ms(OrrBytes title)
{
    static const struct {
        const char *names;
        int64_t ms;
    } UNITS[] = {
        {" ms msec msecs ", 1},
        {" s sec secs second seconds ", 1000},
        {" m min mins minute minutes ", 60000},
        {" h hr hrs hour hours ", 3600000},
        {" d day days ", 86400000},
        {" w week weeks ", 604800000},
    };
    char text[CELL_SHOWN_MAX + 1];
    char *word = strchr(text_of(title, text), '(');

    if (word == NULL) {
        return 1000;
    }
    word += g_ascii_strncasecmp(word, "(in ", 4) == 0 ? 4 : 1;
    word[strspn(word, G_CSET_a_2_z G_CSET_A_2_Z)] = '\0';
    for (size_t i = 0; i < G_N_ELEMENTS(UNITS); i++) {
        if (sim_sheet_rank(UNITS[i].names, word) != SIZE_MAX) {
            return UNITS[i].ms;
        }
    }
    return g_ascii_strncasecmp(word, "milli", 5) == 0 ? 1 : 0;
}

SimRowColumn
sim_rows_column(OrrBytes title)
{
    static const char *const NAMES[] = {
        [SIM_COLUMN_KEY] = " key keys cachekey rediskey ",
        [SIM_COLUMN_VALUE] = " value values val ",
        [SIM_COLUMN_TTL] = " ttl ttls ttlsec ttlseconds ex expire expiresin expiry ",
        [SIM_COLUMN_PRIORITY] = " priority prio ",
        [SIM_COLUMN_TTL_MS] = " ttlms pttl px ",
        [SIM_COLUMN_EXPIRES_AT] = " expiresat expireat expires expiration exat pxat ",
    };
    static const char *const USUAL[] = {"key", "value", "ttl", "priority"};
    char text[CELL_SHOWN_MAX + 1];

    for (size_t i = 0; i < G_N_ELEMENTS(USUAL); i++) {
        if (orr_bytes_equal(title, orr_bytes_of_string(USUAL[i]))) {
            return (SimRowColumn)i;
        }
    }
    (void)text_of(title, text);
    for (size_t i = 0; i < SIM_COLUMNS; i++) {
        if (sim_sheet_rank(NAMES[i], text) != SIZE_MAX) {
            return i == SIM_COLUMN_TTL && sim_rows_unit_ms(title) == 1 ? SIM_COLUMN_TTL_MS
                                                                       : (SimRowColumn)i;
        }
    }
    return SIM_COLUMNS;
}

static bool
says_nothing(const char *text)
{
    return *text == '\0' || strcmp(text, "\\N") == 0 ||
           (g_ascii_isalpha(*text) &&
            sim_sheet_rank(" null none never nan na n/a ", text) != SIZE_MAX);
}

/* A whole number, also as a spreadsheet writes it. `*number` stays for an empty cell. */
static bool
read_number(OrrBytes cell, int64_t *number)
{
    char text[CELL_SHOWN_MAX + 1];
    uint64_t size = 0;

    if (cell.size == 0 || orr_decimal_read(cell, number) || says_nothing(text_of(cell, text))) {
        return true;
    }
    if (!sim_sheet_large_number(&(SimSheet){.path = ""},
                                &(SimCell){.text = text + (text[0] == '-')}, "", INT64_MAX,
                                &size)) {
        return false;
    }
    *number = text[0] == '-' ? -(int64_t)size : (int64_t)size;
    return true;
}

static bool
refuse_cell(SimRows *self, const char *name, OrrBytes cell, const char *advice)
{
    char text[CELL_SHOWN_MAX + 1];

    return sim_sheet_refuse(&self->sheet, self->line, 1, "%s '%s' %s", name,
                            text_of(cell, text), advice);
}

/* As in the answers to TTL, -1 means no expiry. Many caches use 0 for the same. */
static bool
read_ttl(SimRows *self, OrrBytes cell, int64_t unit_ms, int64_t *ttl_ms)
{
    char text[CELL_SHOWN_MAX + 1];
    g_autofree char *why = NULL;
    int64_t number = 0;

    if (!read_number(cell, &number)) {
        if (!config_quantity_read(CONFIG_DURATION, text_of(cell, text), &number, &why) ||
            number < ORR_NS_PER_MS) {
            return refuse_cell(self, "ttl", cell,
                               "is no time to live; write whole seconds, or 90s, 1500ms, 2h");
        }
        number /= ORR_NS_PER_MS;
        unit_ms = 1;
    }
    if (unit_ms == 0) {
        return number == 0 || number == -1 ||
               refuse_cell(self, "ttl", cell,
                           "has an unknown unit in its title; use (ms), (s), (min), (h), "
                           "(days) or (weeks)");
    }
    if (number < -1 || number >= TIME_LIKE_S * 1000 / unit_ms) {
        return refuse_cell(self, "ttl", cell,
                           number < 0
                               ? "is negative; only -1 and 0 mean no expiry"
                               : "is more than 31 years; call a column of dates expires_at");
    }
    *ttl_ms = number > 0 ? number * unit_ms : *ttl_ms;
    return true;
}

static bool
read_date(SimRows *self, OrrBytes cell, int64_t *expire_ms)
{
    char text[CELL_SHOWN_MAX + 1];
    int64_t number = 0;

    if (read_number(cell, &number)) {
        int64_t seconds = number < DATE_MAX_S ? number : number / 1000;

        if (number != 0 && number != -1 && (seconds < TIME_LIKE_S || seconds >= DATE_MAX_S)) {
            return refuse_cell(self, "expires_at", cell,
                               "is no time from 2001 to 2286 in seconds or milliseconds since "
                               "1970; convert it, write 2030-01-31T12:00:00Z, or leave it "
                               "empty for no expiry");
        }
        *expire_ms = number < DATE_MAX_S ? MAX(number, 0) * 1000 : number;
        return true;
    }

    g_autoptr(GDateTime) date = g_date_time_new_from_iso8601(text_of(cell, text), NULL);

    if (date == NULL) {
        return refuse_cell(self, "expires_at", cell,
                           "is no time with a zone; write 2030-01-31T12:00:00Z, or seconds "
                           "since 1970");
    }
    *expire_ms =
        MAX(g_date_time_to_unix(date) * 1000 + g_date_time_get_microsecond(date) / 1000, 1);
    return true;
}

static bool
read_priority(SimRows *self, OrrBytes cell, int64_t *priority)
{
    static const char *const WORDS[] = {" low ", " normal medium ", " high ", " critical "};
    char text[CELL_SHOWN_MAX + 1];

    if (read_number(cell, priority)) {
        return true;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(WORDS); i++) {
        if (sim_sheet_rank(WORDS[i], text_of(cell, text)) != SIZE_MAX) {
            *priority = (int64_t)i - 1;
            return true;
        }
    }
    return refuse_cell(self, "priority", cell,
                       "is no whole number, and none of critical, high, normal, low");
}

SimRowResult
sim_rows_make(SimRows *rows, const OrrBytes *cells, SimWarmRow *row)
{
    OrrWarmEntry *entry = &row->entry;

    entry->key = cells[SIM_COLUMN_KEY];
    entry->value = cells[SIM_COLUMN_VALUE];
    if (entry->key.size == 0 || entry->value.data == NULL) {
        return SIM_ROWS_REFUSE(rows, "the row has no %s",
                               entry->key.size == 0 ? "key" : "value");
    }
    if ((cells[SIM_COLUMN_TTL].size | cells[SIM_COLUMN_TTL_MS].size |
         cells[SIM_COLUMN_EXPIRES_AT].size | cells[SIM_COLUMN_PRIORITY].size) == 0) {
        return SIM_ROW_FOUND;
    }
    if (!read_ttl(rows, cells[SIM_COLUMN_TTL], rows->ttl_unit_ms, &entry->ttl_ms) ||
        !read_ttl(rows, cells[SIM_COLUMN_TTL_MS], 1, &entry->ttl_ms) ||
        !read_date(rows, cells[SIM_COLUMN_EXPIRES_AT], &entry->expire_ms) ||
        !read_priority(rows, cells[SIM_COLUMN_PRIORITY], &row->priority)) {
        return SIM_ROW_BAD;
    }
    entry->ttl_ms = entry->expire_ms != 0 ? 0 : entry->ttl_ms;
    return SIM_ROW_FOUND;
}
