core_sources += files('pace.c', 'pace_calendar.c', 'pace_hours.c', 'pace_window.c', 'plan.c', 'plan_bound.c', 'plan_goal.c', 'plan_limits.c', 'plan_search.c', 'plan_swap.c', 'words.c')
