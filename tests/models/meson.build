# Spin models of protocols; longer leases in `./dev sweep`
foreach name : ['founding', 'handover', 'lease_length', 'leases']
  test('model_' + name, find_program('check.sh'), args: files(name + '.pml'), suite: ['models', 'slow'],
    timeout: 300)
endforeach
