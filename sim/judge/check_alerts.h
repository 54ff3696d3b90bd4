/* check_alerts.h - expectations about the alerts of the simulated monitor. */
#ifndef SIM_CHECK_ALERTS_H
#define SIM_CHECK_ALERTS_H

#include "check_number.h"

/* As sim_check_state(), for `an alert is firing` and `no alert is firing`. */
bool sim_check_alert_state(SimWorld *world, const SimSentence *check, char *why, size_t size);
SimNumber sim_check_alert_count(const SimWorld *world, const SimPeriod *period);

#endif
