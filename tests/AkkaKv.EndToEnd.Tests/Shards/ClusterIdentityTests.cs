using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>What a cluster remembers of itself, in the smallest clusters that show it: one sentinel, and shards of one node.</summary>
public sealed class ClusterIdentityTests : IDisposable
{
    private const int Sentinel = 0;
    private const int OtherSentinel = 5;
    private const int RemotingOffset = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TestDirectory _directory = new();
    private readonly int _basePort = FreePorts.Block(20);
    private readonly Dictionary<int, TestProcess> _processes = [];

    public void Dispose()
    {
        foreach (TestProcess process in _processes.Values)
            process.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_sentinel_that_lost_its_disk_learns_the_slot_map_and_the_id_from_the_data_nodes_also_with_a_new_secret()
    {
        string[] cluster = [$"shards={Address(1)},{Address(2)}", "sentinel.balance=off", "persistence.appendonly=on"];
        StartSentinel(Sentinel, cluster);
        StartData(1, Sentinel, cluster);
        StartData(2, Sentinel, cluster);
        await AnswersAsync("OK", 1, "SET", "hello", "moved");
        string id = await IdOfAsync(1);
        await AnswersAsync("OK", 1, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "999", "NODE", (await CallAsync(2, "CLUSTER", "MYID")).Text);
        await AnswersAsync("moved", 2, "GET", "hello");
        await Eventually.TrueAsync("the old copy is deleted", async () => (await CallAsync(1, "CLUSTER", "COUNTKEYSINSLOT", "866")).Integer == 0, Patience);
        await StopAsync(Sentinel, 1, 2);
        Directory.Delete(Path.Combine(_directory.FullName, $"n{Sentinel}"), recursive: true);

        cluster = [.. cluster, "cluster.secret=a secret that is new"];
        StartSentinel(Sentinel, cluster);
        StartData(1, Sentinel, cluster);
        await _processes[Sentinel].LineAsync("too few data nodes of shard2 have confirmed", Patience);
        StartData(2, Sentinel, cluster);

        await AnswersAsync("moved", 2, "GET", "hello");
        await AnswersAsync($"MOVED 866 {Address(2)}", 1, "GET", "hello");
        Assert.Equal(id, await IdOfAsync(Sentinel));
    }

    [Fact]
    public async Task A_failover_after_the_sentinel_lost_its_disk_reaches_nodes_that_remember_earlier_ones()
    {
        string[] cluster = [$"shards={Address(1)} {Address(2)},{Address(3)}"];
        StartSentinel(Sentinel, cluster);
        foreach (int node in (int[])[1, 2, 3])
            StartData(node, Sentinel, cluster);
        await AnswersAsync("OK", 1, "SET", "hello", "kept");
        foreach (int next in (int[])[2, 1, 2])
            await HandOverToAsync(next);

        await StopAsync(Sentinel);
        Directory.Delete(Path.Combine(_directory.FullName, $"n{Sentinel}"), recursive: true);
        StartSentinel(Sentinel, cluster);
        await AnswersAsync("OK", 2, "SET", "hello", "kept");
        await Eventually.TrueAsync("the sentinel names the master", async () =>
            (await CallAsync(Sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shard1"))[1].Text == $"{_basePort + 2}", Patience);

        await HandOverToAsync(1);
        await AnswersAsync("kept", 1, "GET", "hello");

        async Task HandOverToAsync(int next)
        {
            await HandOverAsync(from: 3 - next, to: next);
            await AnswersAsync($"MOVED 866 {Address(next)}", 3, "GET", "hello");
        }
    }

    [Fact]
    public async Task A_shard_that_begins_anew_is_not_mistaken_for_the_lost_one_that_had_failovers()
    {
        string[] cluster = ["shards=*", "nodes-per-shard=2"];
        StartSentinel(Sentinel, cluster);
        StartData(1, Sentinel, cluster);
        StartData(2, Sentinel, cluster);
        await AnswersAsync("OK", 1, "SET", "hello", "lost");
        await HandOverAsync(from: 1, to: 2);
        await AnswersAsync($"MOVED 866 {Address(2)}", 1, "GET", "hello");
        foreach (int lost in (int[])[1, 2])
        {
            _processes[lost].Dispose();
            Directory.Delete(Path.Combine(_directory.FullName, $"n{lost}"), recursive: true);
        }

        await AnswersAsync("OK", Sentinel, "SENTINEL", "REMOVE", "shard1");
        StartData(1, Sentinel, cluster);
        StartData(2, Sentinel, cluster);

        await AnswersAsync("OK", 1, "SET", "hello", "anew");
        await AnswersAsync($"MOVED 866 {Address(1)}", 2, "GET", "hello");
    }

    [Fact]
    public async Task A_sentinel_that_lost_its_disk_finds_a_shard_whose_master_lost_its_disk_too()
    {
        string[] cluster = ["shards=*", "replication.quorum.nodes=*", "persistence.appendonly=on"];
        StartSentinel(Sentinel, cluster);
        foreach (int node in (int[])[1, 2, 3])
            StartData(node, Sentinel, cluster);
        await AnswersAsync("OK", 1, "SET", "hello", "kept");
        await Eventually.TrueAsync("three members", async () => await RespConnection.InfoAsync(_basePort + 1, "replication", "quorum_nodes_present") == "3/3", Patience);
        foreach (int node in (int[])[2, 3])
            await Eventually.TrueAsync("the map on disk", () => Task.FromResult(File.ReadAllText(Path.Combine(_directory.FullName, $"n{node}", "cluster.json")).Contains("16383", StringComparison.Ordinal)));
        foreach (int number in (int[])[Sentinel, 1, 2, 3])
            _processes[number].Dispose();
        _processes.Clear();
        Directory.Delete(Path.Combine(_directory.FullName, "n1"), recursive: true);
        Directory.Delete(Path.Combine(_directory.FullName, $"n{Sentinel}"), recursive: true);

        StartSentinel(Sentinel, cluster);
        foreach (int node in (int[])[1, 2, 3])
            StartData(node, Sentinel, cluster);

        await Eventually.TrueAsync("the key at a new master", async () => (await CallAsync(2, "GET", "hello")).Text == "kept" || (await CallAsync(3, "GET", "hello")).Text == "kept", Patience);
    }

    [Fact]
    public async Task Nodes_take_no_orders_and_no_data_from_another_cluster_unless_an_operator_says_so()
    {
        string[] other = ["cluster.secret=the other cluster's secret"];
        StartSentinel(Sentinel, Watching(1));
        StartData(1, Sentinel);
        StartSentinel(OtherSentinel, [.. other, .. Watching(2)]);
        StartData(2, OtherSentinel, other);
        await AnswersAsync("OK", 1, "SET", "key", "first");
        await AnswersAsync("OK", 2, "SET", "key", "second");
        string id = await IdOfAsync(1);
        Assert.NotEqual(id, await IdOfAsync(2));

        using (RespConnection sentinel = await RespConnection.OpenAsync(_basePort + 2))
        {
            await sentinel.CallAsync("CLIENT", "SETNAME", $"sentinel-12345678-{id}-cmd");
            Assert.StartsWith("ERR This node belongs to cluster", (await sentinel.CallAsync("REPLICAOF", "127.0.0.1", $"{_basePort + 1}")).Text, StringComparison.Ordinal);
            Assert.StartsWith("ERR This node belongs to cluster", (await sentinel.CallAsync("FAILOVER")).Text, StringComparison.Ordinal);
        }

        // The address of its master belongs to the other cluster by now, whose secret it has, too: only its disk says where it belongs.
        await StopAsync(2, OtherSentinel);
        StartData(2, Sentinel, $"replication.replicaof={Address(1)}");
        await _processes[1].LineAsync("Refused the replica at", Patience);
        await _processes[Sentinel].LineAsync("so they ignore each other", Patience);
        await AnswersAsync("second", 2, "GET", "key");

        await AnswersAsync("OK", 2, "REPLICAOF", "NO", "ONE");
        await AnswersAsync("OK", 2, "REPLICAOF", "127.0.0.1", $"{_basePort + 1}");
        await AnswersAsync("first", 2, "GET", "key");

        await StopAsync(2);
        File.Delete(Path.Combine(_directory.FullName, "n2", "cluster.json"));
        StartData(2, Sentinel, $"replication.replicaof={Address(1)}");
        Assert.Equal(id, await IdOfAsync(2));
    }

    [Fact]
    public async Task A_new_shard_has_the_clusters_users_before_it_gets_any_slot()
    {
        string[] cluster = ["shards=*", "nodes-per-shard=1", "sentinel.balance=off"];
        StartSentinel(Sentinel, cluster);
        StartData(1, Sentinel, cluster);
        await AnswersAsync("OK", 1, "SET", "key", "value");
        using (RespConnection routed = await RespConnection.OpenAsync(_basePort + 1))
        {
            Assert.Equal("OK", (await routed.CallAsync("CLIENT", "ROUTED", "1000000")).Text);
            Assert.Equal("OK", (await routed.CallAsync("ACL", "SETUSER", "app", "on", ">secret", "+@all")).Text);
        }

        StartData(2, Sentinel, cluster);
        RespValue first = await Eventually.ResultAsync(
            "an answer other than LOADING", async () => await CallAsync(2, "AUTH", "app", "secret") is var reply && reply.Text.StartsWith("LOADING", StringComparison.Ordinal) ? null : reply, Patience);
        Assert.Equal("OK", first.Text);
    }

    /// <summary>A master refuses to hand over to a replica that is not online yet.</summary>
    private async Task HandOverAsync(int from, int to)
    {
        await Eventually.TrueAsync($"n{to} as a replica of n{from}", async () =>
            (await CallAsync(from, "INFO", "replication")).Text.Contains($"port={_basePort + to},state=online", StringComparison.Ordinal), Patience);
        await AnswersAsync("OK", Sentinel, "SENTINEL", "FAILOVER", "shard1", "COORDINATED");
    }

    private string Address(int number) => $"127.0.0.1:{_basePort + number}";

    private string[] Watching(int master) => ["sentinel.masters.mymaster.host=127.0.0.1", $"sentinel.masters.mymaster.port={_basePort + master}"];

    private void StartSentinel(int number, string[] settings) =>
        Start(number, number, ["roles=sentinel", $"sentinel.port={_basePort + number}", "sentinel.master-defaults.quorum=1", .. settings]);

    private void StartData(int number, int sentinel, params string[] settings) => Start(number, sentinel, ["roles=data", $"gateway.port={_basePort + number}", .. settings]);

    private void Start(int number, int seed, string[] settings)
    {
        string[] common =
        [
            $"name=n{number}", $"data-dir={_directory.FullName}", $"cluster.port={_basePort + number + RemotingOffset}", "cluster.secret=known to all of them",
            $"cluster.seeds={Address(seed + RemotingOffset)}",
        ];
        _processes[number] = TestProcess.AkkaKv(["node", .. common.Concat(settings).SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }

    private async Task StopAsync(params int[] numbers)
    {
        foreach (int number in numbers)
            _processes[number].Signal("TERM");
        foreach (int number in numbers)
        {
            await _processes[number].EndAsync(Patience);
            _processes[number].Dispose();
            _processes.Remove(number);
        }
    }

    private Task<RespValue> CallAsync(int number, params string[] request) => RespConnection.OnceAsync(_basePort + number, request);

    private Task AnswersAsync(string expected, int number, params string[] request) => Eventually.TrueAsync(
        $"{expected} for {string.Join(' ', request)}",
        async () => (await CallAsync(number, request)).Text is var text && text == expected ? true : throw new InvalidOperationException(text),
        Patience);

    private Task<string> IdOfAsync(int number) => Eventually.ResultAsync(
        $"the cluster id at n{number}", async () => await RespConnection.InfoAsync(_basePort + number, "all", "cluster_id") is { } id && ClusterIds.IsId(id) ? id : null, Patience);
}
