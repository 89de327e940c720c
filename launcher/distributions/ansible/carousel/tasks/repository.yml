---
# In check mode, get_url does not compare the content. A temporary copy lets the module "copy" do that.
- name: Create a temporary file
  ansible.builtin.tempfile:
  register: carousel_download
  changed_when: false
  check_mode: false

- name: Install the description of the repository
  block:
    - name: Download it
      ansible.builtin.get_url:
        url: "{{ carousel_release_url }}/apt/carousel.sources"
        dest: "{{ carousel_download.path }}"
        mode: "0600"
        force: true
      changed_when: false
      check_mode: false

    - name: Add the apt repository
      ansible.builtin.copy:
        src: "{{ carousel_download.path }}"
        remote_src: true
        dest: /etc/apt/sources.list.d/carousel.sources
        mode: "0644"
  always:
    - name: Delete the temporary file
      ansible.builtin.file:
        path: "{{ carousel_download.path }}"
        state: absent
      changed_when: false
      check_mode: false
      diff: false
