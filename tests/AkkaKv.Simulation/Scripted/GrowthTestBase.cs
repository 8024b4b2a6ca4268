using AkkaKv.Node.Health;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A test that fills small machines of <c>akkakv start</c>, and joins further ones.</summary>
public abstract class GrowthTestBase(ITestOutputHelper output) : LiveRouterTestBase(output)
{
    private protected const int Megabyte = 1 << 20;

    private const int ValueBytes = 4_000;

    private static readonly string Value = new('x', ValueBytes);

    /// <summary>How many keys <see cref="Load"/> has written.</summary>
    private protected int Keys { get; set; }

    private protected MachineOperator Operator => field ??= new MachineOperator(World);

    private protected ClusterStatus Status => new StatusReader(World).Read(Operator.Machines.First(machine => machine.IsServing))!;

    /// <summary>The cluster that <see cref="Grow"/> begins with.</summary>
    private protected ClusterOptions Options { get; set; } = RosterWorld.Plain;

    private protected void Grow(int[] megabytes, EvictionPolicy eviction = EvictionPolicy.NoEviction, bool splitsOnNeed = true, string zones = "")
    {
        Start(Options with
        {
            SplitsOnNeed = splitsOnNeed,
            MaxMemoryBytes = megabytes[0] * Megabyte,
            Eviction = eviction,
            Zones = zones,
            DataTuning = ["replication.backlog-size=1m", .. Options.DataTuning],
        });
        ShardCopyChecker.Watch(World);
        Join(megabytes[1..3]);
        Join(megabytes[3..]);
        AwaitFeatureLevel();
        World.Run(5_000);
    }

    private protected void Join(int[] megabytes)
    {
        foreach (var size in megabytes)
        {
            var host = World.Hosts.First(one => !one.IsWanted);
            host.Tuning = [$"keyspace.max-memory={size * Megabyte}"];
            Operator.Join(host);
        }

        Assert.Null(Operator.Await(PatienceMs));
    }

    /// <summary>Writes new keys in pipelines as fast as the cluster answers, and returns the first error.</summary>
    /// <param name="megabytes">The size of all values.</param>
    /// <param name="keysPerCommand">How many keys one command writes.</param>
    /// <param name="firstKey">A key that each <c>MSET</c> writes first, so that its shard coordinates them all.</param>
    /// <param name="keysPerPipeline">How many keys are written before the replies are awaited.</param>
    private protected string? Load(double megabytes, int keysPerCommand = 1, string? firstKey = null, int keysPerPipeline = 50)
    {
        var count = (int)(megabytes * Megabyte / ValueBytes);
        keysPerPipeline = Math.Min(count, keysPerPipeline);
        var link = ConnectRouter(Operator.Machines[0]);
        string[] head = firstKey is not null ? ["MSET", firstKey, "1"] : [keysPerCommand == 1 ? "SET" : "MSET"];
        for (var end = Keys + count; Keys < end; Keys += keysPerPipeline)
        {
            var commands = Enumerable.Range(Keys, keysPerPipeline).Chunk(keysPerCommand)
                .Select(chunk => (string[])[.. head, .. chunk.SelectMany(number => (string[])[$"key:{number}", Value])]);
            string[]? replies = null;
            link.Send([.. commands], PatienceMs, (all, _) => replies = [.. all.Select(reply => reply?.Text ?? NoAnswer)]);
            while (replies is null)
            {
                World.Run(1);
            }

            if (replies.FirstOrDefault(reply => reply != "OK") is { } error)
            {
                return error;
            }
        }

        link.Close();
        return null;
    }

    private protected void AwaitShards(int count, long timeoutMs = PatienceMs) => Await(
        $"{count} shards with slots",
        () => World.Monitoring.MasterCopies.Count() == count && Status is { Moves: [] } status && status.Shards.Count(shard => shard.Slots.Length > 0) == count,
        timeoutMs);

    private protected void AssertLoaded(int otherKeys = 0) => Assert.Equal($"{Keys + otherKeys}", Ask(ConnectRouter(Operator.Machines[0]), "DBSIZE"));

    /// <summary>After the last corrections, no slot, copy or master moves for longer than the balancer's patience.</summary>
    /// <returns>The time of the last change.</returns>
    private protected long AssertSettled()
    {
        const long QuietMs = 70_000;
        const long CorrectionsMaxMs = 240_000;
        var (begunAt, changedAt, layout) = (World.Queue.NowMs, World.Queue.NowMs, Layout());
        while (World.Queue.NowMs - changedAt < QuietMs)
        {
            World.Run(5_000);
            var present = Layout();
            (changedAt, layout) = (present == layout ? changedAt : World.Queue.NowMs, present);
            Assert.InRange(changedAt - begunAt, 0, CorrectionsMaxMs);
        }

        return changedAt;
    }

    private protected string Room() => Status.Room ?? "";

    private protected string Layout() => string.Join('\n', Status.Shards.Select(shard =>
        $"{shard.Name} {string.Join(' ', shard.Nodes.Select(node => node.Address))} {string.Join(',', shard.Slots.SelectMany(range => range))}"));
}
