/* client_family.c - families of commands, such as `mix strings 3 expiries 1`.
 *
 * A key of the fleet is a hash tag here. Each tag has these keys, which all families share:
 *
 *     s t   strings      h g   hashes with the fields a, b and c
 *     n     a counter    m     a hash of counters
 *     L K   large strings          W V   large hashes with the fields a to l
 *     x y   keys that are strings and hashes in turn
 *
 * Every value and nearly every count is written only once, so the data tells which writes made
 * it. The history has the time and the outcome of each operation; model.h judges the answers.
 */
#include "client_state.h"
#include "listener.h"

#include "data/rdb.h"

#define WORDS_MAX 8u
#define TTL_MIN_MS 100u
#define TTL_DOUBLINGS 7u        /* up to 12.8 s */
#define LARGE_SIZE (150u << 10) /* at most; more than two pieces of the default size */
#define WIDE_FIELDS 12u
#define WIDE_FIELD_SIZE (32u << 10) /* at most; a full hash takes several chunks of a move */
#define OFFSET_DOUBLINGS 18u

/* In a command, `@` and letters stand for one of these keys, `%` for a field, `$` for a value,
 * `!` for a large value, `#` for a number and `~` for a time to live. `&` is the DUMP of a
 * string, and `*` that of a hash. `^` is a field of a large hash, `?` a value for it, and `<`
 * an offset. */
static const char *const STRINGS[] = {
    "SET @st $", "SET @st $",  "SET @st $ NX", "SET @st $ XX", "APPEND @st $", "MSET @s $ @t $",
    "DEL @st",   "GETDEL @st", "GET @st",      "GET @st",      "MGET @s @t",   "EXISTS @st",
    NULL};
static const char *const HASHES[] = {"HSET @hg % $",   "HSET @hg % $", "HSET @hg a $ b $",
                                     "HSETNX @hg % $", "HDEL @hg %",   "DEL @hg",
                                     "HGET @hg %",     "HGETALL @hg",  "HGETALL @hg",
                                     "HSET @hg % $",   "UNLINK @hg",   NULL};
static const char *const COUNTERS[] = {
    "INCRBY @n #",    "INCRBY @n #",    "INCRBY @n #", "DECRBY @n #", "SET @n #",
    "HINCRBY @m % #", "HINCRBY @m % #", "DEL @nm",     "HDEL @m %",   "GET @n",
    "GET @n",         "HGETALL @m",     NULL};
static const char *const EXPIRIES[] = {"SET @st $ PX ~",
                                       "SET @st $ KEEPTTL",
                                       "PEXPIRE @sthgnm ~",
                                       "PEXPIRE @hgn ~",
                                       "PEXPIRE @hn ~",
                                       "PERSIST @sthgnm",
                                       "GETEX @stn PX ~",
                                       "HSET @hg % $",
                                       "INCRBY @n #",
                                       "HPEXPIRE @hgm ~ FIELDS 1 %",
                                       "HPERSIST @hgm FIELDS 1 %",
                                       "HPTTL @hgm FIELDS 1 %",
                                       "PTTL @sthgnm",
                                       NULL};
static const char *const RENAMES[] = {"RENAME @s @t", "RENAME @t @s", "RENAME @h @g",
                                      "RENAME @g @h", "SET @st $",    "HSET @hg % $",
                                      "MGET @s @t",   "HGETALL @hg",  NULL};
static const char *const TRANSACTIONS[] = {
    "SET @s $;SET @t $",          "INCRBY @n #;HSET @h % $;SET @st $",
    "DEL @h;HSET @h % $;GET @st", "INCRBY @n #;HINCRBY @m % #",
    "GET @s;GET @t;GET @n",       NULL};
static const char *const LARGE[] = {"SET @L !",  "SET @L !", "APPEND @L $", "GET @L",
                                    "STRLEN @L", "DEL @L",   NULL};
static const char *const COPIES[] = {"COPY @s @t",
                                     "COPY @t @s REPLACE",
                                     "COPY @n @t REPLACE",
                                     "COPY @h @g",
                                     "COPY @h @g REPLACE",
                                     "COPY @g @h REPLACE",
                                     "RENAMENX @s @t",
                                     "RENAMENX @g @h",
                                     "RESTORE @st 0 &",
                                     "RESTORE @st ~ & REPLACE",
                                     "RESTORE @hg 0 *",
                                     "RESTORE @hg 0 * REPLACE",
                                     "RESTORE @hg ~ * REPLACE",
                                     "DEL @sthg",
                                     "SET @st $",
                                     "HSET @hg % $",
                                     "MGET @s @t",
                                     "HGETALL @hg",
                                     NULL};
static const char *const EDITS[] = {"SETNX @st $",
                                    "GETSET @st $",
                                    "PSETEX @st ~ $",
                                    "MSETNX @s $ @t $",
                                    "SETRANGE @st 0 $",
                                    "SET @stn $ PXAT 1",
                                    "PEXPIRE @sthgnm -1",
                                    "PEXPIRE @sthgn ~ GT",
                                    "PEXPIRE @sthgn ~ LT",
                                    "GETEX @stn PERSIST",
                                    "HSETEX @hg PX ~ FIELDS 1 % $",
                                    "HGETEX @hgm PX ~ FIELDS 1 %",
                                    "HGETDEL @hgm FIELDS 1 %",
                                    "HPEXPIRE @hgm 0 FIELDS 1 %",
                                    "HSET @hg % $",
                                    "GET @st",
                                    "HGETALL @hg",
                                    NULL};
