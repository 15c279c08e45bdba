# Prometheus rules. Scrape all replicas of each group as one job whose name begins with "kingcobra".
# Rules about the whole group take the median or count a quorum, so that one faulty replica does not raise them.
groups:
  - name: kingcobra
    rules:
      - alert: KingCobraReplicaDown
        expr: up{job=~"kingcobra.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Read its log, and start it again."
      - alert: KingCobraReplicaNotReady
        expr: kingcobra_health{state="ready"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Replica {{ $labels.replica }} is not ready. /readyz gives the reason."
      - alert: KingCobraNoFaultTolerated
        expr: quantile by (job) (0.5, kingcobra_faults_tolerated) < 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "One more fault may stop the group. Suspend maintenance, and run kingcobra status."
      # It fires unless a quorum of the voters is known to be ready. A replica that starts does not know the quorum yet.
      # A party that scrapes fewer replicas than a quorum relies on their own view.
      - alert: KingCobraNoQuorum
        expr: >-
          group by (job) (up{job=~"kingcobra.*"}) unless
          sum by (job) (kingcobra_health{state=~"ready|clock_ahead"} unless ignoring (state) kingcobra_is_voter == 0)
          >= (quantile by (job) (0.5, kingcobra_quorum > 0) or group by (job) (up{job=~"kingcobra.*"}))
          unless (group by (job) (kingcobra_health{state=~"ready|clock_ahead"} == 1) and group by (job) (kingcobra_party_keys)
          and count by (job) (present_over_time(kingcobra_quorum[1d])) < min by (job) (kingcobra_quorum))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Fewer voters than a quorum are ready. Run kingcobra status, and bring replicas or links back."
      # The second part finds one of several groups, for a day after it has gone.
      - alert: KingCobraNotScraped
        expr: >-
          absent(up{job=~"kingcobra.*"}) or
          (group by (job) (present_over_time(up{job=~"kingcobra.*"}[1d])) unless group by (job) (up))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target for a group, so no other rule can fire. Check the service discovery."
      - alert: KingCobraStalled
        expr: quantile by (job) (0.5, kingcobra_pending_envelopes) > 0 and quantile by (job) (0.5, rate(kingcobra_batches_total[1m])) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Requests are pending, and nothing executes. Run kingcobra status."
      # The increase of a counter would miss the failures before its first scrape. Refused and invalid requests raise nothing.
      - alert: KingCobraHandlerFails
        expr: min by (job, service, request) (kingcobra_request_failure_age_seconds < 300)
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.service }} throws in {{ $labels.request }}. A replica's log has the stack trace. Fix the handler."
      - alert: KingCobraProofAgainstReplica
        expr: count by (job, peer) (kingcobra_misbehaviour_total{kind="proof"} > 0)
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas report proof against replica {{ $labels.peer }}. Run kingcobra convictions."
      - alert: KingCobraNewConviction
        expr: quantile by (job) (0.5, delta(kingcobra_convictions[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "The group has convicted a replica. Run kingcobra convictions, and examine that machine."
      - alert: KingCobraConvictedVoter
        expr: quantile by (job) (0.5, kingcobra_convicted_voters) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A convicted replica still votes, because no standby has taken over. kingcobra convictions says what to do."
      - alert: KingCobraReplacementsPaused
        expr: quantile by (job) (0.5, kingcobra_replacements_left) < 1 and quantile by (job) (0.5, kingcobra_standbys) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Standbys replace no further replica. Find the cause of the convictions, then run kingcobra govern resume."
      - alert: KingCobraSuspiciousPeer
        expr: sum by (job, peer) (increase(kingcobra_misbehaviour_total{kind!="proof"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Peers distrust replica {{ $labels.peer }}, without proof. Check its version and its disk."
      - alert: KingCobraDiverged
        expr: increase(kingcobra_divergences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Replica {{ $labels.replica }} has diverged. Check its settings, and that the services are deterministic."
      - alert: KingCobraDamagedFiles
        expr: kingcobra_damaged_files_total > 0
        labels: {severity: warning}
        annotations:
          summary: "Replica {{ $labels.replica }} has replaced damaged files since its start. Read its log, and check its disk."
      - alert: KingCobraLeaderChangesOften
        expr: quantile by (job) (0.5, increase(kingcobra_leader_changes_total[15m])) > 8
        labels: {severity: warning}
        annotations:
          summary: "Leaders are often replaced before their terms end. Check links, CPU throttling and garbage collection."
      - alert: KingCobraOverloaded
        expr: quantile by (job) (0.5, rate(kingcobra_busy_answers_total[1m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The group keeps answering BUSY. Send less, or fuller envelopes."
      - alert: KingCobraClockOffset
        expr: abs(kingcobra_clock_offset_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of replica {{ $labels.replica }} is {{ $value }} s from agreed time. Check it, and read the log."
      - alert: KingCobraSlowDisk
        expr: histogram_quantile(0.99, rate(kingcobra_phase_seconds_bucket{phase="sync"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncs of replica {{ $labels.replica }} take over 100 ms. Give it a faster disk."
      - alert: KingCobraStoreFillsUp
        expr: quantile by (job, store) (0.5, kingcobra_stored_bytes{store!="file system"} / kingcobra_capacity_bytes) > 0.4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The store '{{ $labels.store }}' is 40 % full, and one client alone gets half. Remove entries, or raise its capacity."
      - alert: KingCobraHeapFillsUp
        expr: sum by (job, instance) (jvm_memory_used_bytes{job=~"kingcobra.*", area="heap"}) / sum by (job, instance) (jvm_memory_max_bytes{area="heap"}) > 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays 85 % full. Start it with a larger -Xmx."
      - alert: KingCobraDiskFillsUp
        expr: disk_free_bytes{job=~"kingcobra.*"} / disk_total_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is 85 % full. Enlarge it."
      # The rules on parties also work if you scrape only your own replica. They compare each party with the median party.
      # While all p parties are active, a flood of queries gets 1/p of the thread.
      - record: job_party:kingcobra_thread_seconds:rate2m
        expr: quantile by (job, party) (0.5, rate(kingcobra_party_thread_seconds_total[2m]))
      - alert: KingCobraPartyTakesThread
        expr: >-
          job_party:kingcobra_thread_seconds:rate2m > on (job) group_left () 2 * quantile by (job) (0.5, job_party:kingcobra_thread_seconds:rate2m)
          and job_party:kingcobra_thread_seconds:rate2m > on (job) group_left () 0.75 / count by (job) (job_party:kingcobra_thread_seconds:rate2m)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.party }} takes {{ $value | humanizePercentage }} of the replicas' time. Ask it why, or run kingcobra govern suspend."
      # A rival's leader can cause the disputable bytes, so they name nobody. The gauges jump when a replica catches up, so "for" exceeds the range.
      - record: job_party:kingcobra_ordered_bytes:rate2m
        expr: quantile by (job, party) (0.5, delta(kingcobra_party_ordered_bytes[2m]) - delta(kingcobra_party_disputable_bytes[2m])) / 120
      - alert: KingCobraPartyOrdersBytes
        expr: job_party:kingcobra_ordered_bytes:rate2m > 200000 > on (job) group_left () 2 * quantile by (job) (0.5, job_party:kingcobra_ordered_bytes:rate2m)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.party }} adds {{ $value | humanize }}B a second to each history. Ask it why, or run kingcobra govern suspend."
      - alert: KingCobraUnattributedBytes
        expr: quantile by (job) (0.5, rate(kingcobra_ordered_bytes_total[2m])) - 1.1 * sum by (job) (job_party:kingcobra_ordered_bytes:rate2m) > 200000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group orders repeats, or envelopes of keys without a party. Check on the dashboard who leads at those times."
      # The next rules need "kingcobra console --monitor" as one more target of the group's job.
      # Anybody can open a channel or define a type. So only those whose owner is named in group.yaml raise a warning.
      - alert: KingCobraStaleChannel
        expr: max by (job, owner) (kingcobra_service_warnings{kind="stale_channel"}) > 0
        for: 2m
        labels: {severity: '{{ if eq $labels.owner "named" }}warning{{ else }}info{{ end }}'}
        annotations:
          summary: "Channels without a current value: {{ $value }}. The console names them. Check their sensors and bridges."
      - alert: KingCobraTypeWithoutSellers
        expr: max by (job, owner) (kingcobra_service_warnings{kind="type_without_sellers"}) > 0
        for: 5m
        labels: {severity: '{{ if eq $labels.owner "named" }}warning{{ else }}info{{ end }}'}
        annotations:
          summary: "Types that nobody can buy: {{ $value }}. The console names them. Start a seller, or delete the type."
      - alert: KingCobraSilentArbiters
        expr: max by (job, owner) (kingcobra_service_warnings{kind="silent_arbiter"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Silent arbiters: {{ $value }}. The console names them. Run kingcobra arbiter, or dismiss them."
      - alert: KingCobraServicesNotWatched
        expr: max by (job) (kingcobra_services_readable) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The console cannot read the group, so no rule on its services can fire. The console's page gives the reason."
