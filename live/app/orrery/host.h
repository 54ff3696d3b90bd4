/* host.h - runs a program of your own (app.h) on real sockets, files and time.
 *
 *     cc program.c -o program $(pkg-config --cflags --libs orrery-host)
 *     ./program --listen 127.0.0.1:7001 --init      once, for OrrAppConfig.first_start
 *     ./program --listen 127.0.0.1:7001 --nodes 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
 *
 * The library brings a main() that runs the table of ORR_APP(). A program with a main() of its
 * own calls orr_host_main(). The loop, the links and the files are those of orreryd.
 * Licence: MIT.
 *
 * The host neither authenticates nor encrypts. Use it on a network that you trust.
 */
#ifndef ORRERY_HOST_H
#define ORRERY_HOST_H

#include <orrery/app.h>

ORR_BEGIN_DECLS

/* Runs one node with the options in `argv`, which --help lists, and logs to standard output.
 * It handles SIGTERM and SIGINT, and returns when the node has left. The result is an exit
 * code:
 *
 * 0    The node has left, and its files are synced; or --init is done.
 * 64   An option is wrong, or `create` has returned NULL.
 * 65   The program has refused its files at BOOT, or --init has found files.
 * 70   The table or an effect breaks the contract of app.h.
 * 74   A port, the directory or a file cannot be used. */
ORR_API int orr_host_main(const OrrApp *app, int argc, char **argv);

ORR_END_DECLS

#endif
