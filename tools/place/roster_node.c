/* roster_node.c - one node: `name[:port] [weight] [zone]` or `host:port:weight [name]`. */
#include "roster_private.h"

#include "cli/fault.h"
#include <string.h>

#define FIELDS_MAX 3u

typedef struct Field {
    const char *begin;
    size_t size;
    size_t column; /* from 1 */
} Field;

typedef SimRosterPlace Place;

static bool G_GNUC_PRINTF(4, 5)
    refuse(GError **error, const Place *place, size_t column, const char *format, ...)
{
    va_list arguments;
    g_autofree char *message = NULL;

    va_start(arguments, format);
    message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:%zu:%zu: %s", place->path, place->line,
                column + place->shift, message);
    return false;
}

static bool
is_blank(char byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r';
}

/* Splits a line into at most FIELDS_MAX + 1 fields, the last one telling that there are too
 * many. Returns how many. */
static size_t
split_fields(const char *line, size_t size, Field *fields)
{
    size_t count = 0;
    size_t at = 0;

    while (at < size && count <= FIELDS_MAX) {
        size_t begin;

        while (at < size && is_blank(line[at])) {
            at++;
        }
        begin = at;
        while (at < size && !is_blank(line[at])) {
            at++;
        }
        if (at > begin) {
            fields[count++] = (Field){line + begin, at - begin, begin + 1};
        }
    }
    return count;
}

/* Digits only, at most `limit`. */
static bool
parse_number(const Field *field, uint64_t limit, uint64_t *number)
{
    uint64_t value = 0;

    for (size_t i = 0; i < field->size; i++) {
        if (!g_ascii_isdigit(field->begin[i])) {
            return false;
        }
        value = value * 10 + (uint64_t)(field->begin[i] - '0');
        if (value > limit) {
            return false;
        }
    }
    *number = value;
    return field->size > 0;
}

static bool
parse_port(const Place *place, const Field *name, size_t colon, uint16_t *port, GError **error)
{
    Field digits = {name->begin + colon + 1, name->size - colon - 1, name->column + colon + 1};
    uint64_t number = 0;

    if (!parse_number(&digits, 65535, &number) || number == 0) {
        return refuse(error, place, digits.column, "port '%.*s' of %.*s is not 1 to 65535",
                      (int)digits.size, digits.begin, (int)name->size, name->begin);
    }
    *port = (uint16_t)number;
    return true;
}

static bool
check_bytes(const Place *place, const Field *field, GError **error)
{
    if (field->size > SIM_ROSTER_NAME_SIZE_MAX) {
        return refuse(error, place, field->column, "a name of %zu bytes; at most %u",
                      field->size, SIM_ROSTER_NAME_SIZE_MAX);
    }
    for (size_t i = 0; i < field->size; i++) {
        if ((unsigned char)field->begin[i] < 0x20 || field->begin[i] == 0x7f) {
            return refuse(error, place, field->column + i, "control byte 0x%02x in a name",
                          (unsigned char)field->begin[i]);
        }
    }
    return true;
}

/* A number after `colon`, up to the end of the field or `end`. */
static Field
behind(const Field *field, const char *colon, const char *end)
{
    size_t at = (size_t)(colon + 1 - field->begin);

    return (Field){colon + 1, (size_t)(end - colon - 1), field->column + at};
}

/* Finds the numbers of host:port:weight or /socket:weight, as proxies and clients of memcached
 * write them. A socket has an empty `port`. */
static bool
has_weight_inside(const Place *place, const Field *field, Field *port, Field *weight)
{
    const char *second = memrchr(field->begin, ':', field->size);
    const char *first;
    uint64_t number = 0;

    if (second == NULL) {
        return false;
    }
    first = memrchr(field->begin, ':', (size_t)(second - field->begin));
    *weight = behind(field, second, field->begin + field->size);
    *port = first == NULL ? behind(field, second, second + 1) : behind(field, first, second);
    if (first == field->begin || !parse_number(weight, UINT64_MAX / 16, &number)) {
        return false;
    }
    if (first == NULL) {
        return field->begin[0] == '/';
    }
    /* A bare IPv6 address can also end with two numbers, but not with one of five digits. */
    return parse_number(port, 65535, &number) &&
           (place->in_twemproxy || first[-1] == ']' || port->size > 4 ||
            memchr(field->begin, ':', field->size) == first);
}

/* name[:port]. The last colon begins a port where it is the only one or follows a bracket: an
 * IPv6 address without brackets has several and is a name as it stands. `*name_size` is what
 * comes before the port. */
