/* Which key an operation asks for. */
#include "client_state.h"

#include <glib.h>
#include <orrery/slots.h>

#include "distribution.h"

#define KEY_TRIES 16u      /* keys looked at to find one of which no write is under way */
#define NAME_TRIES 200000u /* names tried for one key of a given shard */

/* The slot of a key, or of a field where those decide. */
static uint16_t
slot_of(const SimWorld *world, OrrBytes key, OrrBytes field)
{
    bool by_field = world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;

    return orr_slot_of_key(by_field && field.size != 0 ? field : key);
}

/* True when the slot was dealt to one of these shards at the start. */
static bool
is_of(SimWorld *world, const SimTarget *of, uint16_t slot)
{
    const SimTarget *const *wanted = (const SimTarget *const *)of->items;
    unsigned count = of->item_count;

    if (of->kind != SIM_TARGET_UNION) {
        wanted = &of;
        count = 1;
    }
    for (unsigned i = 0; i < count; i++) {
        uint32_t shard = sim_target_shard(world, wanted[i]);

        if (shard != SIM_NONE &&
            world->first_owner[world->scenario->shards[shard].cluster * ORR_SLOT_COUNT +
                               slot] == shard) {
            return true;
        }
    }
    return false;
}

/* The key that everybody asks for may be told where to live. */
static bool
wants_slot(SimWorld *world, const SimFleet *spec, uint32_t number, uint16_t slot)
{
    if (number == 0 && spec->hot_on != NULL && spec->keys != SIM_KEYS_UNIQUE) {
        return is_of(world, spec->hot_on, slot);
    }
    if (spec->has_slots) {
        return slot >= spec->slots.first && slot <= spec->slots.last;
    }
    return spec->keys_of == NULL || is_of(world, spec->keys_of, slot);
}

static bool
uses_strings(const SimFleet *spec)
{
    return spec->mix[SIM_DO_SET] + spec->mix[SIM_DO_GET] != 0;
}

static bool
uses_hashes(const SimFleet *spec)
{
    return spec->mix[SIM_DO_HSET] + spec->mix[SIM_DO_HGET] + spec->mix[SIM_DO_HDEL] +
               spec->mix[SIM_DO_HGETALL] !=
           0;
}

typedef enum KeyClass {
    KEY_STRING,
    KEY_HASH,
    KEY_COUNTER,
    KEY_GROUP, /* a hash tag for the keys of client_family.c */
    KEY_CLASSES,
} KeyClass;

/* A fleet that asks for several kinds of keys has keys of each: a string is no hash, and
 * neither is a counter. What is for any key, as DEL, is for strings then. */
static KeyClass
class_of(const SimFleet *spec, SimOperation kind)
{
    bool names_field = kind == SIM_DO_HSET || kind == SIM_DO_HGET || kind == SIM_DO_HDEL;

    if (kind >= SIM_DO_STRINGS) {
        return KEY_GROUP;
    }
    if (kind == SIM_DO_INCR) {
        return KEY_COUNTER;
    }
    return names_field || kind == SIM_DO_HGETALL || (!uses_strings(spec) && uses_hashes(spec))
               ? KEY_HASH
               : KEY_STRING;
}

static bool
has_class(const SimFleet *spec, KeyClass class)
{
    for (unsigned kind = 0; kind < SIM_OPERATIONS; kind++) {
        if (spec->mix[kind] > 0 && class_of(spec, (SimOperation)kind) == class) {
            return true;
        }
    }
    return false;
}

/* The first of the fleet's keys of this kind: strings, hashes behind them, then counters. */
static uint32_t
first_of_class(const SimFleetState *fleet, KeyClass class)
{
    uint32_t first = fleet->first_key;

    for (KeyClass before = KEY_STRING; before < class; before++) {
        first += (fleet->classes >> before & 1) * fleet->key_count;
    }
    return first;
}

uint32_t
sim_fleet_first_key(const SimFleetState *fleet, SimOperation kind)
{
    return first_of_class(fleet, class_of(fleet->spec, kind));
}

SimOperation
sim_fleet_first_write(const SimFleet *spec)
{
    return has_class(spec, KEY_STRING)    ? SIM_DO_SET
           : has_class(spec, KEY_HASH)    ? SIM_DO_HSET
           : has_class(spec, KEY_COUNTER) ? SIM_DO_INCR
                                          : SIM_DO_STRINGS;
}

