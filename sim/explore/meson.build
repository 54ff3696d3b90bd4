# `orrery explore`: all small cases.
sim_sources += files('case_text.c', 'cases.c', 'command_explore.c', 'messages.c')
