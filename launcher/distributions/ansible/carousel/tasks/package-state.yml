---
# A file would be no proof, because minimal images exclude /usr/share/doc, and both packages have the same programs.
- name: Read the state of the package
  ansible.builtin.command:
    argv: [dpkg-query, --show, "--showformat=${db:Status-Status}", "{{ carousel_package }}"]
  register: carousel_package_status
  changed_when: false
  failed_when: carousel_package_status.rc > 1
  check_mode: false

- name: Record whether the host has the package
  ansible.builtin.set_fact:
    carousel_has_package: "{{ carousel_package_status.stdout not in ['', 'not-installed', 'config-files'] }}"
