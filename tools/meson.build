# The commands of `orrery` for real clusters and for lists of keys.
tools_include = [include_directories('.'), sim_include]
subdir('protocol')
subdir('remote')
subdir('plan')
subdir('rebalance')
subdir('audit')
subdir('top')
subdir('place')
subdir('balance')
