core_sources += files('app.c', 'blob.c', 'context.c', 'effects.c', 'like.c', 'pool.c', 'rng.c', 'settings.c', 'sha256.c', 'trace.c', 'types.c', 'xxh3.c', 'xxh3_avx2.c')
