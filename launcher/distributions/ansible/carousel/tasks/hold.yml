---
- name: Look for the package
  ansible.builtin.import_tasks: package-state.yml

# The hold keeps "apt upgrade" from restarting all nodes at the same time. Each installation or upgrade ends it.
- name: Set or release the hold of the package
  ansible.builtin.dpkg_selections:
    name: "{{ carousel_package }}"
    selection: "{{ carousel_selection | default('hold') }}"
  when: carousel_has_package
