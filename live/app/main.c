/* The linker takes this main() from its archive only if the program has none. */
#include <orrery/host.h>

int
main(int argc, char **argv)
{
    return orr_host_main(&orr_app, argc, argv);
}
