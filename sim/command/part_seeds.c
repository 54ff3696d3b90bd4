/* The seeds of a sweep in a part. Each scenario has a group, and each seed a key in it. The
 * texts of the expectations are the same for all seeds, so the group has them once. */
#include <string.h>

#include "part.h"

#define TEXTS "expectations"

/* A seed's value is a GVariant in Base64: exit code, signal, digest, virtual time, events,
 * real time, success, harm, note, and for each expectation its verdict, unit, value and time.
 */
#define SEED_TYPE "(iitxtday(xxybay)aya(yymxx))"

static char *
group_of(unsigned file)
{
    return g_strdup_printf("scenario %u", file + 1);
}

static GVariant *
pack(const SimSweepSeed *seed)
{
    GVariantBuilder values;

    g_variant_builder_init(&values, G_VARIANT_TYPE("a(yymxx)"));
    for (unsigned i = 0; i < seed->value_count; i++) {
        const SimSweepValue *value = &seed->values[i];

        g_variant_builder_add(&values, "(yymxx)", value->verdict, value->unit, value->has_value,
                              value->value, value->at_ns);
    }
    return g_variant_ref_sink(g_variant_new(
        "(iitxtd@ay(xxyb^ay)^aya(yymxx))", seed->exit_code, seed->signal, seed->digest,
        seed->virtual_ns, seed->events, seed->real_s,
        g_variant_new_fixed_array(G_VARIANT_TYPE_BYTE, seed->success, sizeof seed->success, 1),
        seed->harm.lost, seed->harm.outage_ns, seed->harm.end, seed->harm.down,
        seed->harm.reason, seed->note != NULL ? seed->note : "", &values));
}

static void
set_variant(GKeyFile *keys, const char *group, const char *name, GVariant *variant)
{
    g_autofree char *text =
        g_base64_encode(g_variant_get_data(variant), g_variant_get_size(variant));

    g_key_file_set_value(keys, group, name, text);
}

/* GLib gives default values for data that does not have the type. */
static GVariant *
get_variant(GKeyFile *keys, const char *group, const char *name, const char *type)
{
    g_autofree char *text = g_key_file_get_value(keys, group, name, NULL);
    gsize size = 0;
    guchar *data = g_base64_decode(text != NULL ? text : "", &size);

    return g_variant_ref_sink(
        g_variant_new_from_data(G_VARIANT_TYPE(type), data, size, FALSE, g_free, data));
}

void
sim_part_add_seeds(SimPartFile *part, unsigned file, const GPtrArray *seeds)
{
    g_autofree char *group = group_of(file);
    g_autoptr(GPtrArray) texts = g_ptr_array_new();
    g_autoptr(GVariant) list = NULL;

    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];
        g_autofree char *name = g_strdup_printf("%" G_GUINT64_FORMAT, seed->seed);
        g_autoptr(GVariant) packed = pack(seed);

        set_variant(sim_part_keys(part), group, name, packed);
        while (texts->len < seed->value_count) {
            g_ptr_array_add(texts, seed->values[texts->len].text);
        }
    }
    list = g_variant_ref_sink(
        g_variant_new_bytestring_array((const char *const *)texts->pdata, texts->len));
    set_variant(sim_part_keys(part), group, TEXTS, list);
}

static void
unpack_values(SimSweepSeed *seed, GVariant *values, char *const *texts)
{
    size_t count = g_variant_n_children(values);

    seed->values = g_new0(SimSweepValue, count + 1);
    for (; seed->value_count < count && texts[seed->value_count] != NULL; seed->value_count++) {
        SimSweepValue *value = &seed->values[seed->value_count];
        gboolean has_value = FALSE;
        guchar verdict = 0;
        guchar unit = 0;

        g_variant_get_child(values, seed->value_count, "(yymxx)", &verdict, &unit, &has_value,
                            &value->value, &value->at_ns);
        g_strlcpy(value->text, texts[seed->value_count], sizeof value->text);
        value->verdict = (SimVerdict)MIN(verdict, SIM_VERDICT_SKIPPED);
        value->unit = (SimUnit)MIN(unit, SIM_UNIT_RATE);
        value->has_value = has_value;
    }
}

static SimSweepSeed *
unpack(GVariant *packed, char *const *texts)
{
    SimSweepSeed *seed = g_new0(SimSweepSeed, 1);
    g_autoptr(GVariant) success = NULL;
    g_autoptr(GVariant) values = NULL;
    const char *reason = NULL;
    gboolean down = FALSE;
    guchar end = 0;

    g_variant_get(packed, "(iitxtd@ay(xxyb^&ay)^ay@a(yymxx))", &seed->exit_code, &seed->signal,
                  &seed->digest, &seed->virtual_ns, &seed->events, &seed->real_s, &success,
                  &seed->harm.lost, &seed->harm.outage_ns, &end, &down, &reason, &seed->note,
                  &values);
    seed->harm.end = (SimOutageEnd)MIN(end, SIM_OUTAGE_ENDLESS);
    seed->harm.down = down;
    g_strlcpy(seed->harm.reason, reason, sizeof seed->harm.reason);
    if (g_variant_get_size(success) == sizeof seed->success) {
        g_variant_store(success, seed->success);
    }
    if (seed->note[0] == '\0') {
        g_clear_pointer(&seed->note, g_free);
    }
    unpack_values(seed, values, texts);
    return seed;
}

static void
add_seeds(GPtrArray *seeds, GKeyFile *keys, const char *group)
{
    g_autoptr(GVariant) list = get_variant(keys, group, TEXTS, "aay");
    g_auto(GStrv) texts = g_variant_dup_bytestring_array(list, NULL);
    g_auto(GStrv) names = g_key_file_get_keys(keys, group, NULL, NULL);

    for (char **name = names; name != NULL && *name != NULL; name++) {
        if (strcmp(*name, TEXTS) != 0) {
            g_autoptr(GVariant) packed = get_variant(keys, group, *name, SEED_TYPE);
            SimSweepSeed *seed = unpack(packed, texts);

            seed->seed = g_ascii_strtoull(*name, NULL, 10);
            g_ptr_array_add(seeds, seed);
        }
    }
}

static gint
compare_seeds(gconstpointer a, gconstpointer b)
{
    const SimSweepSeed *x = *(SimSweepSeed *const *)a;
    const SimSweepSeed *y = *(SimSweepSeed *const *)b;

    return (x->seed > y->seed) - (x->seed < y->seed);
}

GPtrArray *
sim_parts_sweep(const SimParts *parts, unsigned file, const SimSweepPlan *plan)
{
    GPtrArray *seeds = g_ptr_array_new_with_free_func(sim_sweep_seed_free);
    g_autofree char *group = group_of(file);

    for (guint i = 0; i < parts->keys->len; i++) {
        add_seeds(seeds, parts->keys->pdata[i], group);
    }
    g_ptr_array_sort(seeds, compare_seeds);
    /* Each shard has stopped at its own first failure, so none lacks an earlier seed. */
    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];

        plan->done(seed, plan->context);
        if (plan->stop_at_failure && seed->exit_code != SIM_EXIT_HELD) {
            g_ptr_array_set_size(seeds, (gint)i + 1);
        }
    }
    return seeds;
}
