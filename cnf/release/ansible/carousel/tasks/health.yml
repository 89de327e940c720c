---
# An upgrade cures a node that needs a restart, for example after an update of Java.
- name: Wait until this node finds no fault in the cluster
  ansible.builtin.command: carousel cluster status --json
  register: carousel_health
  until: >-
    carousel_health.rc == 0
    and (carousel_health.stdout | from_json).quorate
    and not (carousel_health.stdout | from_json).nodes | rejectattr('in_ring') | list
    and not (carousel_health.stdout | from_json).problem_details | rejectattr('severity', 'eq', 'note')
    | rejectattr('kind', 'eq', 'restart_needed') | list
  retries: "{{ carousel_health_timeout_seconds | int // 2 }}"
  delay: 2
  changed_when: false
  check_mode: false
  any_errors_fatal: true