static bool
parse_name(const Place *place, const Field *name, size_t *name_size, uint16_t *port,
           GError **error)
{
    const char *colon = memchr(name->begin, ':', name->size);
    const char *bracket = memchr(name->begin, ']', name->size);
    size_t at = colon != NULL ? (size_t)(colon - name->begin) : name->size;

    *name_size = name->size;
    if (!check_bytes(place, name, error)) {
        return false;
    }
    if (at == 0 && memchr(colon + 1, ':', name->size - 1) == NULL) { /* "::1" is an address */
        return refuse(error, place, name->column, "a port without a name before it");
    }
    if (name->begin[0] == '[' && bracket != NULL) {
        at = (size_t)(bracket + 1 - name->begin);
        if (at < name->size && name->begin[at] != ':') {
            return refuse(error, place, name->column + at, "expected ':' and a port after ']'");
        }
    } else if (at < name->size && memchr(colon + 1, ':', name->size - at - 1) != NULL) {
        return true;
    }
    if (at == name->size) {
        return true;
    }
    *name_size = at;
    return parse_port(place, name, at, port, error);
}

static bool
parse_weight(const Place *place, const Field *field, uint32_t *weight, GError **error)
{
    uint64_t number = 0;

    if (!parse_number(field, SIM_ROSTER_WEIGHT_MAX, &number)) {
        return refuse(error, place, field->column,
                      "weight '%.*s' is not a whole number of 0 to %u%s", (int)field->size,
                      field->begin, SIM_ROSTER_WEIGHT_MAX,
                      memchr(field->begin, '.', field->size) != NULL
                          ? "; multiply all weights by 10 or 100"
                          : "");
    }
    *weight = (uint32_t)number;
    return true;
}

static bool
is_digits(const Field *field)
{
    uint64_t number = 0;

    return parse_number(field, UINT64_MAX / 16, &number);
}

/* `host:port:weight [name]`; a proxy places keys by the name, if there is one. */
static bool
parse_compact(const Place *place, const Field *fields, size_t count, const Field *port,
              const Field *weight, SimMember *member, GError **error)
{
    size_t host_size = (size_t)(port->begin - 1 - fields[0].begin);
    uint64_t number = 0;

    if (count > 1 && is_digits(&fields[1]) && !place->in_twemproxy) {
        return refuse(error, place, fields[1].column,
                      "a second weight; %.*s ends with one already", (int)fields[0].size,
                      fields[0].begin);
    }
    if (count > 2) {
        return refuse(error, place, fields[2].column, "nothing is known to follow the name");
    }
    if (!parse_weight(place, weight, &member->weight, error) ||
        (count > 1 && !check_bytes(place, &fields[1], error))) {
        return false;
    }
    if (port->size > 0 && (!parse_number(port, 65535, &number) || number == 0)) {
        return refuse(error, place, port->column, "port '%.*s' is not 1 to 65535",
                      (int)port->size, port->begin);
    }
    member->port = count > 1 ? 0 : (uint16_t)number;
    /* twemproxy hashes the path of a socket together with the colon after it. */
    member->name = count > 1 ? g_strndup(fields[1].begin, fields[1].size)
                             : g_strndup(fields[0].begin, host_size + (port->size == 0));
    member->label = count > 1
                        ? g_strdup(member->name)
                        : g_strndup(fields[0].begin, host_size + (port->size > 0) + port->size);
    return true;
}

bool
sim_roster_read_node(const SimRosterPlace *place, const char *line, size_t size,
                     SimMember *member, GError **error)
{
    Field fields[FIELDS_MAX + 1];
    Field port;
    Field weight;
    size_t count = split_fields(line, size, fields);
    size_t name_size = 0;

    if (count > FIELDS_MAX) {
        return refuse(error, place, fields[FIELDS_MAX].column,
                      "a fourth field '%.*s'; a node is: name[:port] [weight] [zone]",
                      (int)fields[FIELDS_MAX].size, fields[FIELDS_MAX].begin);
    }
    *member = (SimMember){.weight = 1, .line = place->line};
    if (has_weight_inside(place, &fields[0], &port, &weight)) {
        return check_bytes(place, &fields[0], error) &&
               parse_compact(place, fields, count, &port, &weight, member, error);
    }
    if (!parse_name(place, &fields[0], &name_size, &member->port, error) ||
        (count > 1 && !parse_weight(place, &fields[1], &member->weight, error)) ||
        (count > 2 && !check_bytes(place, &fields[2], error))) {
        return false;
    }
    member->label = g_strndup(fields[0].begin, fields[0].size);
    member->name = g_strndup(fields[0].begin, name_size);
    member->zone = count > 2 ? g_strndup(fields[2].begin, fields[2].size) : NULL;
    return true;
}
