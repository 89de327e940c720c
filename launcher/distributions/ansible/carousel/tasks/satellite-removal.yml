---
- name: Read the satellite's file
  ansible.builtin.command: cat /etc/corosync/corosync.conf
  register: carousel_installed_file
  changed_when: false
  failed_when: false
  check_mode: false
  no_log: true

# ansible-core 2.14 ignores allow_change_held_packages in a removal.
- name: Release the hold
  ansible.builtin.import_tasks: hold.yml
  vars:
    carousel_package: carousel-satellite
    carousel_selection: install

# The package stops and disables the service.
- name: Purge the package
  ansible.builtin.apt:
    name: carousel-satellite
    state: absent
    purge: true

- name: Delete the files that the role has written
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ carousel_satellite_secret_paths + ['/etc/corosync/corosync.conf'] }}"
  vars:
    carousel_satellite_file: "{{ carousel_installed_file.stdout }}"
  when: carousel_installed_file.stdout.startswith('# The corosync.conf of all satellites')
