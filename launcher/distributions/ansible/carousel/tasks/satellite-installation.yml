---
- name: Set up the repository
  ansible.builtin.import_tasks: repository.yml
  when: carousel_release_url | length > 0

- name: Look for the package
  ansible.builtin.import_tasks: package-state.yml
  vars:
    carousel_package: carousel-satellite

- name: Predict the set-up of a new host
  ansible.builtin.debug:
    msg: This host would be installed as a satellite.
  changed_when: true
  when: ansible_check_mode and not carousel_has_package

# In check mode, apt does not know the repository of a new host.
- name: Set up the satellite
  when: carousel_has_package or not ansible_check_mode
  block:
    - name: Update the package lists
      ansible.builtin.apt:
        update_cache: true
      changed_when: false
      when: carousel_satellite_state == 'latest' or not carousel_has_package

    - name: Install and hold the package
      block:
        # An upgrade checks the new release, restarts the satellite, and keeps the previous release if that fails.
        - name: Install or upgrade the package
          ansible.builtin.apt:
            name: carousel-satellite
            state: "{{ carousel_satellite_state }}"
            allow_change_held_packages: true
      always:
        - name: Hold the package
          ansible.builtin.import_tasks: hold.yml
          vars:
            carousel_package: carousel-satellite

    - name: Write the join secrets
      ansible.builtin.include_tasks: write-secret.yml
      vars:
        carousel_secret: "{{ carousel_satellite_secrets.results[carousel_secret_index] }}"
      loop: "{{ carousel_satellite_secret_paths }}"
      loop_control:
        loop_var: carousel_secret_path
        index_var: carousel_secret_index

    - name: Write corosync.conf
      ansible.builtin.copy:
        content: "{{ carousel_satellite_file }}\n{{ carousel_satellite_sections }}"
        dest: /etc/corosync/corosync.conf
        mode: "0644"
        validate: carousel check %s
      register: carousel_written

    - name: Start the satellite
      ansible.builtin.systemd:
        name: corosync
        enabled: true
        state: started

- name: Apply the files
  when: not ansible_check_mode
  block:
    # A reload keeps the connection, so a new satellite in the file does not interrupt the others.
    - name: Reload the satellite # noqa: no-handler
      ansible.builtin.command: carousel reload
      changed_when: true
      failed_when: false
      when: carousel_written.changed or carousel_has_new_secret | default(false)

    - name: Look for changes that a reload cannot make
      ansible.builtin.command: carousel doctor --json
      register: carousel_doctor
      changed_when: false
      failed_when: false

    - name: Restart the satellite
      ansible.builtin.systemd:
        name: corosync
        state: restarted
      when: >-
        '"file_not_loaded"' in carousel_doctor.stdout
        or (carousel_written.changed and '"restart_needed"' in carousel_doctor.stdout)

    - name: Wait until the satellite has a parent
      ansible.builtin.command: corosync-cmapctl -g runtime.satellite.parent
      register: carousel_own_parent
      until: carousel_own_parent.stdout is search('= [1-9]')
      retries: "{{ carousel_retries }}"
      delay: 2
      changed_when: false
      failed_when: false

    - name: Check that the satellite has a parent
      ansible.builtin.assert:
        that: carousel_own_parent.stdout is search('= [1-9]')
        fail_msg: The satellite has no parent. "carousel satellites" on a parent prints the reason.
        quiet: true
