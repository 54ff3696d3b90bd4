/* client_words.c - what a client says: an operation of a fleet as the words of a command. */
#include "client_state.h"
#include "grammar.h"
#include "world.h"

#define VALUE_SIZE_LIMIT (1u << 20)

/* "17" and a colon, and filling up to the size that the scenario wants. */
static OrrBytes
make_value(uint32_t number, int64_t size, GByteArray *buffer)
{
    char text[16];
    guint first = sizeof text - 1;

    text[first] = ':';
    do {
        text[--first] = (char)('0' + number % 10);
        number /= 10;
    } while (number != 0);

    guint used = sizeof text - first;
    guint wanted = (guint)CLAMP(size, (int64_t)used, (int64_t)VALUE_SIZE_LIMIT);

    g_byte_array_set_size(buffer, wanted);
    memcpy(buffer->data, text + first, used);
    memset(buffer->data + used, 'x', wanted - used);
    return orr_bytes(buffer->data, wanted);
}

static void
add_word(SimWords *words, OrrBytes word)
{
    words->word[words->count++] = word;
}

static void
add_text(SimWords *words, const char *text)
{
    add_word(words, orr_bytes_of_string(text));
}

/* Writes of keys that expire say so, and the history remembers until when. */
static void
add_expiry(SimWorld *world, const SimFleet *spec, SimClient *client, SimWords *words,
           bool with_option)
{
    SimDistribution ttl = sim_distribution_of(&spec->ttl);
    OrrTime lives = sim_distribution_sample(&ttl, &client->rng);

    if (lives <= 0) {
        return;
    }
    lives = MAX(lives / ORR_NS_PER_MS, 1) * ORR_NS_PER_MS;
    g_snprintf(words->number, sizeof words->number, "%" G_GINT64_FORMAT, lives / ORR_NS_PER_MS);
    if (with_option) {
        add_text(words, "PX");
    }
    add_text(words, words->number);
    words->expires_ns = world->now_ns + lives;
}

/* A counter is written by one client, so its own number is the id of an increment. */
static void
add_increment(SimWords *words, OrrBytes key, uint32_t number)
{
    words->count = 0;
    words->expires_ns = 0;
    g_snprintf(words->number, sizeof words->number, "%u", number);
    add_text(words, "HSETNX");
    add_word(words, key);
    add_text(words, words->number);
    add_text(words, "1");
}

void
sim_client_words(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                 uint32_t number, SimWords *words)
{
    static const char *const names[SIM_OPERATIONS] = {
        [SIM_DO_SET] = "SET",        [SIM_DO_GET] = "GET",         [SIM_DO_DEL] = "DEL",
        [SIM_DO_HSET] = "HSET",      [SIM_DO_HGET] = "HGET",       [SIM_DO_HDEL] = "HDEL",
        [SIM_DO_EXPIRE] = "PEXPIRE", [SIM_DO_HGETALL] = "HGETALL", [SIM_DO_INCR] = "INCR",
    };
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    bool is_field;
    size_t size;
    const char *text = sim_history_key_text(world->history, key, &size);

    if (kind == SIM_DO_DEL && sim_history_key_field(world->history, key, NULL) != NULL) {
        kind = SIM_DO_HDEL; /* other clients write the other fields: theirs are not deleted */
    }
    if (kind == SIM_DO_INCR && spec->request_ids) {
        add_increment(words, orr_bytes(text, size), number);
        return;
    }
    is_field = kind == SIM_DO_HSET || kind == SIM_DO_HGET || kind == SIM_DO_HDEL;
    words->count = 0;
    words->expires_ns = 0;
    add_text(words, names[kind]);
    add_word(words, orr_bytes(text, size));
    if (is_field) {
        text = sim_history_key_field(world->history, key, &size);
        add_word(words, text != NULL ? orr_bytes(text, size) : orr_bytes_of_string("f0"));
    }
    if (kind == SIM_DO_SET || kind == SIM_DO_HSET) {
        add_word(words, make_value(number, spec->value_size, world->scratch));
    }
    if (kind == SIM_DO_SET) {
        add_expiry(world, spec, client, words, true);
    } else if (kind == SIM_DO_EXPIRE) {
        add_expiry(world, spec, client, words, false);
        if (words->count == 2) {
            add_text(words, "1000");
            words->expires_ns = world->now_ns + ORR_NS_PER_S;
        }
    }
}

uint8_t
sim_refusal_of(OrrBytes reply)
{
    if (reply.size == 0 || reply.data[0] != '-') {
        return 0;
    }
    for (uint8_t i = 0; sim_words_refusal[i] != NULL; i++) {
        size_t size = strlen(sim_words_refusal[i]);

        if (reply.size > size + 1 && memcmp(reply.data + 1, sim_words_refusal[i], size) == 0 &&
            (reply.data[size + 1] == ' ' || reply.data[size + 1] == '\r')) {
            return (uint8_t)(i + 1);
        }
    }
    return SIM_REFUSAL_OTHER;
}
