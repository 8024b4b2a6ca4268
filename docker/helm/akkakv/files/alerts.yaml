# Alert rules for Prometheus. The Helm chart wraps them in a PrometheusRule, and narrows each selector to its release.
# Without Kubernetes, list this file under rule_files, and give each cluster a scrape job with "akkakv" in its name.
groups:
  - name: akkakv.availability
    rules:
      - alert: AkkaKvProcessDown
        # redis_up is 0 when the HTTP port answers and one of the process's roles does not.
        expr: up{job=~".*akkakv.*"} == 0 or redis_up{job=~".*akkakv.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Read its log and start it again.

      - alert: AkkaKvUnreachable
        # The alerts on shards come from the sentinels, so they are silent when everything is down.
        expr: max by (namespace, job) (up{job=~".*akkakv.*"}) == 0 or absent(up{job=~".*akkakv.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No process answers Prometheus
          description: The cluster is down, or Prometheus cannot reach its HTTP ports.

      - alert: AkkaKvShardDown
        # Use the median over the sentinels, because a sentinel that is cut off sees every shard as down.
        expr: quantile by (namespace, job, shard) (0.5, akkakv_shard_health{job=~".*akkakv.*"}) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.shard }} does not accept writes"
          description: Run "akkakv status" for the cause and the repair.

      - alert: AkkaKvDegraded
        expr: max by (namespace, job) (akkakv_cluster_health{job=~".*akkakv.*"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The cluster may not survive another failure
          description: Run "akkakv status" for the cause and the repair.

      - alert: AkkaKvZoneRisk
        expr: max by (namespace, job, shard) (akkakv_shard_zone_risk{job=~".*akkakv.*"}) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The loss of one zone would stop {{ $labels.shard }}
          description: Spread the data nodes and the sentinels over three zones.

      - alert: AkkaKvReplicaDisconnected
        expr: max without (master_host, master_port) (redis_master_link_up{job=~".*akkakv.*"}) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not follow its master"
          description: Look in its log for a refused login or a resynchronisation that keeps starting over.

      - alert: AkkaKvRouterErrors
        # Other kinds of router error are caused by clients. The errors of a single failover drop out of the rate window before the alert fires.
        expr: rate(akkakv_router_errors_total{job=~".*akkakv.*", kind=~"no_master|unknown_outcome|state_lost|memory_limit"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The router {{ $labels.instance }} keeps failing requests ({{ $labels.kind }})
          description: Run "akkakv status", and read the router's log.

  - name: akkakv.credentials
    rules:
      - alert: AkkaKvCertificateExpiresSoon
        expr: akkakv_tls_certificate_expiry_timestamp_seconds{job=~".*akkakv.*"} - time() < 14 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.kind }} certificate of {{ $labels.instance }} has less than 14 days left
          description: Replace its file. No restart is needed.

      - alert: AkkaKvCertificateExpiresToday
        expr: akkakv_tls_certificate_expiry_timestamp_seconds{job=~".*akkakv.*"} - time() < 86400
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The {{ $labels.kind }} certificate of {{ $labels.instance }} has less than a day left
          description: Replace its file. New connections fail once it has expired.

      - alert: AkkaKvReloadFailed
        expr: akkakv_tls_reload_failed{job=~".*akkakv.*"} == 1 or akkakv_secret_reload_failed{job=~".*akkakv.*"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot load a changed certificate or secret"
          description: It still uses the old one. Repair the file that its log names before it restarts.

  - name: akkakv.data
    rules:
      - alert: AkkaKvMemoryAlmostFull
        # A cache that evicts keys is meant to be full.
        expr: |
          redis_memory_used_bytes{job=~".*akkakv.*"} / (redis_memory_max_bytes{job=~".*akkakv.*"} > 0) > 0.9
          and on (job, instance) redis_instance_info{job=~".*akkakv.*", maxmemory_policy="noeviction"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of max-memory"
          description: Raise max-memory, add a shard or delete keys.

      - alert: AkkaKvOutOfMemory
        expr: rate(redis_errors_total{job=~".*akkakv.*", err="OOM"}[5m]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses writes for lack of memory"
          description: Raise max-memory, add a shard or delete keys.

      - alert: AkkaKvDiskErrors
        expr: |
          redis_aof_last_write_status{job=~".*akkakv.*"} == 0
          or redis_aof_last_bgrewrite_status{job=~".*akkakv.*"} == 0
          or redis_rdb_last_bgsave_status{job=~".*akkakv.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          description: Check the free space. Its log has the error.

      - alert: AkkaKvDiskAlmostFull
        expr: akkakv_disk_free_bytes{job=~".*akkakv.*"} / akkakv_disk_size_bytes{job=~".*akkakv.*"} < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: Free some space, or enlarge the disk.

      - alert: AkkaKvClusterBackupBehind
        # Use the lowest age, because a machine that is cut off hears of no new points.
        expr: |
          min by (namespace, job) (akkakv_cluster_backup_age_seconds{job=~".*akkakv.*"}) > 300
          and max by (namespace, job) (akkakv_cluster_backup_enabled{job=~".*akkakv.*"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The cluster's own backup has no recent point
          description: Newer writes cannot be restored. Run "akkakv status" for the cause.

      - alert: AkkaKvStandbyBehind
        expr: min by (namespace, job) (akkakv_cluster_standby_lag_seconds{job=~".*akkakv.*"}) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The standby is more than a minute behind its primary
          description: A promotion would lose the newer writes. Run "akkakv status" at the standby for the cause.

      - alert: AkkaKvBackupBehind
        expr: akkakv_backup_lag_seconds{job=~".*akkakv.*"} > 300
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The continuous backup is {{ $value | humanizeDuration }} behind
          description: Newer writes cannot be restored. Read the log of {{ $labels.instance }}.
