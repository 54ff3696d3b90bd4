/* health_alerts.c - groups anomalies into alerts, and decides when people hear of them. */
#include "health_private.h"

#define GROUP_ROUNDS 60u    /* an alert takes up anomalies of other shards for so long */
#define RESTORED_ROUNDS 70u /* longer than any rule needs to find its anomaly again */
#define RETURN_ROUNDS 3u    /* after an outage, in which its node is still catching up */
/* An update waits for so many rounds after the last notice; longer, once there were many. */
#define UPDATE_ROUNDS 5u
#define UPDATES_QUICK_MAX 20u
#define UPDATE_SLOW_ROUNDS 300u

const char *
orr_severity_name(OrrSeverity severity)
{
    static const char *const names[] = {"ok", "warning", "critical"};

    return (unsigned)severity < G_N_ELEMENTS(names) ? names[severity] : "unknown";
}

const char *
orr_notice_name(OrrNoticeKind kind)
{
    static const char *const names[] = {"firing",   "worse",     "reminder", "acknowledged",
                                        "silenced", "recovered", "updated"};

    return (unsigned)kind < G_N_ELEMENTS(names) ? names[kind] : "unknown";
}

static HealthAlert *
alert_at(const OrrHealth *self, guint index)
{
    return &g_array_index(self->alerts, HealthAlert, index);
}

static HealthAlert *
find_alert(const OrrHealth *self, uint64_t id)
{
    for (guint i = 0; i < self->alerts->len; i++) {
        if (alert_at(self, i)->view.id == id) {
            return alert_at(self, i);
        }
    }
    return NULL;
}

/* An outage has effects all over the cluster: on slots, lag, redirections and hit rate. */
static bool
is_outage(OrrAnomalyKind kind)
{
    return kind <= ORR_ANOMALY_FLAPPING;
}

static bool
concerns_shard(const HealthAlert *alert, const HealthNode *node)
{
    for (const HealthNode *member = node->head; member != NULL; member = member->sibling) {
        for (size_t kind = 0; kind < ORR_ANOMALY_KINDS; kind++) {
            if (member->finding[kind].alert == alert->view.id) {
                return true;
            }
        }
    }
    return false;
}

/* These last until an operator acts, so an alert about an outage must not hide them. */
static bool
stands_alone(OrrAnomalyKind kind)
{
    return kind == ORR_ANOMALY_AUDIT || kind == ORR_ANOMALY_DATA_LOSS;
}

static bool
belongs_to(const OrrHealth *self, const HealthAlert *alert, const HealthNode *node,
           OrrAnomalyKind kind)
{
    OrrAnomalyKind cause = alert->view.cause.kind;

    if (stands_alone(kind) || stands_alone(cause)) {
        return kind == cause;
    }
    if (self->round - alert->began_round > GROUP_ROUNDS) {
        return is_outage(cause) && concerns_shard(alert, node);
    }
    return kind == cause || is_outage(cause) || is_outage(kind) || concerns_shard(alert, node);
}

static OrrAnomaly
anomaly_of(const HealthNode *node, OrrAnomalyKind kind)
{
    OrrAnomaly anomaly = {.kind = kind,
                          .severity = orr_anomaly_severity(kind),
                          .alert = node->finding[kind].alert};

    memcpy(anomaly.node, node->view.member.name, sizeof anomaly.node);
    memcpy(anomaly.text, node->finding[kind].text, sizeof anomaly.text);
    return anomaly;
}

static bool
is_cause(const HealthAlert *alert, const HealthNode *node, OrrAnomalyKind kind)
{
    return alert->view.cause.kind == kind &&
           strcmp(alert->view.cause.node, node->view.member.name) == 0;
}

/* An alert with this very cause comes first; otherwise the newest that fits. */
static HealthAlert *
choose_alert(const OrrHealth *self, const HealthNode *node, OrrAnomalyKind kind)
{
    HealthAlert *chosen = NULL;

    for (guint i = 0; i < self->alerts->len; i++) {
        HealthAlert *alert = alert_at(self, i);

        if (is_cause(alert, node, kind)) {
            return alert;
        }
        if (belongs_to(self, alert, node, kind) ||
            (chosen == NULL && i + 1 == ORR_HEALTH_ALERTS_MAX)) {
            chosen = alert;
        }
    }
    return chosen;
}

static bool
has_member_down(const HealthNode *node)
{
    const HealthNode *member = node->head;

    while (member != NULL && !member->finding[ORR_ANOMALY_NODE_DOWN].raised) {
        member = member->sibling;
    }
    return member != NULL;
}

