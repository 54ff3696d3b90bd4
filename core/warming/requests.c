/* Commands and answers as bytes, and the list of effects. */
#include "warming_state.h"
#include "wire/decimal.h"

#define WORD_HEAD_SIZE (ORR_DECIMAL_SIZE_MAX + 5u) /* $, the size, and two line ends */
#define WORDS_MAX 8u

uint8_t *
orr_warm_reserve(OrrWarm *self, size_t size)
{
    guint begin = self->output->len;

    return g_byte_array_set_size(self->output, begin + (guint)size)->data + begin;
}

void
orr_warm_emit(OrrWarm *self, OrrWarmEffect effect, size_t begin)
{
    WarmEffect row = {effect, begin};

    row.effect.bytes.size = self->output->len - begin;
    g_array_append_val(self->effects, row);
}

OrrStatus
orr_warm_next(OrrWarm *warm, OrrWarmEffect *effect)
{
    if (warm->effects_taken == warm->effects->len) {
        return ORR_NOT_FOUND;
    }

    const WarmEffect *row = &g_array_index(warm->effects, WarmEffect, warm->effects_taken++);

    *effect = row->effect;
    effect->bytes.data = effect->bytes.size == 0 ? NULL : warm->output->data + row->begin;
    return ORR_OK;
}

static uint8_t *
put_line(uint8_t *at, char mark, size_t number)
{
    *at++ = (uint8_t)mark;
    if (number < 10) {
        *at++ = (uint8_t)('0' + number);
    } else {
        at += orr_decimal_write((int64_t)number, at);
    }
    *at++ = '\r';
    *at++ = '\n';
    return at;
}

static inline uint8_t *
put_word(uint8_t *at, OrrBytes word)
{
    at = put_line(at, '$', word.size);
    memcpy(at, word.data, word.size);
    at += word.size;
    *at++ = '\r';
    *at++ = '\n';
    return at;
}

void
orr_warm_put_set(OrrWarm *self, const WarmJob *job)
{
    static const char HEAD[] = "*4\r\n$3\r\nSET\r\n";
    static const char TAIL[] = "$2\r\nNX\r\n";
    uint8_t *at =
        orr_warm_reserve(self, sizeof HEAD + sizeof TAIL + (size_t)2 * WORD_HEAD_SIZE +
                                   job->key_size + job->value_size);

    memcpy(at, HEAD, sizeof HEAD - 1);
    at = put_word(put_word(at + sizeof HEAD - 1, warm_key(job)), warm_value(job));
    memcpy(at, TAIL, sizeof TAIL - 1);
    self->output->len = (guint)(at + sizeof TAIL - 1 - self->output->data);
    self->commands++;
}

void
orr_warm_put(OrrWarm *self, const char *format, const WarmJob *job)
{
    OrrBytes words[WORDS_MAX];
    uint8_t number[ORR_DECIMAL_SIZE_MAX];
    size_t count = 0;
    size_t size = WORD_HEAD_SIZE;

    for (const char *at = format; *at != '\0'; at += *at == ' ') {
        OrrBytes word = orr_bytes(at, 0);

        for (; *at != ' ' && *at != '\0'; at++) {
            word.size++;
        }
        if (job != NULL && (at[-1] == '@' || at[-1] == '$')) {
            word = at[-1] == '@' ? warm_key(job) : warm_value(job);
        } else if (job != NULL && at[-1] == '#') {
            word = orr_bytes(number, orr_decimal_write(job->expire_ms, number));
        }
        g_assert(count < WORDS_MAX);
        words[count++] = word;
        size += WORD_HEAD_SIZE + word.size;
    }

    uint8_t *at = put_line(orr_warm_reserve(self, size), '*', count);

    for (size_t i = 0; i < count; i++) {
        at = put_word(at, words[i]);
    }
    g_byte_array_set_size(self->output, (guint)(at - self->output->data));
    self->commands++;
}

void
orr_warm_send(OrrWarm *self, WarmNode *node, WarmRound round, size_t begin)
{
    g_assert(node->round == WARM_IDLE);
    node->round = round;
    node->due = self->commands;
    node->sent_ms = self->now.wall_ms;
    node->heard_ns = self->now.mono_ns;
    self->working += round == WARM_WORK;
    self->commands = 0;
    orr_warm_emit(self,
                  (OrrWarmEffect){.type = ORR_WARM_SEND,
                                  .node = node->number,
                                  .host = node->host,
                                  .port = node->port},
                  begin);
}

OrrItem
orr_warm_take(OrrBytes *answers)
{
    OrrItem first = {.type = ORR_ITEM_NULL};
    OrrItem item = {0};

    if (orr_item_read(answers, &first) != ORR_OK) {
        return (OrrItem){.type = ORR_ITEM_NULL};
    }
    for (uint64_t left = first.count; left > 0 && orr_item_read(answers, &item) == ORR_OK;) {
        left += item.count - 1;
    }
    return first;
}

OrrBytes
orr_warm_after(OrrBytes text, const char *part)
{
    size_t size = strlen(part);

    for (size_t i = 0; i + size <= text.size; i++) {
        const uint8_t *first = memchr(text.data + i, part[0], text.size - size + 1 - i);

        if (first == NULL) {
            break;
        }
        i = (size_t)(first - text.data);
        if (first[size - 1] == (uint8_t)part[size - 1] && memcmp(first, part, size) == 0) {
            return orr_bytes(text.data + i + size, text.size - i - size);
        }
    }
    return orr_bytes(NULL, 0);
}
