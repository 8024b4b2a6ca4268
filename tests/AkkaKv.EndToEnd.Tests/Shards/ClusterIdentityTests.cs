using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests which nodes are accepted as members of a cluster, using minimal clusters of one sentinel and one data node.</summary>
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
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Nodes_reject_commands_and_data_from_another_cluster_unless_an_operator_allows_it()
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
            Assert.StartsWith(
                "ERR This node belongs to cluster", (await sentinel.CallAsync("REPLICAOF", "127.0.0.1", $"{_basePort + 1}")).Text, StringComparison.Ordinal);
            Assert.StartsWith("ERR This node belongs to cluster", (await sentinel.CallAsync("FAILOVER")).Text, StringComparison.Ordinal);
        }

        // Simulate the address of the node's master being taken over by another cluster that has the same secret. Only the node's own files then tell which
        // cluster it belongs to.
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

    private string Address(int number) => $"127.0.0.1:{_basePort + number}";

    private string[] Watching(int master) => ["sentinel.masters.mymaster.host=127.0.0.1", $"sentinel.masters.mymaster.port={_basePort + master}"];

    private void StartSentinel(int number, string[] settings) =>
        Start(number, number, ["roles=sentinel", $"sentinel.port={_basePort + number}", "sentinel.master-defaults.quorum=1", .. settings]);

    private void StartData(int number, int sentinel, params string[] settings) =>
        Start(number, sentinel, ["roles=data", $"gateway.port={_basePort + number}", .. settings]);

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
        {
            _processes[number].Signal("TERM");
        }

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
        $"the cluster id at n{number}",
        async () => await RespConnection.InfoAsync(_basePort + number, "all", "cluster_id") is { } id && ClusterIds.IsId(id) ? id : null, Patience);
}
