using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Server.Health;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>Tests the <c>akkakv status</c> command from the point of view of an operator or a script.</summary>
public sealed class StatusCommandTests
{
    private const int HttpOffset = 40;

    /// <summary>The timeout of this test's waits. It is long because a sentinel that stalls on an overloaded machine stays in TILT mode for a while.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Status_distinguishes_healthy_degraded_and_down_at_every_kind_of_address()
    {
        using var cluster = await LocalCluster.StartAsync();
        var master = await cluster.MasterPortAsync();
        int[] replicas = [.. cluster.DataPorts.Where(port => port != master)];
        var (router, sentinelUrl) = (At(cluster.RouterPort), $"http://{At(cluster.SentinelPorts[0] + HttpOffset)}");
        string[] addresses = [router, At(master), At(cluster.SentinelPorts[1]), At(cluster.RouterPort + HttpOffset), sentinelUrl];
        await RespConnection.OnceAsync(cluster.RouterPort, "SET", "a", "1");
        await AwaitAsync(0, "1 key,", addresses);

        await LocalCluster.KillAsync(replicas[0]);
        await AwaitAsync(1, $"A data node is down: {At(replicas[0])}", addresses);

        await LocalCluster.KillAsync(replicas[1]);
        await AwaitAsync(2, "accept-data-loss mymaster dryrun", addresses);
        using var http = new HttpClient();
        await Eventually.TrueAsync(
            "the metrics of the outage", async () => MetricsReader.Read(await http.GetStringAsync($"{sentinelUrl}/metrics")) is var metrics
            && (metrics.GetValueOrDefault("akkakv_cluster_health"), metrics.GetValueOrDefault("akkakv_shard_health{shard=\"mymaster\"}")) == (2, 2));
        Assert.Matches(@"^\d+\.", await RespConnection.InfoAsync(cluster.SentinelPorts[0], "server", "akkakv_version"));

        foreach (var port in cluster.SentinelPorts.Append(master))
        {
            await LocalCluster.KillAsync(port);
        }

        await Task.WhenAll(AwaitAsync(2, "No sentinel answers", router), AwaitAsync(3, At(master), At(master)));
    }

    [Fact]
    public async Task A_server_with_a_password_shows_its_status_only_after_a_login()
    {
        using var node = await DataNode.StartAsync();
        var file = Path.Combine(node.Folder, "password");
        await File.WriteAllTextAsync(file, "sesame\n");
        await node.CallAsync("CONFIG", "SET", "requirepass", "sesame");

        await AwaitAsync(3, "NOAUTH", At(node.Port));
        var (exitCode, json) = await RunAsync(At(node.Port), "--password-file", file, "--json");
        Assert.Equal((1, At(node.Port)), (exitCode, StatusJson.TryRead(json)!.Shards[0].Nodes[0].Address));
    }

    [Theory]
    [InlineData("--jsno")]
    [InlineData("redis://me:sesame@127.0.0.1:port")]
    public async Task Bad_usage_is_not_taken_for_a_degraded_cluster(string argument)
    {
        var (exitCode, output) = await RunAsync(argument);

        Assert.Equal(3, exitCode);
        Assert.DoesNotContain("sesame", output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_row_of_a_machine_says_that_its_disk_is_the_trouble()
    {
        var machine = new MachineStatus("10.0.0.1", "", ProcessState.Ok, "replica", "shard1", true, false, 0, 1, 2, 1);
        var status = new ClusterStatus(HealthLevel.Degraded, "It serves.", "", "", 0, [], SizeAndLoadFigures.Unknown, [], [], [], [], [], [], [], null)
        {
            Machines = [machine, machine with { Address = "10.0.0.2", DiskError = true }],
        };

        var text = new ClusterStatusFormatter(StatusJson.TryRead(StatusJson.Write(status))!, showsAll: false, width: 120).Write();

        Assert.Matches(@"\n10.0.0.1 +ok +replica .*\n10.0.0.2 +disk error +replica ", text);
    }

    [Fact]
    public void A_hundred_shards_with_long_host_names_fit_one_screen_with_the_worst_first()
    {
        ShardStatus[] shards = [.. Enumerable.Range(1, 100).Select(number => new ShardStatus(
            $"shard{number}", number == 77 ? HealthLevel.Down : HealthLevel.Healthy, [[0, 163]], 3, 1, 2, [.. Enumerable.Range(3 * number, 3).Select(NodeAt)],
            12_345_678, 1L << 32, 1L << 33, 100_000, 5, 9))];
        var problem = new HealthProblem("node_down", ProblemSeverity.Down, [], $"A data node is down: {NodeAt(231).Address}.", "Start it.",
            string.Join('\n', shards.Select(shard => $"mend {shard.Name}")));
        var status = new ClusterStatus(HealthLevel.Down, "It is down.", "", "", 0, [problem], shards[0], [], shards, [], [], [], [], [], null);

        var lines = new ClusterStatusFormatter(status, showsAll: false, width: 120).Write().Split('\n');
        var all = new ClusterStatusFormatter(status, showsAll: true, width: 120).Write();

        Assert.InRange(lines.Length, 20, 40);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 120));
        Assert.StartsWith("shard77 ", lines.First(line => line.StartsWith("shard", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Contains(NodeAt(302).Address, all, StringComparison.Ordinal);
        Assert.Contains("$ mend shard100", all, StringComparison.Ordinal);

        static NodeSummary NodeAt(int number) => new($"sessions-akkakv-data-{number}.sessions-akkakv-nodes.production.svc.cluster.local:6379", "europe-west1-b",
            "replica", ProcessState.Ok, 0, 1L << 32);
    }

    private static string At(int port) => $"127.0.0.1:{port}";

    private static Task<(int ExitCode, string Output)> RunAsync(params string[] arguments) =>
        TestProcess.RunAsync(TestProcess.Program, ["status", .. arguments]);

    private static async Task AwaitAsync(int exitCode, string text, params string[] addresses)
    {
        foreach (var address in addresses)
        {
            await Eventually.TrueAsync(
                $"exit code {exitCode} and '{text}' at {address}",
                async () => await RunAsync(address) is var run && run.ExitCode == exitCode && run.Output.Contains(text, StringComparison.Ordinal), Patience);
        }
    }
}
