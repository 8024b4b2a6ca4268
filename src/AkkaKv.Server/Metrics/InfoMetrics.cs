using AkkaKv.Client;

namespace AkkaKv.Server.Metrics;

/// <summary>
/// INFO as metrics, with the names that redis_exporter gave them: dashboards and alerts that were made for it work. Fields of Redis that mean nothing here
/// (copy on write, modules, …) are left out.
/// </summary>
internal static class InfoMetrics
{
    private const string KeysHelp = "Keys by database";
    private const string ExpiringHelp = "Keys with an expiry by database";

    /// <summary>The INFO fields whose metric has the same name as the field.</summary>
    private static readonly HashSet<string> SameName = new(StringComparer.Ordinal)
    {
        "uptime_in_seconds", "process_id", "hz", "configured_hz",
        "connected_clients", "blocked_clients", "tracking_clients", "clients_in_timeout_table", "pubsub_clients", "watching_clients", "total_watched_keys",
        "total_blocking_keys",
        "allocator_frag_ratio", "allocator_rss_ratio", "number_of_cached_scripts", "number_of_functions", "number_of_libraries", "mem_fragmentation_ratio",
        "mem_clients_slaves", "mem_clients_normal", "lazyfree_pending_objects", "lazyfreed_objects", "active_defrag_running",
        "async_loading", "rdb_changes_since_last_save", "rdb_bgsave_in_progress", "rdb_last_bgsave_status", "aof_enabled", "aof_rewrite_in_progress",
        "aof_rewrite_scheduled",
        "aof_pending_rewrite", "aof_buffer_length", "aof_pending_bio_fsync", "aof_delayed_fsync", "aof_last_bgrewrite_status", "aof_last_write_status",
        "pubsub_channels", "pubsub_patterns", "pubsubshard_channels", "tracking_total_keys", "tracking_total_items", "tracking_total_prefixes",
        "instantaneous_ops_per_sec",
        "connected_slaves", "repl_backlog_first_byte_offset", "master_repl_offset", "second_repl_offset", "slave_priority",
        "total_blocking_keys_on_nokey", "instantaneous_eventloop_cycles_per_sec", "instantaneous_eventloop_duration_usec",
    };

