---
# The hold keeps "apt upgrade" from restarting all nodes at the same time. Each installation or upgrade ends it.
- name: Read the state of the package
  ansible.builtin.command:
    argv: [dpkg-query, --show, "--showformat=${db:Status-Status}", "{{ carousel_held_package }}"]
  register: carousel_package_status
  changed_when: false
  failed_when: carousel_package_status.rc > 1
  check_mode: false

- name: Set or release the hold of the package
  ansible.builtin.dpkg_selections:
    name: "{{ carousel_held_package }}"
    selection: "{{ carousel_selection | default('hold') }}"
  when: carousel_package_status.stdout not in ['', 'not-installed', 'config-files']