static const char *const WIDE[] = {"HSET @W ^ ? ^ ?",
                                   "HSET @W ^ ? ^ ?",
                                   "HSET @W ^ ? ^ ?",
                                   "HSET @WV ^ ?",
                                   "HSET @WV ^ $",
                                   "HSET @WV ^ $",
                                   "HDEL @WV ^",
                                   "HGET @WV ^",
                                   "HGETALL @WV",
                                   "HGETALL @WV",
                                   "UNLINK @WV",
                                   "COPY @W @V REPLACE",
                                   "RENAME @V @W",
                                   "PEXPIRE @WV ~",
                                   "PERSIST @WV",
                                   "HPEXPIRE @WV ~ FIELDS 1 ^",
                                   NULL};
static const char *const BITS[] = {"SET @LK !",
                                   "SET @st $",
                                   "SETBIT @sLK < 1",
                                   "SETRANGE @LK < $",
                                   "BITFIELD @sLK SET u8 < 33",
                                   "BITOP XOR @K @L @st",
                                   "BITOP XOR @L @K @st",
                                   "BITOP XOR @t @s @n",
                                   "COPY @L @K REPLACE",
                                   "RENAME @K @L",
                                   "PEXPIRE @LK ~",
                                   "APPEND @LK $",
                                   "DEL @sLK",
                                   "GET @sLK",
                                   "GET @tLK",
                                   NULL};
static const char *const TYPES[] = {"SET @xy $",
                                    "SET @xy $ KEEPTTL",
                                    "APPEND @xy $",
                                    "HSET @xy % $",
                                    "HSET @xy % $",
                                    "HDEL @xy %",
                                    "DEL @xy",
                                    "DEL @xy",
                                    "PEXPIRE @xy ~",
                                    "RENAME @x @y",
                                    "COPY @y @x REPLACE",
                                    "RESTORE @xy 0 * REPLACE",
                                    "GET @xy",
                                    "HGETALL @xy",
                                    NULL};
/* A WATCH holds for the next transaction on its connection. */
static const char *const WATCHES[] = {"WATCH @sthn", "WATCH @sthn", "GET @s;SET @t $",
                                      "HSET @g % $;INCRBY @n #", NULL};
static const char *const *const FAMILIES[] = {STRINGS,      HASHES, COUNTERS, EXPIRIES, RENAMES,
                                              TRANSACTIONS, LARGE,  COPIES,   EDITS,    WIDE,
                                              BITS,         TYPES,  WATCHES};

/* The second form is for clients that cannot send the first: those with tokens or in a closed
 * loop, and all where fields are placed one by one. */
#define PRELOAD "SET @s $;HSET @h a $ b $;INCRBY @n #"
#define PRELOAD_SINGLE "MSET @s $ @t $"

typedef struct Request {
    SimClient *client;
    const char *tag;
    uint16_t slot;
    size_t op;
    bool has_tagged_field; /* The field c gets the tag, and so lies in the slot of its hash. */
    GStringChunk *texts;
    OrrBytes words[SIM_FAMILY_REQUESTS][WORDS_MAX];
    OrrRouterCommand commands[SIM_FAMILY_REQUESTS];
    unsigned count;
} Request;

static uint32_t
draw(const Request *request, size_t count)
{
    return (uint32_t)orr_rng_below(&request->client->rng, count);
}

static void
fill_large(const Request *request, GString *text, size_t size_max)
{
    size_t from = text->len;

    g_string_set_size(text, size_max / 8 + draw(request, size_max - size_max / 8));
    for (size_t at = from; at < text->len; at += 1000) { /* no two pieces are equal */
        memset(text->str + at, 'a' + (int)draw(request, 26), MIN(1000, text->len - at));
    }
}

/* Turns a short value into the DUMP of a string, or of a hash that has it in two fields. */
static void
make_payload(const Request *request, GString *text, bool is_hash)
{
    g_autofree char *value = g_strdup(text->str);
    int size = (int)text->len;
    int field = 'a' + (int)draw(request, 2);
    uint64_t crc;

    if (is_hash) {
        g_string_printf(text, "%c\2\1%c%c%s\1%c%c%s", ORR_RDB_HASH, field, size, value,
                        field + 1, size, value);
    } else {
        g_string_prepend_c(g_string_prepend_c(text, (char)size), ORR_RDB_STRING);
    }
    g_string_append_c(g_string_append_c(text, ORR_RDB_VERSION_WRITTEN), 0);
    crc = GUINT64_TO_LE(orr_crc64(orr_bytes(text->str, text->len)));
    g_string_append_len(text, (const char *)&crc, sizeof crc);
}

