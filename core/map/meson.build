core_sources += files('apply.c', 'entry.c', 'map.c')
