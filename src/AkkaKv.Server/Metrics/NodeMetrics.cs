using AkkaKv.Client;
using AkkaKv.Node.Operations;
using AkkaKv.Settings;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of a node, from the report that its roles gave.</summary>
internal static class NodeMetrics
{
    /// <summary>Formats a node's metrics as Prometheus text.</summary>
    /// <param name="report">The report of the node's roles.</param>
    /// <param name="databases">How many databases a data node has.</param>
    public static string Write(NodeReport report, int databases)
    {
        var text = new PrometheusText();
        text.Gauge("redis_up", "Whether this server answers", report.Silent == RoleSet.None ? 1 : 0);
        text.Gauge("akkakv_secret_reload_failed", "Whether a secret's file cannot be used, so that an older value is still used",
            report.HasSecretReloadFailed ? 1 : 0);
        TlsMetrics.Write([report.Tls], text);
        if (report.Data is { } data)
        {
            Write(data, databases, text);
        }

        WriteCopies(report.Copies, databases, text);
        if (report.Sentinel is { } sentinel)
        {
            var info = new ParsedInfoReply(sentinel.Info);
            if (report.Data is null)
            {
                InfoMetrics.Write(info, text);
            }

            Write(sentinel, info, text);
        }
        if (report.Router is { } router)
        {
            RouterMetrics.Write(router, report.IsStopping, text);
        }

        return text.ToString();
    }

    private static void Write(DataNodeReport data, int databases, PrometheusText text)
    {
        var info = new ParsedInfoReply(data.Info);
        InfoMetrics.Write(info, text);
        InfoMetrics.WriteEmptyDatabases(info, databases, text);
        text.Gauge("redis_slowlog_length", "Entries of the slow log", data.SlowLogLength);
        text.Gauge("redis_slowlog_last_id", "Id of the newest slow log entry", data.LastSlowId);
        text.Gauge("redis_last_slow_execution_duration_seconds", "Duration of the command in the newest slow log entry", data.LastSlowMicroseconds / 1e6);
    }

    /// <summary>The first copy has no label, so that its series go on when the machine gets further copies.</summary>
    private static void WriteCopies(IReadOnlyList<ShardCopyReport> copies, int databases, PrometheusText text)
    {
        foreach (ShardCopyReport copy in copies)
        {
            text.CommonLabels = copy.Number == 0 ? [] : [("copy", $"{copy.Number}")];
            text.Gauge("akkakv_shard_copy_up", "Whether a machine's copy of a shard answers", copy.Data is null ? 0 : 1, ("shard", copy.ShardName));
            if (copy is { Number: > 0, Data: { } data })
            {
                Write(data with { Info = InfoMetrics.WithoutProcessFields(data.Info) }, databases, text);
            }
        }

        text.CommonLabels = [];
    }

    private static void Write(SentinelReport sentinel, ParsedInfoReply info, PrometheusText text)
    {
        string[] fields = ["sentinel_masters", "sentinel_tilt", "sentinel_running_scripts", "sentinel_scripts_queue_length", "sentinel_simulate_failure_flags"];
        foreach (string field in fields)
        {
            text.Gauge("redis_" + field, $"{field} of INFO", info.Number(field));
        }

        foreach (MasterReport master in sentinel.Masters)
        {
            Write(master, text);
        }

        // The slot map keeps the names of shards that have ended.
        foreach (string shard in sentinel.Slots?.Shards.Where(
            name => sentinel.Slots.RangesOf(name).Count > 0 || sentinel.Masters.Any(master => master.Name == name)) ?? [])
        {
            text.Gauge("akkakv_shard_slots", "Hash slots of a shard", sentinel.Slots!.RangesOf(shard).Sum(range => range.Count), ("master_name", shard));
        }
    }

    private static void Write(MasterReport master, PrometheusText text)
    {
        (string, string) name = ("master_name", master.Name);
        (string, string)[] labels = [name, ("master_address", master.Address.ToString())];
        InstanceReport[] replicas = [.. master.Instances.Where(instance => !instance.IsMaster)];
        text.Gauge(
            "redis_sentinel_master_status", "Whether the master's status is ok", master.Status == "ok" ? 1 : 0, [.. labels, ("master_status", master.Status)]);
        text.Counter("akkakv_sentinel_lost_links_total", "Working connections to data nodes that have failed", master.LostLinks, name);
        text.Gauge("redis_sentinel_master_slaves", "Known replicas", replicas.Length, labels);
        text.Gauge("redis_sentinel_master_ok_slaves", "Replicas that are not down", replicas.Count(replica => !replica.IsDown), labels);
        text.Gauge("redis_sentinel_master_sentinels", "Known sentinels, this one included", master.Sentinels.Count, labels);
        text.Gauge("redis_sentinel_master_ok_sentinels", "Sentinels that are not down", master.Sentinels.Count(peer => !peer.IsDown), labels);
        text.Gauge("redis_sentinel_master_ckquorum_status", "Whether the sentinels could fail the master over", master.QuorumProblem.Length == 0 ? 1 : 0,
            [name, ("message", master.QuorumProblem)]);
        text.Gauge("redis_sentinel_master_config_epoch", "The epoch in which the master's address was decided", master.ConfigEpoch, labels);
        text.Gauge("redis_sentinel_master_last_ok_ping_reply_seconds", "Seconds since the master's last valid reply to PING",
            master.Instances[0].SilentMs / 1000.0, labels);
        text.Gauge("redis_sentinel_master_setting_ckquorum", "The setting quorum", master.Quorum, labels);
        text.Gauge("redis_sentinel_master_setting_down_after_milliseconds", "The setting down-after", master.DownAfterMs, labels);
        text.Gauge("redis_sentinel_master_setting_failover_timeout", "The setting failover-timeout", master.FailoverTimeoutMs, labels);
        text.Gauge("redis_sentinel_master_setting_parallel_syncs", "The setting parallel-syncs", master.ParallelSyncs, labels);
    }
}
