# Prometheus rules. Each group is one job whose name begins with "kingcobra". The job may have all replicas, or only your own.
# A gateway belongs to that job, or to one whose name begins with "kingcobra-gateway".
# Rules about the whole group need half of the scraped replicas, so that one faulty replica of several does not raise them.
# The annotation "findings", or the label "kind", says under which kinds kingcobra status and the console show the same problem.
# Each range spans at least four scrapes at Prometheus's default interval of a minute. A rate needs two samples, and a scrape may fail.
groups:
  - name: kingcobra
    rules:
      - alert: KingCobraReplicaDown
        expr: up{job=~"kingcobra.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          findings: down_replica
          summary: "{{ $labels.instance }} does not answer. Read its log, and start it again."
      - alert: KingCobraReplicaNotReady
        expr: kingcobra_health{state="ready"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          findings: unready_replica several_histories mixed_releases
          summary: "Replica {{ $labels.replica }} is not ready. /readyz reports the reason."
      - record: job:kingcobra_group:present
        expr: group by (job) (up{job=~"kingcobra.*", job!~"kingcobra-gateway.*"})
      # A replica with a slow disk still votes, unless that disk hangs.
      - record: instance:kingcobra_serving:present
        expr: >-
          group by (job, instance) (kingcobra_health{state=~"ready|clock_ahead|slow_disk"} == 1)
          unless on (job, instance) kingcobra_disk_pending_sync_seconds >= 10
      # Gateways and standbys do not count. A target that has not answered for a day may be a voter.
      - record: job:kingcobra_failed_voters:count
        expr: >-
          count by (job) ((up{job=~"kingcobra.*"} unless on (job, instance) instance:kingcobra_serving:present) and on (job, instance)
          (max_over_time(kingcobra_is_voter[1d]) == 1 or max_over_time(up{job=~"kingcobra.*"}[1d]) == 0 or kingcobra_health{state="starting"} == 1))
      # Either too many scraped voters have failed, or most of those that can tell hear no quorum.
      - record: job:kingcobra_no_quorum:present
        expr: >-
          job:kingcobra_group:present and (job:kingcobra_failed_voters:count >
          (quantile by (job) (0.5, last_over_time(kingcobra_voters[1d]) - (last_over_time(kingcobra_quorum[1d]) > 0)) or job:kingcobra_group:present)
          or sum by (job) (kingcobra_health{state="no_quorum"}) > sum by (job) (kingcobra_health{state=~"ready|clock_ahead"}))
          unless count by (job) (instance:kingcobra_serving:present and on (job, instance) kingcobra_is_voter == 1)
          >= quantile by (job) (0.5, kingcobra_quorum > 0)
      - alert: KingCobraNoQuorum
        expr: job:kingcobra_no_quorum:present
        for: 1m
        labels: {severity: critical}
        annotations:
          findings: no_quorum lost_votes service_split
          summary: "The group has no quorum, or the scraped replicas cannot reach it. Run kingcobra status, and restart the failed replicas or repair the network."
      # The failure of a party's own replica says nothing about the group.
      - record: job:kingcobra_unobserved:present
        expr: job:kingcobra_group:present unless on (job) instance:kingcobra_serving:present unless job:kingcobra_no_quorum:present
      - alert: KingCobraNoReplicaReady
        expr: job:kingcobra_unobserved:present
        for: 2m
        labels: {severity: critical}
        annotations:
          findings: silent_group
          summary: "No scraped replica is ready. The rest of the group may still serve. Read the log, and run kingcobra status."
      - alert: KingCobraNoFaultTolerated
        expr: quantile by (job) (0.5, kingcobra_faults_tolerated) < 1 unless job:kingcobra_unobserved:present
        for: 5m
        labels: {severity: critical}
        annotations:
          findings: unreachable_replica
          summary: "One more fault may stop the group. Suspend maintenance, and run kingcobra status."
      # The second part finds one of several groups, for a day after it has gone.
      - alert: KingCobraNotScraped
        expr: >-
          absent(up{job=~"kingcobra.*"}) or
          (group by (job) (present_over_time(up{job=~"kingcobra.*"}[1d])) unless group by (job) (up))
        for: 1m
        labels: {severity: critical}
        annotations:
          findings: unchecked_replicas
          summary: "Prometheus has no target for a group, so no other rule can fire. Check the service discovery."
      # irate compares the last two samples, so the range does not delay this alert.
      - alert: KingCobraStalled
        expr: >-
          quantile by (job) (0.5, kingcobra_pending_envelopes) > 0 and quantile by (job) (0.5, irate(kingcobra_batches_total[4m])) == 0
          unless job:kingcobra_unobserved:present
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Requests are pending, but the group is not executing any. Run kingcobra status."
      # The increase of a counter would miss the failures before its first scrape. Refused and invalid requests raise nothing.
      - alert: KingCobraHandlerFails
        expr: min by (job, service, request) (kingcobra_request_failure_age_seconds < 300)
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.service }} throws in {{ $labels.request }}. A replica's log has the stack trace. Fix the handler."
      - alert: KingCobraCircuitBreakerOpen
        expr: >-
          count by (job, service, handler, client, batch) (kingcobra_circuit_breaker{state="open"})
          >= on (job) group_left () count by (job) (kingcobra_quorum > 0) / 2
        labels: {severity: warning}
        annotations:
          findings: open_breaker
          summary: "{{ $labels.handler }} of the service {{ $labels.service }} has hung or exhausted the heap, and no longer runs (client: {{ $labels.client }}). Fix it in the service's next version, or run kingcobra govern set breakersLiftedUpToBatch={{ $labels.batch }}."
      - alert: KingCobraAwaitsCircuitBreaker
        expr: count by (job, service, handler, client, batch) (kingcobra_circuit_breaker{state="voted"})
        for: 1m
        labels: {severity: warning}
        annotations:
          findings: breaker_vote
          summary: "{{ $value }} scraped replicas wait for a circuit breaker for {{ $labels.handler }} of the service {{ $labels.service }} (client: {{ $labels.client }}). Start all voters, or run kingcobra govern breaker."
      - alert: KingCobraQueryDeclined
        expr: count by (job, service, handler, client) (kingcobra_circuit_breaker{state="declined"})
        labels: {severity: warning}
        annotations:
          findings: declined_query
          summary: "A fast read has hung in {{ $labels.handler }} of the service {{ $labels.service }} (client: {{ $labels.client }}), so {{ $value }} scraped replicas decline it for a day. Fix the handler."
      - alert: KingCobraProofAgainstReplica
        expr: count by (job, peer) (kingcobra_misbehavior_total{kind="proof"} > 0)
        labels: {severity: critical, evidence: proof}
        annotations:
          summary: "{{ $value }} scraped replicas report proof against replica {{ $labels.peer }}. Run kingcobra convictions."
      - record: job_peer:kingcobra_conviction_timestamp_seconds:median
        expr: >-
          quantile by (job, peer, party, offense, role) (0.5, kingcobra_conviction_timestamp_seconds)
          and count by (job, peer, party, offense, role) (kingcobra_conviction_timestamp_seconds)
          >= on (job) group_left () count by (job) (kingcobra_quorum > 0) / 2
      - alert: KingCobraNewConviction
        expr: max without (role) (job_peer:kingcobra_conviction_timestamp_seconds:median) > time() - 3600
        labels: {severity: critical, evidence: proof}
        annotations:
          findings: convicted_replica
          summary: "Proof: the group has convicted replica {{ $labels.peer }}{{ with $labels.party }} of {{ . }}{{ end }} ({{ $labels.offense }}). Run kingcobra convictions."
      - alert: KingCobraConvictedVoter
        expr: job_peer:kingcobra_conviction_timestamp_seconds:median{role="voter"}
        for: 5m
        labels: {severity: critical, evidence: proof}
        annotations:
          findings: convicted_voter
          summary: "Proof: replica {{ $labels.peer }}{{ with $labels.party }} of {{ . }}{{ end }} is convicted, and still votes. Run kingcobra convictions for the next steps."
      - alert: KingCobraAbsentReplica
        expr: quantile by (job, peer, party) (0.5, kingcobra_absent_seconds) >= 3600
        for: 5m
        labels: {severity: info, evidence: statistics}
        annotations:
          findings: absent_replica
          summary: "Statistics: replica {{ $labels.peer }}{{ with $labels.party }} of {{ . }}{{ end }} was absent for {{ $value | humanizeDuration }} of the last day. Ask its operator why."
      - alert: KingCobraReplacementsPaused
        expr: quantile by (job) (0.5, kingcobra_replacements_left) < 1 and quantile by (job) (0.5, kingcobra_standbys) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Automatic replacement by standbys is paused. Find the cause of the convictions, then run kingcobra govern resume."
      - alert: KingCobraSuspiciousPeer
        expr: sum by (job, peer) (increase(kingcobra_misbehavior_total{kind!="proof"}[15m])) > 0
        labels: {severity: warning, evidence: testimony}
        annotations:
          findings: distrusted_replica
          summary: "Testimony: a scraped replica suspects replica {{ $labels.peer }}, without proof. Its log reports the reason."
      # A gateway or a Spring application reports this. A wrong answer that its client can prove becomes a conviction.
      - alert: KingCobraWrongAnswers
        expr: increase(kingcobra_client_wrong_answers_total[15m]) > 0
        labels: {severity: warning, evidence: testimony}
        annotations:
          findings: reported_replica
          summary: "Testimony: the client in {{ $labels.instance }} has seen wrong answers, without proof. Its log identifies the replica."
      - alert: KingCobraDiverged
        expr: increase(kingcobra_divergences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          findings: split
          summary: "Replica {{ $labels.replica }} has diverged. Check its settings, and that the services are deterministic."
      - alert: KingCobraDamagedFiles
        expr: kingcobra_damaged_files_total > 0
        labels: {severity: warning}
        annotations:
          findings: damaged_files
          summary: "Replica {{ $labels.replica }} has replaced damaged files since its start. Read its log, and check its disk."
      - alert: KingCobraLeaderChangesOften
        expr: quantile by (job) (0.5, increase(kingcobra_leader_changes_total[15m])) > 8
        labels: {severity: warning}
        annotations:
          summary: "Leaders are often replaced before their terms end. Check links, CPU throttling and garbage collection."
      - alert: KingCobraOverloaded
        expr: quantile by (job) (0.5, rate(kingcobra_busy_answers_total[4m])) > 0
        for: 13m
        labels: {severity: warning}
        annotations:
          summary: "The group is overloaded, and keeps answering BUSY. Reduce the load, or batch more operations into each envelope."
      - alert: KingCobraClockOffset
        expr: abs(kingcobra_clock_offset_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of replica {{ $labels.replica }} is {{ $value }} s from agreed time. Check it, and read the log."
      - alert: KingCobraSlowDisk
        expr: >-
          (max without (state) (kingcobra_health{state="slow_disk"}) == 1
          or max without (phase) (histogram_quantile(0.99, rate(kingcobra_phase_seconds_bucket{phase="sync"}[4m]))) > 0.1)
          unless kingcobra_disk_pending_sync_seconds >= 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Syncs of {{ $labels.instance }} take over 100 ms. Give its log and its history a faster disk."
      - alert: KingCobraHungDisk
        expr: kingcobra_disk_pending_sync_seconds >= 10
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs: a sync has lasted {{ $value }} s. Check the volumes of its log and its history."
      - alert: KingCobraDiskFull
        expr: kingcobra_health{state="disk_full"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log or its history, and does not vote. Free some space, or check the disk."
      # All histories fill at the same time, and then stop the group. So the second part warns if the space lasts less than a day.
      - alert: KingCobraHistoryDiskFilling
        expr: >-
          kingcobra_stored_bytes{store="history file system"} / kingcobra_capacity_bytes > 0.8
          or (kingcobra_stored_bytes{store="history file system"} / kingcobra_capacity_bytes > 0.4
          and ignoring (store) deriv(kingcobra_history_bytes[1h]) * 86400
          > ignoring (store) (kingcobra_capacity_bytes - kingcobra_stored_bytes{store="history file system"}))
        for: 2m
        labels: {severity: warning}
        annotations:
          findings: filling_disk
          summary: "The history disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full. Enlarge it, or set --history-max-size."
      # A hole that shrinks is being filled.
      - alert: KingCobraHistoryHole
        expr: kingcobra_history_missing_batches > 0 unless delta(kingcobra_history_missing_batches[4m]) < 0
        for: 5m
        labels: {severity: warning}
        annotations:
          findings: history_hole
          summary: "The history of {{ $labels.instance }} lacks {{ $value }} batches, and cannot fetch them. Its log says what to do."
      # KingCobraShareFillsUp covers the stores that only the group's limit binds, unless the group is open to any key.
      - alert: KingCobraStoreFillsUp
        expr: >-
          quantile by (job, store) (0.5, kingcobra_stored_bytes{store!~"(history )?file system"} / kingcobra_capacity_bytes) > 0.4
          unless (quantile by (job, store) (0.5, kingcobra_capacity_bytes)
          >= on (job) group_left () quantile by (job) (0.5, kingcobra_capacity_bytes{store="all services"})
          unless on (job) kingcobra_share_days_until_full{share="(open group)"} >= 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          findings: filling_store
          summary: "The store '{{ $labels.store }}' is 40 % full, and in an open group a single key can use only half of it. Remove entries, or raise its capacity."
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
          findings: filling_disk
          summary: "The disk of {{ $labels.instance }} is 85 % full. Enlarge it."
      # The rules on the chart's backups need kube-state-metrics. The pod RELEASE-0 identifies the CronJob RELEASE-backup.
      - record: cronjob:kingcobra_backup:present
        expr: group by (namespace, cronjob) (label_replace(up{job=~"kingcobra.*", instance=~".+-0"}, "cronjob", "$1-backup", "instance", "(.+)-0"))
      - alert: KingCobraBackupFailed
        expr: >-
          kube_cronjob_status_last_schedule_time and on (namespace, cronjob) cronjob:kingcobra_backup:present
          unless kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time
          unless kube_cronjob_status_active > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last job of {{ $labels.namespace }}/{{ $labels.cronjob }} failed to take a backup. Read its log and its events."
      - alert: KingCobraBackupMissed
        expr: time() - kube_cronjob_next_schedule_time > 3600 and on (namespace, cronjob) cronjob:kingcobra_backup:present
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A job of {{ $labels.namespace }}/{{ $labels.cronjob }} is over an hour late. Run kubectl describe cronjob."
      # The rules on parties also work if you scrape only your own replica. They compare each party with the median party.
      # While all p parties are active, a flood of queries gets 1/p of the thread.
      - record: job_party:kingcobra_thread_seconds:rate4m
        expr: quantile by (job, party) (0.5, rate(kingcobra_party_thread_seconds_total[4m]))
      - alert: KingCobraPartyTakesThread
        expr: >-
          job_party:kingcobra_thread_seconds:rate4m > on (job) group_left () 2 * quantile by (job) (0.5, job_party:kingcobra_thread_seconds:rate4m)
          and job_party:kingcobra_thread_seconds:rate4m > on (job) group_left () 0.75 / count by (job) (job_party:kingcobra_thread_seconds:rate4m)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.party }} takes {{ $value | humanizePercentage }} of the replicas' time. Ask it why, or run kingcobra govern suspend."
      # A rival's leader can cause the disputable bytes, so they name nobody. The gauges jump when a replica catches up, so "for" exceeds the range.
      - record: job_party:kingcobra_ordered_bytes:rate4m
        expr: quantile by (job, party) (0.5, delta(kingcobra_party_ordered_bytes[4m]) - delta(kingcobra_party_disputable_bytes[4m])) / 240
      - alert: KingCobraPartyOrdersBytes
        expr: job_party:kingcobra_ordered_bytes:rate4m > 200000 > on (job) group_left () 2 * quantile by (job) (0.5, job_party:kingcobra_ordered_bytes:rate4m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.party }} adds {{ $value | humanize }}B a second to each history. Ask it why, or run kingcobra govern suspend."
      - alert: KingCobraUnattributedBytes
        expr: quantile by (job) (0.5, rate(kingcobra_ordered_bytes_total[4m])) - 1.1 * sum by (job) (job_party:kingcobra_ordered_bytes:rate4m) > 200000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group is ordering duplicate requests, or requests from keys that belong to no party. Check on the dashboard which replica leads at those times."
      # The group itself measures the growth, and ignores bursts. So there is no "for", which would be too slow for a store that fills in minutes.
      # The value is in seconds, and a warning looks 28 days ahead.
      - alert: KingCobraShareFillsUp
        expr: >-
          86400 * quantile by (job, share) (0.5, clamp_max(kingcobra_share_days_until_full, 9999))
          and quantile by (job, share) (0.5, kingcobra_share_needs_room) > 0.5
        labels: {severity: warning}
        annotations:
          findings: filling_share
          summary: >-
            The share {{ $labels.share }} {{ if eq $value 0.0 }}is full{{ else if gt $value 2419200.0 }}is nearly full{{ else }}will be full in {{ $value | humanizeDuration }}{{ end }}.
            A full share refuses new data.
            With kingcobra govern set, raise storedMebibytesMax or the party's weight in storageWeights. If the group has the ledger, you can also shorten paymentRetention.
      - alert: KingCobraPartySuspended
        expr: quantile by (job, party) (0.5, kingcobra_party_suspended) > 0
        labels: {severity: warning}
        annotations:
          findings: suspended_party
          summary: "The parties have suspended {{ $labels.party }}, so the group refuses its clients. Run kingcobra govern suspend --lift {{ $labels.party }} to end the suspension."
      # Each replica takes the names from its own key folder, so they need to agree only on the kind.
      # Anybody can create a key, a channel or a type. So an unknown owner raises only "info", and no client raises "critical".
      - record: job_subject:kingcobra_service_warnings:max
        expr: >-
          max by (job, kind, owner, evidence, subject, offense) (kingcobra_service_warning_subjects)
          and on (job, kind) quantile by (job, kind) (0.5, sum without (owner) (kingcobra_service_warnings)) > 0
      - alert: KingCobraKeySuspended
        expr: job_subject:kingcobra_service_warnings:max{kind="suspended_key"}
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "{{ $labels.evidence | title }}: the court has suspended the key {{ $labels.subject }}{{ with $labels.offense }} for {{ . }}{{ end }}. Run kingcobra client verdicts."
      - alert: KingCobraMemberAlarmed
        expr: job_subject:kingcobra_service_warnings:max{kind="alarmed_member"}
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "Statistics: the court has raised an alarm against the member {{ $labels.subject }}{{ with $labels.offense }} for {{ . }}{{ end }}. Run kingcobra client verdicts."
      - alert: KingCobraSensorEquivocated
        expr: job_subject:kingcobra_service_warnings:max{kind="equivocating_sensor"}
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "Proof: the sensor {{ $labels.subject }} has signed two readings for one round. Remove its key from the channel."
      - alert: KingCobraSensorAlarmed
        expr: job_subject:kingcobra_service_warnings:max{kind="alarmed_sensor"}
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "Statistics: the sensor {{ $labels.subject }} disagrees with the others. Repair it, or exclude it: kingcobra status says how."
      - alert: KingCobraSensorSilent
        expr: job_subject:kingcobra_service_warnings:max{kind="silent_sensor"}
        for: 2m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "The sensor {{ $labels.subject }} is silent. Check the device and its bridge."
      - alert: KingCobraSensorDrifts
        expr: job_subject:kingcobra_service_warnings:max{kind="drifting_sensor"}
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "The readings of the sensor {{ $labels.subject }} are consistently too high or too low. Check its calibration."
      - alert: KingCobraDetectionOff
        expr: job_subject:kingcobra_service_warnings:max{kind="detection_off"}
        for: 2m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "Too few sensors report in the channel {{ $labels.subject }}, so false readings raise no alarm. Restore or add sensors."
      - alert: KingCobraStaleChannel
        expr: job_subject:kingcobra_service_warnings:max{kind="stale_channel"}
        for: 2m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "The channel {{ $labels.subject }} has no current value. Unless a handler of its service keeps failing, check its sensors and their bridge."
      - alert: KingCobraTypeWithoutSellers
        expr: job_subject:kingcobra_service_warnings:max{kind="type_without_sellers"}
        for: 5m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "Nobody sells the type {{ $labels.subject }}. Start a seller, or delete the type."
      - alert: KingCobraQueueBacklog
        expr: job_subject:kingcobra_service_warnings:max{kind="queue_backlog"}
        for: 1m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "The queue {{ $labels.subject }} is full, or has an item older than 15 minutes or a dead letter. Run kingcobra status, and check its workers."
      - alert: KingCobraSubscriptionLags
        expr: job_subject:kingcobra_service_warnings:max{kind="subscription_lag"}
        for: 1m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "The subscription {{ $labels.subject }} has lost messages, or has not read one for half of its retention. Run kingcobra status, and check its subscriber."
      - alert: KingCobraSilentArbiters
        expr: job_subject:kingcobra_service_warnings:max{kind="silent_arbiter"}
        for: 5m
        labels: {severity: '{{ if eq $labels.owner "other" }}info{{ else }}warning{{ end }}'}
        annotations:
          summary: "The arbiter {{ $labels.subject }} is silent. Run kingcobra arbiter, or dismiss it."
      # A service has the same name at all replicas, so half of them must report that very subject.
      - record: job_subject:kingcobra_agreed_warnings:count
        expr: >-
          count by (job, kind, subject) (group by (job, instance, kind, subject) (kingcobra_service_warning_subjects))
          >= on (job) group_left () count by (job) (group by (job, instance) (kingcobra_service_warnings)) / 2
      - alert: KingCobraWorkKeepsFailing
        expr: job_subject:kingcobra_agreed_warnings:count{kind="failing_handler"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A timer, listener or verdict handler of the service {{ $labels.subject }} keeps failing. Find the cause in a replica's log, and release a fix."
      - alert: KingCobraWorkOverdue
        expr: job_subject:kingcobra_agreed_warnings:count{kind="overdue_work"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.subject }} has overdue work. Run kingcobra status, and reduce its timers if the delay grows."
      - alert: KingCobraCaseWaits
        expr: job_subject:kingcobra_agreed_warnings:count{kind="waiting_case"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A case of the service {{ $labels.subject }} waits for arbiters. Start or enroll arbiters, or let the authority decide."
      - alert: KingCobraAssetUnbalanced
        expr: job_subject:kingcobra_agreed_warnings:count{kind="unbalanced_asset"}
        labels: {severity: critical}
        annotations:
          summary: "The sums of the asset {{ $labels.subject }} do not add up. Stop the clients, and keep the replicas' folders."
      - alert: KingCobraRequestIdsForgotten
        expr: job_subject:kingcobra_agreed_warnings:count{kind="short_id_window"}
        labels: {severity: info}
        annotations:
          summary: "A client with little storage forgets its request ids early. Raise the storage limit or the client's allowance."
      - alert: KingCobraServicesNotWatched
        expr: kingcobra_services_readable == 0 and on (job, instance) kingcobra_health{state="ready"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          findings: unread_group
          summary: "{{ $labels.instance }} cannot read the detections of its services. Its log reports the reason."
