core_sources += files('health.c', 'health_alerts.c', 'health_rules.c')