    private static readonly Dictionary<string, string> Gauges = new(StringComparer.Ordinal)
    {
        ["maxclients"] = "max_clients",
        ["client_recent_max_output_buffer"] = "client_recent_max_output_buffer_bytes",
        ["client_recent_max_input_buffer"] = "client_recent_max_input_buffer_bytes",
        ["allocator_active"] = "allocator_active_bytes",
        ["allocator_allocated"] = "allocator_allocated_bytes",
        ["allocator_resident"] = "allocator_resident_bytes",
        ["allocator_frag_bytes"] = "allocator_frag_bytes",
        ["allocator_rss_bytes"] = "allocator_rss_bytes",
        ["used_memory"] = "memory_used_bytes",
        ["used_memory_rss"] = "memory_used_rss_bytes",
        ["used_memory_peak"] = "memory_used_peak_bytes",
        ["used_memory_lua"] = "memory_used_lua_bytes",
        ["used_memory_vm_eval"] = "memory_used_vm_eval_bytes",
        ["used_memory_scripts_eval"] = "memory_used_scripts_eval_bytes",
        ["used_memory_overhead"] = "memory_used_overhead_bytes",
        ["used_memory_startup"] = "memory_used_startup_bytes",
        ["used_memory_dataset"] = "memory_used_dataset_bytes",
        ["used_memory_vm_functions"] = "memory_used_vm_functions_bytes",
        ["used_memory_scripts"] = "memory_used_scripts_bytes",
        ["used_memory_functions"] = "memory_used_functions_bytes",
        ["maxmemory"] = "memory_max_bytes",
        ["mem_fragmentation_bytes"] = "mem_fragmentation_bytes",
        ["mem_aof_buffer"] = "mem_aof_buffer_bytes",
        ["mem_replication_backlog"] = "mem_replication_backlog_bytes",
        ["mem_not_counted_for_evict"] = "mem_not_counted_for_eviction_bytes",
        ["mem_total_replication_buffers"] = "mem_total_replication_buffers_bytes",
        ["expired_stale_perc"] = "expired_stale_percentage",
        ["active_defrag_hits"] = "defrag_hits",
        ["active_defrag_misses"] = "defrag_misses",
        ["loading"] = "loading_dump_file",
        ["rdb_last_save_time"] = "rdb_last_save_timestamp_seconds",
        ["rdb_last_bgsave_time_sec"] = "rdb_last_bgsave_duration_sec",
        ["rdb_current_bgsave_time_sec"] = "rdb_current_bgsave_duration_sec",
        ["rdb_last_load_keys_expired"] = "rdb_last_load_expired_keys",
        ["rdb_last_load_keys_loaded"] = "rdb_last_load_loaded_keys",
        ["aof_last_rewrite_time_sec"] = "aof_last_rewrite_duration_sec",
        ["aof_current_rewrite_time_sec"] = "aof_current_rewrite_duration_sec",
        ["aof_current_size"] = "aof_current_size_bytes",
        ["aof_base_size"] = "aof_base_size_bytes",
        ["current_eviction_exceeded_time"] = "current_eviction_exceeded_time_ms",
        ["repl_backlog_size"] = "replication_backlog_bytes",
        ["repl_backlog_active"] = "repl_backlog_is_active",
        ["repl_backlog_histlen"] = "repl_backlog_history_bytes",
        ["sync_full"] = "replica_resyncs_full",
        ["sync_partial_ok"] = "replica_partial_resync_accepted",
        ["sync_partial_err"] = "replica_partial_resync_denied",
    };

    private static readonly Dictionary<string, string> Counters = new(StringComparer.Ordinal)
    {
        ["total_connections_received"] = "connections_received_total",
        ["total_commands_processed"] = "commands_processed_total",
        ["rejected_connections"] = "rejected_connections_total",
        ["total_net_input_bytes"] = "net_input_bytes_total",
        ["total_net_output_bytes"] = "net_output_bytes_total",
        ["total_net_repl_input_bytes"] = "net_repl_input_bytes_total",
        ["total_net_repl_output_bytes"] = "net_repl_output_bytes_total",
        ["expired_keys"] = "expired_keys_total",
        ["expired_time_cap_reached_count"] = "expired_time_cap_reached_total",
        ["expire_cycle_cpu_milliseconds"] = "expire_cycle_cpu_time_ms_total",
        ["expired_subkeys"] = "expired_subkeys_total",
        ["evicted_scripts"] = "evicted_scripts_total",
        ["eventloop_cycles"] = "eventloop_cycles_total",
        ["eventloop_duration_sum"] = "eventloop_duration_sum_usec_total",
        ["acl_access_denied_auth"] = "acl_access_denied_auth_total",
        ["acl_access_denied_cmd"] = "acl_access_denied_cmd_total",
        ["acl_access_denied_key"] = "acl_access_denied_key_total",
        ["acl_access_denied_channel"] = "acl_access_denied_channel_total",
        ["client_query_buffer_limit_disconnections"] = "client_query_buffer_limit_disconnections_total",
        ["client_output_buffer_limit_disconnections"] = "client_output_buffer_limit_disconnections_total",
        ["evicted_keys"] = "evicted_keys_total",
        ["evicted_clients"] = "evicted_clients_total",
        ["total_eviction_exceeded_time"] = "eviction_exceeded_time_ms_total",
        ["keyspace_hits"] = "keyspace_hits_total",
        ["keyspace_misses"] = "keyspace_misses_total",
        ["rdb_saves"] = "rdb_saves_total",
        ["used_cpu_sys"] = "cpu_sys_seconds_total",
        ["used_cpu_user"] = "cpu_user_seconds_total",
        ["total_error_replies"] = "total_error_replies",
        ["total_reads_processed"] = "total_reads_processed",
        ["total_writes_processed"] = "total_writes_processed",
        ["gc_collections"] = "gc_collections_total",
        ["gc_pause_total_usec"] = "gc_pause_usec_total",
    };

