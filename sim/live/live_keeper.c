/* The keeper: a child process that cleans up after the run, however the run ends.
 *
 *     orrery ---- socket ---- keeper ---- sh -c COMMAND ---- ...
 *        `-- nodes, in the keeper's process group
 *
 * The kernel closes the socket when orrery ends, also by SIGKILL. The keeper then kills its
 * descendants and its group, which includes the children that a server has forked. It adopts
 * orphans, so a program cannot escape by a session of its own.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "judge.h"
#include "live_state.h"
#include "problems.h"

#define GRACE_NS (3 * ORR_NS_PER_S)    /* from the end of the run to SIGTERM */
#define PATIENCE_NS (5 * ORR_NS_PER_S) /* from SIGTERM on */
#define LOOK_MS 20
#define ORDER_START 's'
#define ORDER_TERMINATE 't'

struct SimKeeper {
    SimLive *live;
    pid_t pid;
    int socket;
    const char *expectation; /* interned, because the result outlives the run; or NULL */
    bool begun;
    bool ended;
    int status; /* of the program, as waitpid() gives it */
    OrrTime ended_ns;
};

/* ---- in the keeper */

static void
set_signals(void (*handler)(int))
{
    static const int numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE};

    for (size_t i = 0; i < G_N_ELEMENTS(numbers); i++) {
        (void)signal(numbers[i], handler);
    }
}

static void
export_addresses(const SimLive *live)
{
    const SimScenario *scenario = live->scenario;
    g_autoptr(GString) all = g_string_new(NULL);
    char text[32];

    for (unsigned i = 0; i < scenario->node_count; i++) {
        const SimNodeSpec *spec = &scenario->nodes[i];
        g_autofree char *name = g_strconcat("ORRERY_NODE_", spec->name, NULL);

        g_snprintf(text, sizeof text, "127.0.0.1:%u", live->processes[i].address.port);
        (void)g_setenv(g_strcanon(name, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, '_'), text,
                       TRUE);
        if (spec->spare || spec->cluster != 0) {
            continue;
        }
        if (all->len == 0) {
            (void)g_setenv("ORRERY_PORT", strchr(text, ':') + 1, TRUE);
        }
        g_string_append_printf(all, "%s%s", all->len > 0 ? "," : "", text);
    }
    g_snprintf(text, sizeof text, "%" G_GINT64_FORMAT, scenario->run_ns / ORR_NS_PER_S);
    (void)g_setenv("ORRERY_SECONDS", text, TRUE);
    (void)g_setenv("ORRERY_NODES", all->str, TRUE);
    (void)g_setenv("ORRERY_HOST", "127.0.0.1", TRUE);
    (void)g_setenv("ORRERY_SERVER", live->server, TRUE);
}

/* The trap makes the shell wait for its command after SIGTERM, and pass its exit code on. */
static pid_t
start_program(const SimLive *live, const char *program)
{
    pid_t pid = fork();

    if (pid == 0) {
        (void)setpgid(0, 0);
        set_signals(SIG_DFL);
        export_addresses(live);
        (void)execl("/bin/sh", "sh", "-c", g_strconcat("trap 'exit $?' TERM; ", program, NULL),
                    NULL);
        _exit(127);
    }
    return pid;
}

/* /proc/PID/stat is "PID (NAME) STATE PARENT ...", and NAME may contain anything. */
static bool
is_child(const char *pid)
{
    g_autofree char *path = g_strdup_printf("/proc/%s/stat", pid);
    g_autofree char *text = NULL;
    const char *rest = g_file_get_contents(path, &text, NULL, NULL) ? strrchr(text, ')') : NULL;

    return rest != NULL && strlen(rest) > strlen(") S ") &&
           g_ascii_strtoll(rest + strlen(") S "), NULL, 10) == getpid();
}

/* The children of each killed child become children in turn. */
static void
kill_descendants(void)
{
    bool killed = true;

    while (killed && waitpid(-1, NULL, WNOHANG) >= 0) {
        g_autoptr(GDir) directory = g_dir_open("/proc", 0, NULL);
        const char *name;

        killed = false;
        while (directory != NULL && (name = g_dir_read_name(directory)) != NULL) {
            pid_t pid = (pid_t)g_ascii_strtoll(name, NULL, 10);

            if (pid > 0 && is_child(name) && kill(pid, SIGKILL) == 0) {
                (void)waitpid(pid, NULL, 0);
                killed = true;
            }
        }
    }
}

/* Takes orders until the socket closes. */
static void
serve(const SimLive *live, int socket, const char *program)
{
    struct pollfd watched = {.fd = socket, .events = POLLIN};
    pid_t shell = 0;

    for (;;) {
        char order = 0;
        int status = 0;
        pid_t ended = 0;

        if (poll(&watched, 1, shell > 0 ? LOOK_MS : -1) > 0 && read(socket, &order, 1) <= 0) {
            return;
        }
        if (order == ORDER_START) {
            shell = start_program(live, program);
        } else if (order == ORDER_TERMINATE && shell > 0) {
            (void)kill(-shell, SIGTERM);
        }
        while ((ended = waitpid(-1, &status, WNOHANG)) > 0) {
            if (ended == shell) {
                (void)send(socket, &status, sizeof status, MSG_NOSIGNAL);
                shell = 0;
            }
        }
    }
}

