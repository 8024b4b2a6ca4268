using System.Diagnostics;
using System.Globalization;
using AkkaKv.Cluster;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>No shards are declared: data nodes are started and stopped, and the sentinels assign them to shards.</summary>
public sealed class AutoShardSettingsTests : IDisposable
{
    private const int Router = 0;
    private const int RouterHttp = 1;
    private const int Sentinel = 10;
    private const int Data = 20;
    private const int RemotingOffset = 30;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TestDirectory _directory = new();
    private readonly int _basePort = FreePorts.Block(60);
    private readonly Dictionary<int, TestProcess> _processes = [];

    public void Dispose()
    {
        foreach (TestProcess process in _processes.Values)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
    public async Task A_cluster_grows_by_nodes_that_are_started_and_shrinks_by_nodes_that_are_stopped()
    {
        StartOthers();
        StartData(1, 2, 3);
        using var counting = await CountingClient.StartAsync(_basePort);
        Assert.Equal(KeySlotCount, await SlotsOfAsync(1, 2, 3));
        Assert.Equal("OK", (await RespConnection.OnceAsync(_basePort, "ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all")).Text);
        Assert.Equal("OK", (await RespConnection.OnceAsync(_basePort, "CONFIG", "SET", "slowlog-max-len", "77")).Text);

        StartData(4, 5, 6);
        await Eventually.TrueAsync("half of the slots at the new nodes", async () => await SlotsOfAsync(4, 5, 6) is > 6_000 and < 10_000, Patience);

        // Check that the earlier ACL and CONFIG changes have reached the three new nodes. Wait for each node first, because their shard can receive slots once
        // two of them are up, so the third may still be starting.
        foreach (int number in (int[])[4, 5, 6])
        {
            await Eventually.TrueAsync($"node {number} serves", async () =>
                (await RespConnection.OnceAsync(_basePort + Data + number, "CLUSTER", "INFO")).Text.Contains("cluster_state:ok", StringComparison.Ordinal)
                && (await NodesAsync()).Any(node => node.Number == number), Patience);
            using RespConnection app = await RespConnection.OpenAsync(_basePort + Data + number);
            Assert.Equal("OK", (await app.CallAsync("AUTH", "app", "secret")).Text);
            Assert.Equal("77", (await app.CallAsync("CONFIG", "GET", "slowlog-max-len"))[1].Text);
        }

        foreach (int number in (int[])[4, 5, 6])
        {
            _processes[Data + number].Signal("TERM");
        }

        foreach (int number in (int[])[4, 5, 6])
        {
            Assert.Equal(0, await _processes[Data + number].EndAsync(Patience));
        }

        Assert.Equal(KeySlotCount, await SlotsOfAsync(1, 2, 3));
        await Eventually.TrueAsync("nobody speaks of the shard that is gone", async () => (await NodesAsync()).Count == 3, Patience);
        using var http = new HttpClient();
        Assert.True((await http.GetAsync(new Uri($"http://127.0.0.1:{_basePort + RouterHttp}/health/ready"))).IsSuccessStatusCode);
        await counting.AssertNothingLostAsync();
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Every_shard_takes_writes_and_loses_none_when_a_whole_zone_is_killed()
    {
        StartOthers();
        int[] numbers = [1, 2, 3, 4, 5, 6];
        string[] keys = [.. Enumerable.Range(0, 50).Select(number => $"key:{number}")];
        static int ZoneOf(int number) => (number + 1) / 2;
        foreach (int number in numbers)
        {
            Start(Data + number, "roles=data", $"gateway.port={_basePort + Data + number}", $"zone=zone{ZoneOf(number)}");
        }

        await Eventually.TrueAsync("two shards with slots, each in three zones", async () =>
        {
            foreach (int number in numbers)
            {
                if (QuorumReport.TryRead(
                    await RespConnection.InfoAsync(_basePort + Data + number, "replication", "quorum_standing")) is not { IsWhole: true } quorum
                    || !numbers.Where(other => quorum.Members.Contains($"127.0.0.1:{_basePort + Data + other}")).Select(ZoneOf).SequenceEqual([1, 2, 3]))
                {
                    return false;
                }
            }

            return (await NodesAsync()).Count(node => node.SlotCount > 6_000) == 2;
        }, Patience);
        await AddToAllAsync("before");

        int zone = ZoneOf((await NodesAsync()).First(node => node.IsMaster).Number);
        foreach (int port in numbers.Where(number => ZoneOf(number) == zone).Select(number => Data + number).Append(Sentinel + zone))
        {
            _processes[port].Kill();
        }

        await AddToAllAsync("after");
        foreach (string key in keys)
        {
            Assert.Equal("2", (await RespConnection.OnceAsync(_basePort, "SCARD", key)).Text);
        }

        async Task AddToAllAsync(string member)
        {
            foreach (string key in keys)
            {
                await Eventually.TrueAsync(
                    $"a write to {key}", async () => !(await RespConnection.OnceAsync(_basePort, "SADD", key, member)).IsError, Patience);
            }
        }
    }

    [RequiresProgram("redis-cli")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task An_operator_assigns_a_node_to_a_chosen_shard()
    {
        // The sentinels would release the fourth node as surplus before the operator removes it.
        StartOthers(replaceAfter: "10m");
        StartData(1, 2, 3);
        await Eventually.TrueAsync("three nodes in the shard", async () => (await NodesAsync()).Count == 3, Patience);
        string master = (await RespConnection.OnceAsync(_basePort + Data + (await NodesAsync()).Single(node => node.IsMaster).Number, "CLUSTER", "MYID")).Text;
        int port = _basePort + Data + 4;
        StartData(4);
        await Eventually.TrueAsync("a node without a shard",
            async () => (await RespConnection.OnceAsync(port, "CLUSTER", "INFO")).Text.Contains("known_nodes:1\r", StringComparison.Ordinal), Patience);

        (int code, string output) = await TestProcess.RunAsync(
            "redis-cli", "--cluster", "add-node", $"127.0.0.1:{port}", $"127.0.0.1:{_basePort + Data + 1}", "--cluster-slave", "--cluster-master-id", master);
        Assert.True(code == 0, output);
        await Eventually.TrueAsync("four nodes in the shard", async () => (await NodesAsync()).Count(node => node.SlotCount == 0) == 3, Patience);

        // The cluster lists the newcomer while it still answers LOADING.
        await Eventually.TrueAsync(
            "the newcomer's link", async () => await RespConnection.InfoAsync(port, "replication", "master_link_status") == "up", Patience);
        Assert.Equal("ERR I can only replicate a master, not a replica.", (await RespConnection.OnceAsync(
            _basePort + Data + (await NodesAsync()).Single(node => node.IsMaster).Number, "CLUSTER", "REPLICATE",
            (await RespConnection.OnceAsync(port, "CLUSTER", "MYID")).Text)).Text);

        string id = (await RespConnection.OnceAsync(port, "CLUSTER", "MYID")).Text;

        // Wait until every sentinel knows the new node, because each sentinel sends its own view of the cluster to the data nodes. redis-cli fails if a data
        // node does not list the new node.
        foreach (int number in (int[])[1, 2, 3])
        {
            await Eventually.TrueAsync("the newcomer at every sentinel", async () =>
                (await RespConnection.OnceAsync(_basePort + Sentinel + number, "SENTINEL", "REPLICAS", "shard1")).Items.Count == 3, Patience);
        }

        foreach (int number in (int[])[1, 2, 3])
        {
            // Wait until every data node lists the new node as connected. It is listed as failed or disconnected while it restarts to join its shard, and
            // redis-cli ignores such nodes.
            await Eventually.TrueAsync("the newcomer at every node", async () =>
                (await RespConnection.OnceAsync(_basePort + Data + number, "CLUSTER", "NODES")).Text.Split('\n')
                    .Any(line => line.StartsWith(id, StringComparison.Ordinal) && line.Split(' ') is [_, _, "slave", .., "connected"]), Patience);
        }

        (code, output) = await TestProcess.RunAsync("redis-cli", "--cluster", "del-node", $"127.0.0.1:{_basePort + Data + 1}", id);
        Assert.True(code == 0, output);
        await Eventually.TrueAsync("a node without a shard",
            async () => (await RespConnection.OnceAsync(port, "CLUSTER", "INFO")).Text.Contains("known_nodes:1\r", StringComparison.Ordinal), Patience);
    }

    private const int KeySlotCount = 16384;

    /// <summary>Starts the sentinels and the router.</summary>
    private void StartOthers(string replaceAfter = "3s")
    {
        for (int number = 1; number <= 3; number++)
        {
            Start(
                Sentinel + number, "roles=sentinel", $"name=s{number}", $"sentinel.port={_basePort + Sentinel + number}",
                $"sentinel.replace-after={replaceAfter}");
        }

        Start(Router, "roles=gateway", "name=router", $"router.port={_basePort}", $"http.port={_basePort + RouterHttp}");
    }

    private void StartData(params int[] numbers)
    {
        foreach (int number in numbers)
        {
            Start(Data + number, "roles=data", $"gateway.port={_basePort + Data + number}");
        }
    }

    private void Start(int port, params string[] settings)
    {
        string[] common =
        [
            "shards=*", "replication.quorum.nodes=*", "persistence.appendonly=on", $"data-dir={_directory.FullName}",
            "sentinel.voters=s1,s2,s3", "sentinel.master-defaults.quorum=2", "sentinel.master-defaults.down-after=5s",
            $"router.sentinels=127.0.0.1:{_basePort + Sentinel + 1}",
            $"cluster.port={_basePort + port + RemotingOffset}", "cluster.secret=known to all of them",
            $"cluster.seeds={string.Join(',', Enumerable.Range(1, 3).Select(number => $"127.0.0.1:{_basePort + Sentinel + number + RemotingOffset}"))}",
        ];
        _processes[port] = TestProcess.AkkaKv(["node", .. common.Concat(settings).SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }

    private async Task<int> SlotsOfAsync(params int[] numbers) => (await NodesAsync()).Where(node => numbers.Contains(node.Number)).Sum(node => node.SlotCount);

    /// <summary>
    /// Returns the parsed CLUSTER NODES reply of the first data node that answers and is assigned to a shard. Unassigned nodes are skipped, because they would
    /// add themselves to the list.
    /// </summary>
    private async Task<IReadOnlyList<(int Number, bool IsMaster, int SlotCount)>> NodesAsync()
    {
        foreach (int port in _processes.Keys.Where(port => port > Data && !_processes[port].HasEnded).Order())
        {
            if ((await RespConnection.OnceAsync(_basePort + port, "CLUSTER", "INFO")).Text.Contains("known_nodes:1\r", StringComparison.Ordinal))
            {
                continue;
            }

            RespValue nodes = await RespConnection.OnceAsync(_basePort + port, "CLUSTER", "NODES");
            if (nodes.Text.Contains("myself", StringComparison.Ordinal))
            {
                return [.. nodes.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')).Select(Read)];
            }
        }

        return [];

        (int, bool, int) Read(string[] words) => (
            int.Parse(words[1].Split(':', '@')[1], CultureInfo.InvariantCulture) - _basePort - Data,
            words[2].Contains("master", StringComparison.Ordinal),
            words[8..].Select(range => range.Split('-'))
                .Sum(range => int.Parse(range[^1], CultureInfo.InvariantCulture) - int.Parse(range[0], CultureInfo.InvariantCulture) + 1));
    }

    /// <summary>A client that keeps incrementing counters through the router, whatever happens to the data nodes.</summary>
    private sealed class CountingClient : IDisposable
    {
        private const int KeyCount = 500;

        private readonly RespConnection _connection;
        private readonly CancellationTokenSource _end = new();
        private readonly long[] _counted = new long[KeyCount];
        private readonly Task _counting;

        private CountingClient(RespConnection connection)
        {
            _connection = connection;
            _counting = Task.Run(CountAsync);
        }

        public static async Task<CountingClient> StartAsync(int port)
        {
            await Eventually.TrueAsync("the router serves", async () => (await RespConnection.OnceAsync(port, "SET", "first", "1")).Text == "OK", Patience);
            return new CountingClient(await RespConnection.OpenAsync(port));
        }

        public async Task AssertNothingLostAsync()
        {
            // Wait until every key has been incremented at least once, because on a busy machine a short test may get here before that.
            await Eventually.TrueAsync("a count of every key", () => Task.FromResult(_counting.IsCompleted || Volatile.Read(ref _counted[^1]) > 0), Patience);
            await _end.CancelAsync();
            await _counting;
            for (int key = 0; key < KeyCount; key++)
            {
                Assert.Equal($"{_counted[key]}", (await _connection.CallAsync("GET", $"count:{key}")).Text);
            }
        }

        public void Dispose()
        {
            _end.Cancel();
            _connection.Dispose();
            _end.Dispose();
        }

        private async Task CountAsync()
        {
            for (int at = 0; !_end.IsCancellationRequested; at = (at + 1) % KeyCount)
            {
                RespValue answer = await _connection.CallAsync("INCR", $"count:{at}");
                if (answer.IsError)
                {
                    // The INCR failed, but the master may have executed it before dying. Read the counter to find out, retrying while the read fails too.
                    while (answer.IsError)
                    {
                        Assert.StartsWith("UNKNOWNOUTCOME", answer.Text, StringComparison.Ordinal);
                        answer = await _connection.CallAsync("INCRBY", $"count:{at}", "0");
                    }

                    Assert.InRange(answer.Integer, _counted[at], _counted[at] + 1);
                }
                else
                {
                    Assert.Equal(_counted[at] + 1, answer.Integer);
                }

                _counted[at] = answer.Integer;
            }
        }
    }
}
