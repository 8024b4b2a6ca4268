using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Shards;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>What redis_exporter and RedisInsight ask a server, and the fields of INFO that they show.</summary>
public abstract class DashboardTests(ISingleEndpointFixture server)
{
    /// <summary>
    /// The INFO fields that redis_exporter turns into metrics for a server without cluster mode, modules or sentinel. Left out are those that AkkaKv cannot
    /// report: copy-on-write after a fork, main-thread usage, and replication's network traffic.
    /// </summary>
    private static readonly string[] ExportedFields =
    [
        "uptime_in_seconds", "process_id", "io_threads_active", "connected_clients", "blocked_clients", "maxclients", "tracking_clients",
        "clients_in_timeout_table",
        "client_recent_max_input_buffer", "client_recent_max_output_buffer",
        "allocator_active", "allocator_allocated", "allocator_resident", "allocator_frag_ratio", "allocator_frag_bytes", "allocator_rss_ratio",
        "allocator_rss_bytes",
        "used_memory", "used_memory_rss", "used_memory_peak", "used_memory_lua", "used_memory_vm_eval", "used_memory_scripts_eval", "used_memory_overhead",
        "used_memory_startup",
        "used_memory_dataset", "number_of_cached_scripts", "number_of_functions", "number_of_libraries", "used_memory_vm_functions", "used_memory_scripts",
        "used_memory_functions", "used_memory_vm_total", "maxmemory", "mem_fragmentation_ratio", "mem_fragmentation_bytes", "mem_clients_slaves",
        "mem_clients_normal",
        "mem_cluster_links", "mem_aof_buffer", "mem_not_counted_for_evict", "mem_total_replication_buffers", "lazyfree_pending_objects",
        "lazyfreed_objects", "active_defrag_running",
        "loading", "async_loading", "rdb_changes_since_last_save", "rdb_bgsave_in_progress", "rdb_last_save_time", "rdb_last_bgsave_status",
        "rdb_last_bgsave_time_sec",
        "rdb_current_bgsave_time_sec", "rdb_saves", "rdb_last_load_keys_expired", "rdb_last_load_keys_loaded", "aof_enabled", "aof_rewrite_in_progress",
        "aof_rewrite_scheduled", "aof_last_rewrite_time_sec", "aof_current_rewrite_time_sec", "aof_last_bgrewrite_status", "aof_last_write_status",
        "current_eviction_exceeded_time", "total_eviction_exceeded_time", "total_connections_received", "total_commands_processed", "instantaneous_ops_per_sec",
        "total_net_input_bytes", "total_net_output_bytes", "instantaneous_input_kbps", "instantaneous_output_kbps",
        "rejected_connections", "sync_full", "sync_partial_ok", "sync_partial_err", "expired_keys", "expired_stale_perc", "expired_time_cap_reached_count",
        "expire_cycle_cpu_milliseconds", "evicted_keys", "evicted_clients", "keyspace_hits", "keyspace_misses", "pubsub_channels", "pubsub_patterns",
        "pubsubshard_channels",
        "latest_fork_usec", "migrate_cached_sockets", "slave_expires_tracked_keys", "active_defrag_hits", "active_defrag_misses", "active_defrag_key_hits",
        "active_defrag_key_misses", "total_active_defrag_time", "current_active_defrag_time", "tracking_total_keys", "tracking_total_items",
        "tracking_total_prefixes",
        "unexpected_error_replies", "total_error_replies", "dump_payload_sanitizations", "total_reads_processed", "total_writes_processed",
        "io_threaded_reads_processed",
        "io_threaded_writes_processed", "total_forks", "reply_buffer_shrinks", "reply_buffer_expands",
        "role", "connected_slaves", "master_repl_offset", "second_repl_offset", "repl_backlog_active", "repl_backlog_size", "repl_backlog_first_byte_offset",
        "repl_backlog_histlen", "master_failover_state", "used_cpu_sys", "used_cpu_user", "used_cpu_sys_children", "used_cpu_user_children", "cluster_enabled",
    ];