/* These follow an outage, so they tell of no further fault. A node that has just come back
 * answers late, and is still suspected. */
static bool
is_aftermath(const HealthAlert *alert, const HealthNode *node, OrrAnomalyKind kind)
{
    const HealthFinding *down = &node->finding[ORR_ANOMALY_NODE_DOWN];

    if (kind == ORR_ANOMALY_LATENCY || kind == ORR_ANOMALY_PARTITION) {
        return down->raised && down->calm <= RETURN_ROUNDS;
    }
    if (kind == ORR_ANOMALY_FAILOVER) {
        return has_member_down(node);
    }
    return is_outage(alert->view.cause.kind) &&
           (kind == ORR_ANOMALY_FLAPPING || kind == ORR_ANOMALY_LAG ||
            kind == ORR_ANOMALY_NO_REPLICA || kind == ORR_ANOMALY_HIT_RATE ||
            kind == ORR_ANOMALY_MANY_MOVED);
}

/* Of several anomalies in one round, the first is the deepest. */
static void
note_news(const OrrHealth *self, HealthAlert *alert, const HealthNode *node,
          OrrAnomalyKind kind)
{
    if (alert->news.severity == ORR_SEVERITY_OK || alert->news_round != self->round) {
        alert->news = anomaly_of(node, kind);
        alert->news_round = self->round;
    }
}

/* An acknowledgement covers the return of an anomaly. */
static void
on_return(OrrHealth *self, const HealthNode *node, OrrAnomalyKind kind)
{
    HealthAlert *alert = find_alert(self, node->finding[kind].alert);

    alert->view.anomalies++;
    if (!alert->view.acknowledged && !is_aftermath(alert, node, kind)) {
        note_news(self, alert, node, kind);
    }
}

static void
join(OrrHealth *self, HealthNode *node, OrrAnomalyKind kind, int64_t wall_ms)
{
    HealthAlert *alert = choose_alert(self, node, kind);
    OrrSeverity severity = orr_anomaly_severity(kind);

    if (alert == NULL) {
        HealthAlert fresh = {.view = {.id = ++self->settings.last_alert,
                                      .cause.kind = ORR_ANOMALY_KINDS,
                                      .began_ms = wall_ms},
                             .began_round = self->round,
                             .is_new = true};

        g_array_append_val(self->alerts, fresh);
        alert = alert_at(self, self->alerts->len - 1);
    }

    const bool is_known = alert->restored && is_cause(alert, node, kind);

    node->finding[kind].alert = alert->view.id;
    alert->restored &= !is_known;
    alert->is_worse |= severity > alert->view.severity ||
                       (kind <= alert->view.cause.kind && !is_cause(alert, node, kind));
    alert->view.severity = MAX(alert->view.severity, severity);
    alert->view.anomalies++;
    if (alert->is_worse || (!is_known && !is_aftermath(alert, node, kind))) {
        note_news(self, alert, node, kind);
    }
    /* The notice of a further node with the same cause must name that node. */
    if (kind < alert->view.cause.kind || (kind == alert->view.cause.kind && !alert->is_new)) {
        alert->view.cause = anomaly_of(node, kind);
    }
}

/* True if people have heard of this anomaly before the host restarted. */
static bool
rejoin(OrrHealth *self, HealthNode *node, OrrAnomalyKind kind)
{
    for (guint i = 0; i < self->restored->len; i++) {
        const OrrAnomaly *old = &g_array_index(self->restored, OrrAnomaly, i);
        HealthAlert *alert = old->kind == kind && strcmp(old->node, node->view.member.name) == 0
                                 ? find_alert(self, old->alert)
                                 : NULL;

        if (alert != NULL && self->round - alert->began_round < RESTORED_ROUNDS) {
            node->finding[kind].alert = alert->view.id;
            alert->restored &= !is_cause(alert, node, kind);
            g_array_remove_index_fast(self->restored, i);
            return true;
        }
    }
    return false;
}

static bool
is_silenced(const OrrHealth *self, const OrrAnomaly *anomaly)
{
    for (guint i = 0; i < self->silences->len; i++) {
        const char *silence = self->silences->pdata[i];

        if (strcmp(silence, "all") == 0 || strcmp(silence, anomaly->node) == 0 ||
            strcmp(silence, orr_anomaly_name(anomaly->kind)) == 0) {
            return true;
        }
    }
    return false;
}

