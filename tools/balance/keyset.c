#include "keyset.h"

#include "cli/fault.h"
#include "place/keytable.h"
#include <orrery/rng.h>
#include <sys/stat.h>

#define WORDS_FILE "/usr/share/dict/words"
#define DPKG_STATUS_FILE "/var/lib/dpkg/status"
#define DPKG_INFO_DIR "/var/lib/dpkg/info"

/* Keys are gathered here. The index maps a key to its number + 1 and is asked for single keys
 * only, so its order shows nowhere. */
typedef struct Builder {
    GString *bytes;
    GArray *offsets; /* size_t: where each key begins */
    GArray *counts;  /* uint64_t */
    GHashTable *index;
} Builder;

static Builder
builder_new(void)
{
    return (Builder){
        .bytes = g_string_new(NULL),
        .offsets = g_array_new(FALSE, FALSE, sizeof(size_t)),
        .counts = g_array_new(FALSE, FALSE, sizeof(uint64_t)),
        .index = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                       (GDestroyNotify)g_bytes_unref, NULL),
    };
}

static void
builder_clear(Builder *self)
{
    if (self->bytes != NULL) {
        g_string_free(self->bytes, TRUE);
        g_array_unref(self->offsets);
        g_array_unref(self->counts);
        g_hash_table_unref(self->index);
    }
    *self = (Builder){0};
}

static void
builder_add(Builder *self, const char *key, size_t size, uint64_t count)
{
    GBytes *name = g_bytes_new(key, size);
    size_t number = GPOINTER_TO_SIZE(g_hash_table_lookup(self->index, name));
    size_t begin = self->bytes->len;

    if (number > 0) {
        g_array_index(self->counts, uint64_t, number - 1) += count;
        g_bytes_unref(name);
        return;
    }
    g_array_append_val(self->offsets, begin);
    g_array_append_val(self->counts, count);
    g_string_append_len(self->bytes, key, (gssize)size);
    g_hash_table_insert(self->index, name, GSIZE_TO_POINTER((size_t)self->counts->len));
}

/* Makes the key set of what was gathered and leaves the builder empty. */
static SimKeyset *
builder_finish(Builder *self, const char *name, GError **error)
{
    SimKeyset *keyset;
    size_t end = self->bytes->len;

    if (self->counts->len == 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s: there are no keys in it", name);
        builder_clear(self);
        return NULL;
    }
    g_array_append_val(self->offsets, end);
    keyset = g_new0(SimKeyset, 1);
    keyset->name = config_visible(name);
    keyset->count = self->counts->len;
    keyset->bytes = g_string_free(g_steal_pointer(&self->bytes), FALSE);
    keyset->offsets = (size_t *)(void *)g_array_free(self->offsets, FALSE);
    keyset->counts = (uint64_t *)(void *)g_array_free(self->counts, FALSE);
    g_hash_table_unref(self->index);
    *self = (Builder){0};
    for (size_t i = 0; i < keyset->count; i++) {
        keyset->total += keyset->counts[i];
        keyset->recorded |= keyset->counts[i] != keyset->counts[0];
    }
    return keyset;
}

static SimKeyset *
load_synthetic(const char *name, uint64_t count, uint64_t seed, GError **error)
{
    OrrRng rng = orr_rng_stream(seed, orr_bytes_of_string("balance keys"));
    SimKeyset *keyset;

    if (count == 0 || count > SIM_KEYSET_SYNTHETIC_MAX) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--keys %s: a number of synthetic keys is 1 to %u", name,
                    SIM_KEYSET_SYNTHETIC_MAX);
        return NULL;
    }
    keyset = g_new0(SimKeyset, 1);
    keyset->name = g_strdup(name);
    keyset->count = (size_t)count;
    keyset->total = count;
    keyset->bytes = g_malloc((size_t)count * 20 + 1);
    keyset->offsets = g_new(size_t, (size_t)count + 1);
    keyset->counts = g_new(uint64_t, (size_t)count);
    /* 64 random bits each: that two of 1e8 are equal has a chance of 3e-4, and harms nothing */
    for (size_t i = 0; i < keyset->count; i++) {
        uint64_t draw = orr_rng_next(&rng);

        memcpy(keyset->bytes + i * 20, "key-", 4);
        for (size_t digit = 0; digit < 16; digit++) {
            keyset->bytes[i * 20 + 4 + digit] =
                "0123456789abcdef"[(draw >> (60 - 4 * digit)) & 15];
        }
        keyset->offsets[i] = i * 20;
        keyset->counts[i] = 1;
    }
    keyset->offsets[keyset->count] = keyset->count * 20;
    return keyset;
}

