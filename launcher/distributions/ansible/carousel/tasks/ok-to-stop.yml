---
- name: Wait until this node may stop
  ansible.builtin.command: carousel cluster ok-to-stop
  register: carousel_stop
  until: carousel_stop.rc == 0
  retries: "{{ carousel_retries }}"
  delay: 2
  changed_when: false
  failed_when: false
  check_mode: false

- name: Check that this node may stop
  ansible.builtin.assert:
    that: carousel_stop.rc == 0
    fail_msg: "{{ carousel_stop.stdout or carousel_stop.stderr }} To upgrade it anyway, set carousel_allow_outage."
    quiet: true
  any_errors_fatal: true
