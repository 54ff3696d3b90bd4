#include "arguments.h"

#include "fault.h"
#include "option.h"
#include <brief.h>
#include <math.h>
#include <nearest.h>
#include <problems.h>
#include <stdio.h>
#include <string.h>

const char *
sim_arguments_nearest(const char *word, const char *const *names)
{
    ConfigNearest nearest = config_nearest(word);

    for (size_t i = 0; names[i] != NULL; i++) {
        config_nearest_offer(&nearest, names[i]);
    }
    return nearest.best;
}

/* Prints the remedy for the usual failures of a first connection to a cluster. */
static void
advise(const char *message)
{
    static const char *const remedies[][2] = {
        {"NOPERM", "Give the user this right on all nodes, or choose another one with --user"},
        {"NOAUTH", "Give the password by --password-file or REDISCLI_AUTH"},
        {"WRONGPASS", "All nodes must accept the same --user and password"},
        {": closed", "If that port speaks TLS, add --tls"},
        {"certificate required", "Give a certificate of the client with --cert and --key"},
        {"self-signed", "Give the certificate of the authority with --cacert"},
        {"local issuer", "Give the certificate of the authority with --cacert"},
        {"no such host", "If you did not give that name, CLUSTER NODES has it. Valkey 9 shows "
                         "an id there for a node of Redis 8; these two do not form a cluster"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(remedies); i++) {
        if (strstr(message, remedies[i][0]) != NULL) {
            fprintf(stderr, "%s.\n", remedies[i][1]);
            return;
        }
    }
}

int
sim_arguments_fault(const char *command, GError *error)
{
    int code = error->code;
    g_autofree char *message = code == SIM_FAULT_DATA || code == SIM_FAULT_USAGE
                                   ? config_brief(error->message)
                                   : config_visible(error->message);

    if (code == SIM_FAULT_DATA) {
        fprintf(stderr, "%s\n", message); /* file:line:column first: editors jump there */
    } else {
        fprintf(stderr, "orrery %s: %s\n", command, message);
    }
    if (code == SIM_FAULT_IO) {
        advise(message);
    }
    g_error_free(error);
    return code;
}

bool
sim_arguments_number(const char *what, const char *text, uint64_t low, uint64_t high,
                     uint64_t *number, GError **error)
{
    guint64 value = 0;

    if (!g_ascii_string_to_unsigned(text, 10, low, high, &value, NULL)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "%s '%s' is not a whole number of %" G_GUINT64_FORMAT
                    " to %" G_GUINT64_FORMAT,
                    what, text, low, high);
        return false;
    }
    *number = value;
    return true;
}

bool
sim_arguments_decimal(const char *what, const char *text, double low, double high,
                      double *number, GError **error)
{
    char *end = NULL;
    double value = g_ascii_strtod(text, &end);

    if (end == text || *end != '\0' || !isfinite(value) || value < low || value > high) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "%s '%s' is not a number of %g to %g",
                    what, text, low, high);
        return false;
    }
    *number = value;
    return true;
}