/* Writes "%s%s%u" as g_snprintf() does, which would take a fiftieth of a run. */
static void
write_name(char *text, size_t size, const char *prefix, const char *mark, uint32_t number)
{
    char end[16];
    char *at = &end[sizeof end - 1];

    *at = '\0';
    do {
        *--at = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    for (size_t i = strlen(mark); i > 0; i--) {
        *--at = mark[i - 1];
    }
    size_t used = g_strlcpy(text, prefix, size);

    if (used < size) {
        g_strlcpy(text + used, at, size - used);
    }
}

/* Key `number` of a fleet enters the history; `serial` goes on over names that do not suit. */
static uint32_t
add_key(SimWorld *world, const SimFleetState *fleet, const char *prefix, uint32_t number,
        uint32_t client, KeyClass class, uint32_t *serial)
{
    const SimFleet *spec = fleet->spec;
    char key[96];
    char field[24] = "";
    uint32_t fields = MAX(spec->fields, 1);
    uint32_t first = spec->batch > 0 ? sim_batch_first(spec, number) : number;
    bool by_field = world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;

    for (uint32_t i = 0;; i++) {
        if (class == KEY_HASH && by_field && i == fields && i < NAME_TRIES) {
            /* No field has a slot that suits, so further names would fail, too. */
            *serial += NAME_TRIES - i;
            i = NAME_TRIES;
        }
        if (class == KEY_HASH) {
            write_name(key, sizeof key, prefix, ":h", *serial / fields);
            write_name(field, sizeof field, "", "f", *serial % fields);
        } else if (class == KEY_COUNTER) {
            write_name(key, sizeof key, prefix, ":c", *serial);
        } else if (class == KEY_GROUP) {
            g_snprintf(key, sizeof key, "{%.80s:%u}", prefix, *serial);
        } else if (spec->batch > 0) {
            g_snprintf(key, sizeof key, "{%u.%u}%u:%s", first, i, number, prefix);
        } else {
            write_name(key, sizeof key, prefix, ":", *serial);
        }
        (*serial)++;
        uint16_t slot = slot_of(world, orr_bytes_of_string(key), orr_bytes_of_string(field));

        if (wants_slot(world, spec, first, slot) || i == NAME_TRIES) {
            return sim_history_add_key(world->history, orr_bytes_of_string(key),
                                       orr_bytes_of_string(field), client, slot);
        }
    }
}

/* Running sums of k^-s, in integers: the same draws with every compiler. */
static uint64_t *
zipf_sums(uint32_t count, uint32_t zipf_ppm)
{
    uint64_t *sums = g_new(uint64_t, count);
    uint64_t sum = 0;

    for (uint32_t k = 1; k <= count; k++) {
        int64_t exponent = -(sim_ln_q32(k) / 1000 * (int64_t)zipf_ppm / 1000);

        sum += MAX(sim_exp_q32(exponent), 1);
        sums[k - 1] = sum;
    }
    return sums;
}

/* Finds the classes of keys that the fleet needs, together with those that it shares them with.
 * Returns the first of these fleets, which makes the keys. */
static const SimFleetState *
find_classes(const SimClients *clients, SimFleetState *fleet)
{
    const SimFleetState *maker = fleet;

    for (uint32_t i = clients->fleet_count; i-- > 0;) {
        const SimFleetState *other = &clients->fleets[i];

        if (other == fleet || (other->spec->shared && fleet->spec->shared)) {
            maker = other;
            for (unsigned k = 0; k < KEY_CLASSES; k++) {
                fleet->classes |= (unsigned)has_class(other->spec, (KeyClass)k) << k;
            }
        }
    }
    return maker;
}

void
sim_fleet_make_keys(SimWorld *world, SimFleetState *fleet)
{
    const SimFleet *spec = fleet->spec;
    const SimFleetState *maker = find_classes(world->clients, fleet);
    uint32_t count = spec->keys == SIM_KEYS_ONE ? 1 : spec->key_count;

    if (spec->keys == SIM_KEYS_UNIQUE) {
        count = 0;
    }
    fleet->first_key =
        maker == fleet ? sim_history_key_count(world->history) : maker->first_key;
    fleet->key_count = count;
    for (KeyClass class = KEY_STRING; class < KEY_CLASSES; class++) {
        uint32_t serial = 0;

        for (uint32_t i = 0; i < count && maker == fleet && (fleet->classes >> class & 1) != 0;
             i++) {
            uint32_t key = add_key(world, fleet, spec->name, i,
                                   fleet->first_client + i % spec->clients, class, &serial);

            if (class == KEY_COUNTER) {
                sim_history_set_counting(world->history, key,
                                         spec->request_ids ? SIM_COUNTING_BY_IDS
                                                           : SIM_COUNTING_PLAIN);
            }
        }
    }
    if (spec->keys == SIM_KEYS_ZIPF && count > 0) {
        fleet->zipf = zipf_sums(count, spec->zipf_ppm);
    }
}

void
sim_fleet_free_keys(SimFleetState *fleet)
{
    g_free(fleet->zipf);
    fleet->zipf = NULL;
}

SimOperation
sim_fleet_draw_operation(const SimFleetState *fleet, OrrRng *rng)
{
    uint64_t drawn = orr_rng_below(rng, fleet->mix_total);
    unsigned kind = 0;

    while (drawn >= fleet->spec->mix[kind]) {
        drawn -= fleet->spec->mix[kind++];
    }
    return (SimOperation)kind;
}

static uint32_t
draw_rank(const SimFleetState *fleet, OrrRng *rng)
{
    uint64_t drawn;
    uint32_t low = 0;
    uint32_t high = fleet->key_count - 1;

    if (orr_rng_chance_ppm(rng, fleet->spec->hot_ppm)) {
        return 0;
    }
    if (fleet->zipf == NULL) {
        return (uint32_t)orr_rng_below(rng, fleet->key_count);
    }
    drawn = orr_rng_below(rng, fleet->zipf[fleet->key_count - 1]);
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;

        if (fleet->zipf[middle] > drawn) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

/* The next unique key of this client: names differ between clients, so none is ever shared. */
static uint32_t
new_unique_key(SimWorld *world, SimClient *client, KeyClass class)
{
    const SimFleetState *fleet = &world->clients->fleets[client->fleet];
    char prefix[80];
    uint32_t key;

    write_name(prefix, sizeof prefix, fleet->spec->name, ".", client->number);
    key = add_key(world, fleet, prefix, client->unique_count, client->index, class,
                  &client->unique_count);
    g_array_append_val(client->own_keys, key);
    return key;
}

bool
sim_client_key_is_busy(const SimClients *clients, uint32_t key)
{
    return key < clients->busy_keys->len && clients->busy_keys->data[key] != 0;
}

static uint32_t
draw_unique(SimWorld *world, SimClient *client, SimOperation kind)
{
    KeyClass class = class_of(world->clients->fleets[client->fleet].spec, kind);

    if (kind == SIM_DO_SET || kind == SIM_DO_HSET) {
        return new_unique_key(world, client, class);
    }
    if (client->own_keys->len == 0) {
        return SIM_NONE;
    }
    for (unsigned i = 0; i < KEY_TRIES; i++) {
        uint32_t key = g_array_index(client->own_keys, uint32_t,
                                     orr_rng_below(&client->rng, client->own_keys->len));

        bool is_hash = sim_history_key_field(world->history, key, NULL) != NULL;

        if (is_hash == (class == KEY_HASH) &&
            (!sim_operation_is_write(kind) || !sim_client_key_is_busy(world->clients, key))) {
            return key;
        }
    }
    return SIM_NONE;
}

uint32_t
sim_client_draw_key(SimWorld *world, SimClient *client, SimOperation kind)
{
    const SimFleetState *fleet = &world->clients->fleets[client->fleet];
    const SimFleet *spec = fleet->spec;
    uint32_t clients = spec->shared ? 1 : spec->clients;
    uint32_t own = spec->shared ? 0 : client->number;
    uint32_t first;

    if (fleet->key_count == 0) {
        return draw_unique(world, client, kind);
    }
    first = first_of_class(fleet, class_of(spec, kind));

    uint32_t rank = draw_rank(fleet, &client->rng);

    if (!sim_operation_is_write(kind) && kind < SIM_DO_STRINGS) {
        return first + rank;
    }
    /* of the keys around it, the one that this client writes */
    rank = rank - rank % clients + own;
    for (unsigned i = 0; i < KEY_TRIES; i++, rank += clients) {
        if (rank >= fleet->key_count) {
            rank = own;
        }
        if (rank < fleet->key_count && !sim_client_key_is_busy(world->clients, first + rank)) {
            return first + rank;
        }
    }
    return SIM_NONE;
}

uint32_t
sim_client_guess_key(const SimFleetState *fleet, const SimClient *client, bool *writes)
{
    const SimFleet *spec = fleet->spec;
    OrrRng rng = client->rng;
    SimOperation kind = sim_fleet_draw_operation(fleet, &rng);
    uint32_t rank = draw_rank(fleet, &rng);

    *writes = sim_operation_is_write(kind);
    if (*writes && !spec->shared) {
        rank = MIN(rank - rank % spec->clients + client->number, fleet->key_count - 1);
    }
    return first_of_class(fleet, class_of(spec, kind)) + rank;
}
