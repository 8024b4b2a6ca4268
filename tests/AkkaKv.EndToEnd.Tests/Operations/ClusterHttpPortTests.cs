using System.Text.Json;
using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The HTTP ports on which the nodes of a cluster serve metrics, health checks and the status page.</summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class ClusterHttpPortTests(FailoverClusterFixture shared) : IDisposable
{
    /// <summary>The offset from a process's client port to its HTTP port, in a cluster that runs on one machine.</summary>
    private const int HttpOffset = 40;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Every_node_shows_the_view_of_the_sentinels()
    {
        int before = await shared.Cluster.MasterPortAsync();
        int master = await shared.FailOverAsync();
        foreach (int port in new[] { shared.Cluster.RouterPort, shared.Cluster.DataPorts[0], shared.Cluster.SentinelPorts[0] })
        {
            // Retry: on a busy machine a live sentinel may answer too late to be listed, and the failover only ends when the other replica follows the new
            // master.
            JsonElement[] views = [];
            await Eventually.TrueAsync(
                $"the views of three sentinels at {port}, after the failover",
                async () => (views = await ViewsAsync(port)).Count(view => Happened(view, "+switch-master")) == 3);
            Assert.All(views, view =>
            {
                JsonElement watched = view.GetProperty("masters")[0];
                Assert.Equal($"127.0.0.1:{master}", watched.GetProperty("address").GetString());
                Assert.Equal(3, watched.GetProperty("nodes").GetArrayLength());
                Assert.Equal(3, watched.GetProperty("sentinels").GetArrayLength());
                Assert.Equal(3, watched.GetProperty("dataNodesCounting").GetInt32());
            });
            IEnumerable<JsonElement> failovers = views.SelectMany(view => view.GetProperty("masters")[0].GetProperty("failovers").EnumerateArray());
            Assert.Contains(failovers, failover =>
                failover.GetProperty("from").GetString() == $"127.0.0.1:{before}" && failover.GetProperty("outcome").GetString() == "switched");
        }
    }

    [Fact]
    public async Task A_sentinel_has_the_metrics_of_redis_exporter()
    {
        string address = $"127.0.0.1:{await shared.Cluster.MasterPortAsync()}";
        Dictionary<string, double> metrics = MetricsReader.Read(await GetAsync(shared.Cluster.SentinelPorts[1], "/metrics"));
        Assert.Equal(1, metrics["redis_sentinel_masters"]);
        Assert.Equal(2, metrics[$"redis_sentinel_master_ok_slaves{{master_name=\"mymaster\",master_address=\"{address}\"}}"]);
        Assert.Equal(3, metrics[$"redis_sentinel_master_ok_sentinels{{master_name=\"mymaster\",master_address=\"{address}\"}}"]);
        Assert.Equal(1, metrics["redis_sentinel_master_ckquorum_status{master_name=\"mymaster\",message=\"\"}"]);
        Assert.True(metrics["redis_uptime_in_seconds"] >= 0);
    }

    [Fact]
    public async Task A_router_is_ready_when_it_reaches_the_master()
    {
        await AwaitHealthAsync(shared.Cluster.RouterPort, "ready");
        Assert.Equal(1, MetricsReader.Read(await GetAsync(shared.Cluster.RouterPort, "/metrics"))["akkakv_router_master_known{master_name=\"mymaster\"}"]);
    }

    [Fact]
    public async Task A_router_counts_its_errors_by_kind_and_the_latencies_of_its_requests()
    {
        const string Refused = "akkakv_router_errors_total{kind=\"refused\"}", Duration = "akkakv_router_request_duration_seconds";
        int router = shared.Cluster.RouterPort;
        Dictionary<string, double> before = MetricsReader.Read(await GetAsync(router, "/metrics"));
        Assert.True((await RespConnection.OnceAsync(router, "CLIENT", "ROUTED", "7")).IsError);
        Assert.Equal("OK", (await RespConnection.OnceAsync(router, "SET", "measured", "1")).Text);

        Dictionary<string, double> metrics = MetricsReader.Read(await GetAsync(router, "/metrics"));
        Assert.Equal(before[Refused] + 1, metrics[Refused]);
        Assert.Equal(0, metrics["akkakv_router_errors_total{kind=\"cross_slot\"}"]);
        Assert.True(metrics[$"{Duration}_count"] > before[$"{Duration}_count"]);
        Assert.True(metrics[$"{Duration}_sum"] > before[$"{Duration}_sum"]);
        Assert.Equal(metrics[$"{Duration}_count"], metrics[$"{Duration}_bucket{{le=\"+Inf\"}}"]);
        Assert.InRange(
            metrics[$"{Duration}_bucket{{le=\"8.589934592\"}}"], metrics[$"{Duration}_bucket{{le=\"0.000032768\"}}"] + 1, metrics[$"{Duration}_count"]);
    }

    [Fact]
    public async Task A_router_that_gets_SIGTERM_is_unready_while_it_finishes_a_transaction()
    {
        using var directory = new TestDirectory();
        int port = FreePorts.Block(HttpOffset + 1);
        using TestProcess router = StartRouter(port, shared.Cluster.SentinelPorts[0], directory);
        await AwaitHealthAsync(port, "ready");
        using RespConnection client = await RespConnection.OpenAsync(port);
        await client.CallAsync("MULTI");

        router.Signal("TERM");
        await AwaitHealthAsync(port, "not ready: second is stopping");
        Assert.Equal(0, MetricsReader.Read(await GetAsync(port, "/metrics"))["akkakv_router_ready"]);
        Assert.Equal("QUEUED", (await client.CallAsync("SET", "drained", "1")).Text);
        Assert.Equal("OK", (await client.CallAsync("EXEC"))[0].Text);
        Assert.Equal(0, await router.EndAsync());
    }

    [LinuxFact]
    public async Task A_router_that_gets_SIGTERM_delivers_its_replies_to_a_slow_client_that_goes_on_sending()
    {
        // The number of GET requests, chosen so that their replies overflow the client's receive buffer but fit in the router's send buffer.
        const int Reads = 50;
        string value = new('x', 20_000);
        using var directory = new TestDirectory();
        int port = FreePorts.Block(HttpOffset + 1);
        using TestProcess router = StartRouter(port, shared.Cluster.SentinelPorts[0], directory);
        await AwaitHealthAsync(port, "ready");
        using RespConnection client = await RespConnection.OpenAsync(port);
        using RespConnection idle = await RespConnection.OpenAsync(port);
        await client.CallAsync("SET", "slowly read", value);
        for (int read = 0; read < Reads; read++)
        {
            await client.SendAsync("GET", "slowly read");
        }

        await client.SendAsync("INCR", "behind the reads");
        await Eventually.TrueAsync("the last request", async () => (await idle.CallAsync("EXISTS", "behind the reads")).Integer == 1);

        router.Signal("TERM");
        await Eventually.TrueAsync("the end of the idle connection", () => Task.FromResult(idle.HasEnded));
        await AwaitHealthAsync(port, "not ready: second is stopping");
        await client.SendAsync("INCR", "behind the reads");
        for (int read = 0; read < Reads; read++)
        {
            Assert.Equal(value, (await client.ReceiveAsync()).Text);
        }

        Assert.Equal(1, (await client.ReceiveAsync()).Integer);
        Assert.Equal(0, await router.EndAsync());
    }

    private static TestProcess StartRouter(int port, int sentinelPort, TestDirectory directory)
    {
        string[] settings =
        [
            "name=second", "roles=gateway", $"data-dir={directory.FullName}", $"http.port={port + HttpOffset}",
            $"router.port={port}", $"router.sentinels=127.0.0.1:{sentinelPort}", "router.drain-timeout=5m",
        ];
        return TestProcess.AkkaKv(["node", .. settings.SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }

    private Task AwaitHealthAsync(int port, string expected) => Eventually.TrueAsync($"'{expected}' from the router", async () =>
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync($"http://127.0.0.1:{port + HttpOffset}/health/ready");
            return await response.Content.ReadAsStringAsync() == expected + "\n" && response.IsSuccessStatusCode == (expected == "ready");
        }
        catch (HttpRequestException)
        {
            return false;
        }
    });

    private static bool Happened(JsonElement view, string name) =>
        view.GetProperty("events").EnumerateArray().Any(happened => happened.GetProperty("name").GetString() == name);

    private async Task<JsonElement[]> ViewsAsync(int port)
    {
        using JsonDocument topology = JsonDocument.Parse(await GetAsync(port, "/topology"));
        return [.. topology.RootElement.Clone().GetProperty("sentinels").EnumerateArray()];
    }

    private Task<string> GetAsync(int port, string path) => _http.GetStringAsync($"http://127.0.0.1:{port + HttpOffset}{path}");
}
