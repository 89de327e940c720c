---
- name: Read the nodelist
  ansible.builtin.command: carousel cluster status --json
  delegate_to: "{{ carousel_member }}"
  register: carousel_status
  changed_when: false

- name: Create a join token
  ansible.builtin.command: carousel cluster token --json
  delegate_to: "{{ carousel_member }}"
  register: carousel_token
  changed_when: true
  no_log: true

# A reinstalled host takes its own place, which the cluster rejects while the old machine is running.
- name: Join the cluster
  ansible.builtin.command:
    argv: >-
      {{ ['carousel', 'cluster', 'join', carousel_invitation.address, '-'] + hostvars[carousel_joiner].carousel_join.options
         + (['--replace'] if hostvars[carousel_joiner].carousel_join.name in carousel_listed else []) }}
    stdin: "{{ carousel_invitation.token }}"
  delegate_to: "{{ carousel_joiner }}"
  vars:
    carousel_invitation: "{{ carousel_token.stdout | from_json }}"
    carousel_listed: "{{ (carousel_status.stdout | from_json).nodes | map(attribute='name') }}"
  register: carousel_joined
  changed_when: true
  failed_when: false
  no_log: true

# The task above hides its output, because Ansible would log the token with it.
- name: Check the join
  ansible.builtin.assert:
    that: carousel_joined.rc == 0
    fail_msg: "{{ carousel_joined.stderr }}"
    quiet: true
