using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// Client libraries run concurrently against three shards with a quorum while slots move, a master hands over, and masters are killed during moves.
/// </summary>
[Collection(WholeMachineCollection.Name)]
public sealed class ShardedClientLibraryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>Libraries that cannot work with shards: they put keys of several slots into one transaction, and have no common key prefix.</summary>
    private static readonly string[] Unfit = ["rq", "sidekiq"];

    private readonly List<TestProcess> _processes = [];
    private readonly List<ClusterCounterClient> _counters = [];
    private LocalCluster _cluster = null!;

    private enum TopologyChange
    {
        Start,
        Move,
        Handover,
        Death,
    }

    public async Task InitializeAsync() =>
        // Use a long down-after, so that a busy machine causes no unintended failovers. Killed masters are still detected at once.
        _cluster = await LocalCluster.StartShardsAsync(shards: 3, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=5s");

    public async Task DisposeAsync()
    {
        foreach (ClusterCounterClient counter in _counters)
        {
            await counter.DisposeAsync();
        }

        _processes.ForEach(process => process.Dispose());
        _cluster.Dispose();
    }

    [ClientLibraryTheory]
    [InlineData("router")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Non_cluster_libraries_recover_and_no_planned_change_loses_or_duplicates_a_job(string way)
    {
        int[] ports = [_cluster.RouterPort];
        Dictionary<string, TestProcess> programs = Present(ClientLibrary.All.Where(library => !Unfit.Contains(library.Name)))
            .ToDictionary(library => library.Name, library => library.Start(way, ports));
        _processes.AddRange(programs.Values);
        await using StackExchangeJobQueueClient stackExchange = await StackExchangeJobQueueClient.StartAsync(way, ports);
        int round = 0;
        await GoThroughChangesAsync(async change =>
        {
            bool isPlanned = change is TopologyChange.Move or TopologyChange.Handover;
            Task<string?> wrong = stackExchange.GoesOnAsync(Patience);
            string failures = string.Concat(await Task.WhenAll(programs.Select(async program =>
                await ClientLibrary.GoOnAsync(program.Value, round, isPlanned ? "planned" : "crash", Patience) is { } failure
                    ? $"{program.Key}: {failure}\n{program.Value.Output}"
                    : "")));
            Assert.True(failures.Length == 0, $"After change {round}, {change}: {failures}");
            Assert.True(await wrong is null || !isPlanned, await wrong);
            round++;
        });
    }

    /// <summary>A request in flight when its master dies may fail, or be repeated by the library. Such cases are printed, but allowed.</summary>
    [ClientLibraryTheory]
    [InlineData("cluster")]
    public async Task Cluster_libraries_see_no_error_in_a_planned_change_and_lose_no_acknowledged_write(string way)
    {
        int[] ports = [await MasterAsync(1), await MasterAsync(2), await MasterAsync(3)];
        _counters.Add(await ClusterCounterClient.StartStackExchangeAsync(ports));
        _counters.AddRange(Present(ClientLibrary.OfClusters).Select(library => ClusterCounterClient.Start(library, ports)));
        await GoThroughChangesAsync(change => Task.WhenAll(_counters.Select(async counter =>
        {
            foreach ((string text, bool isLoss) in await counter.GoesOnAsync(Patience))
            {
                string incident = $"{counter.Name} in {way} mode, {change}: {text}";
                output.WriteLine(incident);
                Assert.False(isLoss || change is TopologyChange.Move or TopologyChange.Handover, incident);
            }
        })));
    }

    private IEnumerable<ClientLibrary> Present(IEnumerable<ClientLibrary> libraries)
    {
        foreach (ClientLibrary library in libraries)
        {
            if (library.WhyMissing() is { } reason)
            {
                Assert.False(Environment.GetEnvironmentVariable("CI") == "true", $"CI must not leave out {library.Name}, which {reason}");
                output.WriteLine($"Without {library.Name}: {reason}");
            }
            else
            {
                yield return library;
            }
        }
    }

    private async Task GoThroughChangesAsync(Func<TopologyChange, Task> check)
    {
        await check(TopologyChange.Start);

        // Move nearly every hash slot to another shard, in an order that never leaves a shard without slots.
        foreach ((string slots, int shard) in ((string, int)[])[("1-5460", 2), ("5462-10922", 3), ("10924-16383", 1)])
        {
            await AdministerAsync("move", $"127.0.0.1:{await MasterAsync(shard)}", slots);
            await check(TopologyChange.Move);
        }

        await AdministerAsync("drain", $"127.0.0.1:{await MasterAsync(1)}");
        await check(TopologyChange.Handover);
        await KillInMoveAsync(from: 2, to: 1, firstSlot: 1, killed: 2);
        await check(TopologyChange.Death);
        await KillInMoveAsync(from: 1, to: 3, firstSlot: 12_000, killed: 3);
        await check(TopologyChange.Death);
    }

    private static async Task AdministerAsync(params string[] arguments)
    {
        using TestProcess command = TestProcess.AkkaKv(["cluster", .. arguments]);
        Assert.True(await command.EndAsync(Patience) == 0, command.Output);
    }

    /// <summary>The killed node is restarted after its failover, as a process supervisor would do.</summary>
    private async Task KillInMoveAsync(int from, int to, int firstSlot, int killed)
    {
        int port = await MasterAsync(killed);
        int process = await LocalCluster.ProcessIdAsync(port);
        RespValue target = await RespConnection.OnceAsync(await MasterAsync(to), "CLUSTER", "MYID");
        Assert.Equal("OK", (await RespConnection.OnceAsync(await MasterAsync(from), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{firstSlot}",
            $"{firstSlot + 2000}", "NODE", target.Text)).Text);
        TestProcess.Signal(process, "KILL");
        await Eventually.TrueAsync("another master", async () => await MasterAsync(killed) != port, Patience);
        _processes.Add(_cluster.StartAgain(port));
        await Eventually.TrueAsync("the end of the move", async () =>
            (await RespConnection.OnceAsync(_cluster.SentinelPorts[0], "SENTINEL", "PLAN")).Items.All(line =>
                !line.Text.Contains("on their way", StringComparison.Ordinal)), Patience);
    }

    private Task<int> MasterAsync(int shard) => _cluster.MasterPortAsync(shard - 1);
}
