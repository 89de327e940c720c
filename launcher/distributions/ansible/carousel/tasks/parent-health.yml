---
# The parents must know the satellites before those are installed, so satellites without a parent are expected here.
- name: Check the parents
  vars:
    carousel_is_healthy: >-
      {{ carousel_report.stdout.startswith('{') and (carousel_report.stdout | from_json).problem_details
         | selectattr('severity', 'eq', 'critical') | rejectattr('kind', 'eq', 'satellites_lost') | list | length == 0 }}
  block:
    - name: Wait until the parents have no critical problem
      ansible.builtin.command: carousel cluster status --json
      register: carousel_report
      until: carousel_is_healthy | bool
      retries: "{{ carousel_retries }}"
      delay: 2
      changed_when: false
      failed_when: false

    - name: Show the state of the parents
      ansible.builtin.assert:
        that: carousel_is_healthy | bool
        success_msg: "{{ carousel_summary }}"
        fail_msg: "{{ carousel_summary }}"
      vars:
        carousel_summary: >-
          {{ (carousel_report.stdout | from_json).problems | join(' ') | default('The cluster has no problem.', true)
             if carousel_report.stdout.startswith('{') else carousel_report.stderr }}
      any_errors_fatal: true