/* The program's output goes to standard error, because standard output has the report. */
[[noreturn]] static void
keep(const SimLive *live, int socket, const char *program)
{
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);

    set_signals(SIG_IGN);
    if (nothing < 0 || setpgid(0, 0) != 0 || dup2(nothing, STDIN_FILENO) < 0) {
        _exit(1);
    }
    (void)dup2(STDERR_FILENO, STDOUT_FILENO);
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    serve(live, socket, program);
    kill_descendants();
    for (unsigned i = 0; i < 2 && !live->keep; i++) { /* a dying node may add a file */
        sim_live_remove_tree(live->directory);
    }
    (void)kill(0, SIGKILL);
    _exit(0);
}

/* ---- in orrery */

SimKeeper *
sim_keeper_new(SimLive *live, const char *program)
{
    SimKeeper *self = NULL;
    int ends[2] = {-1, -1};
    pid_t pid = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0 ? fork() : -1;

    if (pid < 0) {
        fprintf(stderr, "orrery: cannot start a process: %s\n", g_strerror(errno));
        return NULL;
    }
    if (pid == 0) {
        (void)close(ends[0]);
        keep(live, ends[1], program);
    }
    (void)close(ends[1]);
    (void)setpgid(pid, pid); /* the first node may start before the keeper runs */
    self = g_new(SimKeeper, 1);
    *self = (SimKeeper){.live = live, .pid = pid, .socket = ends[0]};
    if (program != NULL) {
        g_autofree char *visible = config_visible(program);
        g_autofree char *text =
            g_strdup_printf("`%s` ends with exit code 0", g_strdelimit(visible, "\n", ' '));

        self->expectation = g_intern_string(text);
    }
    return self;
}

pid_t
sim_keeper_group(const SimKeeper *self)
{
    return self->pid;
}

const char *
sim_live_program(const SimWorld *world)
{
    return world->live->keeper->expectation;
}

static void
give_order(const SimKeeper *self, char order)
{
    (void)send(self->socket, &order, 1, MSG_NOSIGNAL);
}

static char *
describe_end(int status)
{
    return WIFSIGNALED(status)
               ? g_strdup_printf("the program ended by signal %d", WTERMSIG(status))
               : g_strdup_printf("the program ended with exit code %d", WEXITSTATUS(status));
}

void
sim_keeper_look(SimKeeper *self)
{
    SimWorld *world = self->live->world;

    if (self->expectation == NULL || self->ended || !world->clients_begun) {
        return;
    }
    if (!self->begun) {
        self->begun = true;
        give_order(self, ORDER_START);
        sim_story_add(world->story, SIM_LINE_PHASE, world->now_ns, "the program starts");
    }
    if (recv(self->socket, &self->status, sizeof self->status, MSG_DONTWAIT) > 0) {
        g_autofree char *text = describe_end(self->status);

        self->ended = true;
        self->ended_ns = sim_live_now(world);
        sim_story_add(world->story, SIM_LINE_PHASE, self->ended_ns, text);
    }
}

static bool
wait_for_end(SimKeeper *self, OrrTime wait_ns)
{
    OrrTime until = sim_live_now(self->live->world) + wait_ns;

    while (!self->ended && !sim_live_interrupted() && sim_live_now(self->live->world) < until) {
        sim_live_wait(self->live, LOOK_MS * ORR_NS_PER_MS);
        sim_keeper_look(self);
    }
    return self->ended;
}

static bool
ended_by_sigterm(int status)
{
    return WIFSIGNALED(status) ? WTERMSIG(status) == SIGTERM
                               : WEXITSTATUS(status) == 128 + SIGTERM;
}

void
sim_keeper_judge(SimKeeper *self)
{
    SimWorld *world = self->live->world;
    SimMeasured *measured = NULL;

    if (self->expectation == NULL) {
        return;
    }
    measured = sim_judge_measured(world, sim_judge_count(world) - 1);
    if (!self->begun) {
        measured->note = g_strdup("the scenario never began");
        return;
    }
    if (!wait_for_end(self, GRACE_NS)) {
        give_order(self, ORDER_TERMINATE);
        if (!wait_for_end(self, PATIENCE_NS) || ended_by_sigterm(self->status)) {
            measured->note = g_strdup("it still ran after the end and had to be killed; let it "
                                      "stop after $ORRERY_SECONDS, or exit on SIGTERM");
            return;
        }
    }
    measured->verdict = self->status == 0 ? SIM_VERDICT_HELD : SIM_VERDICT_FAILED;
    measured->at_ns = self->ended_ns;
    measured->note = self->status == 0 ? NULL : describe_end(self->status);
}

void
sim_keeper_free(SimKeeper *self)
{
    if (self == NULL) {
        return;
    }
    (void)close(self->socket);
    while (waitpid(self->pid, NULL, 0) < 0 && errno == EINTR) {
    }
    g_free(self);
}
