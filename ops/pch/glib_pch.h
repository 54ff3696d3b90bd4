/* With -Dprecompile=true the compiler reads this header once for each of the large libraries.
 * Reading GLib's headers for each file takes a third of a build. */
#include <glib.h>
