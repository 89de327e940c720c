---
# Release 0.8.0 has no option --prove, and never asks for a move.
- name: Wait until this node may stop, or lacks only a proven spare
  ansible.builtin.command: carousel cluster ok-to-stop --json
  register: carousel_stop
  until: carousel_stop.rc == 0 or ((carousel_stop.stdout or '{}') | from_json).proving_moves | default([]) | length > 0
  retries: "{{ carousel_retries }}"
  delay: 2
  changed_when: false
  failed_when: false
  check_mode: false

- name: Prove a spare
  when: ((carousel_stop.stdout or '{}') | from_json).proving_moves | default([]) | length > 0
  block:
    # A move interrupts its service, so it is not repeated.
    - name: Move the singletons to their spares
      ansible.builtin.command: carousel cluster ok-to-stop --prove
      register: carousel_proof
      changed_when: true
      failed_when: false

    - name: Check that the moves have proven the spares
      ansible.builtin.assert:
        that: carousel_proof is skipped or carousel_proof.rc == 0
        fail_msg: >-
          {{ carousel_proof.stderr | default('') }} {{ carousel_proof.stdout | default('') }}
          To upgrade it anyway, set carousel_allow_outage.
        quiet: true
      any_errors_fatal: true

- name: Check that this node may stop
  vars:
    carousel_answer: "{{ (carousel_stop.stdout or '{}') | from_json }}"
  ansible.builtin.assert:
    that: carousel_stop.rc == 0 or carousel_answer.proving_moves | default([]) | length > 0
    fail_msg: >-
      {{ carousel_answer.message | default(carousel_stop.stdout or carousel_stop.stderr) }}
      To upgrade it anyway, set carousel_allow_outage.
    quiet: true
  any_errors_fatal: true
