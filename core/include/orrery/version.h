/* version.h - the release to which these headers belong.
 *
 * Releases before 0.3.0 lack this header. A program that supports them includes orrery.h and
 * tests whether ORR_VERSION_MAJOR is defined.
 */
#ifndef ORRERY_VERSION_H
#define ORRERY_VERSION_H

#define ORR_VERSION_MAJOR 0
#define ORR_VERSION_MINOR 4
#define ORR_VERSION_PATCH 0
#define ORR_VERSION_STRING "0.4.0"

/* True if the headers are of the given release or a later one. It also works in #if. */
#define ORR_VERSION_AT_LEAST(major, minor, patch)                                              \
    (ORR_VERSION_MAJOR * 1000000 + ORR_VERSION_MINOR * 1000 + ORR_VERSION_PATCH >=             \
     1000000 * (major) + 1000 * (minor) + (patch))

#endif