/* One line of a text: [*begin, *begin + size), and *begin moves behind its newline. What nobody
 * sees at its end, blanks and a carriage return, does not belong to it. */
static const char *
next_line(const char **begin, const char *end, size_t *size)
{
    const char *line = *begin;
    const char *newline = memchr(line, '\n', (size_t)(end - line));
    const char *stop = newline != NULL ? newline : end;

    *begin = newline != NULL ? newline + 1 : end;
    while (stop > line && (stop[-1] == '\r' || stop[-1] == ' ' || stop[-1] == '\t')) {
        stop--;
    }
    *size = (size_t)(stop - line);
    return line;
}

static void
add_lines(Builder *builder, const char *text, size_t size)
{
    const char *end = text + size;

    while (text < end) {
        size_t length = 0;
        const char *line = next_line(&text, end, &length);

        if (length > 0) { /* a blank line is a slip far more often than it is the empty key */
            builder_add(builder, line, length, 1);
        }
    }
}

static bool
is_between(char byte)
{
    return byte == ' ' || byte == '\t' || byte == ',' || byte == ';';
}

/* Splits "key blanks count", or "key,count" of a table. Returns the column (from 1) of what is
 * wrong and its description in `wrong`, or 0. */
static size_t
split_count(const char *line, size_t size, size_t *key_size, uint64_t *count,
            const char **wrong)
{
    size_t digits = size;
    size_t key_end;

    while (digits > 0 && g_ascii_isdigit(line[digits - 1])) {
        digits--;
    }
    key_end = digits;
    while (key_end > 0 && is_between(line[key_end - 1])) {
        key_end--;
    }
    if (digits == size || key_end == digits || key_end == 0) {
        *wrong = "expected a key, blanks, and how often it is asked for (a whole number)";
        return digits == size ? size + 1 : 1;
    }
    *count = 0;
    for (size_t i = digits; i < size; i++) {
        *count = *count * 10 + (uint64_t)(line[i] - '0');
        if (*count > UINT32_MAX) {
            *wrong = "a count is at most 4294967295";
            return digits + 1;
        }
    }
    if (*count == 0) {
        *wrong = "a count of 0: leave the line out";
        return digits + 1;
    }
    *key_size = key_end;
    return 0;
}

/* The first line of a table names its two columns, also by words that keytable.h does not know:
 * `url,views`. */
static bool
is_heading(const char *line, size_t size)
{
    size_t separators = 0;

    for (size_t i = 0; i < size; i++) {
        if (g_ascii_isdigit(line[i])) {
            return false;
        }
        separators += line[i] != ' ' && is_between(line[i]);
    }
    return separators == 1;
}

/* Reads a line of two cells, which may have quotes and a spreadsheet's number, with the reader
 * of tables. Any other line is a key up to its last digits. Returns as split_count() does. */
