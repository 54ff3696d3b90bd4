#include "keystream.h"

#include "cli/fault.h"
#include "keytable.h"
#include <errno.h>
#include <unistd.h>

#define READ_SIZE ((size_t)1 << 16)

struct SimKeystream {
    char *const *words;
    size_t word_count;
    size_t word_next;
    int descriptor;
    char ending;
    bool hex;

    char *buffer;
    size_t capacity;
    size_t begin; /* of what is not handed out yet */
    size_t end;
    bool ended; /* nothing more to read */

    uint64_t number; /* keys handed out so far, for messages */
    OrrBytes keys[SIM_KEYSTREAM_BATCH];
    OrrBytes shown[SIM_KEYSTREAM_BATCH];
    GString *decoded;
};

SimKeystream *
sim_keystream_new(char *const *words, int descriptor, char ending, bool hex)
{
    SimKeystream *stream = g_new0(SimKeystream, 1);

    stream->words = words;
    while (words[stream->word_count] != NULL) {
        stream->word_count++;
    }
    stream->descriptor = descriptor;
    stream->ending = ending;
    stream->hex = hex;
    stream->ended = stream->word_count > 0;
    stream->decoded = g_string_new(NULL);
    return stream;
}

void
sim_keystream_free(SimKeystream *stream)
{
    if (stream != NULL) {
        g_free(stream->buffer);
        g_string_free(stream->decoded, TRUE);
        g_free(stream);
    }
}

/* Makes room and reads once. The unfinished key moves to the front of the buffer. */
static bool
read_more(SimKeystream *self, GError **error)
{
    ssize_t got;

    if (self->begin > 0) {
        memmove(self->buffer, self->buffer + self->begin, self->end - self->begin);
        self->end -= self->begin;
        self->begin = 0;
    }
    if (self->end >= SIM_KEYSTREAM_KEY_MAX) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "standard input:%" G_GUINT64_FORMAT ":1: a key of more than %u bytes; are "
                    "the keys ended by %s?",
                    self->number + 1, SIM_KEYSTREAM_KEY_MAX,
                    self->ending == 0 ? "newlines instead of NUL (leave -0 out)"
                                      : "NUL (use -0)");
        return false;
    }
    if (self->capacity - self->end < READ_SIZE) {
        self->capacity = MAX(self->capacity * 2, 4 * READ_SIZE);
        self->buffer = g_realloc(self->buffer, self->capacity);
    }
    do {
        got = read(self->descriptor, self->buffer + self->end, self->capacity - self->end);
    } while (got < 0 && errno == EINTR);
    if (got < 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "standard input: %s", g_strerror(errno));
        return false;
    }
    self->ended = got == 0;
    self->end += (size_t)got;
    return true;
}

static void
add_key(void *keys, const char *key, uint32_t requests)
{
    (void)requests;
    g_string_append_len(keys, key, (gssize)strlen(key) + 1);
}

/* Replaces the table in the buffer by its keys, each ended by a NUL. */
static bool
keep_keys_of_table(SimKeystream *self, SimSheet sheet)
{
    g_autoptr(GString) keys = g_string_new(NULL);
    g_autoptr(GString) notes = g_string_new(NULL);

    sheet.notes = notes;
    if (!sim_keytable_read(&sheet, add_key, keys)) {
        return false;
    }
    fprintf(stderr, "%s%s: read as a table or list of keys; -0 takes keys as they are\n",
            notes->str, sheet.path);
    g_free(self->buffer);
    self->ending = '\0';
    self->capacity = self->end = keys->len;
    self->buffer = g_string_free(g_steal_pointer(&keys), FALSE);
    return true;
}

