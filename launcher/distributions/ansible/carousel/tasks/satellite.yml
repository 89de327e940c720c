---
- name: Check the wanted state
  ansible.builtin.assert:
    that: carousel_satellite_state in ['present', 'latest', 'absent']
    fail_msg: carousel_satellite_state must be present, latest or absent.
    quiet: true

- name: Look for a member's state
  ansible.builtin.stat:
    path: /etc/corosync/carousel-cluster/state
    get_checksum: false
  register: carousel_state

- name: Check that this host is no member
  ansible.builtin.assert:
    that: not carousel_state.stat.exists
    fail_msg: This host is a member of a ring. Remove it with "carousel cluster remove", and purge the package carousel.
    quiet: true

- name: Remove the satellite
  ansible.builtin.include_tasks: satellite-removal.yml
  when: carousel_satellite_state == 'absent'

- name: Read the satellites' files from a parent
  ansible.builtin.include_tasks: satellite-files.yml
  when: carousel_satellite_state != 'absent'

- name: Install the satellite
  ansible.builtin.include_tasks: satellite-installation.yml
  when: carousel_satellite_state != 'absent'