static void
notify(OrrHealth *self, HealthAlert *alert, OrrNoticeKind kind)
{
    OrrNotice notice = {.kind = kind, .alert = alert->view, .news = alert->news};

    if (alert->news.severity != ORR_SEVERITY_OK) {
        notice.news_rounds = (uint32_t)(self->round - alert->news_round);
    }
    g_array_append_val(self->notices, notice);
    alert->news = (OrrAnomaly){0};
    alert->updates += kind == ORR_NOTICE_UPDATED;
    alert->told_round = self->round;
}

/* A restored alert waits for its cause to return, until the node is seen to be well. */
static bool
awaits_cause(OrrHealth *self, const HealthAlert *alert)
{
    OrrAnomalyKind kind = alert->view.cause.kind;

    if (!alert->restored || self->round - alert->began_round >= RESTORED_ROUNDS) {
        return false;
    }
    for (guint i = 0; i <= self->nodes->len; i++) {
        const HealthNode *node = health_subject(self, i);

        if (is_cause(alert, node, kind) && (node == &self->whole || health_is_up(node)) &&
            node->finding[kind].calm >= HEALTH_CALM_ROUNDS) {
            return false;
        }
    }
    return true;
}

/* False: the alert only waits for its calm rounds to pass, so a reminder would be untrue. */
static bool
has_condition(OrrHealth *self, const HealthAlert *alert)
{
    for (guint i = 0; i <= self->nodes->len; i++) {
        const HealthFinding *finding = health_subject(self, i)->finding;

        for (size_t kind = 0; kind < ORR_ANOMALY_KINDS; kind++) {
            if (finding[kind].alert == alert->view.id && finding[kind].streak > 0) {
                return true;
            }
        }
    }
    return false;
}

/* False: the alert has no anomaly left. */
static bool
refresh(OrrHealth *self, HealthAlert *alert)
{
    OrrAnomaly *cause = &alert->view.cause;
    bool stands = awaits_cause(self, alert);
    const OrrAnomaly *named = NULL; /* the cause, or else one of its kind that still stands */

    alert->view.silenced = true;
    alert->view.impact = (OrrAnomaly){0};
    for (guint i = 0; i < self->anomalies->len; i++) {
        const OrrAnomaly *anomaly = orr_health_anomaly(self, i);

        stands |= anomaly->alert == alert->view.id;
        if (anomaly->alert == alert->view.id &&
            anomaly->severity >
                MAX(orr_anomaly_severity(cause->kind), alert->view.impact.severity)) {
            alert->view.impact = *anomaly;
        }
        if (anomaly->alert == alert->view.id && anomaly->kind == cause->kind) {
            alert->view.silenced &= is_silenced(self, anomaly);
            named = named == NULL || strcmp(anomaly->node, cause->node) == 0 ? anomaly : named;
        }
    }
    *cause = named != NULL ? *named : *cause;
    alert->view.first = alert->is_new ? *cause : alert->view.first;
    alert->view.silenced &= is_silenced(self, cause);
    return stands;
}

static bool
is_update_due(const OrrHealth *self, const HealthAlert *alert)
{
    return alert->news.severity != ORR_SEVERITY_OK &&
           self->round - alert->told_round >=
               (alert->updates < UPDATES_QUICK_MAX ? UPDATE_ROUNDS : UPDATE_SLOW_ROUNDS);
}

/* False: the alert has recovered. */
static bool
review(OrrHealth *self, HealthAlert *alert, int64_t wall_ms)
{
    bool was_silenced = alert->view.silenced;
    uint32_t remind_rounds = self->settings.remind_rounds;

    if (!refresh(self, alert)) {
        alert->view.ended_ms = MAX(wall_ms, alert->view.began_ms + 1);
        alert->view.silenced = was_silenced;
        notify(self, alert, ORR_NOTICE_RECOVERED);
        return false;
    }
    alert->view.acknowledged &= !alert->is_worse;
    if (alert->is_new || (was_silenced && !alert->view.silenced)) {
        notify(self, alert, ORR_NOTICE_FIRING);
    } else if (alert->view.silenced && !was_silenced) {
        notify(self, alert, ORR_NOTICE_SILENCED);
    } else if (alert->is_worse) {
        notify(self, alert, ORR_NOTICE_WORSE);
    } else if (alert->is_acknowledged) {
        notify(self, alert, ORR_NOTICE_ACKNOWLEDGED);
    } else if (is_update_due(self, alert)) {
        notify(self, alert, ORR_NOTICE_UPDATED);
    } else if (remind_rounds > 0 && !alert->view.acknowledged && !alert->view.silenced &&
               self->round - alert->told_round >= remind_rounds && has_condition(self, alert)) {
        notify(self, alert, ORR_NOTICE_REMINDER);
    }
    alert->is_new = false;
    alert->is_worse = false;
    alert->is_acknowledged = false;
    return true;
}

