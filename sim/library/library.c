/* liborrery-sim: the simulator for a program that is linked with it. */
#include <orrery/sim.h>

#include <stdlib.h>

#include "command.h"
#include "command_options.h"

static_assert((int)ORR_SIM_UNSAFE == SIM_EXIT_UNSAFE && (int)ORR_SIM_LATE == SIM_EXIT_LATE &&
              (int)ORR_SIM_UNDECIDED == SIM_EXIT_UNDECIDED &&
              (int)ORR_SIM_INVALID == SIM_EXIT_BAD_SCENARIO);

struct OrrSimResult {
    OrrSimVerdict verdict;
    uint64_t digest;
    char *report; /* of open_memstream() */
};

static void
run_text(const OrrApp *app, const char *text, uint64_t seed, FILE *out, OrrSimResult *result)
{
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = sim_scenario_parse(
        "scenario", text, strlen(text), &(SimOverrides){.app = app}, out, false, &exit_code);
    SimRunOptions options = {.seed = seed, .output = SIM_OUTPUT_REPORT, .out = out};
    SimRunResult run = {0};

    if (scenario != NULL) {
        result->verdict = (OrrSimVerdict)sim_run(scenario, &options, &run);
        result->digest = run.digest;
        sim_run_result_clear(&run);
        sim_scenario_free(scenario);
    }
}

OrrSimResult *
orr_sim_run(const OrrApp *app, const char *scenario, uint64_t seed)
{
    OrrSimResult *result = g_new0(OrrSimResult, 1);
    const char *problem = orr_app_check(app);
    size_t size = 0;
    FILE *out = open_memstream(&result->report, &size);

    if (out == NULL) {
        g_error("out of memory");
    }
    result->verdict = ORR_SIM_INVALID;
    if (problem != NULL) {
        fprintf(out, "the program: %s\n", problem);
    } else {
        run_text(app, scenario, seed, out, result);
    }
    (void)fclose(out);
    return result;
}

void
orr_sim_result_free(OrrSimResult *result)
{
    if (result != NULL) {
        free(result->report);
        g_free(result);
    }
}

OrrSimVerdict
orr_sim_verdict(const OrrSimResult *result)
{
    return result->verdict;
}

const char *
orr_sim_report(const OrrSimResult *result)
{
    return result->report;
}

uint64_t
orr_sim_digest(const OrrSimResult *result)
{
    return result->digest;
}

static bool
asks_for_help(int argc, char **argv)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            return true;
        }
    }
    return false;
}

int
orr_sim_main(const OrrApp *app, int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*run)(int count, char **words);
        const SimOption *options;
    } commands[] = {
        {"run", sim_command_run, sim_run_options},
        {"sweep", sim_command_sweep, sim_sweep_options},
        {"shrink", sim_command_shrink, sim_shrink_options},
        {"hunt", sim_command_hunt, sim_hunt_options},
        {"check", sim_command_check, sim_check_options},
        {"compare", sim_command_compare, sim_compare_options},
        {"naive", sim_command_naive, sim_naive_options},
    };
    const char *program = argc > 0 ? argv[0] : "test";
    bool wants_help = asks_for_help(argc, argv);

    g_set_prgname(program);
    sim_app_set_linked(app);
    for (size_t i = 0; argc > 1 && i < G_N_ELEMENTS(commands); i++) {
        if (strcmp(argv[1], commands[i].name) != 0) {
            continue;
        }
        if (!wants_help) {
            return commands[i].run(argc - 2, argv + 2);
        }
        printf("Usage: %s %s [options] FILE\n\n", program, argv[1]);
        sim_options_print(commands[i].options, stdout);
        return SIM_EXIT_HELD;
    }
    fprintf(wants_help ? stdout : stderr,
            "Usage: %s run|sweep|shrink|hunt|check|compare|naive [options] FILE\n", program);
    return wants_help ? SIM_EXIT_HELD : SIM_EXIT_USAGE;
}
