#include "fault.h"

#include "sheet.h"
#include <input.h>

GQuark
sim_fault_quark(void)
{
    return g_quark_from_static_string("sim-fault");
}

static const char *
name_of(const char *path)
{
    return path != NULL ? path : "standard input";
}

char *
sim_fault_read_up_to(const char *path, size_t limit, size_t *size, GError **error)
{
    g_autoptr(GError) cause = NULL;
    char *text = NULL;

    if (!config_read_file(path, limit, &text, size, &cause)) {
        g_set_error(error, SIM_FAULT,
                    cause->code == G_FILE_ERROR_NOSPC ? SIM_FAULT_DATA
                    : cause->code == G_FILE_ERROR_IO  ? SIM_FAULT_IO
                                                      : SIM_FAULT_NO_FILE,
                    "%s: %s", name_of(path), cause->message);
    }
    return text;
}

char *
sim_fault_read_file(const char *path, size_t *size, GError **error)
{
    return sim_fault_read_up_to(path, CONFIG_INPUT_MAX, size, error);
}

char *
sim_fault_read_text(const char *path, size_t *size, GError **error)
{
    char *bytes = sim_fault_read_file(path, size, error);

    return bytes == NULL ? NULL : sim_sheet_decode(name_of(path), bytes, size, error);
}