static SimSheet
as_sheet(const SimKeystream *self, GError **error)
{
    size_t mark = self->end >= 3 && memcmp(self->buffer, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;

    return (SimSheet){"standard input", self->buffer + mark, self->end - mark, NULL, error};
}

/* An export of another program is read to its end, like a file; plain lines are not. */
static bool
convert_export(SimKeystream *self, GError **error)
{
    SimSheet sheet = as_sheet(self, error);

    if (!sim_sheet_is_encoded(self->buffer, self->end) && !sim_keytable_is(&sheet)) {
        return true;
    }
    while (!self->ended) {
        if (self->end >= SIM_KEYSTREAM_KEY_MAX) {
            return sim_sheet_refuse(&sheet, 1, 1,
                                    "more than %u bytes must be plain UTF-8, one key a line",
                                    SIM_KEYSTREAM_KEY_MAX);
        }
        if (!read_more(self, error)) {
            return false;
        }
    }
    self->buffer[self->end] = '\0'; /* the last read had room, and got nothing */
    self->buffer = sim_sheet_decode(sheet.path, self->buffer, &self->end, error);
    if (self->buffer == NULL) {
        self->end = 0;
        return false;
    }
    sheet = as_sheet(self, error);
    return !sim_keytable_is(&sheet) || keep_keys_of_table(self, sheet);
}

static bool
is_blank(char byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r';
}

/* Nothing but empty lines is left: at the end of the input they are no keys. */
static bool
only_blank_is_left(const SimKeystream *self)
{
    size_t at = self->begin;

    while (self->ending == '\n' && at < self->end &&
           (self->buffer[at] == '\n' || is_blank(self->buffer[at]))) {
        at++;
    }
    return at == self->end;
}

/* A line without what its editor has put around it, which nobody sees: a byte-order mark before
 * the first, blanks and a carriage return behind each. */
static OrrBytes
line_of(const SimKeystream *self, const char *key, const char *stop, bool first)
{
    if (self->ending != '\n') {
        return orr_bytes(key, (size_t)(stop - key));
    }
    if (first && stop - key >= 3 && memcmp(key, "\xef\xbb\xbf", 3) == 0) {
        key += 3;
    }
    while (stop > key && is_blank(stop[-1])) {
        stop--;
    }
    return orr_bytes(key, (size_t)(stop - key));
}

/* Takes whole keys out of the buffer; at the end of the input also one without an ending. */
static size_t
take_from_buffer(SimKeystream *self)
{
    size_t count = 0;

    while (count < SIM_KEYSTREAM_BATCH && !only_blank_is_left(self)) {
        char *key = self->buffer + self->begin;
        char *stop = memchr(key, self->ending, self->end - self->begin);

        if (stop == NULL && !self->ended) {
            break;
        }
        if (stop == NULL) {
            stop = self->buffer + self->end;
        }
        self->shown[count] = line_of(self, key, stop, self->number + count == 0);
        count++;
        self->begin = MIN((size_t)(stop - self->buffer) + 1, self->end);
    }
    return count;
}

static size_t
take_words(SimKeystream *self)
{
    size_t count = 0;

    while (count < SIM_KEYSTREAM_BATCH && self->word_next < self->word_count) {
        self->shown[count++] = orr_bytes_of_string(self->words[self->word_next++]);
    }
    return count;
}

static bool
refuse_hex(const SimKeystream *self, size_t index, size_t column, const char *what,
           GError **error)
{
    uint64_t number = self->number + index + 1;

    if (self->word_count > 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "key %" G_GUINT64_FORMAT " '%s', character %zu: %s", number,
                    (const char *)self->shown[index].data, column, what);
    } else {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "standard input:%" G_GUINT64_FORMAT ":%zu: %s", number, column, what);
    }
    return false;
}

/* Turns one shown key into bytes at the end of `decoded`. */
static bool
decode_hex(SimKeystream *self, size_t index, GError **error)
{
    OrrBytes text = self->shown[index];

    for (size_t i = 0; i < text.size; i++) {
        if (!g_ascii_isxdigit(text.data[i])) {
            return refuse_hex(self, index, i + 1, "not a hex digit", error);
        }
    }
    if (text.size % 2 != 0) {
        return refuse_hex(self, index, text.size + 1, "an odd number of hex digits", error);
    }
    for (size_t i = 0; i < text.size; i += 2) {
        int byte = g_ascii_xdigit_value((char)text.data[i]) * 16 +
                   g_ascii_xdigit_value((char)text.data[i + 1]);

        g_string_append_c(self->decoded, (char)byte);
    }
    return true;
}

