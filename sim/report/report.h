/* report.h - what a run tells: to a person, to a program, and to files.
 *
 * All of it is written from the world as it stands at the end, except JSON Lines, which follow
 * the run. Nothing here changes a world.
 */
#ifndef SIM_REPORT_H
#define SIM_REPORT_H

#include "judge.h"
#include "result.h"

/* What the report says of the run as a whole. */
typedef struct SimReportFacts {
    const SimRunOptions *options;
    const SimRunResult *result;
} SimReportFacts;

/* The whole report, or with -q only the verdict. */
void sim_report_text(FILE *out, SimWorld *world, const SimReportFacts *facts);
/* Its parts; report_strip.c, report_numbers.c, report_movement.c. */
void sim_report_strips(FILE *out, SimWorld *world, bool color);
void sim_report_numbers(FILE *out, SimWorld *world, const SimReportFacts *facts);
void sim_report_movement(FILE *out, SimWorld *world);
/* report_raft.c: leader, term, voters and lag at the end; nothing without a Raft log. */
void sim_report_raft(FILE *out, SimWorld *world);
void sim_report_raft_json(GString *json, SimWorld *world);
/* The server of a run, real or simulated, such as "Valkey 9.1.0"; lent. */
const char *sim_report_server(const SimWorld *world);
/* The lines that say which server ran, and with which settings. */
void sim_report_setup(FILE *out, const SimWorld *world);
/* True if the file has expectations of its own. */
bool sim_report_expects(const SimScenario *scenario);
/* Valkey and Redis keep no ledger of lost writes, be they real or simulated. */
bool sim_report_has_ledger(const SimWorld *world);
/* The note of a failed check, with `#` for its names and numbers; owned by the caller. */
char *sim_report_note_pattern(const SimScenario *scenario, const char *note);
/* report_app.c: the parts for a user's program. */
void sim_report_app_setup(FILE *out, const SimWorld *world);
void sim_report_app_values(FILE *out, const SimWorld *world, OrrTime from_ns, OrrTime to_ns);
/* The names of the values that one node at most should have. Reports show who had them, as they
 * show who served a shard. The caller owns the array. */
GPtrArray *sim_report_app_names(const SimWorld *world);
void sim_report_app_requests(FILE *out, const SimWorld *world);
/* A measured value with its unit: "10.32 s", "99.12 %", "1700". */
void sim_report_value(SimUnit unit, int64_t value, char *text, size_t size);
/* Virtual time as people read it: "  20.000". */
void sim_report_time(const SimWorld *world, OrrTime at, char *text, size_t size);

/* JSON Lines: report_json.c. A listener for the story; `context` is a SimJson. Times count from
 * the begin of the scenario, so what comes before it, with negative ones, waits for that. */
typedef struct SimJson {
    SimWorld *world;
    FILE *out[2];     /* NULL: not there */
    GPtrArray *early; /* of lines that wait, or NULL */
} SimJson;
void sim_json_on_story(SimLineKind kind, OrrTime at_ns, const OrrTrace *trace, const char *text,
                       void *context);
void sim_json_expectations(SimJson *json);
void sim_json_verdict(const SimJson *json, const SimRunResult *result, const char *repeat);
/* Every operation of every client, one line each. */
void sim_json_history(FILE *out, const SimWorld *world);

/* What the scenario's `report` asks for, as files in `directory`. False: one could not be
 * written, and standard error says why. */
bool sim_recording_write(SimWorld *world, const char *directory);
/* picture_trace.c: events as ui.perfetto.dev reads them. picture_diagram.c: time goes down,
 * each node is a line, each message a line between two. */
void sim_picture_trace(const SimWorld *world, GString *out);
void sim_picture_diagram(const SimWorld *world, GString *out);

#define SIM_COLOR_RED "\033[31m"
#define SIM_COLOR_GREEN "\033[32m"
#define SIM_COLOR_YELLOW "\033[33m"
#define SIM_COLOR_CYAN "\033[36m"
#define SIM_COLOR_DIM "\033[2m"
#define SIM_COLOR_BOLD "\033[1m"
#define SIM_COLOR_OFF "\033[0m"

#endif
