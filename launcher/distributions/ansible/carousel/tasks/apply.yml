---
- name: Change the cluster through one member
  run_once: true # noqa: run-once[task]
  block:
    - name: Look for services that an undefined variable would remove
      ansible.builtin.command:
        argv: [grep, -Po, '^\s*\K(sam|maglev|satellites|resources|nozzle)(?=\s*[{.])', /etc/corosync/corosync.conf]
      delegate_to: "{{ carousel_member }}"
      register: carousel_services
      changed_when: false
      failed_when: carousel_services.rc > 1
      check_mode: false

    - name: Check that the services are defined
      ansible.builtin.assert:
        that: >-
          carousel_sections is not none or carousel_services.stdout_lines | difference(
          lookup('ansible.builtin.template', carousel_template) | regex_findall('(?m)^ *([a-z]+) *[{.]')) | length == 0
        fail_msg: The cluster has services, but carousel_sections is undefined. To remove them, set it to an empty string.
        quiet: true

    # The file may get passwords. A change reaches all members, and a host that joins later inherits the mode.
    - name: Hide corosync.conf from other users
      ansible.builtin.file:
        path: /etc/corosync/corosync.conf
        mode: o=
      delegate_to: "{{ item }}"
      loop: "{{ carousel_members | union([] if ansible_check_mode else ansible_play_batch + carousel_deferred) | sort }}"

    # Ansible would log the file. The command's own output hides the secrets.
    - name: Apply the configuration
      ansible.builtin.command:
        argv: "{{ ['carousel', 'cluster', 'apply', '-', '--json'] + (['--dry-run'] if ansible_check_mode else []) }}"
        stdin: "{{ lookup('ansible.builtin.template', carousel_template) }}"
      delegate_to: "{{ carousel_member }}"
      check_mode: false
      register: carousel_applied
      changed_when: carousel_applied.rc == 0 and (carousel_applied.stdout | from_json).result != 'unchanged'
      failed_when: false
      no_log: true

    - name: Check the result
      ansible.builtin.assert:
        that: carousel_applied.rc == 0
        fail_msg: "{{ carousel_applied.stderr }}"
        quiet: true

    - name: Show the change # noqa: no-handler
      ansible.builtin.debug:
        msg: "{{ (carousel_applied.stdout | from_json).messages }}"
      when: carousel_applied.changed and (ansible_check_mode or ansible_diff_mode)