    /// <summary>The fields that describe the whole process or its disk, whichever of its shard copies is asked.</summary>
    private static readonly HashSet<string> ProcessFields = new(StringComparer.Ordinal)
    {
        "used_memory_rss", "mem_fragmentation_ratio", "mem_fragmentation_bytes", "used_cpu_sys", "used_cpu_user", "gc_collections", "gc_pause_total_usec",
        "disk_size_bytes", "disk_free_bytes",
    };

    /// <summary>The INFO fields that each become one metric without labels.</summary>
    public static IEnumerable<string> PlainFields => SameName.Concat(Gauges.Keys).Concat(Counters.Keys);

    /// <summary>Writes the metrics of a data node's or a sentinel's INFO.</summary>
    public static void Write(ParsedInfoReply info, PrometheusText text)
    {
        WriteInstance(info, text);
        foreach ((string section, string name, string value) in info.Lines)
        {
            if (section == "Commandstats")
            {
                WriteCommand(name["cmdstat_".Length..], value, info, text);
            }
            else if (section == "Errorstats")
            {
                text.Counter("redis_errors_total", "Error replies by their first word", ParsedInfoReply.NumberOf(ParsedInfoReply.Parts(value)["count"]),
                    ("err", name["errorstat_".Length..]));
            }
            else if (section == "Keyspace")
            {
                WriteDatabase(name, ParsedInfoReply.Parts(value), text);
            }
            else if (SameName.Contains(name))
            {
                text.Gauge("redis_" + name, Help(name), ParsedInfoReply.NumberOf(value));
            }
            else if (Gauges.TryGetValue(name, out string? gauge))
            {
                text.Gauge("redis_" + gauge, Help(name), ParsedInfoReply.NumberOf(value));
            }
            else if (Counters.TryGetValue(name, out string? counter))
            {
                text.Counter("redis_" + counter, Help(name), ParsedInfoReply.NumberOf(value));
            }
        }
        if (info.Integer("disk_size_bytes") is { } diskSize)
        {
            text.Gauge("akkakv_disk_size_bytes", "The size of the disk of a machine of akkakv start", diskSize);
            text.Gauge("akkakv_disk_free_bytes", "The space that is left on that disk", info.Number("disk_free_bytes"));
        }

        if (info["maxmemory_protected"] is { Length: > 0 } rules)
        {
            text.Gauge("akkakv_eviction_protection_rules", "Prefixes and databases that are protected from eviction", rules.Split(' ').Length / 2);
            text.Gauge("akkakv_evictable_keys", "Keys that the policy may evict, while some are protected", info.Number("evictable_keys"));
            text.Gauge("akkakv_evictable_memory_bytes", "The estimated memory of those keys", info.Number("evictable_memory"));
        }

        if (info["feed_count"].Length > 0)
        {
            text.Gauge("akkakv_feeds", "Change feeds, if there are any", info.Number("feed_count"));
            text.Counter("akkakv_feed_entries_total", "Entries that this node has added to the streams of feeds", info.Number("feed_added_entries"));
            text.Counter("akkakv_feed_dropped_entries_total", "Entries that a full outbox has dropped", info.Number("feed_dropped_entries"));
            text.Gauge("akkakv_feed_waiting_entries", "Entries that wait in this shard's outboxes", info.Number("feed_waiting_entries"));
            text.Gauge("akkakv_feed_stalled_seconds", "How long an outbox with entries has delivered none", info.Number("feed_stalled_ms") / 1000);
        }

        if (info["role"].Length > 0)
        {
            ReplicationMetrics.Write(info, text);
        }
    }

