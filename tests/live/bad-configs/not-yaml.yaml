port: 7001
  dir: x
 bind: [1
