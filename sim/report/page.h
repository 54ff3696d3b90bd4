/* page.h - a report as one HTML file that needs no network.
 *
 *     page/page.html, page.css and the scripts --embed.py--> sim_page_head, sim_page_tail
 *     a run, a sweep, a comparison or a hunt ---> JSON, which stands between these two
 *
 * The scripts draw the page from the JSON, and page/types.d.ts describes its members. Times in
 * it are microseconds of the scenario. Each list has a budget of bytes, so that a page stays
 * below 3 MB; the page says what was left out.
 */
#ifndef SIM_PAGE_H
#define SIM_PAGE_H

#include "beliefs.h"
#include "cli/json.h"
#include "cli/output.h"
#include "report.h"

#define SIM_PAGE_DATA_MAX_BYTES 2750000u

extern const unsigned char sim_page_head[];
extern const unsigned char sim_page_tail[];

/* The files that get a page. A command opens them before its work, so that a wrong path shows
 * at once. The struct begins as zeros. */
typedef struct SimPageFiles {
    SimFile *named;        /* --html */
    SimFile *in_directory; /* report.html of -o */
} SimPageFiles;

/* `path` and `directory` may each be NULL. Returns false after a message. */
bool sim_page_open(SimPageFiles *files, const char *path, const char *directory);
bool sim_page_is_wanted(const SimPageFiles *files);
/* Writes the page and closes the files. `json` comes from sim_page_begin(), and is freed.
 * Returns false after a message. */
bool sim_page_finish(SimPageFiles *files, GString *json);
/* Removes the files that are still open. */
void sim_page_drop(SimPageFiles *files);

/* A new object for a page of this kind: "run", "sweep", "compare" or "hunt". */
GString *sim_page_begin(const char *kind);
/* As cli_json_text(), for any bytes. A long text is cut, and no text can end the element that
 * holds the JSON. Every text of a page must pass through here. */
void sim_page_text(GString *json, const char *name, const char *text);
void sim_page_time(GString *json, const char *name, const SimWorld *world, OrrTime virtual_ns);
const char *sim_page_unit(SimUnit unit);

/* A list that may be too long for a page. */
typedef struct SimPageList {
    const char *name;
    size_t count;
    size_t budget_bytes;
    /* Items of a lower rank are kept first, and a negative rank hides one. If this is NULL, the
     * first items are kept. */
    int64_t (*rank)(const void *context, size_t index);
    void (*write)(const void *context, size_t index, GString *json);
} SimPageList;

/* Adds {"items": [...], "omitted": N}. The items keep their order. */
void sim_page_list(GString *json, const SimPageList *list, const void *context);

/* Adds the addresses of the real nodes, which `orrery import` writes into the `source` of a
 * scenario as "n1 at 10.0.0.1:6379". `source` may be NULL. */
void sim_page_addresses(GString *json, const char *source);

/* page_run.c: the page of a run that has ended. */
GString *sim_page_of_run(SimWorld *world, const SimBeliefs *beliefs,
                         const SimReportFacts *facts);
/* page_clients.c: the outcomes and latencies of operations over time. */
void sim_page_add_clients(GString *json, const SimWorld *world);
/* Fills SimRunResult.success. */
void sim_page_success(const SimWorld *world, uint8_t success[SIM_SUCCESS_STEPS]);
/* page_harm.c: the longest outage and the lost writes of a run that has ended. */
SimHarm sim_page_harm(const SimWorld *world);
void sim_page_add_outage(GString *json, const SimHarm *harm);

#endif
