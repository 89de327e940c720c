---
- name: Check that the play takes one host at a time
  ansible.builtin.assert:
    that: ansible_play_batch | length == 1
    fail_msg: Set serial to 1 in the play.
    quiet: true

- name: Check the cluster before the upgrade
  ansible.builtin.import_tasks: health.yml

# The package checks the new release, restarts the node, and keeps the previous release if that fails.
- name: Upgrade the package
  ansible.builtin.apt:
    name: carousel
    state: latest # noqa: package-latest
    only_upgrade: true
    update_cache: true
  any_errors_fatal: true

- name: Check the cluster after the upgrade
  ansible.builtin.import_tasks: health.yml
