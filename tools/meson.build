# The commands of `orrery` for real clusters and for lists of keys.
subdir('balance')
subdir('remote')
subdir('top')
subdir('plan')
subdir('rebalance')
subdir('audit')
