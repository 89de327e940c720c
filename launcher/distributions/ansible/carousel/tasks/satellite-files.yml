---
# One host queries the parents for all. With run_once, an unreachable parent would end the play.
- name: Choose the host that queries the parents
  ansible.builtin.set_fact:
    carousel_querying_host: "{{ inventory_hostname }}"
  run_once: true # noqa: run-once[task]

- name: Query the parents
  ansible.builtin.command: carousel satellites config
  delegate_to: "{{ item }}"
  loop: "{{ carousel_servers }}"
  when: inventory_hostname == carousel_querying_host
  ignore_unreachable: true
  register: carousel_queries
  changed_when: false
  failed_when: false
  check_mode: false

- name: Use the first response
  run_once: true # noqa: run-once[task]
  vars:
    carousel_responses: "{{ carousel_queries.results | default([]) | selectattr('rc', 'defined') | list }}"
    carousel_files: "{{ carousel_responses | selectattr('rc', 'eq', 0) | list }}"
  block:
    - name: Check that a parent has responded
      ansible.builtin.assert:
        that: carousel_files | length > 0
        fail_msg: >-
          No reachable host of carousel_hosts is a parent. Add the section satellites to carousel_sections, and run the
          cluster's play first. {{ carousel_responses | map(attribute='stderr', default='') | unique | join(' ') }}
        quiet: true

    - name: Record the file
      ansible.builtin.set_fact:
        carousel_parent: "{{ carousel_files[0].item }}"
        carousel_satellite_file: "{{ carousel_files[0].stdout }}"

    - name: Read the join secrets
      ansible.builtin.slurp:
        src: "{{ item }}"
      delegate_to: "{{ carousel_parent }}"
      loop: "{{ carousel_satellite_secret_paths }}"
      register: carousel_satellite_secrets
      no_log: true