static size_t
read_count(const char *line, size_t size, GString *key, uint64_t *count, const char **wrong)
{
    size_t key_size = 0;
    size_t column;

    g_string_append_len(g_string_truncate(key, 0), line, (gssize)size);
    if (strpbrk(key->str, "\t;,\"") != NULL &&
        (line[0] == '"' || strchr(key->str, '|') == NULL)) {
        g_auto(GStrv) cells = sim_sheet_split(key->str);
        uint32_t number = 0;

        if (g_strv_length(cells) == 2 && cells[0][0] != '\0' &&
            sim_sheet_is_number(cells[1], &number) && number > 0) {
            *count = number;
            g_string_assign(key, cells[0]);
            return 0;
        }
    }
    column = split_count(line, size, &key_size, count, wrong);
    g_string_truncate(key, key_size);
    return column;
}

static bool
add_counts(Builder *builder, const SimSheet *sheet)
{
    const char *text = sheet->text;
    const char *end = text + sheet->size;
    uint64_t sum = 0;
    g_autoptr(GString) key = g_string_new(NULL);

    for (size_t number = 1; text < end; number++) {
        size_t length = 0;
        uint64_t count = 0;
        const char *wrong = NULL;
        const char *line = next_line(&text, end, &length);
        size_t column;

        if (length == 0 || (number == 1 && is_heading(line, length))) {
            continue;
        }
        column = read_count(line, length, key, &count, &wrong);
        if (column > 0) {
            return sim_sheet_refuse(sheet, number, column, "%s", wrong);
        }
        if (count == sum && sim_sheet_rank(" total total: sum ", key->str) != SIZE_MAX) {
            g_string_append_printf(sheet->notes, "%s:%zu: left out, a row of sums\n",
                                   sheet->path, number);
            continue;
        }
        sum += count;
        builder_add(builder, key->str, key->len, count);
    }
    return true;
}

static bool
looks_like_counts(const char *text, size_t size)
{
    const char *end = text + size;
    g_autoptr(GString) key = g_string_new(NULL);
    size_t lines = 0;
    bool first = true;

    while (text < end) {
        size_t length = 0;
        uint64_t count = 0;
        const char *wrong = NULL;
        const char *line = next_line(&text, end, &length);

        if (length > 0 && !(first && is_heading(line, length))) {
            if (read_count(line, length, key, &count, &wrong) > 0) {
                return false;
            }
            lines++;
        }
        first = false;
    }
    return lines > 0;
}

/* Ids have bytes that no text has. */
static bool
is_text(const char *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if ((unsigned char)data[i] < ' ' && !g_ascii_isspace(data[i])) {
            return false;
        }
    }
    return size > 0 && g_utf8_validate(data, (gssize)size, NULL);
}

static bool
add_trace(Builder *builder, const char *path, const char *data, size_t size, GError **error)
{
    if (is_text(data, size)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s: a text, and a request trace is little-endian 32-bit ids; for one key a"
                    " line say keys:%s",
                    path, path);
        return false;
    }
    if (size % 4 != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s: a request trace is little-endian 32-bit ids, so its size is a multiple"
                    " of 4; this one has %zu bytes%s",
                    path, size,
                    g_str_has_suffix(path, ".xz") ? " and seems compressed: try xz -dk" : "");
        return false;
    }
    for (size_t i = 0; i < size; i += 4) {
        uint32_t id = 0;
        char key[16];
        int length;

        memcpy(&id, data + i, 4);
        length = g_snprintf(key, sizeof key, "%u", GUINT32_FROM_LE(id));
        builder_add(builder, key, (size_t)length, 1);
    }
    return true;
}

typedef enum Format {
    FORMAT_GUESS,
    FORMAT_KEYS,
    FORMAT_COUNTS,
    FORMAT_TRACE,
    FORMAT_TABLE,
} Format;

static Format
choose_format(const SimSheet *sheet, Format named)
{
    if ((named == FORMAT_GUESS || named == FORMAT_COUNTS) && sim_keytable_is(sheet)) {
        return FORMAT_TABLE;
    }
    if (named == FORMAT_GUESS && memchr(sheet->text, 0, MIN(sheet->size, 65536)) != NULL) {
        return FORMAT_TRACE;
    }
    if (named != FORMAT_GUESS) {
        return named;
    }
    return looks_like_counts(sheet->text, sheet->size) ? FORMAT_COUNTS : FORMAT_KEYS;
}

