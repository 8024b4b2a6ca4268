using System.Net;
using System.Text.Json;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The HTTP port on which a data node serves metrics, health checks and the status page.</summary>
public sealed class DataNodePortTests : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_data_node_has_the_metrics_of_redis_exporter()
    {
        int port = FreePorts.One();
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={port}");
        await node.CallAsync("SET", "key", "value");
        await node.CallAsync("SETEX", "other", "100", "value");
        await node.CallAsync("GET", "key");
        await node.CallAsync("GET", "nosuch");
        await node.CallAsync("INCR", "key");

        using HttpResponseMessage response = await _http.GetAsync($"http://127.0.0.1:{port}/metrics");
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", $"{response.Content.Headers.ContentType}");
        Dictionary<string, double> metrics = MetricsReader.Read(await response.Content.ReadAsStringAsync());
        Assert.Equal(1, metrics["redis_up"]);
        Assert.Equal(2, metrics["redis_db_keys{db=\"db0\"}"]);
        Assert.Equal(1, metrics["redis_db_keys_expiring{db=\"db0\"}"]);
        Assert.Equal((0, 0), (metrics["redis_db_keys{db=\"db1\"}"], metrics["redis_db_keys_expiring{db=\"db15\"}"]));
        Assert.Equal(1, metrics["redis_commands_total{cmd=\"set\"}"]);
        Assert.Equal(2, metrics["redis_latency_percentiles_usec_count{cmd=\"get\"}"]);
        Assert.Equal(1, metrics["redis_commands_failed_calls_total{cmd=\"incr\"}"]);
        Assert.Equal(1, metrics["redis_errors_total{err=\"ERR\"}"]);
        Assert.Equal(1, metrics["redis_keyspace_hits_total"]);
        Assert.Equal(1, metrics["redis_keyspace_misses_total"]);
        string[] shown =
        [
            "redis_connected_clients", "redis_blocked_clients", "redis_memory_used_bytes", "redis_memory_max_bytes", "redis_uptime_in_seconds",
            "redis_commands_processed_total",
            "redis_commands_duration_seconds_total{cmd=\"get\"}", "redis_net_input_bytes_total", "redis_net_output_bytes_total", "redis_expired_keys_total",
            "redis_evicted_keys_total", "redis_connected_slaves", "redis_rejected_connections_total", "redis_mem_fragmentation_ratio",
            "redis_start_time_seconds",
            "redis_rdb_last_save_timestamp_seconds", "redis_rdb_changes_since_last_save", "redis_cpu_user_seconds_total", "redis_slowlog_length",
            "redis_config_maxclients",
        ];
        Assert.Equal([], shown.Except(metrics.Keys));
        Assert.Contains(metrics.Keys, name => name.StartsWith("redis_instance_info{role=\"master\",redis_version=\"7.0.15\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_metrics_count_protected_keys_and_the_entries_of_feeds()
    {
        int port = FreePorts.One();
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={port}");
        await node.CallAsync("CONFIG", "SET", "maxmemory", "100mb", "maxmemory-policy", "allkeys-lru", "maxmemory-protected", "prefix jobs: db 3");
        await node.CallAsync("FEED", "ADD", "changes", "PREFIX", "page:");
        await node.CallAsync("MSET", "jobs:1", "value", "page:1", "value", "page:2", "value");

        Dictionary<string, double> metrics = MetricsReader.Read((await GetAsync(port, "/metrics")).Body);
        Assert.Equal((2, 2), (metrics["akkakv_eviction_protection_rules"], metrics["akkakv_evictable_keys"]));
        Assert.InRange(metrics["akkakv_evictable_memory_bytes"], 1, metrics["redis_memory_used_bytes"] - 1);
        Assert.Equal((1, 2, 0), (metrics["akkakv_feeds"], metrics["akkakv_feed_entries_total"], metrics["akkakv_feed_waiting_entries"]));
    }

    [Fact]
    public async Task A_replica_is_ready_while_its_link_is_up()
    {
        (int masterHttp, int replicaHttp) = (FreePorts.One(), FreePorts.One());
        using DataNode master = await DataNode.StartAsync($"akkakv.http.port={masterHttp}");
        using DataNode replica = await DataNode.StartReplicaAsync(master.Port, $"akkakv.http.port={replicaHttp}");
        Assert.Equal((HttpStatusCode.OK, "ready\n"), await GetAsync(masterHttp, "/health/ready"));
        Assert.Equal((HttpStatusCode.OK, "ready\n"), await GetAsync(replicaHttp, "/health/ready"));

        Dictionary<string, double> ofMaster = MetricsReader.Read((await GetAsync(masterHttp, "/metrics")).Body);
        Assert.True(ofMaster.ContainsKey($"redis_connected_slave_lag_seconds{{slave_ip=\"127.0.0.1\",slave_port=\"{replica.Port}\",slave_state=\"online\"}}"));
        Dictionary<string, double> ofReplica = MetricsReader.Read((await GetAsync(replicaHttp, "/metrics")).Body);
        Assert.Equal(1, ofReplica[$"redis_master_link_up{{master_host=\"127.0.0.1\",master_port=\"{master.Port}\"}}"]);
        foreach (int port in new[] { masterHttp, replicaHttp })
        {
            using JsonDocument topology = JsonDocument.Parse((await GetAsync(port, "/topology")).Body);
            JsonElement nodes = topology.RootElement.GetProperty("replication");
            Assert.Equal(
                [($"127.0.0.1:{master.Port}", true), ($"127.0.0.1:{replica.Port}", false)],
                nodes.EnumerateArray().Select(node => (node.GetProperty("address").GetString()!, node.GetProperty("isMaster").GetBoolean())));
        }

        master.Process.Kill();
        await Eventually.TrueAsync("a replica without master that is not ready", async () =>
            await GetAsync(replicaHttp, "/health/ready") is (HttpStatusCode.ServiceUnavailable, var body) && body.Contains("has no link to its master"));
        Assert.Equal((HttpStatusCode.OK, "alive\n"), await GetAsync(replicaHttp, "/health/live"));
    }

    [Fact]
    public async Task Only_existing_pages_can_be_read_and_nothing_can_be_posted()
    {
        int port = FreePorts.One();
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={port}");
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(port, "/nosuch")).Status);
        (HttpStatusCode status, string page) = await GetAsync(port, "/");
        Assert.Equal(HttpStatusCode.OK, status);
        Assert.DoesNotContain("//", page);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(port, "/page/main.js")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(port, "/page/nosuch.js")).Status);
        using HttpResponseMessage posted = await _http.PostAsync($"http://127.0.0.1:{port}/", new StringContent("text"));
        Assert.Equal(HttpStatusCode.BadRequest, posted.StatusCode);
        using HttpResponseMessage deleted = await _http.DeleteAsync($"http://127.0.0.1:{port}/");
        Assert.Equal(HttpStatusCode.MethodNotAllowed, deleted.StatusCode);
        using HttpResponseMessage head = await _http.SendAsync(new HttpRequestMessage(HttpMethod.Head, $"http://127.0.0.1:{port}/"));
        Assert.Equal(System.Text.Encoding.UTF8.GetByteCount(page), head.Content.Headers.ContentLength);
    }

    [Fact]
    public async Task An_HTTP_port_in_use_fails_startup()
    {
        using DataNode node = await DataNode.StartAsync();
        using TestProcess second = TestProcess.AkkaKv(
            "node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", $"akkakv.http.port={node.Port}", "--set", $"akkakv.data-dir={node.Folder}");
        Assert.Equal(1, await second.EndAsync());
        Assert.Contains($"akkakv.http.port: cannot listen on 127.0.0.1:{node.Port}", second.Output);
    }

    private async Task<(HttpStatusCode Status, string Body)> GetAsync(int port, string path)
    {
        using HttpResponseMessage response = await _http.GetAsync($"http://127.0.0.1:{port}{path}");
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