    [Fact]
    public async Task Every_field_that_redis_exporter_reads_is_in_INFO_ALL()
    {
        string info = (await server.CallAsync("INFO", "ALL")).Text;
        HashSet<string> fields = [.. info.Split("\r\n").Select(line => line.Split(':')[0])];
        Assert.Equal([], ExportedFields.Except(fields));
    }

    [Theory]
    [InlineData("PING")]
    [InlineData("CLIENT SETNAME redis_exporter")]
    [InlineData("INFO ALL")]
    [InlineData("INFO")]
    [InlineData("INFO MODULES")]
    [InlineData("CONFIG GET *")]
    [InlineData("SLOWLOG LEN")]
    [InlineData("SLOWLOG GET 1")]
    [InlineData("LATENCY LATEST")]
    [InlineData("LATENCY HISTOGRAM")]
    [InlineData("CLIENT LIST")]
    [InlineData("COMMAND INFO COMMANDLOG")]
    [InlineData("SCAN 0 MATCH * COUNT 100")]
    [InlineData("MODULE LIST")]
    [InlineData("COMMAND INFO JSON.GET FT.INFO get")]
    [InlineData("CONFIG GET databases")]
    [InlineData("DBSIZE")]
    [InlineData("SLOWLOG RESET")]
    [InlineData("MEMORY DOCTOR")]
    [InlineData("ACL WHOAMI")]
    [InlineData("COMMAND DOCS get")]
    [InlineData("FUNCTION LIST")]
    [InlineData("PUBSUB CHANNELS")]
    public async Task The_commands_of_dashboards_are_answered(string line) => await server.CallAsync(line.Split(' '));

    [Theory]
    [InlineData("SENTINEL MASTERS", "ERR unknown command 'SENTINEL'")]
    [InlineData("CLUSTER INFO", "ERR This instance has cluster support disabled")]
    public async Task Probes_for_missing_features_get_an_error_and_keep_the_connection(string line, string error)
    {
        using RespConnection connection = await RespConnection.OpenAsync(server.Port);
        RespValue reply = await connection.CallAsync(line.Split(' '));
        Assert.True(reply.IsError);
        Assert.StartsWith(error, reply.Text);
        Assert.Equal("PONG", (await connection.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task Keys_of_every_type_can_be_inspected()
    {
        await server.CallAsync("FLUSHALL");
        (string Type, string Add, string Length, string Read)[] types =
        [
            ("string", "SET string text", "STRLEN string", "GETRANGE string 0 10"), ("list", "RPUSH list a b", "LLEN list", "LRANGE list 0 1"),
            ("set", "SADD set a b", "SCARD set", "SSCAN set 0 MATCH * COUNT 10"), ("hash", "HSET hash f v", "HLEN hash", "HSCAN hash 0 MATCH * COUNT 10"),
            ("zset", "ZADD zset 1 a", "ZCARD zset", "ZRANGE zset 0 1 WITHSCORES"), ("stream", "XADD stream * f v", "XLEN stream", "XINFO STREAM stream"),
        ];
        foreach ((string type, string add, string length, string read) in types)
        {
            await server.CallAsync(add.Split(' '));
            Assert.Equal(type, (await server.CallAsync("TYPE", type)).Text);
            Assert.Equal(-1, (await server.CallAsync("TTL", type)).Integer);
            Assert.True((await server.CallAsync("MEMORY", "USAGE", type, "SAMPLES", "0")).Integer > 0);
            Assert.True((await server.CallAsync(length.Split(' '))).Integer > 0);
            await server.CallAsync(read.Split(' '));
        }
    }

    [Collection(SharedDataNodeFixture.Collection)]
    public sealed class SingleNodeDashboardTests(SharedDataNodeFixture node) : DashboardTests(node);

    [Collection(ShardedClusterFixture.Collection)]
    public sealed class ShardedDashboardTests(ShardedClusterFixture shards) : DashboardTests(shards);
}
