---
# With run_once, an unreachable host would end the play despite ignore_unreachable.
- name: Look for members among all hosts
  ansible.builtin.stat:
    path: /etc/corosync/carousel-cluster/state
    get_checksum: false
  delegate_to: "{{ item }}"
  loop: "{{ carousel_hosts }}"
  ignore_unreachable: true
  register: carousel_states

- name: List the members
  ansible.builtin.set_fact:
    carousel_members: >-
      {{ carousel_states.results | selectattr('stat', 'defined') | selectattr('stat.exists') | map(attribute='item') | list }}
    carousel_unreachable: "{{ carousel_states.results | rejectattr('stat', 'defined') | map(attribute='item') | list }}"

# A reinstalled host must not found a second cluster while the first one is out of reach.
- name: Check that all hosts are known to be empty, or that a server is a member
  ansible.builtin.assert:
    that: carousel_members | intersect(carousel_servers) or not (carousel_members or carousel_unreachable)
    fail_msg: >-
      No reachable server is a member, but a cluster may exist on {{ (carousel_members + carousel_unreachable) | join(', ') }}.
    quiet: true

- name: Create the cluster on the first server
  ansible.builtin.command:
    argv: >-
      {{ ['carousel', 'cluster', 'init', '--cluster-name', carousel_cluster_name, '--tokens', '0'] + carousel_setup_options }}
  when: not carousel_members and inventory_hostname == carousel_founder
  changed_when: true
  any_errors_fatal: true

- name: Start the members
  ansible.builtin.systemd:
    name: corosync
    enabled: true
    state: started
  when: inventory_hostname in carousel_members

- name: Choose the member that makes the changes
  ansible.builtin.set_fact:
    carousel_member: >-
      {{ (carousel_servers | intersect(carousel_members) + ([] if ansible_check_mode else [carousel_founder]) + ['']) | first }}

- name: Predict the set-up of a new host
  ansible.builtin.debug:
    msg: This host would be installed, and would join the cluster.
  changed_when: true
  when: ansible_check_mode and inventory_hostname not in carousel_members

- name: Add a host that is no member
  when: not ansible_check_mode and inventory_hostname not in carousel_members + [carousel_member]
  block:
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
          {{ ['carousel', 'cluster', 'join', carousel_invitation.address, '-'] + carousel_setup_options
             + (['--witness'] if carousel_witness else [])
             + (['--replace'] if carousel_name in carousel_listed else []) }}
        stdin: "{{ carousel_invitation.token }}"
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
