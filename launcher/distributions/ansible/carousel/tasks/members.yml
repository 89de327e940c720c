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
    that: carousel_members | intersect(carousel_servers) | length > 0 or not (carousel_members or carousel_unreachable)
    fail_msg: >-
      No reachable server is a member, but a cluster may exist on {{ (carousel_members + carousel_unreachable) | join(', ') }}.
    quiet: true

- name: Check that the play has a server for a new cluster
  ansible.builtin.assert:
    that: carousel_members | length > 0 or carousel_servers | intersect(ansible_play_hosts) | length > 0
    fail_msg: A witness cannot create the cluster. Run the play on a server too.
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
  register: carousel_started
  when: inventory_hostname in carousel_members

- name: Compare the members with the inventory
  when: inventory_hostname in carousel_members and not (ansible_check_mode and carousel_started.changed)
  block:
    - name: Read this member's entry
      ansible.builtin.command: carousel cluster status --json
      register: carousel_own_status
      changed_when: false
      check_mode: false

    - name: Check that it matches
      ansible.builtin.assert:
        that:
          - carousel_entry.name | lower == carousel_name | lower
          - carousel_entry.id == carousel_nodeid | int
          - carousel_entry.witness == carousel_is_witness
          - carousel_address.split(',') | map('trim') | select | difference(carousel_entry.addresses) | length == 0
        fail_msg: >-
          This member differs from the inventory. It has carousel_name={{ carousel_entry.name }}
          carousel_nodeid={{ carousel_entry.id }} carousel_witness={{ carousel_entry.witness }}
          carousel_address={{ carousel_entry.addresses | join(',') }}.
          Correct the inventory, or remove the node with "carousel cluster remove" and run the play again.
        quiet: true
      vars:
        carousel_own: "{{ carousel_own_status.stdout | from_json }}"
        carousel_entry: "{{ carousel_own.nodes | selectattr('id', 'eq', carousel_own.local_id) | first }}"

- name: Choose the member that makes the changes
  ansible.builtin.set_fact:
    carousel_member: >-
      {{ (carousel_servers | select('in', carousel_members) | list + ([] if ansible_check_mode else [carousel_founder]) + ['']) | first }}

- name: Predict the set-up of a new host
  ansible.builtin.debug:
    msg: This host would be installed, and would join the cluster.
  changed_when: true
  when: ansible_check_mode and inventory_hostname not in carousel_members

# With "serial", a witness can have its turn before any server. The founder then makes it join.
- name: Record how this host joins
  ansible.builtin.set_fact:
    carousel_join:
      name: "{{ carousel_name }}"
      options: "{{ carousel_setup_options + (['--witness'] if carousel_is_witness else []) }}"
    carousel_deferred: >-
      {{ [] if carousel_members else ansible_play_hosts | difference(ansible_play_batch) | map('extract', hostvars)
         | selectattr('carousel_join', 'defined') | map(attribute='inventory_hostname') | list }}

- name: Add the hosts that are no members
  ansible.builtin.include_tasks: join.yml
  loop: "{{ carousel_deferred if inventory_hostname == carousel_member else [inventory_hostname] }}"
  loop_control:
    loop_var: carousel_joiner
  when: not ansible_check_mode and carousel_member | length > 0 and carousel_joiner not in carousel_members
