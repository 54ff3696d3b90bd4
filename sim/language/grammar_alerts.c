/* Checks of the alerts of a simulated `orrery monitor`. */
#include "grammar.h"

#define C SIM_CONTEXT_CHECK
#define STATE (SIM_IS_STATE | SIM_TAKES_WITHIN)

const SimRow sim_grammar_alerts[] = {
    /* The choices are in the order of OrrAnomalyKind. */
    {SIM_CHECK_ALERT_FIRES, C,
     "an alert is firing [with <choice=node-down | restart | slots-unserved | partition | "
     "failover | flapping | no-leader | data-loss | refusals | lag | no-replica | "
     "hot-slot | latency | memory | "
     "connections | hit-rate | stuck-move | many-moved>] [about <who:target>]",
     "A monitor, which asks the nodes as `orrery monitor` does, has an open alert (with an "
     "anomaly of this kind, on one of these nodes)",
     "an alert is firing with node-down about n1", STATE, NULL},
    {SIM_CHECK_NO_ALERT_FIRES, C, "no alert is firing", "That monitor has no open alert",
     "no alert is firing", STATE, NULL},
    {SIM_CHECK_ALERTS, C, "alerts <bound:bound-count>",
     "Number of alerts that this monitor has begun", "alerts = 1",
     SIM_IS_NUMBER | SIM_TAKES_PERIOD, NULL},
    {0},
};