static void
add_row(void *builder, const char *key, uint32_t requests)
{
    if (requests > 0) {
        builder_add(builder, key, strlen(key), requests);
    }
}

static bool
add_sheet(Builder *builder, const SimSheet *sheet, Format format)
{
    switch (format) {
    case FORMAT_COUNTS:
        return add_counts(builder, sheet);
    case FORMAT_TRACE:
        return add_trace(builder, sheet->path, sheet->text, sheet->size, sheet->error);
    case FORMAT_TABLE:
        return sim_keytable_read(sheet, add_row, builder);
    case FORMAT_KEYS:
    case FORMAT_GUESS:
        break;
    }
    add_lines(builder, sheet->text, sheet->size);
    return true;
}

static bool
has_cells(OrrBytes key)
{
    return memchr(key.data, ',', key.size) != NULL || memchr(key.data, ';', key.size) != NULL ||
           memchr(key.data, '\t', key.size) != NULL;
}

#define SHOWN_MAX 60u /* bytes of the first key */

static char *
describe(const SimSheet *sheet, Format format, const SimKeyset *keyset)
{
    static const char *const FORMS[] = {[FORMAT_KEYS] = "one key a line",
                                        [FORMAT_COUNTS] = "a key and a count a line",
                                        [FORMAT_TRACE] = "a binary trace",
                                        [FORMAT_TABLE] = "a table or list"};
    g_autofree char *first =
        g_utf8_make_valid(keyset->bytes, (gssize)MIN(keyset->offsets[1], SHOWN_MAX));

    if (format != FORMAT_TABLE && has_cells(sim_keyset_key(keyset, keyset->count / 2))) {
        g_string_append_printf(
            sheet->notes,
            "%s: if this is a table, name its columns in a first line, such as time,key,size\n",
            sheet->path);
    }
    return g_strdup_printf(
        "%s%s: %s; keys: %zu, requests: %" G_GUINT64_FORMAT "; the first key is '%s'\n",
        sheet->notes->str, sheet->path, FORMS[format], keyset->count, keyset->total, first);
}

/* A regular file has an end, so it may be of any size. */
static char *
read_keys(const char *path, Format format, size_t *size, GError **error)
{
    struct stat status;
    bool regular = stat(path, &status) == 0 && S_ISREG(status.st_mode);
    char *bytes = sim_fault_read_up_to(
        path, SIM_KEYSET_PIPE_MAX + (regular ? (size_t)status.st_size : 0), size, error);

    return bytes == NULL || format == FORMAT_TRACE ? bytes
                                                   : sim_sheet_decode(path, bytes, size, error);
}

static SimKeyset *
load_file(const char *name, const char *path, Format format, GError **error)
{
    static const char xz_magic[] = {(char)0xFD, '7', 'z', 'X', 'Z', 0};
    size_t size = 0;
    g_autofree char *data = read_keys(path, format, &size, error);
    g_autoptr(GString) notes = g_string_new(NULL);
    SimSheet sheet = {path, data, size, notes, error};
    SimKeyset *keyset;
    Builder builder;

    if (data == NULL) {
        return NULL;
    }
    if (size >= sizeof xz_magic && memcmp(data, xz_magic, sizeof xz_magic) == 0) {
        sim_sheet_refuse(&sheet, 1, 1, "compressed by xz; unpack it first: xz -dk %s", path);
        return NULL;
    }
    builder = builder_new();
    format = choose_format(&sheet, format);
    if (!add_sheet(&builder, &sheet, format)) {
        builder_clear(&builder);
        return NULL;
    }
    keyset = builder_finish(&builder, name, error);
    if (keyset != NULL && strcmp(path, WORDS_FILE) != 0) {
        g_autofree char *description = describe(&sheet, format, keyset);

        keyset->notes = config_visible(description);
    }
    return keyset;
}

