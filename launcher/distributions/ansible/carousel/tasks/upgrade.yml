---
- name: Check that the play takes one host at a time
  ansible.builtin.assert:
    that: ansible_play_batch | length == 1
    fail_msg: Set serial to 1 in the play.
    quiet: true

- name: Check the variables
  ansible.builtin.import_tasks: variables.yml

- name: Update the package lists
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
  any_errors_fatal: true

# Without only_upgrade, this also finds a package that a failed upgrade has left unconfigured.
- name: Look for an upgrade
  ansible.builtin.apt:
    name: carousel
    state: latest # noqa: package-latest
    allow_change_held_packages: true
  check_mode: true
  diff: false
  register: carousel_upgrade

- name: Check the cluster before the upgrade
  ansible.builtin.import_tasks: health.yml

- name: Check the impact of the restart # noqa: no-handler
  ansible.builtin.import_tasks: ok-to-stop.yml
  when: carousel_upgrade.changed and carousel_allow_outage | string | trim | lower in carousel_false_words

# The batch has one host, so its failure ends the play.
- name: Upgrade and hold the package
  block:
    # The package checks the new release, restarts the node, and keeps the previous release if that fails.
    - name: Upgrade the package
      ansible.builtin.apt:
        name: carousel
        state: latest # noqa: package-latest
        allow_change_held_packages: true
  always:
    - name: Hold the package
      ansible.builtin.import_tasks: hold.yml
      vars:
        carousel_package: carousel

- name: Check the cluster after the upgrade
  ansible.builtin.import_tasks: health.yml
