---
- name: Add the apt repository
  ansible.builtin.get_url:
    url: "{{ carousel_release_url }}/apt/carousel.sources"
    dest: /etc/apt/sources.list.d/carousel.sources
    mode: "0644"
    force: true
  when: carousel_release_url | length > 0
  register: carousel_repository

- name: Look for the package
  ansible.builtin.stat:
    path: /usr/bin/carousel
  register: carousel_program

# In check mode, apt does not know the repository of a new host.
- name: Install the package, but never upgrade it
  ansible.builtin.apt:
    name: carousel
    update_cache: true
  when: not carousel_program.stat.exists and not ansible_check_mode

- name: Set up the members
  ansible.builtin.import_tasks: members.yml

- name: Apply the configuration
  ansible.builtin.command:
    argv: "{{ ['carousel', 'cluster', 'apply', '-', '--json'] + (['--dry-run'] if ansible_check_mode else []) }}"
    stdin: "{{ lookup('ansible.builtin.template', carousel_template) }}"
  delegate_to: "{{ carousel_member }}"
  run_once: true # noqa: run-once[task]
  check_mode: false
  register: carousel_applied
  changed_when: carousel_applied.rc == 0 and (carousel_applied.stdout | from_json).result != 'unchanged'
  when: carousel_member | length > 0

- name: Check the cluster
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
