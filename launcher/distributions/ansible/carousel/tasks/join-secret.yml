---
- name: Look for the join secret
  ansible.builtin.stat:
    path: "{{ carousel_secret_path }}"
    get_checksum: false
  register: carousel_own_secret

- name: Give this host the join secret
  when: not carousel_own_secret.stat.exists and not ansible_check_mode
  vars:
    carousel_reached: "{{ carousel_copies.results | selectattr('stat', 'defined') | list }}"
    carousel_holders: "{{ carousel_reached | selectattr('stat.exists') | map(attribute='item') | list }}"
  block:
    - name: Look for it on all servers
      ansible.builtin.stat:
        path: "{{ carousel_secret_path }}"
        get_checksum: false
      delegate_to: "{{ item }}"
      loop: "{{ carousel_servers }}"
      ignore_unreachable: true
      register: carousel_copies

    - name: Check that no second secret is created
      ansible.builtin.assert:
        that: carousel_holders | length > 0 or carousel_reached | length == carousel_servers | length
        fail_msg: No reachable server has {{ carousel_secret_path }}, but an unreachable one may have it.
        quiet: true

    - name: Create it on one host
      ansible.builtin.shell:
        cmd: |
          set -e
          mkdir -p {{ carousel_secret_path | dirname | quote }}
          corosync-keygen -k {{ carousel_secret_path | quote }}
        creates: "{{ carousel_secret_path }}"
      when: carousel_holders | length == 0 and inventory_hostname == carousel_founder

    - name: Read it
      ansible.builtin.slurp:
        src: "{{ carousel_secret_path }}"
      delegate_to: "{{ (carousel_holders + [carousel_founder]) | first }}"
      register: carousel_join_secret
      no_log: true

    - name: Write it
      ansible.builtin.include_tasks: write-secret.yml
      vars:
        carousel_secret: "{{ carousel_join_secret }}"
