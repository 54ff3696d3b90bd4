port: 7001
anchor: &a x
dir: *a
