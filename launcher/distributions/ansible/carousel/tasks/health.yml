---
# A warning can be intended, as for a disabled singleton or a cluster that is still growing.
- name: Wait until the cluster has no critical problem
  ansible.builtin.command: carousel cluster status --check
  register: carousel_health
  until: carousel_health.stdout is match('CAROUSEL (OK|WARNING)')
  retries: "{{ carousel_retries }}"
  delay: 2
  changed_when: false
  failed_when: false
  check_mode: false

- name: Show the state of the cluster
  ansible.builtin.assert:
    that: carousel_health.stdout is match('CAROUSEL (OK|WARNING)')
    success_msg: "{{ carousel_health.stdout }}"
    fail_msg: "{{ carousel_health.stdout or carousel_health.stderr }}"
  any_errors_fatal: true
