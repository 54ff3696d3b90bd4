# Slots and keys on their way from shard to shard.
subdir('keys')
subdir('outside')
subdir('ranges')
