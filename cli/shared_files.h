/* shared_files.h - the files that come with the program: scenarios, and scripts for pictures.
 *
 * An installed program finds them from the folder that it is in, so that an installation can be
 * moved or staged. A program in a build directory uses the files of its source tree, which the
 * file `orrery-sources` beside it names.
 */
#ifndef SIM_SHARED_FILES_H
#define SIM_SHARED_FILES_H

/* The folder called `name`, such as "scenarios"; owned by the caller. If the environment has
 * `variable`, only the folder that it names counts. NULL: there is no such folder. */
char *sim_shared_folder(const char *name, const char *variable);
/* The helper program called `name`: beside this program, as in a build directory, or where it
 * is installed. NULL: it is in neither place. `*installed` is the second place in any case. The
 * caller owns both. */
char *sim_shared_program(const char *name, char **installed);

#endif
