# For "promtool test rules". Each series has a sample a minute, from Unix time 0.
rule_files: [../../../docker/helm/akkakv/files/alerts.yaml]
tests:
  - name: all is well
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'redis_up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="a", shard="shard1"}', values: 0+0x60 }
      - { series: 'akkakv_cluster_health{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'akkakv_shard_zone_risk{job="akkakv", instance="a", shard="shard1"}', values: 0+0x60 }
      - { series: 'redis_master_link_up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_router_errors_total{job="akkakv", instance="a", kind="no_master"}', values: 7+0x60 }
      - { series: 'akkakv_tls_certificate_expiry_timestamp_seconds{job="akkakv", instance="a", kind="server"}', values: 1296000+0x60 }
      - { series: 'akkakv_tls_reload_failed{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'akkakv_secret_reload_failed{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'redis_memory_used_bytes{job="akkakv", instance="a"}', values: 85+0x60 }
      - { series: 'redis_memory_max_bytes{job="akkakv", instance="a"}', values: 100+0x60 }
      - { series: 'redis_instance_info{job="akkakv", instance="a", maxmemory_policy="noeviction"}', values: 1+0x60 }
      - { series: 'redis_errors_total{job="akkakv", instance="a", err="OOM"}', values: 3+0x60 }
      - { series: 'redis_aof_last_write_status{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'redis_aof_last_bgrewrite_status{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'redis_rdb_last_bgsave_status{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_backup_lag_seconds{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_disk_size_bytes{job="akkakv", instance="a"}', values: 100+0x60 }
      - { series: 'akkakv_disk_free_bytes{job="akkakv", instance="a"}', values: 15+0x60 }
      - { series: 'akkakv_cluster_backup_enabled{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_cluster_backup_age_seconds{job="akkakv", instance="a"}', values: 2+0x60 }
      - { series: 'akkakv_cluster_standby_lag_seconds{job="akkakv", instance="a"}', values: 1+0x60 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS[1h])', eval_time: 1h, exp_samples: [] }

  - name: a full cache, unlimited memory, clients' mistakes and other jobs are no faults
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'redis_memory_used_bytes{job="akkakv", instance="a"}', values: 100+0x60 }
      - { series: 'redis_memory_max_bytes{job="akkakv", instance="a"}', values: 100+0x60 }
      - { series: 'redis_instance_info{job="akkakv", instance="a", maxmemory_policy="allkeys-lru"}', values: 1+0x60 }
      - { series: 'redis_memory_used_bytes{job="akkakv", instance="b"}', values: 100+0x60 }
      - { series: 'redis_memory_max_bytes{job="akkakv", instance="b"}', values: 0+0x60 }
      - { series: 'redis_instance_info{job="akkakv", instance="b", maxmemory_policy="noeviction"}', values: 1+0x60 }
      - { series: 'akkakv_router_errors_total{job="akkakv", instance="a", kind="cross_slot"}', values: 0+9x60 }
      - { series: 'redis_errors_total{job="akkakv", instance="a", err="WRONGTYPE"}', values: 0+9x60 }
      - { series: 'up{job="other", instance="a"}', values: 0+0x60 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS[1h])', eval_time: 1h, exp_samples: [] }

  - name: a restart with a failover passes in silence
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'up{job="akkakv", instance="b"}', values: 1 0 0 1+0x57 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="a", shard="shard1"}', values: 0 2 1 1 0+0x56 }
      - { series: 'akkakv_cluster_health{job="akkakv", instance="a"}', values: 0 2 1 1 0+0x56 }
      - { series: 'redis_master_link_up{job="akkakv", instance="a"}', values: 1 0 0 1+0x57 }
      - { series: 'akkakv_router_errors_total{job="akkakv", instance="a", kind="no_master"}', values: 0 500+0x59 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: [] }

  - name: one sentinel that is cut off does not make a shard down
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="a", shard="shard1"}', values: 2+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="b", shard="shard1"}', values: 1+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="c", shard="shard1"}', values: 1+0x60 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS[1h])', eval_time: 1h, exp_samples: [] }

  - name: one process is gone and one hangs
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'redis_up{job="akkakv", instance="b"}', values: 0+0x60 }
    alert_rule_test:
      - alertname: AkkaKvProcessDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: a does not answer
              description: Read its log and start it again.
          - exp_labels: { severity: warning, job: akkakv, instance: b }
            exp_annotations:
              summary: b does not answer
              description: Read its log and start it again.

  - name: all processes are gone
    interval: 1m
    input_series:
      - { series: 'up{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'up{job="akkakv", instance="b"}', values: 0+0x60 }
    alert_rule_test:
      - alertname: AkkaKvUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: akkakv }
            exp_annotations:
              summary: No process answers Prometheus
              description: The cluster is down, or Prometheus cannot reach its HTTP ports.

  - name: no process is discovered
    interval: 1m
    input_series:
      - { series: 'up{job="other", instance="a"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No process answers Prometheus
              description: The cluster is down, or Prometheus cannot reach its HTTP ports.

  - name: most sentinels see a shard down
    interval: 1m
    input_series:
      - { series: 'akkakv_shard_health{job="akkakv", instance="a", shard="shard1"}', values: 2+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="b", shard="shard1"}', values: 2+0x60 }
      - { series: 'akkakv_shard_health{job="akkakv", instance="c", shard="shard1"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvShardDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: akkakv, shard: shard1 }
            exp_annotations:
              summary: shard1 does not accept writes
              description: Run "akkakv status" for the cause and the repair.

  - name: the cluster stays degraded
    interval: 1m
    input_series:
      - { series: 'akkakv_cluster_health{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_cluster_health{job="akkakv", instance="b"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvDegraded
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv }
            exp_annotations:
              summary: The cluster may not survive another failure
              description: Run "akkakv status" for the cause and the repair.

  - name: a shard depends on one zone
    interval: 1m
    input_series:
      - { series: 'akkakv_shard_zone_risk{job="akkakv", instance="a", shard="shard1"}', values: 1+0x60 }
      - { series: 'akkakv_shard_zone_risk{job="akkakv", instance="b", shard="shard1"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvZoneRisk
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, shard: shard1 }
            exp_annotations:
              summary: The loss of one zone would stop shard1
              description: Spread the data nodes and the sentinels over three zones.

  - name: a replica has no link
    interval: 1m
    input_series:
      - { series: 'redis_master_link_up{job="akkakv", instance="a", master_host="b", master_port="6379"}', values: 0+0x60 }
    alert_rule_test:
      - alertname: AkkaKvReplicaDisconnected
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: a does not follow its master
              description: Look in its log for a refused login or a resynchronisation that keeps starting over.

  - name: a router finds no master
    interval: 1m
    input_series:
      - { series: 'akkakv_router_errors_total{job="akkakv", instance="a", kind="no_master"}', values: 0+9x60 }
    alert_rule_test:
      - alertname: AkkaKvRouterErrors
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a, kind: no_master }
            exp_annotations:
              summary: The router a keeps failing requests (no_master)
              description: Run "akkakv status", and read the router's log.

  - name: a certificate has 13 days left
    interval: 1m
    input_series:
      - { series: 'akkakv_tls_certificate_expiry_timestamp_seconds{job="akkakv", instance="a", kind="authority"}', values: 1123200+0x60 }
    alert_rule_test:
      - alertname: AkkaKvCertificateExpiresSoon
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a, kind: authority }
            exp_annotations:
              summary: The authority certificate of a has less than 14 days left
              description: Replace its file. No restart is needed.

  - name: one certificate has an hour left, another two days
    interval: 1m
    input_series:
      - { series: 'akkakv_tls_certificate_expiry_timestamp_seconds{job="akkakv", instance="a", kind="server"}', values: 3600+0x60 }
      - { series: 'akkakv_tls_certificate_expiry_timestamp_seconds{job="akkakv", instance="a", kind="client"}', values: 172800+0x60 }
    alert_rule_test:
      - alertname: AkkaKvCertificateExpiresToday
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: akkakv, instance: a, kind: server }
            exp_annotations:
              summary: The server certificate of a has less than a day left
              description: Replace its file. New connections fail once it has expired.

  - name: changed files are refused
    interval: 1m
    input_series:
      - { series: 'akkakv_tls_reload_failed{job="akkakv", instance="a"}', values: 1+0x60 }
      - { series: 'akkakv_secret_reload_failed{job="akkakv", instance="b"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvReloadFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: a cannot load a changed certificate or secret
              description: It still uses the old one. Repair the file that its log names before it restarts.
          - exp_labels: { severity: warning, job: akkakv, instance: b }
            exp_annotations:
              summary: b cannot load a changed certificate or secret
              description: It still uses the old one. Repair the file that its log names before it restarts.

  - name: memory runs short
    interval: 1m
    input_series:
      - { series: 'redis_memory_used_bytes{job="akkakv", instance="a"}', values: 95+0x60 }
      - { series: 'redis_memory_max_bytes{job="akkakv", instance="a"}', values: 100+0x60 }
      - { series: 'redis_instance_info{job="akkakv", instance="a", maxmemory_policy="noeviction"}', values: 1+0x60 }
    alert_rule_test:
      - alertname: AkkaKvMemoryAlmostFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: a uses 95% of max-memory
              description: Raise max-memory, add a shard or delete keys.

  - name: memory has run out
    interval: 1m
    input_series:
      - { series: 'redis_errors_total{job="akkakv", instance="a", err="OOM"}', values: 1+9x60 }
    alert_rule_test:
      - alertname: AkkaKvOutOfMemory
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: akkakv, instance: a, err: OOM }
            exp_annotations:
              summary: a refuses writes for lack of memory
              description: Raise max-memory, add a shard or delete keys.

  - name: a write, a rewrite and a save fail
    interval: 1m
    input_series:
      - { series: 'redis_aof_last_write_status{job="akkakv", instance="a"}', values: 0+0x60 }
      - { series: 'redis_aof_last_bgrewrite_status{job="akkakv", instance="b"}', values: 0+0x60 }
      - { series: 'redis_rdb_last_bgsave_status{job="akkakv", instance="c"}', values: 0+0x60 }
    alert_rule_test:
      - alertname: AkkaKvDiskErrors
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: akkakv, instance: a }
            exp_annotations:
              summary: a cannot write to its disk
              description: Check the free space. Its log has the error.
          - exp_labels: { severity: critical, job: akkakv, instance: b }
            exp_annotations:
              summary: b cannot write to its disk
              description: Check the free space. Its log has the error.
          - exp_labels: { severity: critical, job: akkakv, instance: c }
            exp_annotations:
              summary: c cannot write to its disk
              description: Check the free space. Its log has the error.

  - name: the follower makes no progress
    interval: 1m
    input_series:
      - { series: 'akkakv_backup_lag_seconds{job="akkakv", instance="a"}', values: 0+60x60 }
    alert_rule_test:
      - alertname: AkkaKvBackupBehind
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: The continuous backup is 16m 0s behind
              description: Newer writes cannot be restored. Read the log of a.

  - name: one of two disks fills up
    interval: 1m
    input_series:
      - { series: 'akkakv_disk_size_bytes{job="akkakv", instance="a"}', values: 1000x10 }
      - { series: 'akkakv_disk_free_bytes{job="akkakv", instance="a"}', values: 50x10 }
      - { series: 'akkakv_disk_size_bytes{job="akkakv", instance="b"}', values: 1000x10 }
      - { series: 'akkakv_disk_free_bytes{job="akkakv", instance="b"}', values: 200x10 }
    alert_rule_test:
      - alertname: AkkaKvDiskAlmostFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv, instance: a }
            exp_annotations:
              summary: a has 5% of its disk left
              description: Free some space, or enlarge the disk.

  - name: one cluster's backup stalls, one has none, and one has a machine that is cut off
    interval: 1m
    input_series:
      - { series: 'akkakv_cluster_backup_enabled{job="akkakv", instance="a"}', values: 1x60 }
      - { series: 'akkakv_cluster_backup_age_seconds{job="akkakv", instance="a"}', values: 0+60x60 }
      - { series: 'akkakv_cluster_backup_enabled{job="akkakv-without", instance="b"}', values: 0x60 }
      - { series: 'akkakv_cluster_backup_age_seconds{job="akkakv-without", instance="b"}', values: 9000x60 }
      - { series: 'akkakv_cluster_backup_enabled{job="akkakv-cut", instance="c"}', values: 1x60 }
      - { series: 'akkakv_cluster_backup_age_seconds{job="akkakv-cut", instance="c"}', values: 0+60x60 }
      - { series: 'akkakv_cluster_backup_age_seconds{job="akkakv-cut", instance="d"}', values: 1x60 }
    alert_rule_test:
      - alertname: AkkaKvClusterBackupBehind
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv }
            exp_annotations:
              summary: The cluster's own backup has no recent point
              description: Newer writes cannot be restored. Run "akkakv status" for the cause.

  - name: a standby falls behind
    interval: 1m
    input_series:
      - { series: 'akkakv_cluster_standby_lag_seconds{job="akkakv", instance="a"}', values: 0+60x60 }
    alert_rule_test:
      - alertname: AkkaKvStandbyBehind
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: warning, job: akkakv }
            exp_annotations:
              summary: The standby is more than a minute behind its primary
              description: A promotion would lose the newer writes. Run "akkakv status" at the standby for the cause.
