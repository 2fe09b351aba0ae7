# For promtool: series from two replicas of redis-ha, and the alerts that they cause (`npm test -- --only monitoring`).
rule_files: [rules.yaml]
evaluation_interval: 15s
tests:
  - name: a group that is whole, and one short failover, raise no alert
    interval: 15s
    input_series:
      - { series: 'redis_ha_build_info{pod="one"}', values: "1x60" }
      - { series: 'redis_ha_lease_held{pod="one"}', values: "1x60" }
      - { series: 'redis_ha_lease_held{pod="two"}', values: "0x60" }
      - { series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="masterless"}', values: "0x9 1 0x50" }
      - { series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="halted"}', values: "0x60" }
      - { series: 'redis_ha_group_sentinels_answering{pod="one",namespace="shop",group="cache"}', values: "3x9 2 3x50" }
      - { series: 'redis_ha_group_sentinels_needed{pod="one",namespace="shop",group="cache"}', values: "2x60" }
      - { series: 'redis_ha_group_replicas_attached{pod="one",namespace="shop",group="cache"}', values: "2x9 1 1 2x49" }
      - { series: 'redis_ha_group_redis_pods{pod="one",namespace="shop",group="cache"}', values: "3x60" }
      - { series: 'redis_ha_group_replication_lag_bytes{pod="one",namespace="shop",group="cache"}', values: "100x60" }
      - {
          series: 'redis_ha_group_loss{pod="one",namespace="shop",group="cache",answer="nothing was lost",level="info"}',
          values: "1x60",
        }
      - {
          series: 'redis_ha_master_changes_total{pod="one",namespace="shop",group="cache",reason="FailedOver"}',
          values: "0x9 1x51",
        }
      - { series: 'redis_ha_uninjected_pods{pod="one"}', values: "0x60" }
      - { series: 'redis_ha_certificate_expiry_timestamp_seconds{pod="one",certificate="leaf"}', values: "7776000x60" }
      - { series: 'redis_ha_admission_failures_total{pod="one"}', values: "0x60" }
      - { series: 'redis_ha_unhandled_errors_total{pod="one"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 10m, alertname: RedisHaGroupHalted, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaGroupMasterless, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaQuorumLost, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaReplicaMissing, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaReplicationLag, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaWritesLost, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaFlapping, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaWebhookDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaNoLeader, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaUninjectedPods, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaCertificateExpiry, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaGroupCertificateExpiry, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaAdmissionFailures, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaTlsProcessFailed, exp_alerts: [] }
      - { eval_time: 10m, alertname: RedisHaUnhandledErrors, exp_alerts: [] }

  - name: copies raise no alert until they stand still, but an outage does during a load
    interval: 1m
    input_series:
      - series: 'redis_ha_group_replicas_attached{pod="one",namespace="shop",group="cache"}'
        values: "0x60"
      - series: 'redis_ha_group_redis_pods{pod="one",namespace="shop",group="cache"}'
        values: "3x60"
      - series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="WritesWithoutCopy"}'
        values: "1x60"
      - series: 'redis_ha_group_work_progressing{pod="one",namespace="shop",group="cache",member="b",phase="copy"}'
        values: "1x20 0x40"
      - series: 'redis_ha_group_work_progressing{pod="one",namespace="shop",group="cache",member="c",phase="load"}'
        values: "1x40 0x20"
      - series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="masterless"}'
        values: "0x30 1x30"
    alert_rule_test:
      - { eval_time: 20m, alertname: RedisHaReplicaMissing, exp_alerts: [] }
      - { eval_time: 35m, alertname: RedisHaWarningStands, exp_alerts: [] }
      - eval_time: 35m
        alertname: RedisHaReplicaMissing
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }
      - eval_time: 35m
        alertname: RedisHaGroupMasterless
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache }
      - eval_time: 55m
        alertname: RedisHaWarningStands
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache, reason: WritesWithoutCopy }

  - name: a halted group, told by one replica only
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="halted"}', values: "1x20" }
      - { series: 'redis_ha_group_state{pod="two",namespace="shop",group="cache",state="halted"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 15s
        alertname: RedisHaGroupHalted
        exp_alerts: []
      - eval_time: 2m
        alertname: RedisHaGroupHalted
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache }

  - name: no master for more than a minute, by whatever word
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="masterless"}', values: "1x2 0x20" }
      - { series: 'redis_ha_group_state{pod="one",namespace="shop",group="cache",state="waiting"}', values: "0x2 1x20" }
    alert_rule_test:
      - eval_time: 45s
        alertname: RedisHaGroupMasterless
        exp_alerts: []
      - eval_time: 3m
        alertname: RedisHaGroupMasterless
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache }

  - name: too few sentinels for two minutes
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_sentinels_answering{pod="one",namespace="shop",group="cache"}', values: "1x30" }
      - { series: 'redis_ha_group_sentinels_needed{pod="one",namespace="shop",group="cache"}', values: "2x30" }
    alert_rule_test:
      - eval_time: 1m
        alertname: RedisHaQuorumLost
        exp_alerts: []
      - eval_time: 3m
        alertname: RedisHaQuorumLost
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache }

  - name: a replica is missing for ten minutes
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_replicas_attached{pod="one",namespace="shop",group="cache"}', values: "1x80" }
      - { series: 'redis_ha_group_redis_pods{pod="one",namespace="shop",group="cache"}', values: "3x80" }
    alert_rule_test:
      - eval_time: 5m
        alertname: RedisHaReplicaMissing
        exp_alerts: []
      - eval_time: 12m
        alertname: RedisHaReplicaMissing
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }

  - name: a replica that never catches up
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_replication_lag_bytes{pod="one",namespace="shop",group="cache"}', values: "20000000x80" }
    alert_rule_test:
      - eval_time: 4m
        alertname: RedisHaReplicationLag
        exp_alerts: []
      - eval_time: 7m
        alertname: RedisHaReplicationLag
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }

  - name: writes were lost
    interval: 15s
    input_series:
      - {
          series: 'redis_ha_group_loss{pod="one",namespace="shop",group="cache",answer="all data was lost",level="warning"}',
          values: "_x20 1x59 stale",
        }
    alert_rule_test:
      - eval_time: 4m
        alertname: RedisHaWritesLost
        exp_alerts: []
      - eval_time: 6m
        alertname: RedisHaWritesLost
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache, answer: all data was lost }
      - eval_time: 21m
        alertname: RedisHaWritesLost
        exp_alerts: []

  - name: four failovers within an hour; hand-overs do not count
    interval: 15s
    input_series:
      - {
          series: 'redis_ha_master_changes_total{pod="one",namespace="shop",group="cache",reason="FailedOver"}',
          values: "0 1 2 3 4x200",
        }
      - {
          series: 'redis_ha_master_changes_total{pod="one",namespace="shop",group="calm",reason="HandedOver"}',
          values: "0 1 2 3 4 5 6 7x200",
        }
    alert_rule_test:
      - eval_time: 30m
        alertname: RedisHaFlapping
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }

  - name: nothing is scraped
    interval: 15s
    input_series:
      - { series: 'up{job="other"}', values: "1x40" }
    alert_rule_test:
      - eval_time: 45s
        alertname: RedisHaDown
        exp_alerts: []
      - eval_time: 6m
        alertname: RedisHaDown
        exp_alerts:
          - exp_labels: { severity: critical }

  - name: only the webhook runs
    interval: 15s
    input_series:
      - { series: 'redis_ha_build_info{pod="webhook"}', values: "1x40" }
      - { series: 'redis_ha_handlers_running{pod="webhook"}', values: "0x40" }
      - { series: 'redis_ha_lease_held{pod="webhook"}', values: "0x40" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RedisHaDown, exp_alerts: [{ exp_labels: { severity: critical } }] }
      - { eval_time: 6m, alertname: RedisHaNoLeader, exp_alerts: [] }

  - name: handlers of version 0.2 have no redis_ha_handlers_running
    interval: 15s
    input_series:
      - { series: 'redis_ha_lease_held{pod="one"}', values: "1x40" }
    alert_rule_test:
      - { eval_time: 6m, alertname: RedisHaDown, exp_alerts: [] }

  - name: writes fail, a limit is near, and a warning stands
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_writes_refused{pod="one",namespace="shop",group="cache",cause="paused"}', values: "1x60" }
      - { series: 'redis_ha_group_writes_refused{pod="one",namespace="shop",group="carts",cause="no-master"}', values: "1x60" }
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="MemoryLow"}', values: "1x60" }
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="Stalled"}', values: "1x60" }
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="ServerKilled"}', values: "1x60" }
    alert_rule_test:
      - { eval_time: 45s, alertname: RedisHaWritesRefused, exp_alerts: [] }
      - eval_time: 2m
        alertname: RedisHaWritesRefused
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache, cause: paused }
      - eval_time: 6m
        alertname: RedisHaNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache, reason: MemoryLow }
      - eval_time: 11m
        alertname: RedisHaWarningStands
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache, reason: Stalled }

  - name: one master stays slow, and another runs a batch of one minute
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_slow_ratio{pod="one",namespace="shop",group="cache"}', values: "0.8x60" }
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="MasterSlow"}', values: "1x60" }
      - { series: 'redis_ha_group_slow_ratio{pod="one",namespace="shop",group="carts"}', values: "0.9x5 0x54" }
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="carts",reason="MasterSlow"}', values: "1x5 stale" }
    alert_rule_test:
      - { eval_time: 75s, alertname: RedisHaSlow, exp_alerts: [] }
      - eval_time: 6m
        alertname: RedisHaSlow
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }
      - { eval_time: 11m, alertname: RedisHaWarningStands, exp_alerts: [] }

  - name: clients go on writing to a replica, and those of another group soon stop
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_warning{pod="one",namespace="shop",group="cache",reason="WritesAtReplica"}', values: "1x60" }
      - {
          series: 'redis_ha_group_warning{pod="one",namespace="shop",group="carts",reason="WritesAtReplica"}',
          values: "1x2 stale",
        }
    alert_rule_test:
      - { eval_time: 45s, alertname: RedisHaWritesAtReplica, exp_alerts: [] }
      - eval_time: 2m
        alertname: RedisHaWritesAtReplica
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, group: cache }
      - { eval_time: 11m, alertname: RedisHaWarningStands, exp_alerts: [] }

  - name: only the handlers run
    interval: 15s
    input_series:
      - { series: 'redis_ha_build_info{pod="one"}', values: "1x40" }
    alert_rule_test:
      - eval_time: 4m
        alertname: RedisHaWebhookDown
        exp_alerts: []
      - eval_time: 6m
        alertname: RedisHaWebhookDown
        exp_alerts:
          - exp_labels: { severity: critical }

  - name: none leads
    interval: 15s
    input_series:
      - { series: 'redis_ha_handlers_running{pod="one"}', values: "1x40" }
      - { series: 'redis_ha_lease_held{pod="one"}', values: "0x40" }
      - { series: 'redis_ha_lease_held{pod="two"}', values: "0x40" }
    alert_rule_test:
      - eval_time: 30s
        alertname: RedisHaNoLeader
        exp_alerts: []
      - eval_time: 3m
        alertname: RedisHaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }

  - name: the separate handlers of two namespaces have no leader; those of a third namespace work
    interval: 15s
    input_series:
      - { series: 'redis_ha_lease_held{pod="webhook"}', values: "0x40" }
      - { series: 'redis_ha_lease_held{pod="one",handlers_for="shop"}', values: "1x40" }
      - { series: 'up{pod="one",handlers_for="shop"}', values: "1x40" }
      - { series: 'redis_ha_lease_held{pod="two",handlers_for="blog"}', values: "0x40" }
      - { series: 'up{pod="two",handlers_for="blog"}', values: "1x40" }
      - { series: 'up{pod="three",handlers_for="crashing"}', values: "0x40" }
    alert_rule_test:
      - eval_time: 3m
        alertname: RedisHaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, handlers_for: blog }
          - exp_labels: { severity: critical, handlers_for: crashing }

  - name: pods without injection; the one that does not lead counts none
    interval: 15s
    input_series:
      - { series: 'redis_ha_uninjected_pods{pod="one"}', values: "2x40" }
      - { series: 'redis_ha_uninjected_pods{pod="two"}', values: "0x40" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisHaUninjectedPods
        exp_alerts: []
      - eval_time: 7m
        alertname: RedisHaUninjectedPods
        exp_alerts:
          - exp_labels: { severity: warning }

  - name: a certificate that was not renewed
    interval: 15s
    input_series:
      - { series: 'redis_ha_certificate_expiry_timestamp_seconds{pod="one",certificate="leaf"}', values: "500000x300" }
      - { series: 'redis_ha_certificate_expiry_timestamp_seconds{pod="one",certificate="ca"}', values: "90000000x300" }
    alert_rule_test:
      - eval_time: 30m
        alertname: RedisHaCertificateExpiry
        exp_alerts: []
      - eval_time: 65m
        alertname: RedisHaCertificateExpiry
        exp_alerts:
          - exp_labels: { severity: warning, certificate: leaf }

  - name: the certificate of a group is about to end
    interval: 1m
    input_series:
      - {
          series: 'redis_ha_group_certificate_expiry_timestamp_seconds{pod="one",namespace="shop",group="cache"}',
          values: "200000x300",
        }
      - {
          series: 'redis_ha_group_certificate_expiry_timestamp_seconds{pod="one",namespace="shop",group="other"}',
          values: "90000000x300",
        }
    alert_rule_test:
      - eval_time: 30m
        alertname: RedisHaGroupCertificateExpiry
        exp_alerts: []
      - eval_time: 65m
        alertname: RedisHaGroupCertificateExpiry
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: cache }

  - name: an admission failed by a bug
    interval: 15s
    input_series:
      - { series: 'redis_ha_admission_failures_total{pod="one"}', values: "0x10 1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisHaAdmissionFailures
        exp_alerts: []
      - eval_time: 4m
        alertname: RedisHaAdmissionFailures
        exp_alerts:
          - exp_labels: { severity: warning }

  - name: slow admissions
    interval: 15s
    input_series:
      - { series: 'redis_ha_admission_seconds_bucket{pod="one",kind="Pod",le="0.25"}', values: "0+1x100" }
      - { series: 'redis_ha_admission_seconds_bucket{pod="one",kind="Pod",le="1"}', values: "0+20x100" }
      - { series: 'redis_ha_admission_seconds_bucket{pod="one",kind="Pod",le="+Inf"}', values: "0+20x100" }
    alert_rule_test:
      - eval_time: 5m
        alertname: RedisHaAdmissionSlow
        exp_alerts: []
      - eval_time: 15m
        alertname: RedisHaAdmissionSlow
        exp_alerts:
          - exp_labels: { severity: warning }

  - name: the TLS process failed once
    interval: 15s
    input_series:
      - { series: 'redis_ha_events_total{pod="one",reason="TlsProcessFailed"}', values: "0x10 1x20" }
      - { series: 'redis_ha_events_total{pod="one",reason="FailedOver"}', values: "0+1x30" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisHaTlsProcessFailed
        exp_alerts: []
      - eval_time: 4m
        alertname: RedisHaTlsProcessFailed
        exp_alerts:
          - exp_labels: { severity: warning }

  - name: an error without an answer
    interval: 15s
    input_series:
      - { series: 'redis_ha_unhandled_errors_total{pod="one"}', values: "0x10 1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisHaUnhandledErrors
        exp_alerts: []
      - eval_time: 4m
        alertname: RedisHaUnhandledErrors
        exp_alerts:
          - exp_labels: { severity: warning }

  - name: an archive that stands still, one without a recorder, and one whose recorder moves
    interval: 15s
    input_series:
      - { series: 'redis_ha_group_archive_recording{pod="one",namespace="shop",group="stuck"}', values: "1x60" }
      - {
          series: 'redis_ha_group_archive_restorable_until_timestamp_seconds{pod="one",namespace="shop",group="stuck"}',
          values: "0x60",
        }
      - { series: 'redis_ha_group_archive_recording{pod="one",namespace="shop",group="alone"}', values: "0x60" }
      - { series: 'redis_ha_group_archive_recording{pod="one",namespace="shop",group="moves"}', values: "1x20 0 0 1x38" }
      - { series: 'redis_ha_group_archive_recording{pod="two",namespace="shop",group="moves"}', values: "0x60" }
      - {
          series: 'redis_ha_group_archive_restorable_until_timestamp_seconds{pod="one",namespace="shop",group="moves"}',
          values: "0+15x20 stale _ 345+15x38",
        }
    alert_rule_test:
      - { eval_time: 4m, alertname: RedisHaArchiveBehind, exp_alerts: [] }
      - eval_time: 12m
        alertname: RedisHaArchiveBehind
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: stuck }
          - exp_labels: { severity: warning, namespace: shop, group: alone }

  - name: groups that stay crowded, one that is spread again, and a cluster of one node
    interval: 1m
    input_series:
      - { series: 'redis_ha_group_risk{namespace="shop",group="pinned",kind="zone",level="warning"}', values: "1x20" }
      - { series: 'redis_ha_group_risk{namespace="shop",group="two",kind="node",level="info"}', values: "1x20" }
      - { series: 'redis_ha_group_risk{namespace="shop",group="moved",kind="node",level="warning"}', values: "1x5 stale" }
      - { series: 'redis_ha_group_risk{namespace="shop",group="one",kind="cluster",level="info"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: RedisHaAtRisk, exp_alerts: [] }
      - eval_time: 18m
        alertname: RedisHaAtRisk
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, group: pinned, kind: zone }
          - exp_labels: { severity: warning, namespace: shop, group: two, kind: node }
