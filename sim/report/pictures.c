/* Writes the pictures of a run into files. */
#include "recording.h"
#include "report.h"

static bool
write_file(const char *directory, const char *name, const GString *text)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    g_autoptr(GError) error = NULL;

    if (!g_file_set_contents(path, text->str, (gssize)text->len, &error)) {
        fprintf(stderr, "orrery: %s\n", error->message);
        return false;
    }
    return true;
}

bool
sim_recording_write(SimWorld *world, const char *directory)
{
    g_autoptr(GString) text = g_string_new(NULL);
    bool fine = true;

    if (world->recording != NULL && world->scenario->report.perfetto) {
        sim_picture_trace(world, text);
        fine = write_file(directory, "run.pftrace.json", text);
    }
    if (world->recording != NULL && world->scenario->report.diagram) {
        g_string_truncate(text, 0);
        sim_picture_diagram(world, text);
        fine = write_file(directory, "space-time.svg", text) && fine;
    }
    return fine;
}
