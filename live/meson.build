# The socket host: orreryd. Only loop*.c know libuv.
codec_sources = files('codecs.c')
codec_args = []
foreach name, library : {'lz4': lz4_dep, 'zstd': zstd_dep}
  if library.found()
    codec_sources += files('codec_' + name + '.c')
    codec_args += '-DLIVE_HAS_' + name.to_upper()
  endif
endforeach
codecs_lib = static_library('codecs', codec_sources, c_args: codec_args,
  dependencies: [orrery_dep, glib_dep, lz4_dep, zstd_dep])
live_lib = static_library('live',
  'calls.c',
  'clients.c',
  'conf.c',
  'conf_advice.c',
  'conf_command.c',
  'conf_file.c',
  'conf_row.c',
  'conf_translate.c',
  'desk.c',
  'driver.c',
  'files.c',
  'files_load.c',
  'host.c',
  'http.c',
  'link.c',
  'link_filter.c',
  'log.c',
  'loop.c',
  'loop_datagram.c',
  uring_dep.found() ? 'loop_ring.c' : 'loop_ring_none.c',
  'loop_secure.c',
  'loop_stream.c',
  'metrics.c',
  'metrics_lww.c',
  'metrics_moves.c',
  'metrics_own.c',
  'metrics_redis.c',
  'metrics_statistics.c',
  'notify.c',
  'options.c',
  'options_key.c',
  'options_manual.c',
  'options_redis.c',
  'options_unused.c',
  'options_value.c',
  'pages.c',
  'plant.c',
  'probe.c',
  'process.c',
  'restored.c',
  'seeds.c',
  'tls.c',
  'waits.c',
  dependencies: [orrery_dep, config_dep, glib_dep, uv_dep, uring_dep, ssl_dep],
  c_pch: precompiled, link_with: codecs_lib)
live_dep = declare_dependency(include_directories: include_directories('.'), link_with: live_lib,
  dependencies: [orrery_dep, config_dep, glib_dep, uv_dep, uring_dep, ssl_dep])
live_main = files('main.c')
subdir('app')