static SimKeyset *
load_packages(GError **error)
{
    static const char field[] = "Package: ";
    size_t size = 0;
    g_autofree char *text = sim_fault_read_file(DPKG_STATUS_FILE, &size, error);
    const char *position = text;
    Builder builder;

    if (text == NULL) {
        g_prefix_error(error, "--keys packages needs a Debian system: ");
        return NULL;
    }
    builder = builder_new();
    while (position < text + size) {
        size_t length = 0;
        const char *line = next_line(&position, text + size, &length);

        if (length >= sizeof field && memcmp(line, field, sizeof field - 1) == 0) {
            builder_add(&builder, line + sizeof field - 1, length - (sizeof field - 1), 1);
        }
    }
    return builder_finish(&builder, "packages", error);
}

static gint
compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* The lists of installed files, in an order that does not depend on the directory's. */
static GPtrArray *
list_of_lists(GError **error)
{
    GPtrArray *names;
    g_autoptr(GError) cause = NULL;
    GDir *dir = g_dir_open(DPKG_INFO_DIR, 0, &cause);
    const char *name;

    if (dir == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_NO_FILE,
                    "--keys paths needs a Debian system: %s", cause->message);
        return NULL;
    }
    names = g_ptr_array_new_with_free_func(g_free);
    while ((name = g_dir_read_name(dir)) != NULL) {
        if (g_str_has_suffix(name, ".list")) {
            g_ptr_array_add(names, g_build_filename(DPKG_INFO_DIR, name, NULL));
        }
    }
    g_dir_close(dir);
    g_ptr_array_sort(names, compare_names);
    return names;
}

static SimKeyset *
load_paths(GError **error)
{
    g_autoptr(GPtrArray) names = list_of_lists(error);
    Builder builder;

    if (names == NULL) {
        return NULL;
    }
    builder = builder_new();
    for (guint i = 0; i < names->len; i++) {
        size_t size = 0;
        g_autofree char *text = sim_fault_read_file(g_ptr_array_index(names, i), &size, error);

        if (text == NULL) {
            builder_clear(&builder);
            return NULL;
        }
        add_lines(&builder, text, size);
    }
    for (guint i = 0; i < builder.counts->len; i++) {
        /* /usr belongs to every package: that is no popularity */
        g_array_index(builder.counts, uint64_t, i) = 1;
    }
    return builder_finish(&builder, "paths", error);
}

SimKeyset *
sim_keyset_load(const char *source, uint64_t seed, GError **error)
{
    static const struct {
        const char *prefix;
        Format format;
    } prefixes[] = {
        {"keys:", FORMAT_KEYS}, {"counts:", FORMAT_COUNTS}, {"trace:", FORMAT_TRACE}};

    if (strcmp(source, "words") == 0) {
        SimKeyset *words = load_file(source, WORDS_FILE, FORMAT_KEYS, error);

        if (words == NULL) {
            g_prefix_error(error, "--keys words needs a word list (Debian package wamerican, or"
                                  " use --keys 100000): ");
        }
        return words;
    }
    if (strcmp(source, "packages") == 0) {
        return load_packages(error);
    }
    if (strcmp(source, "paths") == 0) {
        return load_paths(error);
    }
    if (*source != '\0' && strspn(source, "0123456789") == strlen(source)) {
        return load_synthetic(source, g_ascii_strtoull(source, NULL, 10), seed, error);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        if (g_str_has_prefix(source, prefixes[i].prefix)) {
            return load_file(source, source + strlen(prefixes[i].prefix), prefixes[i].format,
                             error);
        }
    }
    return load_file(source, source, FORMAT_GUESS, error);
}

void
sim_keyset_free(SimKeyset *keyset)
{
    if (keyset != NULL) {
        g_free(keyset->notes);
        g_free(keyset->name);
        g_free(keyset->bytes);
        g_free(keyset->offsets);
        g_free(keyset->counts);
        g_free(keyset);
    }
}
