---
carousel_setup_options: >-
  {{ ['--if-needed', '--json', '--name', carousel_name, '--nodeid', carousel_nodeid | string]
     + (['--address', carousel_address] if carousel_address else []) }}
# A witness can neither found a cluster nor change it.
carousel_servers: >-
  {{ carousel_hosts | difference(carousel_hosts | map('extract', hostvars) | selectattr('carousel_witness', 'defined')
     | selectattr('carousel_witness') | map(attribute='inventory_hostname')) | sort }}
carousel_founder: "{{ (carousel_servers | intersect(ansible_play_hosts) + ['']) | first }}"
