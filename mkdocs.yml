# The manual as a web site. Build it with "./carousel docs".
site_name: Carousel
site_dir: target/manual
# Links name their files, so that the site also works without a web server.
use_directory_urls: false

theme:
  name: material
  custom_dir: cnf/manual/theme
  font: false # The theme would load its fonts from the network.
  features:
    - navigation.indexes
    - search.highlight
extra_css:
  - manual.css
extra:
  generator: false

plugins:
  - search:
      # Also split at dots, so that "token" finds "totem.token". search.js splits the query.
      separator: '[\s\-.,:()"/=]+'

hooks:
  - cnf/manual/changelog.py
  - cnf/manual/links.py
  - cnf/manual/search.py
  - cnf/manual/tables.py

markdown_extensions:
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Overview: README.md
  - Tutorials:
      - tutorials/README.md
      - tutorials/getting-started.md
      - tutorials/database.md
      - tutorials/keepalived.md
      - tutorials/manual-setup.md
      - tutorials/satellites.md
      - tutorials/first-application.md
      - tutorials/own-transport.md
  - Operating a cluster:
      - operating/README.md
      - operating/concepts.md
      - operating/install.md
      - operating/service.md
      - operating/cluster.md
      - operating/migration.md
      - operating/nodes.md
      - operating/configuration.md
      - operating/automation.md
      - operating/guarantees.md
      - operating/acceptance.md
      - operating/quorum.md
      - operating/failure-detection.md
      - operating/networks.md
      - operating/encryption.md
      - operating/security.md
      - operating/monitoring.md
      - operating/maintenance.md
      - operating/backup.md
      - operating/upgrading.md
      - operating/hosts.md
      - operating/troubleshooting.md
  - Features:
      - features/README.md
      - features/supervision.md
      - features/singletons.md
      - features/shared-disks.md
      - features/floating-addresses.md
      - features/load-balancer.md
      - features/watchdog.md
      - features/c-clients.md
      - features/console.md
      - features/notifications.md
      - features/satellites.md
      - features/bundles.md
  - Java applications:
      - java/README.md
      - java/embedding.md
      - java/locks-and-maps.md
      - java/process-groups.md
      - java/testing.md
      - java/spring-boot.md
      - java/kubernetes.md
      - java/operating-locks.md
      - java/providers.md
      - java/karaf.md
  - Reference:
      - reference/README.md
      - reference/commands.md
      - reference/configuration-keys.md
      - reference/settings-files.md
      - reference/limits.md
      - reference/metrics.md
      - reference/messages.md
      - reference/access.md
      - reference/cmap.md
      - reference/corosync-differences.md
      - reference/tested-versions.md
      - reference/performance.md
  - Internals:
      - internals/README.md
      - internals/architecture.md
      - internals/specifications.md
      - internals/dependencies.md
  - CHANGELOG.md
