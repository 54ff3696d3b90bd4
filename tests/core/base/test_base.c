#include "base/xxh3.h"
#include "check.h"

#include <arpa/inet.h>
#include <glib.h>
#include <orrery/orrery.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* A stream depends on the seed and its name only, and two names share no draws. */
static void
test_streams_are_named(void)
{
    OrrRng a = orr_rng_stream(7, orr_bytes_of_string("link a"));
    OrrRng again = orr_rng_stream(7, orr_bytes_of_string("link a"));
    OrrRng b = orr_rng_stream(7, orr_bytes_of_string("link b"));

    uint64_t first = orr_rng_next(&a);

    T_TRUE(first == orr_rng_next(&again));
    T_TRUE(first != orr_rng_next(&b));
}

/* Draws stay inside their bounds, also at the ends of the range of integers. */
static void
test_draws_stay_inside(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));

    for (int i = 0; i < 10000; i++) {
        int64_t small = orr_rng_between(&rng, -3, 3);

        T_TRUE(small >= -3 && small <= 3);
        T_TRUE(orr_rng_below(&rng, 7) < 7);
    }
    (void)orr_rng_between(&rng, INT64_MIN, INT64_MAX);
}

/* xoshiro256** seeded by splitmix64: the first draws of seed 1 are those of the reference. */
static void
test_generator_is_the_published_one(void)
{
    OrrRng rng = {{1, 2, 3, 4}};

    T_TRUE(orr_rng_next(&rng) == 11520);
    T_TRUE(orr_rng_next(&rng) == 0);
    T_TRUE(orr_rng_next(&rng) == 1509978240);
}

/* Effects come back in order, with their bytes, however often the buffer has grown. */
static void
test_effects_keep_their_order(void)
{
    OrrEffects *effects = orr_effects_new();
    OrrEffects *twice = orr_effects_new();
    OrrAddress to = orr_address_v4(10, 0, 0, 1, 7000, 17000);

    for (unsigned i = 0; i < 5000; i++) {
        orr_effects_send(effects, &to, ORR_LANE_CONTROL, orr_bytes(&i, sizeof i));
    }
    orr_effects_append(twice, effects);
    orr_effects_append(twice, effects);

    T_EQ(orr_effects_count(effects), 5000);
    for (unsigned i = 0; i < 5000; i++) {
        OrrEffect effect = orr_effects_get(effects, i);

        T_REQUIRE(effect.type == ORR_EFFECT_SEND);
        T_TRUE(orr_bytes_equal(effect.send.frame, orr_bytes(&i, sizeof i)));
    }
    orr_effects_free(effects);
    for (unsigned i = 0; i < 10000; i++) {
        unsigned sent = i % 5000;

        T_TRUE(orr_bytes_equal(orr_effects_at(twice, i)->send.frame,
                               orr_bytes(&sent, sizeof sent)));
    }
    orr_effects_free(twice);
}

/* An id survives being written and read; anything that is not 40 hex digits is refused. */
static void
test_ids_are_forty_hex_digits(void)
{
    OrrId id = orr_id_of_name(orr_bytes_of_string("n1"));
    OrrId read = ORR_ID_NONE;
    char text[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&id, text);

    T_EQ(orr_id_parse(orr_bytes_of_string(text), &read), ORR_OK);
    T_TRUE(orr_id_equal(&id, &read));
    text[3] = 'g';
    T_EQ(orr_id_parse(orr_bytes_of_string(text), &read), ORR_MALFORMED);
    T_EQ(orr_id_parse(orr_bytes_of_string("abc"), &read), ORR_MALFORMED);
}

/* Addresses are read as people and tools write them, and told in the one form of RFC 5952. */
static void
test_addresses_have_one_text(void)
{
    static const char *const cases[][2] = {
        {"127.0.0.1", "127.0.0.1"},
        {"::1", "::1"},
        {"::", "::"},
        {"0:0:0:0:0:0:0:1", "::1"},
        {"2001:DB8:0:0:1:0:0:1", "2001:db8::1:0:0:1"},
        {"2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"},
        {"2001:0db8::", "2001:db8::"},
        {"fe80:0:0:1:0:0:0:1", "fe80:0:0:1::1"},
        {"1:2:3:4:5:6:7::", "1:2:3:4:5:6:7:0"},
        {"::ffff:10.0.0.7", "10.0.0.7"},
        {"::ffff:a00:7", "10.0.0.7"},
        {"64:ff9b::192.0.2.33", "64:ff9b::c000:221"},
        {"", NULL},
        {":", NULL},
        {":::", NULL},
        {"1", NULL},
        {"1:2:3:4:5:6:7", NULL},
        {"1:2:3:4:5:6:7:8:9", NULL},
        {"1:2:3:4:5:6:7:8:", NULL},
        {"::1::", NULL},
        {"1:2:3:4:5:6:7::8:9", NULL},
        {":1:2:3:4:5:6:7:8", NULL},
        {"12345::", NULL},
        {"::g", NULL},
        {"[::1]", NULL},
        {"::1%lo", NULL},
        {"1:2:3:4:5:6:7:1.2.3.4", NULL},
        {"::1.2.3", NULL},
        {"10.0.0.256", NULL},
        {"host", NULL},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        char text[ORR_ADDRESS_TEXT_SIZE] = "-";
        OrrAddress address;

        if (orr_address_parse_ip(orr_bytes_of_string(cases[i][0]), &address) == ORR_OK) {
            orr_address_format_ip(&address, text);
        }
        T_STR_EQ(text, cases[i][1] == NULL ? "-" : cases[i][1]);
    }
}

/* The C library agrees, whichever groups are zero. */
static void
test_addresses_agree_with_the_system(void)
{
    for (unsigned zeros = 0; zeros < 256; zeros++) {
        OrrAddress address = {.port = 0};
        OrrAddress back;
        char text[ORR_ADDRESS_TEXT_SIZE];
        char right[INET6_ADDRSTRLEN];

        for (unsigned i = 0; i < 8; i++) {
            address.ip[2 * i + 1] = (zeros >> i & 1) != 0 ? 0 : (uint8_t)(0x1f + i);
        }
        orr_address_format_ip(&address, text);
        (void)inet_ntop(AF_INET6, address.ip, right, sizeof right);
        if (strchr(right, '.') == NULL) { /* ::0.33.0.34: the library's own */
            T_STR_EQ(text, right);
        }
        T_EQ(orr_address_parse_ip(orr_bytes_of_string(text), &back), ORR_OK);
        T_EQ(memcmp(back.ip, address.ip, sizeof back.ip), 0);
    }
}

/* The hash of some bytes does not depend on the instructions that the processor has. */
static void
test_xxh3_is_the_published_one(void)
{
    OrrRng rng = orr_rng_new(1);
    uint8_t bytes[3000] = {0};

    for (size_t size = 0; size < sizeof bytes; size++) {
        uint64_t seed = size % 2 * orr_rng_next(&rng);

        T_TRUE(orr_xxh3(orr_bytes(bytes, size), seed) ==
               XXH3_64bits_withSeed(bytes, size, seed));
        bytes[size] = (uint8_t)orr_rng_next(&rng);
    }
}

static const Test TESTS[] = {
    TEST(test_streams_are_named),
    TEST(test_draws_stay_inside),
    TEST(test_generator_is_the_published_one),
    TEST(test_effects_keep_their_order),
    TEST(test_ids_are_forty_hex_digits),
    TEST(test_addresses_have_one_text),
    TEST(test_addresses_agree_with_the_system),
    TEST(test_xxh3_is_the_published_one),
};

T_MAIN("base", TESTS)
