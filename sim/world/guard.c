#include "guard.h"

#include <glib.h>
#include <setjmp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#define STACK_SIZE (256u << 10) /* The handlers have their own stack, for stack overflows. */

/* It exists only in a process with a sanitizer. */
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern void __sanitizer_set_death_callback(void (*callback)(void)) __attribute__((weak));

static const struct {
    int number;
    const char *text;
} SIGNALS[] = {
    {SIGSEGV, "crashed (SIGSEGV)"}, {SIGBUS, "crashed (SIGBUS)"},
    {SIGFPE, "crashed (SIGFPE)"},   {SIGILL, "crashed (SIGILL)"},
    {SIGTRAP, "crashed (SIGTRAP)"}, {SIGABRT, "aborted (SIGABRT)"},
    {SIGVTALRM, "did not return"},
};

static struct {
    SimGuardDescribe describe; /* NULL while the guard is not installed */
    void *context;
    sigjmp_buf back;
    const char *volatile failure;
    volatile sig_atomic_t is_inside;
    volatile sig_atomic_t seconds; /* ticks of the timer during this call */
    bool watches_exit;
    struct sigaction before[G_N_ELEMENTS(SIGNALS)];
    struct itimerval timer_before;
    stack_t stack_before;
    void *stack;
} guard;

static void
say_last_call(void)
{
    char text[400] = "orrery: the process dies; the last call of the program was ";
    size_t size = strlen(text);

    if (guard.describe == NULL) {
        return;
    }
    guard.describe(guard.context, text + size, sizeof text - size - 1);
    size = strlen(text);
    text[size] = '\n';
    if (write(STDERR_FILENO, text, size + 1) < 0) {
        return; /* Nobody can be told. */
    }
}

static void
on_signal(int number)
{
    size_t index = 0;

    while (SIGNALS[index].number != number) {
        index++;
    }
    if (number == SIGVTALRM && (!guard.is_inside || ++guard.seconds < SIM_GUARD_SECONDS)) {
        return;
    }
    if (guard.is_inside) {
        guard.failure = SIGNALS[index].text;
        siglongjmp(guard.back, 1);
    }
    say_last_call(); /* The program may have damaged the simulator's memory. */
    guard.describe = NULL;
    (void)sigaction(number, &guard.before[index], NULL);
    (void)raise(number);
}

static void
on_exit_call(void)
{
    guard.watches_exit = false;
    if (guard.is_inside) {
        guard.failure = "called exit()";
        siglongjmp(guard.back, 1);
    }
}

void
sim_guard_begin(SimGuardDescribe describe, void *context)
{
    /* With SA_NODEFER a jump out of the handler need not restore the signal mask. */
    struct sigaction action = {.sa_handler = on_signal,
                               .sa_flags = SA_ONSTACK | SA_NODEFER | SA_RESTART};
    struct itimerval each_second = {.it_interval.tv_sec = 1, .it_value.tv_sec = 1};

    g_return_if_fail(guard.describe == NULL);
    guard.describe = describe;
    guard.context = context;
    guard.stack = g_malloc(STACK_SIZE);
    (void)sigaltstack(&(stack_t){.ss_sp = guard.stack, .ss_size = STACK_SIZE},
                      &guard.stack_before);
    for (size_t i = 0; i < G_N_ELEMENTS(SIGNALS); i++) {
        (void)sigaction(SIGNALS[i].number, &action, &guard.before[i]);
    }
    (void)setitimer(ITIMER_VIRTUAL, &each_second, &guard.timer_before);
    if (!guard.watches_exit) {
        guard.watches_exit = atexit(on_exit_call) == 0;
    }
    if (__sanitizer_set_death_callback != NULL) {
        __sanitizer_set_death_callback(say_last_call);
    }
}

void
sim_guard_end(void)
{
    (void)setitimer(ITIMER_VIRTUAL, &guard.timer_before, NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(SIGNALS); i++) {
        (void)sigaction(SIGNALS[i].number, &guard.before[i], NULL);
    }
    (void)sigaltstack(&guard.stack_before, NULL);
    g_clear_pointer(&guard.stack, g_free);
    guard.describe = NULL;
}

const char *
sim_guard_call(void (*call)(void *context), void *context)
{
    guard.failure = NULL;
    guard.seconds = 0;
    if (sigsetjmp(guard.back, 0) == 0) {
        guard.is_inside = 1;
        call(context);
    }
    guard.is_inside = 0;
    return guard.failure;
}
