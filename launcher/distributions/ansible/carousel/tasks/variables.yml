---
- name: Check the boolean variables
  ansible.builtin.assert:
    that: lookup('ansible.builtin.vars', item) | string | trim | lower in carousel_true_words + carousel_false_words
    fail_msg: "{{ item }} must be true or false."
    quiet: true
  loop: [carousel_witness, carousel_allow_outage]
  any_errors_fatal: true
