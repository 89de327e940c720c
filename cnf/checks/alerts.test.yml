# Tests the rules in docs/monitoring/alerts.yml against a cluster with several faults. Run it with check-alerts.
rule_files: [../../docs/monitoring/alerts.yml]
evaluation_interval: 10s
tests:
  - interval: 10s
    input_series:
      - series: 'corosync_quorate{instance="a"}'
        values: "1x5 0x60"
      - series: 'corosync_quorate{instance="b"}'
        values: "1x65"
      - series: 'corosync_quorum_votes{instance="a",kind="present"}'
        values: "3x5 1x60"
      - series: 'corosync_quorum_votes{instance="a",kind="needed"}'
        values: "2x65"
      - series: 'corosync_quorum_votes{instance="b",kind="present"}'
        values: "2x65"
      - series: 'corosync_quorum_votes{instance="b",kind="needed"}'
        values: "2x65"
      - series: 'corosync_quorum_votes{instance="b",kind="expected"}'
        values: "3x65"
      - series: 'corosync_member_joined{instance="b",node="1"}'
        values: "1x5 0x60"
      - series: 'corosync_knet_link_enabled{instance="b",node="1",link="0"}'
        values: "1x65"
      - series: 'corosync_knet_link_connected{instance="b",node="1",link="0"}'
        values: "1x5 0x60"
      - series: 'corosync_totem_state_entered_total{instance="b",state="gather"}'
        values: "0+1x65"
      - series: 'corosync_totem_token_lost_total{instance="b",state="operational"}'
        values: "0+1x65"
      - series: 'carousel_sam_restarts_total{instance="b",application="shop"}'
        values: "0x5 0+1x60"
      - series: 'carousel_maglev_address_dropped_total{instance="b",address="web",reason="no_backend"}'
        values: "0x30 0+5x35"
      - series: 'carousel_fault{instance="b",kind="packet_loss",node="3",link="0"}'
        values: "_x6 4x59"
      - series: 'carousel_fault{instance="b",kind="relayed",node="1",peer="2"}'
        values: "_x6 1x59"
      - series: 'carousel_fault{instance="b",kind="quarantined",node="3"}'
        values: "_x6 1x59"
    alert_rule_test:
      - {eval_time: 70s, alertname: NodeFaulty}
      - eval_time: 2m
        alertname: NodeFaulty
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, kind: packet_loss, node: "3", link: "0"}
            exp_annotations:
              summary: "Node 3, link 0: packet_loss"
              description: "Its paths to 4 peers are affected. Run carousel doctor on b."
      - eval_time: 2m
        alertname: PathFaulty
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, kind: relayed, node: "1", peer: "2"}
            exp_annotations:
              summary: "Nodes 1 and 2: relayed"
              description: "Only this path is affected. Run carousel doctor on b."
      - eval_time: 70s
        alertname: NodeQuarantined
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, kind: quarantined, node: "3"}
            exp_annotations:
              summary: "Node 3 is quarantined because its connection is unreliable"
              description: "Run carousel doctor on b."
      - {eval_time: 40s, alertname: QuorumLost}
      - eval_time: 2m
        alertname: QuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: "a has lost quorum"
              description: "Check the members with carousel quorumtool, and the links with carousel links."
      - eval_time: 6m
        alertname: NoVoteToSpare
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: "b: losing one more vote would lose quorum"
      - eval_time: 3m
        alertname: NodeLeft
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, node: "1"}
            exp_annotations:
              summary: "Node 1 has left the ring of b"
      - eval_time: 3m
        alertname: LinkDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, node: "1", link: "0"}
            exp_annotations:
              summary: "b: node 1 does not respond on link 0"
      - eval_time: 10m
        alertname: RingUnstable
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, state: gather}
            exp_annotations:
              summary: "b: the ring re-formed 60 times in ten minutes"
              description: "The token is timing out. Check for an overloaded node, packet loss, or a low totem.token."
      - {eval_time: 4m, alertname: AddressWithoutBackend}
      - eval_time: 8m
        alertname: AddressWithoutBackend
        exp_alerts:
          - exp_labels: {severity: critical, instance: b, address: web, reason: no_backend}
            exp_annotations:
              summary: "No backend is available for web"
  - interval: 10s
    input_series:
      - series: 'carousel_satellite_parent{instance="a",satellite="1001",name="edge"}'
        values: "0x65"
      - series: 'carousel_satellite_parent{instance="b",satellite="1001",name="edge"}'
        values: "2x17 0x47"
      # Both certificates need renewal from 5 minutes after the start.
      - series: 'carousel_satellite_certificate_warning_seconds{instance="a",satellite="1001",name="edge"}'
        values: "300x65"
      - series: 'carousel_parent_certificate_warning_seconds{instance="a",certificate="ca"}'
        values: "300x65"
    alert_rule_test:
      - {eval_time: 4m, alertname: SatelliteWithoutParent}
      - {eval_time: 4m, alertname: SatelliteCertificateExpiring}
      - {eval_time: 4m, alertname: ParentCertificateExpiring}
      - eval_time: 6m
        alertname: SatelliteWithoutParent
        exp_alerts:
          - exp_labels: {severity: warning, satellite: "1001", name: edge}
            exp_annotations:
              summary: "Satellite 1001 (edge) has no parent"
              description: "Run carousel satellites on a parent to see the reason."
      - eval_time: 6m
        alertname: SatelliteCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, satellite: "1001", name: edge}
            exp_annotations:
              summary: "The certificate of satellite edge needs renewal"
      - eval_time: 6m
        alertname: ParentCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, certificate: ca}
            exp_annotations:
              summary: "a: the certificate ca needs renewal"
  - interval: 10s
    input_series:
      - series: 'carousel_problem{instance="a",level="critical",kind="singleton_down",subject="web"}'
        values: "_x6 1x30"
      - series: 'carousel_problem{instance="b",level="critical",kind="singleton_down",subject="web"}'
        values: "_x6 1x30"
      - series: 'carousel_problem{instance="a",level="warning",kind="restart_needed",node_name="db3"}'
        values: "_x6 1x30"
      - series: 'carousel_problem{instance="a",level="note",kind="standby",subject="db1"}'
        values: "1x36"
      - series: 'carousel_problem{instance="a",level="warning",kind="relayed",node_name="db1"}'
        values: "1x36"
      - series: 'carousel_fault{instance="a",kind="relayed",node="1",peer="2"}'
        values: "1x36"
    alert_rule_test:
      - {eval_time: 80s, alertname: ServiceDown}
      - eval_time: 2m
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: {severity: critical, kind: singleton_down, subject: web}
            exp_annotations:
              summary: "singleton_down: web"
              description: "Run carousel cluster status to see the cause and the remedy."
      - {eval_time: 170s, alertname: ClusterProblem}
      - eval_time: 4m
        alertname: ClusterProblem
        exp_alerts:
          - exp_labels: {severity: warning, kind: restart_needed, node_name: db3}
            exp_annotations:
              summary: "restart_needed on db3"
              description: "Run carousel cluster status to see the cause and the remedy."
  - interval: 1m
    input_series:
      - series: 'corosync_quorate{instance="a"}'
        values: "1x200"
      - series: 'jvm_memory_max_bytes{instance="a",area="heap"}'
        values: "100x200"
      - series: 'jvm_memory_used_bytes{instance="a",area="heap"}'
        values: "90x30 10 90x170"
      - series: 'process_open_fds{instance="other"}'
        values: "99x200"
      - series: 'process_max_fds{instance="other"}'
        values: "100x200"
    alert_rule_test:
      - {eval_time: 90m, alertname: NodeNearItsLimits}
      - eval_time: 110m
        alertname: NodeNearItsLimits
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, area: heap}
            exp_annotations:
              summary: "a is running out of heap or file descriptors"
  - name: planned work leaves no alert
    # The nodes restart in turn from minute 1, and a token is lost once. Node 3 is removed in minute 6, but remains a target.
    interval: 10s
    input_series:
      - series: 'up{job="one",instance="a"}'
        values: "1x5 0x1 1x112"
      - series: 'up{job="one",instance="c"}'
        values: "1x35 0x84"
      - series: 'corosync_quorate{job="one",instance="a"}'
        values: "1x5 stale _ 1x112"
      - series: 'corosync_quorate{job="one",instance="c"}'
        values: "1x35 stale"
      - series: 'corosync_totem_state_entered_total{job="one",instance="a",state="gather"}'
        values: "9x5 stale _ 2x3 3+1x7 10x100"
      - series: 'corosync_totem_token_lost_total{job="one",instance="a",state="operational"}'
        values: "0x5 stale _ 0x5 1x106"
      - series: 'corosync_member_joined{job="one",instance="a",node="3"}'
        values: "1x5 stale _ 1x9 0x1 1x15 0 stale"
      - series: 'corosync_quorum_votes{job="one",instance="a",kind="present"}'
        values: "3x35 2x84"
      - series: 'corosync_quorum_votes{job="one",instance="a",kind="expected"}'
        values: "3x36 2x83"
      - series: 'corosync_quorum_votes{job="one",instance="a",kind="needed"}'
        values: "2x120"
      # A singleton moves.
      - series: 'carousel_problem{job="one",instance="a",level="critical",kind="singleton_down",subject="web"}'
        values: "_x30 1 1 stale"
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m, exp_samples: []}
  - name: early evictions make a ring unstable without a lost token
    interval: 1m
    input_series:
      - series: 'corosync_totem_state_entered_total{instance="a",state="gather"}'
        values: "0+1x10"
      - series: 'corosync_totem_token_lost_total{instance="a",state="operational"}'
        values: "0x10"
      - series: 'carousel_failover_events_total{instance="a",kind="unresponsive"}'
        values: "0 1 1 1 1 1 1 1 1 2 2"
    alert_rule_test:
      - {eval_time: 8m, alertname: RingUnstable}
      - eval_time: 10m
        alertname: RingUnstable
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, state: gather}
            exp_annotations:
              summary: "a: the ring re-formed 10 times in ten minutes"
              description: "The token is timing out. Check for an overloaded node, packet loss, or a low totem.token."
  - name: one of two clusters is gone
    # Node a fails in minute 2. From minute 10, node b responds without metrics. The job "web" has no Carousel nodes.
    interval: 1m
    input_series:
      - series: 'up{job="ha",cluster="one",instance="a"}'
        values: "1 1 0x200"
      - series: 'up{job="ha",cluster="one",instance="b"}'
        values: "1x202"
      - series: 'up{job="ha",cluster="two",instance="c"}'
        values: "1x202"
      - series: 'up{job="web",instance="d"}'
        values: "0x202"
      - series: 'corosync_quorate{job="ha",cluster="one",instance="a"}'
        values: "1 1 stale"
      - series: 'corosync_quorate{job="ha",cluster="one",instance="b"}'
        values: "1x9 stale"
      - series: 'corosync_quorate{job="ha",cluster="two",instance="c"}'
        values: "1x99 stale"
    alert_rule_test:
      - {eval_time: 11m, alertname: ClusterDown}
      - eval_time: 12m
        alertname: ClusterDown
        exp_alerts:
          - &first_cluster_down
            exp_labels: {severity: critical, job: ha, cluster: one}
            exp_annotations: &job_down
              summary: "No node of the job ha delivers metrics"
              description: "Check that the nodes are running, and that Prometheus can scrape them."
      - eval_time: 200m
        alertname: ClusterDown
        exp_alerts:
          - *first_cluster_down
          - {exp_labels: {severity: critical, job: ha, cluster: two}, exp_annotations: *job_down}
  - name: all nodes were gone before Prometheus started
    interval: 1m
    input_series:
      - series: 'up{job="ha",instance="a"}'
        values: "0x5"
    alert_rule_test:
      - {eval_time: 1m, alertname: ClusterDown}
      - eval_time: 2m
        alertname: ClusterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node delivers metrics"
              description: "Check that the nodes are running, and that Prometheus can scrape them."
