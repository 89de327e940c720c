---
galaxy_info:
  role_name: carousel
  namespace: carousel
  author: Carousel
  description: Installs, joins, configures and upgrades the nodes and satellites of a Carousel cluster
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions:
        - all
dependencies: []
