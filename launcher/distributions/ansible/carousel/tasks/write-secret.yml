---
# The module "copy" would corrupt binary content.
- name: Write the secret
  ansible.builtin.shell:
    cmd: |
      set -eu -o pipefail
      mkdir -p {{ carousel_secret_path | dirname | quote }}
      cd {{ carousel_secret_path | dirname | quote }}
      name={{ carousel_secret_path | basename | quote }}
      umask 077
      base64 --decode > "./$name.new"
      if cmp -s "./$name.new" "./$name"; then rm "./$name.new"; else mv "./$name.new" "./$name"; echo changed; fi
    stdin: "{{ carousel_secret.content }}"
    executable: /bin/bash
  register: carousel_secret_written
  changed_when: carousel_secret_written.stdout == 'changed'
  no_log: true

- name: Remember that a secret has changed # noqa: no-handler
  ansible.builtin.set_fact:
    carousel_has_new_secret: true
  when: carousel_secret_written.changed
