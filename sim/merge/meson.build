# One result from the parts of a sweep or hunt.
sim_sources += files('command_merge.c')
