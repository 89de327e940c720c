---
# An INI inventory and --extra-vars give strings, and the filter "bool" takes a misspelt one for false.
carousel_true_words: ["true", "yes", "on", "y", "1"]
carousel_false_words: ["false", "no", "off", "n", "0"]
carousel_is_witness: "{{ carousel_witness | string | trim | lower in carousel_true_words }}"
carousel_setup_options: >-
  {{ ['--if-needed', '--json', '--name', carousel_name, '--nodeid', carousel_nodeid | string]
     + (['--address', carousel_address] if carousel_address else []) }}
carousel_witnesses: >-
  {{ carousel_hosts | zip(carousel_hosts | map('extract', hostvars) | map(attribute='carousel_witness', default=false)
     | map('string') | map('trim') | map('lower')) | selectattr('1', 'in', carousel_true_words) | map('first') | list }}
# A witness can neither found a cluster nor change it.
carousel_servers: "{{ carousel_hosts | difference(carousel_witnesses) | sort }}"
carousel_founder: "{{ (carousel_servers | select('in', ansible_play_batch) | list + ['']) | first }}"
carousel_retries: "{{ [carousel_health_timeout_seconds | int // 2, 1] | max }}"
carousel_has_satellites: >-
  {{ lookup('ansible.builtin.template', carousel_template) is search('(?m)^[ \t]*satellites[ \t]*[{.]') }}
carousel_join_secret_paths: >-
  {{ lookup('ansible.builtin.template', carousel_template)
     | regex_findall('(?m)^[ \t]*(?:satellites[.])?secretfile[ \t]*:[ \t]*(.*[^ \t\r\n])') }}
carousel_satellite_secret_paths: >-
  {{ carousel_satellite_file | regex_findall('(?m)^ *(?:extra_)?secretfile: (.+)') }}
