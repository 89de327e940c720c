---
- name: Check the variables
  ansible.builtin.import_tasks: variables.yml

- name: Set up the repository
  ansible.builtin.import_tasks: repository.yml
  when: carousel_release_url | length > 0

- name: Look for the package
  ansible.builtin.stat:
    path: /usr/bin/carousel
  register: carousel_program

- name: Install and hold the package
  block:
    # In check mode, apt does not know the repository of a new host.
    - name: Install the package, but never upgrade it
      ansible.builtin.apt:
        name: carousel
        update_cache: true
        allow_change_held_packages: true
      when: not carousel_program.stat.exists and not ansible_check_mode
  always:
    - name: Hold the package
      ansible.builtin.import_tasks: hold.yml
      vars:
        carousel_package: carousel

- name: Share the join secret of the satellites
  ansible.builtin.include_tasks: join-secret.yml
  vars:
    carousel_secret_path: "{{ carousel_join_secret_paths | last }}"
  when:
    - carousel_join_secret_paths | length > 0
    - not carousel_is_witness | bool

- name: Set up the members
  ansible.builtin.import_tasks: members.yml

# ansible-core 2.19 rejects an empty delegate_to even in a skipped task, so these tasks must not be imported.
- name: Apply the configuration
  ansible.builtin.include_tasks: apply.yml
  when: carousel_member | length > 0

- name: Check the cluster
  ansible.builtin.include_tasks: "{{ 'parent-health.yml' if carousel_has_satellites | bool else 'health.yml' }}"
  when:
    - not ansible_check_mode
    # With "serial", a service may need a host that has not had its turn.
    - ansible_play_hosts | map('extract', hostvars) | rejectattr('carousel_join', 'defined') | list | length == 0
