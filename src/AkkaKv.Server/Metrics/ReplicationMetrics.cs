using AkkaKv.Client;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics from INFO replication, labelled with the address of the master or replica.</summary>
internal static class ReplicationMetrics
{
    /// <summary>Adds the replication metrics to the text.</summary>
    public static void Write(ParsedInfoReply info, PrometheusText text)
    {
        if (info["role"] == "slave")
        {
            WriteLink(info, text);
        }

        if (info["quorum_nodes_present"] is { Length: > 0 } present)
        {
            text.Gauge("akkakv_quorum_nodes_present", "Quorum members that the master sees as present", ParsedInfoReply.NumberOf(present.Split('/')[0]));
            text.Gauge("akkakv_quorum_nodes", "Data nodes that are members of the shard's quorum", ParsedInfoReply.NumberOf(present.Split('/')[^1]));
            text.Gauge("akkakv_quorum_serving", "Whether the master has every acknowledged write and serves clients", info.Number("quorum_serving"));
        }

        if (info["quorum_standing"] is { Length: > 0 })
        {
            text.Gauge(
                "akkakv_power_loss_writes_missing_from_timestamp_seconds",
                "Time from which writes may be missing and transactions torn after the shard's last loss of power; 0 if it had none",
                info.Number("quorum_writes_missing_from"));
        }

        if (info["lost_links_replica"] is { Length: > 0 })
        {
            text.Counter("akkakv_replica_lost_links_total", "Times that this node has lost its master's stream", info.Number("lost_links_replica"));
            text.Counter("akkakv_master_lost_links_total", "Connections to other shards' masters that have failed", info.Number("lost_links_master"));
        }

        if (info["cross_shard_requests"] is { Length: > 0 })
        {
            text.Counter("akkakv_cross_shard_requests_total", "Requests across shards that this node has coordinated", info.Number("cross_shard_requests"));
            text.Counter("akkakv_cross_shard_rounds_total", "Two-phase commits that those requests took", info.Number("cross_shard_rounds"));
            text.Counter("akkakv_cross_shard_retries_total", "Requests and rounds that began again", info.Number("cross_shard_retries"));
            text.Counter("akkakv_cross_shard_lock_waits_total", "Waits for a locked key", info.Number("cross_shard_lock_waits"));
            text.Gauge("akkakv_cross_shard_locked_keys", "Keys that transactions across shards have locked", info.Number("cross_shard_locked_keys"));
            text.Gauge("akkakv_cross_shard_stuck_keys", "Keys that have been locked for more than 2 s", info.Number("cross_shard_stuck_keys"));
        }

        foreach ((_, string name, string value) in info.Lines)
        {
            // A replica's INFO line looks like: slave0:ip=10.0.0.6,port=6379,state=online,offset=1234,lag=0
            if (!name.StartsWith("slave", StringComparison.Ordinal) || !char.IsAsciiDigit(name[^1]) || !value.StartsWith("ip=", StringComparison.Ordinal))
            {
                continue;
            }

            Dictionary<string, string> replica = ParsedInfoReply.Parts(value);
            (string, string)[] labels = [("slave_ip", replica["ip"]), ("slave_port", replica["port"]), ("slave_state", replica["state"])];
            text.Gauge(
                "redis_connected_slave_offset_bytes", "Replication offset that each replica has confirmed",
                ParsedInfoReply.NumberOf(replica["offset"]), labels);
            text.Gauge(
                "redis_connected_slave_lag_seconds", "Seconds since each replica last confirmed its offset", ParsedInfoReply.NumberOf(replica["lag"]), labels);
        }
    }

    private static void WriteLink(ParsedInfoReply info, PrometheusText text)
    {
        (string, string)[] master = [("master_host", info["master_host"]), ("master_port", info["master_port"])];
        text.Gauge("redis_slave_info", "The master of this replica, in labels", 1, [.. master, ("read_only", info["slave_read_only"])]);
        text.Gauge("redis_master_link_up", "Whether the link to the master is up", info.Number("master_link_status"), master);
        text.Gauge("redis_master_last_io_seconds_ago", "Seconds since the last data from the master", info.Number("master_last_io_seconds_ago"), master);
        text.Gauge("redis_master_sync_in_progress", "Whether a full resynchronisation is in progress", info.Number("master_sync_in_progress"), master);
        text.Gauge("redis_slave_repl_offset", "Replication offset of this replica", info.Number("slave_repl_offset"), master);
    }
}
