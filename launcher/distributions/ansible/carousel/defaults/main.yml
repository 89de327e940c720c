---
# The address of the release directory. If it is empty, apt must already know the package.
carousel_release_url: ""
carousel_cluster_name: carousel
# All hosts of the cluster, including those that --limit excludes.
carousel_hosts: "{{ groups['carousel'] }}"
# The sections of corosync.conf that describe the services, such as sam and maglev.
# While it is null, the role does not change a cluster that has such sections. An empty string removes them.
carousel_sections: null
# Further keys of the section totem.
carousel_totem: {}
# The template of corosync.conf. It must omit the nodelist.
carousel_template: corosync.conf.j2
# How long the role waits for a healthy cluster.
carousel_health_timeout_seconds: 120
# Whether an upgrade may restart a node that quorum or a service needs, as in a cluster of one node.
carousel_allow_outage: false

# Each host must also have carousel_nodeid, a number from 1 to 65535 that never changes.
carousel_name: "{{ inventory_hostname_short }}"
# One address for each link, separated by commas. If it is empty, the node chooses one.
carousel_address: ""
carousel_witness: false

# For the tasks "satellite": present, latest (which also upgrades) or absent.
carousel_satellite_state: present
# Further sections of a satellite's corosync.conf, such as uidgid and logging.
carousel_satellite_sections: ""
