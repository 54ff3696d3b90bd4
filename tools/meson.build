# The commands of `orrery` for real clusters and for lists of keys.
tools_include = include_directories('.')
# The larger libraries take these options, which shorten the build.
large_tool = {'c_pch': precompiled.length() > 0 ? ['../' + precompiled[0]] : [],
              'c_args': get_option('optimization') == '3' ? ['-O2'] : []}
subdir('protocol')
subdir('remote')
subdir('plan')
subdir('import')
subdir('rebalance')
subdir('audit')
subdir('health')
subdir('warm')
subdir('top')
subdir('place')
subdir('balance')