void
orr_health_update_alerts(OrrHealth *self, int64_t wall_ms)
{
    g_array_set_size(self->anomalies, 0);
    g_array_set_size(self->notices, 0);
    for (OrrAnomalyKind kind = 0; kind < ORR_ANOMALY_KINDS; kind++) {
        for (guint i = 0; i <= self->nodes->len; i++) {
            HealthNode *node = health_subject(self, i);

            if (!node->finding[kind].raised) {
                continue;
            }
            if (node->finding[kind].alert == 0 && !rejoin(self, node, kind)) {
                join(self, node, kind, wall_ms);
            } else if (node->finding[kind].has_returned) {
                on_return(self, node, kind);
            }
            node->finding[kind].has_returned = false;
            OrrAnomaly anomaly = anomaly_of(node, kind);

            g_array_append_val(self->anomalies, anomaly);
        }
    }
    for (guint i = 0; i < self->alerts->len;) {
        if (review(self, alert_at(self, i), wall_ms)) {
            i++;
        } else {
            g_array_remove_index(self->alerts, i);
        }
    }
}

const OrrAnomaly *
orr_health_anomaly(const OrrHealth *health, size_t index)
{
    return index < health->anomalies->len ? &g_array_index(health->anomalies, OrrAnomaly, index)
                                          : NULL;
}

const OrrAlert *
orr_health_alert(const OrrHealth *health, size_t index)
{
    return index < health->alerts->len ? &alert_at(health, (guint)index)->view : NULL;
}

const OrrNotice *
orr_health_notice(const OrrHealth *health, size_t index)
{
    return index < health->notices->len ? &g_array_index(health->notices, OrrNotice, index)
                                        : NULL;
}

OrrStatus
orr_health_acknowledge(OrrHealth *health, uint64_t alert)
{
    HealthAlert *found = find_alert(health, alert);

    if (found == NULL) {
        return ORR_NOT_FOUND;
    }
    if (found->view.acknowledged) {
        return ORR_EXISTS;
    }
    found->view.acknowledged = true;
    found->is_acknowledged = true;
    return ORR_OK;
}

OrrStatus
orr_health_set_silences(OrrHealth *health, const char *const *silences, size_t count)
{
    if (count > ORR_HEALTH_SILENCES_MAX) {
        return ORR_FULL;
    }
    g_ptr_array_set_size(health->silences, 0);
    for (size_t i = 0; i < count; i++) {
        g_ptr_array_add(health->silences, g_strdup(silences[i]));
    }
    return ORR_OK;
}

OrrStatus
orr_health_restore_alert(OrrHealth *health, const OrrAlert *alert)
{
    HealthAlert restored = {.view = *alert,
                            .began_round = health->round,
                            .told_round = health->round,
                            .restored = true};

    if (alert->id == 0 || alert->ended_ms != 0 ||
        (unsigned)alert->cause.kind >= ORR_ANOMALY_KINDS) {
        return ORR_INVALID;
    }
    if (find_alert(health, alert->id) != NULL) {
        return ORR_EXISTS;
    }
    if (health->alerts->len == ORR_HEALTH_ALERTS_MAX) {
        return ORR_FULL;
    }
    restored.view.cause.node[ORR_HEALTH_NAME_SIZE - 1] = '\0';
    restored.view.cause.text[ORR_HEALTH_TEXT_SIZE - 1] = '\0';
    restored.view.first.node[ORR_HEALTH_NAME_SIZE - 1] = '\0';
    restored.view.first.text[ORR_HEALTH_TEXT_SIZE - 1] = '\0';
    restored.view.impact = (OrrAnomaly){0};
    g_array_append_val(health->alerts, restored);
    health->settings.last_alert = MAX(health->settings.last_alert, alert->id);
    return ORR_OK;
}

OrrStatus
orr_health_restore_anomaly(OrrHealth *health, const OrrAnomaly *anomaly)
{
    OrrAnomaly restored = *anomaly;

    if (find_alert(health, anomaly->alert) == NULL) {
        return ORR_NOT_FOUND;
    }
    if (health->restored->len > ORR_HEALTH_MEMBERS_MAX * ORR_ANOMALY_KINDS) {
        return ORR_FULL;
    }
    restored.node[ORR_HEALTH_NAME_SIZE - 1] = '\0';
    g_array_append_val(health->restored, restored);
    return ORR_OK;
}