static OrrBytes
make_word(const Request *request, const char *word, size_t size, size_t place)
{
    g_autoptr(GString) text = g_string_new(NULL);
    uint32_t ttl_ms;

    switch (word[0]) {
    case '@':
        g_string_printf(text, "%s%c", request->tag, word[1 + draw(request, size - 1)]);
        break;
    case '%':
    case '^':
        g_string_append_c(text, (char)('a' + draw(request, word[0] == '%' ? 3 : WIDE_FIELDS)));
        if (text->str[0] == 'c' && request->has_tagged_field) {
            g_string_prepend(text, request->tag);
        }
        break;
    case '$':
    case '!':
    case '?':
    case '&':
    case '*':
        g_string_printf(text, "%zu:%u%zu", request->op + 1, request->count, place);
        if (word[0] == '!' || word[0] == '?') {
            fill_large(request, text, word[0] == '!' ? LARGE_SIZE : WIDE_FIELD_SIZE);
        } else if (word[0] != '$') {
            make_payload(request, text, word[0] == '*');
        }
        break;
    case '#':
        g_string_printf(text, "%u", 1 + draw(request, 999999));
        break;
    case '<':
        g_string_printf(text, "%u", draw(request, 1u << draw(request, OFFSET_DOUBLINGS)));
        break;
    case '~':
        ttl_ms = TTL_MIN_MS << draw(request, TTL_DOUBLINGS);
        g_string_printf(text, "%u", ttl_ms + draw(request, ttl_ms));
        break;
    default:
        return orr_bytes(word, size);
    }
    return orr_bytes(g_string_chunk_insert_len(request->texts, text->str, (gssize)text->len),
                     text->len);
}

/* Adds the commands of a text in which semicolons divide them. */
static void
add_commands(Request *request, const char *text)
{
    while (*text != '\0') {
        OrrBytes *words = request->words[request->count];
        size_t count = 0;

        do {
            size_t size = strcspn(text, " ;");

            words[count] = make_word(request, text, size, count);
            count++;
            text += size;
        } while (*text != '\0' && *text++ == ' ');
        request->commands[request->count++] =
            (OrrRouterCommand){.id = SIM_ID_UNHEEDED, .args = words, .arg_count = count};
    }
}

static const char *
draw_text(const SimWorld *world, const Request *request, SimOperation kind, bool preload)
{
    const char *const *family = FAMILIES[kind - SIM_DO_STRINGS];
    size_t count = 1;

    if (preload) {
        return sim_client_has_tokens(world, request->client) ||
                       world->clients->fleets[request->client->fleet].spec->rate == 0 ||
                       world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD
                   ? PRELOAD_SINGLE
                   : PRELOAD;
    }
    while (family[count] != NULL) {
        count++;
    }
    return family[draw(request, count)];
}

/* After a redirection the router sends the queued commands again one by one. The transaction
 * then counts as refused, and the model judges them like any late request. */
static bool
send_transaction(SimWorld *world, Request *request, uint32_t key, uint64_t id)
{
    SimClient *client = request->client;
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;

    request->slot = sim_history_key_slot(world->history, key);
    for (unsigned i = 0; i < request->count; i++) {
        request->commands[i].slot = &request->slot;
    }
    if (spec->asks != SIM_ASKS_PRIMARY || spec->pinned) {
        request->commands[0].to = sim_client_member(world, client, request->slot);
    }
    request->commands[request->count - 1].id = id;
    return sim_client_on_submit(
        world, client, id,
        orr_router_submit(client->router, world->now_ns, request->commands, request->count));
}

static bool
only_reads(const char *text)
{
    static const char *const READS[] = {"GET ",    "MGET",  "EXISTS", "HGET ",
                                        "HGETALL", "HPTTL", "PTTL",   "STRLEN"};

    for (size_t i = 0; i < G_N_ELEMENTS(READS); i++) {
        if (g_str_has_prefix(text, READS[i])) {
            return true;
        }
    }
    return false;
}

bool
sim_family_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                 bool preload, uint32_t worker)
{
    g_autoptr(GStringChunk) texts = g_string_chunk_new(256);
    uint32_t id = sim_client_enter(world, client, kind, key, worker, NULL);
    SimPending *pending = &g_array_index(client->pending, SimPending, id - 1);
    Request request = {.client = client,
                       .tag = sim_history_key_text(world->history, key, NULL),
                       .op = pending->op - 1,
                       .has_tagged_field =
                           key % 2 == 1 &&
                           world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD,
                       .texts = texts};
    const char *text = draw_text(world, &request, kind, preload);

    pending->preload = preload;
    if (strchr(text, ';') != NULL) {
        add_commands(&request, "MULTI");
        add_commands(&request, text);
        add_commands(&request, "EXEC");
        return send_transaction(world, &request, key, id);
    }
    add_commands(&request, text);
    world->listener->on_request(world, request.op, request.words[0],
                                request.commands[0].arg_count);
    request.commands[0].id = id;
    request.commands[0].by_replica =
        only_reads(text) && world->clients->fleets[client->fleet].spec->read_replicas;
    return sim_client_send(world, client, request.commands, !preload && !only_reads(text));
}