/* Fills `keys` from `shown`. The text of all is decoded before any pointer into it is taken:
 * it may move as it grows. */
static bool
decode_all(SimKeystream *self, size_t count, GError **error)
{
    size_t at = 0;

    if (!self->hex) {
        memcpy(self->keys, self->shown, count * sizeof *self->keys);
        return true;
    }
    g_string_truncate(self->decoded, 0);
    for (size_t i = 0; i < count; i++) {
        if (!decode_hex(self, i, error)) {
            return false;
        }
    }
    for (size_t i = 0; i < count; i++) {
        self->keys[i] = orr_bytes(self->decoded->str + at, self->shown[i].size / 2);
        at += self->shown[i].size / 2;
    }
    return true;
}

size_t
sim_keystream_next(SimKeystream *self, const OrrBytes **keys, const OrrBytes **shown,
                   GError **error)
{
    size_t count = self->word_count > 0 ? take_words(self) : take_from_buffer(self);

    while (count == 0 && !self->ended) {
        bool at_start = self->number == 0 && self->ending == '\n' && self->end < READ_SIZE;

        if (!read_more(self, error) || (at_start && !convert_export(self, error))) {
            return 0;
        }
        count = take_from_buffer(self);
    }
    if (!decode_all(self, count, error)) {
        return 0;
    }
    self->number += count;
    *keys = self->keys;
    *shown = self->shown;
    return count;
}

bool
sim_keystream_drained(const SimKeystream *self)
{
    return self->word_count == 0 && !self->ended &&
           (only_blank_is_left(self) ||
            memchr(self->buffer + self->begin, self->ending, self->end - self->begin) == NULL);
}

SimWriter *
sim_writer_new(int descriptor)
{
    SimWriter *writer = g_new(SimWriter, 1);

    writer->descriptor = descriptor;
    writer->size = 0;
    writer->failed = false;
    writer->is_terminal = isatty(descriptor) != 0;
    return writer;
}

static void
write_all(SimWriter *self, const char *bytes, size_t size)
{
    while (size > 0 && !self->failed) {
        ssize_t written = write(self->descriptor, bytes, size);

        if (written < 0 && errno != EINTR) {
            self->failed = true;
        } else if (written > 0) {
            bytes += written;
            size -= (size_t)written;
        }
    }
}

bool
sim_writer_flush(SimWriter *self)
{
    write_all(self, self->buffer, self->size);
    self->size = 0;
    return !self->failed;
}

void
sim_writer_add(SimWriter *self, const void *bytes, size_t size)
{
    if (size > sizeof self->buffer - self->size) {
        sim_writer_flush(self);
    }
    if (size > sizeof self->buffer) {
        write_all(self, bytes, size);
        return;
    }
    memcpy(self->buffer + self->size, bytes, size);
    self->size += size;
}

void
sim_writer_add_text(SimWriter *self, const void *bytes, size_t size)
{
    const char *text = bytes;

    if (!self->is_terminal) {
        sim_writer_add(self, bytes, size);
        return;
    }
    for (size_t at = 0; at < size;) {
        gunichar letter = g_utf8_get_char_validated(text + at, (gssize)(size - at));
        char shown[8];

        if (g_unichar_validate(letter) && g_unichar_isprint(letter)) {
            size_t length = (size_t)g_unichar_to_utf8(letter, shown);

            sim_writer_add(self, shown, length);
            at += length;
        } else {
            g_snprintf(shown, sizeof shown, "\\x%02x", (unsigned char)text[at++]);
            sim_writer_add(self, shown, strlen(shown));
        }
    }
}