    /// <summary>The INFO of a further shard copy without what the first one reports for both, so that a sum counts each process once.</summary>
    public static string WithoutProcessFields(string info) =>
        string.Join("\r\n", info.Split("\r\n").Where(line => !ProcessFields.Contains(line.Split(':', 2)[0])));

    private static string Help(string field) => $"{field} of INFO";

    private static void WriteInstance(ParsedInfoReply info, PrometheusText text)
    {
        string[] shown = ["role", "redis_version", "redis_build_id", "redis_mode", "os", "maxmemory_policy", "tcp_port", "run_id", "process_id",
            "master_replid", "akkakv_version"];
        text.Gauge("redis_instance_info", "Information about this server, in labels", 1, [.. shown.Select(name => (name, info[name]))]);
        text.Gauge(
            "redis_start_time_seconds", "When the process started, Unix time", DateTimeOffset.UtcNow.ToUnixTimeSeconds() - info.Number("uptime_in_seconds"));
        if (info["maxmemory"].Length == 0)
        {
            return;
        }

        text.Gauge("redis_config_maxmemory", "The setting maxmemory", info.Number("maxmemory"));
        text.Gauge("redis_config_maxclients", "The setting maxclients", info.Number("maxclients"));
    }

    private static void WriteCommand(string command, string value, ParsedInfoReply info, PrometheusText text)
    {
        Dictionary<string, string> parts = ParsedInfoReply.Parts(value);
        double calls = ParsedInfoReply.NumberOf(parts["calls"]);
        double microseconds = ParsedInfoReply.NumberOf(parts["usec"]);
        (string, string) label = ("cmd", command);
        text.Counter("redis_commands_total", "Calls by command", calls, label);
        text.Counter("redis_commands_duration_seconds_total", "Time spent in each command", microseconds / 1e6, label);
        text.Counter(
            "redis_commands_rejected_calls_total", "Calls refused before they were executed, by command",
            ParsedInfoReply.NumberOf(parts["rejected_calls"]), label);
        text.Counter("redis_commands_failed_calls_total", "Calls that ended with an error, by command", ParsedInfoReply.NumberOf(parts["failed_calls"]), label);
        if (info["latency_percentiles_usec_" + command] is { Length: > 0 } percentiles)
        {
            text.Summary(
                "redis_latency_percentiles_usec", "Latency percentiles by command, in microseconds",
                ParsedInfoReply.Parts(percentiles).Select(part => (part.Key[1..], ParsedInfoReply.NumberOf(part.Value))), microseconds, calls, label);
        }
    }

    /// <summary>Writes zeros for the empty databases, which INFO leaves out, so that their metrics do not disappear.</summary>
    public static void WriteEmptyDatabases(ParsedInfoReply info, int databases, PrometheusText text)
    {
        for (int index = 0; index < databases; index++)
        {
            if (info[$"db{index}"].Length > 0)
            {
                continue;
            }

            text.Gauge("redis_db_keys", KeysHelp, 0, ("db", $"db{index}"));
            text.Gauge("redis_db_keys_expiring", ExpiringHelp, 0, ("db", $"db{index}"));
        }
    }

    private static void WriteDatabase(string database, Dictionary<string, string> parts, PrometheusText text)
    {
        (string, string) label = ("db", database);
        text.Gauge("redis_db_keys", KeysHelp, ParsedInfoReply.NumberOf(parts["keys"]), label);
        text.Gauge("redis_db_keys_expiring", ExpiringHelp, ParsedInfoReply.NumberOf(parts["expires"]), label);
        text.Gauge("redis_db_avg_ttl_seconds", "Mean time to live of keys with an expiry", ParsedInfoReply.NumberOf(parts["avg_ttl"]) / 1000, label);
    }
}
