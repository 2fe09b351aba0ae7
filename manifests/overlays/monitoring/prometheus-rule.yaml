# Each alert has a runbook in docs/runbooks.md. A rollout, a drain or a single failover causes no alert.
# Both replicas of redis-ha-handlers report every group. `max by` and `min by` combine the two reports, so the alerts
# keep working while one replica is replaced. `unless … redis_ha_group_intended` spares a group that is being adopted, is
# scaled to 0, or has left redis-ha.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  groups:
    - name: redis-ha.groups
      rules:
        - alert: RedisHaGroupHalted
          expr: max by (namespace, group) (redis_ha_group_state{state="halted"}) == 1
          for: 30s
          labels: { severity: critical }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }} is halted and needs you"
            description: "redis-ha cannot choose a master safely. redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows the reason."
            runbook_url: docs/runbooks.md#redishagrouphalted
        - alert: RedisHaGroupMasterless
          expr: >-
            max by (namespace, group) (redis_ha_group_state{state=~"masterless|waiting"}) == 1
            unless on (namespace, group) redis_ha_group_intended
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }} has had no master for a minute"
            description: "Writes fail. A failover takes seconds, so something prevents it."
            runbook_url: docs/runbooks.md#redishagroupmasterless
        - alert: RedisHaWritesRefused
          # RedisHaGroupMasterless and RedisHaGroupHalted cover the two causes without a master.
          expr: max by (namespace, group, cause) (redis_ha_group_writes_refused{cause!~"no-master|loading"})
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }} has a master, but writes fail ({{ $labels.cause }})"
            description: "redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows the cause and the change that helps."
            runbook_url: docs/runbooks.md#redishawritesrefused
        - alert: RedisHaWritesAtReplica
          expr: max by (namespace, group) (redis_ha_group_warning{reason="WritesAtReplica"})
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "Clients of {{ $labels.namespace }}/{{ $labels.group }} write to a replica, and get READONLY"
            description: "redis-ha status {{ $labels.namespace }}/{{ $labels.group }} names the Service and the commands that mend it."
            runbook_url: docs/runbooks.md#redishawritesatreplica
        - alert: RedisHaQuorumLost
          expr: >-
            max by (namespace, group) (redis_ha_group_sentinels_answering) < max by (namespace, group) (redis_ha_group_sentinels_needed)
            unless on (namespace, group) redis_ha_group_intended
          for: 2m
          labels: { severity: critical }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: {{ $value }} sentinels answer redis-ha, too few for a failover"
            description: "The others are down, or redis-ha cannot reach them. redis-ha status shows whether writes are known to fail."
            runbook_url: docs/runbooks.md#redishaquorumlost
        - alert: RedisHaReplicaMissing
          # A pod whose copy or load makes progress is not missing.
          expr: >-
            max by (namespace, group) (redis_ha_group_replicas_attached) < max by (namespace, group) (redis_ha_group_redis_pods) - 1
            unless on (namespace, group)
            sum by (namespace, group) (max by (namespace, group, member) (redis_ha_group_work_progressing{phase=~"copy|load"}))
            + max by (namespace, group) (redis_ha_group_replicas_attached) >= max by (namespace, group) (redis_ha_group_redis_pods) - 1
            unless on (namespace, group) redis_ha_group_intended
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: {{ $value }} replicas are attached, fewer than there are pods"
            description: "After one more failure there may be no pod that can become master."
            runbook_url: docs/runbooks.md#redishareplicamissing
        - alert: RedisHaReplicationLag
          expr: min by (namespace, group) (redis_ha_group_replication_lag_bytes) > 16777216
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: a replica is {{ $value | humanize1024 }}B behind"
            description: "If the master's process dies, writes that no replica has are lost."
            runbook_url: docs/runbooks.md#redishareplicationlag
        - alert: RedisHaWritesLost
          expr: max by (namespace, group, answer) (redis_ha_group_loss{level="warning"})
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: {{ $labels.answer }}"
            description: "A change of master or a recovery has lost writes, or may have. redis-ha history names the pods."
            runbook_url: docs/runbooks.md#redishawriteslost
        - alert: RedisHaFlapping
          expr: max by (namespace, group) (sum by (namespace, group, pod) (increase(redis_ha_master_changes_total{reason=~"FailedOver|FailoverBySentinel"}[1h]))) > 3
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: {{ $value | humanize }} failovers within an hour"
            description: "The master fails again and again, or the sentinels report a working master as down."
            runbook_url: docs/runbooks.md#redishaflapping
        - alert: RedisHaAtRisk
          # A crowded node counts at each level, because a cluster can shrink to two nodes unnoticed.
          expr: >-
            max by (namespace, group, kind)
            (redis_ha_group_risk{level="warning",kind!="archive"} or redis_ha_group_risk{kind="node"})
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: one more failure can stop the writes ({{ $labels.kind }})"
            description: "redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows the risk and the change that helps."
            runbook_url: docs/runbooks.md#redishaatrisk
        - alert: RedisHaArchiveBehind
          # With the last `unless`, it also fires if no pod records, and so none reports a time.
          expr: >-
            max by (namespace, group) (redis_ha_group_archive_recording)
            unless on (namespace, group) redis_ha_group_intended unless
            time() - max by (namespace, group) (redis_ha_group_archive_restorable_until_timestamp_seconds) <= 60
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: new writes do not reach the archive"
            description: "They cannot be restored. redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows the reason."
            runbook_url: docs/runbooks.md#redishaarchivebehind
        - alert: RedisHaNearLimit
          expr: max by (namespace, group, reason) (redis_ha_group_warning{reason=~"MemoryLow|MaxmemoryReached|MaxclientsReached"})
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }} is near a limit of memory or connections ({{ $labels.reason }})"
            description: "At the limit, writes fail or a server is killed. redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows the numbers."
            runbook_url: docs/runbooks.md#redishanearlimit
        - alert: RedisHaSlow
          # A batch job of a few minutes raises only the Warning MasterSlow.
          expr: max by (namespace, group) (redis_ha_group_slow_ratio) > 0
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }}: clients have waited for the master for five minutes"
            description: "redis-ha status {{ $labels.namespace }}/{{ $labels.group }} names the cause."
            runbook_url: docs/runbooks.md#redishaslow
        - alert: RedisHaWarningStands
          # Leaves out the warnings that have an alert of their own, and those that tell of a single past occurrence.
          expr: >-
            max by (namespace, group, reason) (redis_ha_group_warning{
            reason!~"Halted.*|QuorumLost|AtRisk|ArchiveFailing|ArchiveNoReplica|MemoryLow|MaxmemoryReached|MaxclientsReached",
            reason!~"WritesAtReplica|ServerKilled|BufferLimitReached|MasterSlow"})
            unless on (namespace, group, reason) (redis_ha_group_warning{reason="WritesWithoutCopy"}
            and on (namespace, group) redis_ha_group_work_progressing{phase=~"copy|load"} == 1)
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.group }} has had the warning {{ $labels.reason }} for ten minutes"
            description: "redis-ha status {{ $labels.namespace }}/{{ $labels.group }} shows its message."
            runbook_url: docs/runbooks.md#redishawarningstands
    - name: redis-ha.server
      rules:
        - alert: RedisHaDown
          # The pods of the webhook report 0. The Lease is the proof for handlers of version 0.2, which lack the first metric.
          expr: absent(redis_ha_handlers_running{handlers_for=""} == 1 or redis_ha_lease_held{handlers_for=""} == 1)
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "Prometheus gets no metrics from the handlers of redis-ha"
            description: "If they are down, Sentinel still fails over, but no Service follows it, and no alert about a group can fire."
            runbook_url: docs/runbooks.md#redishadown
        - alert: RedisHaWebhookDown
          expr: absent(redis_ha_certificate_expiry_timestamp_seconds)
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "Prometheus gets no metrics from the webhook of redis-ha"
            description: "If it is down, annotated pods are refused. Running groups are not affected."
            runbook_url: docs/runbooks.md#redishawebhookdown
        - alert: RedisHaNoLeader
          # If no handlers run at all, RedisHaDown fires instead. The second line checks each namespace that has its own handlers.
          # `0 * up` supplies a 0 for crashing pods, which report no metrics.
          expr: >-
            sum(redis_ha_lease_held{handlers_for=""}) == 0 and sum(redis_ha_handlers_running{handlers_for=""}) > 0 or
            sum by (handlers_for) (redis_ha_lease_held{handlers_for!=""} or 0 * up{handlers_for!=""}) == 0
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "no replica of redis-ha is the leader{{ with $labels.handlers_for }} for namespace {{ . }}{{ end }}"
            description: "No replica is promoted, fenced or handed the role of master. Handlers that still run move the Services."
            runbook_url: docs/runbooks.md#redishanoleader
        - alert: RedisHaUninjectedPods
          expr: max(redis_ha_uninjected_pods) > 0
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ $value }} pods have the annotation of redis-ha but were not injected"
            description: "They are not part of their group. The Event NotInjected on each pod says what to do."
            runbook_url: docs/runbooks.md#redishauninjectedpods
        - alert: RedisHaCertificateExpiry
          expr: min by (certificate) (redis_ha_certificate_expiry_timestamp_seconds) - time() < 7 * 86400
          for: 1h
          labels: { severity: warning }
          annotations:
            summary: "the webhook's {{ $labels.certificate }} certificate expires in {{ $value | humanizeDuration }}"
            description: "It should have been renewed at two thirds of its life. After it expires, annotated pods are refused."
            runbook_url: docs/runbooks.md#redishacertificateexpiry
        - alert: RedisHaGroupCertificateExpiry
          expr: min by (namespace, group) (redis_ha_group_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
          for: 1h
          labels: { severity: warning }
          annotations:
            summary: "the certificate of group {{ $labels.namespace }}/{{ $labels.group }} expires in {{ $value | humanizeDuration }}"
            description: "After it expires, clients, replicas and sentinels refuse new connections, and no failover succeeds."
            runbook_url: docs/runbooks.md#redishagroupcertificateexpiry
        - alert: RedisHaAdmissionFailures
          expr: sum(increase(redis_ha_admission_failures_total[10m])) > 0
          labels: { severity: warning }
          annotations:
            summary: "{{ $value | humanize }} admissions failed because of a bug in redis-ha"
            description: "The pods were refused. The log has the error; please report it."
            runbook_url: docs/runbooks.md#redishaadmissionfailures
        - alert: RedisHaAdmissionSlow
          expr: histogram_quantile(0.99, sum by (le) (rate(redis_ha_admission_seconds_bucket[5m]))) > 0.25
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: "admissions take {{ $value | humanizeDuration }} (99th percentile)"
            description: "Each new pod of a group waits this long. After 5 s the API server refuses it."
            runbook_url: docs/runbooks.md#redishaadmissionslow
        - alert: RedisHaTlsProcessFailed
          expr: sum(increase(redis_ha_events_total{reason="TlsProcessFailed"}[15m])) > 0
          labels: { severity: warning }
          annotations:
            summary: "the TLS process of the handlers failed and was replaced"
            description: "Each failure delays the failovers of all groups with TLS by a few seconds. The log has the cause."
            runbook_url: docs/runbooks.md#redishatlsprocessfailed
        - alert: RedisHaUnhandledErrors
          expr: sum(increase(redis_ha_unhandled_errors_total[15m])) > 0
          labels: { severity: warning }
          annotations:
            summary: "redis-ha had an unhandled error"
            description: "This is a bug. The process restarts. The log has the error; please report it."
            runbook_url: docs/runbooks.md#redishaunhandlederrors
