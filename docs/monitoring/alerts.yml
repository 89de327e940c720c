# Prometheus alerting rules for Carousel. Load them with "rule_files: [alerts.yml]" in prometheus.yml.
# The durations and thresholds assume that all nodes are at one site.
# Targets belong to one cluster if they differ only in "instance", so give each cluster a job or a label of its own.
groups:
  - name: cluster
    rules:
      - alert: ClusterDown
        # While one node responds, it reports the others, and a target that remains for a removed node is harmless.
        # The first part finds a cluster that has had metrics within a week. The second needs no history.
        expr: >-
          (group without (instance) (up and last_over_time(corosync_quorate[1w]))
          unless group without (instance) (corosync_quorate))
          or on () absent(corosync_quorate)
        for: 90s
        labels: {severity: critical}
        annotations:
          summary: "No node{{ with $labels.job }} of the job {{ . }}{{ end }} delivers metrics"
          description: "Check that the nodes are running, and that Prometheus can scrape them."
      - alert: QuorumLost
        expr: corosync_quorate == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost quorum"
          description: "Check the members with carousel quorumtool, and the links with carousel links."
      - alert: NoVoteToSpare
        # A complete cluster of one or two nodes never has a vote to spare.
        expr: >-
          corosync_quorum_votes{kind="present"} - ignoring(kind) corosync_quorum_votes{kind="needed"} == 0
          unless ignoring(kind)
          corosync_quorum_votes{kind="present"} >= ignoring(kind) corosync_quorum_votes{kind="expected"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: losing one more vote would lose quorum"
      - alert: NodeLeft
        expr: corosync_member_joined == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} has left the ring of {{ $labels.instance }}"
      - alert: LinkDown
        expr: corosync_knet_link_enabled == 1 and corosync_knet_link_connected == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: node {{ $labels.node }} does not respond on link {{ $labels.link }}"
      - alert: RingUnstable
        # Clean stops and starts also form rings, so the node must have seen two failures: lost tokens, or the early
        # evictions of fast failover. The limit is 1.5, because "increase" extrapolates.
        expr: >-
          increase(corosync_totem_state_entered_total{state="gather"}[10m]) > 5
          and ignoring(state) (
          sum without (state) (increase(corosync_totem_token_lost_total{state!="gather"}[10m])) > 1.5
          or sum without (kind) (increase(carousel_failover_events_total{kind=~"unresponsive|isolated"}[10m])) > 1.5)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the ring re-formed {{ $value | humanize }} times in ten minutes"
          description: "The token is timing out. Check for an overloaded node, packet loss, or a low totem.token."
      - alert: MessagesLost
        expr: rate(corosync_totem_retransmissions_total[5m]) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} retransmits {{ $value | humanize }} messages per second"
      - alert: FirewallOrNetworkCard
        expr: corosync_totem_firewall_or_nic_failure == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot form a ring; check its firewall and network interface"
      - alert: NodeFaulty
        expr: carousel_fault{peer="",kind!~"quarantined|missing"} > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }}{{ with $labels.link }}, link {{ . }}{{ end }}: {{ $labels.kind }}"
          description: "{{ if gt $value 1.0 }}Its paths to {{ $value }} peers are affected. {{ end }}Run carousel doctor on {{ $labels.instance }}."
      - alert: PathFaulty
        expr: carousel_fault{peer!=""} > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Nodes {{ $labels.node }} and {{ $labels.peer }}{{ with $labels.link }}, link {{ . }}{{ end }}: {{ $labels.kind }}"
          description: "Only this path is affected. Run carousel doctor on {{ $labels.instance }}."
      - alert: NodeQuarantined
        expr: carousel_fault{kind="quarantined"} > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is quarantined because its connection is unreliable"
          description: "Run carousel doctor on {{ $labels.instance }}."
      - alert: NodeNearItsLimits
        # The lowest use of the heap approximates what remains after a collection. A full heap ends the node.
        expr: >-
          (min_over_time(jvm_memory_used_bytes{area="heap"}[1h]) / jvm_memory_max_bytes > 0.7
          or process_open_fds / process_max_fds > 0.8) and on (instance) corosync_quorate
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of heap or file descriptors"
  - name: problems
    rules:
      # Every node reports the problems of the whole cluster, so these rules merge the instances. They omit the
      # problems that have a rule of their own.
      - alert: ServiceDown
        expr: max without (instance, level) (carousel_problem{level="critical",kind!="no_quorum"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }}{{ with $labels.subject }}: {{ . }}{{ end }}{{ with $labels.node_name }} on {{ . }}{{ end }}"
          description: "Run carousel cluster status to see the cause and the remedy."
      - alert: ClusterProblem
        expr: >
          max without (instance, level) (carousel_problem{level="warning",kind!="backend_down"}
          unless on (instance, kind) carousel_fault{kind!="missing"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }}{{ with $labels.subject }}: {{ . }}{{ end }}{{ with $labels.node_name }} on {{ . }}{{ end }}"
          description: "Run carousel cluster status to see the cause and the remedy."
  - name: applications
    rules:
      - alert: ApplicationFailing
        expr: increase(carousel_sam_restarts_total[10m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.application }} restarted {{ $value | humanize }} times in ten minutes"
  - name: satellites
    rules:
      # Every parent reports all satellites, so the first two rules merge the instances.
      - alert: SatelliteWithoutParent
        expr: max without (instance) (carousel_satellite_parent) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Satellite {{ $labels.satellite }} ({{ $labels.name }}) has no parent"
          description: "Run carousel satellites on a parent to see the reason."
      - alert: SatelliteCertificateExpiring
        expr: max without (instance) (carousel_satellite_certificate_warning_seconds) < time()
        labels: {severity: warning}
        annotations:
          summary: "The certificate of satellite {{ $labels.name }} needs renewal"
      - alert: ParentCertificateExpiring
        expr: carousel_parent_certificate_warning_seconds < time()
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the certificate {{ $labels.certificate }} needs renewal"
  - name: load-balancing
    rules:
      - alert: BackendDown
        expr: carousel_maglev_backend_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Backend {{ $labels.backend }} of pool {{ $labels.pool }} receives no new flows"
      - alert: AddressWithoutBackend
        expr: rate(carousel_maglev_address_dropped_total{reason="no_backend"}[1m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "No backend is available for {{ $labels.address }}"
