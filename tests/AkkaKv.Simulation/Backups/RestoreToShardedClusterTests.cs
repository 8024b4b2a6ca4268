using AkkaKv.Backup;
using AkkaKv.Backup.Targets;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class RestoreToShardedClusterTests(ITestOutputHelper output) : RestoreTargetTestBase(output)
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(2, 6)];

    [Fact]
    public void Commands_across_shards_give_the_result_of_one_server_through_faults() => CompareUnderFaults(seed: 1, hasQuorum: true, batches: 25);

    [Fact]
    public void Commands_across_shards_are_not_overtaken()
    {
        Start(Sharded(2));

        Commit(Begin(), "RPUSH a 1", "LMOVE a b LEFT RIGHT", "RPUSH b 2");

        Assert.Equal(["1", "2"], Call(EntryOf(World), "LRANGE", "b", "0", "-1").Items.Select(item => item.Text));
    }

    [Theory]
    [Trait("Suite", "Long")]
    [MemberData(nameof(Seeds))]
    public void Every_write_is_applied_once_or_reported_as_lost(int seed) => CompareUnderFaults(seed, hasQuorum: seed % 2 == 0, batches: 100);

    [Fact]
    public void A_failover_without_a_quorum_loses_only_the_slots_of_its_shard()
    {
        Start(Sharded(2) with { HasQuorum = false, NodesPerShard = 2 });
        var target = Begin();
        World.Run(200);
        var master = World.Monitoring.Masters.First();
        foreach (var end in World.Fabric.OpenEnds.Where(
            end => end.Host == master.Address && end.Port == SimulatedClusterTopology.DataPort && World.DataHosts.Any(host => host.Address == end.Peer.Host)))
        {
            end.ExtraDelayUs = 60_000_000;
        }

        Assert.True(Commit(target, "INCR a", "INCR b").IsEmpty);
        Kill(master);

        Assert.Equal(8192, Commit(target, "INCR a", "INCR b").Count);
        Assert.Contains("SORT of the key", Assert.Throws<BackupException>(() => Commit(target, "RPUSH {a}l 1", "SORT {a}l BY w* STORE {b}l")).Message);
    }

    private void CompareUnderFaults(int seed, bool hasQuorum, int batches)
    {
        Start(Sharded(2 + (seed / 2 % 2)) with { HasQuorum = hasQuorum });
        World.MoveChecker.ExpectsFlushes = true;
        var model = StartAnother(SingleServer);
        var random = new SimulationRandom((ulong)seed);
        var (upheavals, isCalm) = (new SessionFaultInjector(World), false);
        var target = Open();
        Action[] faults = [upheavals.KillMaster, upheavals.HandOver, upheavals.DrainOrRefill, () => MoveRange(random), () => MoveRange(random)];
        upheavals.Repeat(500, () => (isCalm ? null : random.Pick(faults))?.Invoke());
        World.Fabric.Sent += (end, _) =>
        {
            if (end.Host == Process.Address && random.Chance(0.005))
            {
                World.Queue.AfterMs(random.Between(0, 1), end.Reset);
            }
        };

        Do(() => target.BeginAsync(Never));
        var history = new List<(int Database, string Line)>();
        for (var batch = 0; batch < batches; batch++)
        {
            var from = history.Count;
            foreach (var story in (int[])[0, batch % MultiKeyStories.Count])
            {
                var (a, b, database) = (random.Between(0, 3), random.Between(4, 7), (int)random.Between(0, 1));
                var lines = MultiKeyStories.Lines(story, $"{a}", $"{b}", history.Count);
                history.AddRange(lines.Select(line => (database, line)));
            }

            if (batch == batches / 2)
            {
                Do(() => target.ClearMatchingAsync("*"u8.ToArray(), SlotSet.All, Never));
            }

            Replay(target, history, batch == batches / 2 ? 0 : from);
            World.Run(random.Between(0, 100));
        }

        // Without a quorum, stop injecting faults before the restore ends, because a late fault could lose acknowledged writes.
        if (!hasQuorum)
        {
            isCalm = true;
            World.Run(5_000);
            Replay(target, history, history.Count);
        }

        Do(() => target.FinishAsync(Never));
        isCalm = true;
        Assert.NotNull(
            ClusterContentsReader.TrySend(
                EntryOf(model), [.. history.SelectMany(write => (string[][])[["SELECT", $"{write.Database}"], write.Line.Split(' ')])]));
        Assert.Equal(DataOf(model), DataOf(World));

        // A job does not wait for a shard without slots, which leaves import-mode when it gets some.
        var owners = World.Monitoring.Masters.ToList().Where(master => Call(master, "CHECKPOINT", "MARK", "0")[2].Text.Length > 0);
        Assert.All(owners, master => Assert.Equal("no", Call(master, "CONFIG", "GET", "import-mode")[1].Text));
    }

    private void Replay(ClusterRestoreTarget target, List<(int Database, string Line)> history, int from)
    {
        foreach (var (database, line) in history.Skip(from))
        {
            target.Write(database, Words(line).View);
        }

        if (Commit(target).IsEmpty)
        {
            return;
        }

        // A quorum loses no write. But after two failovers in a row, the job cannot know whether the master in between has expired keys.
        if (World.Options.HasQuorum)
        {
            var reports = Tool.Log.Where(line => line.Contains("may have lost data", StringComparison.Ordinal)).ToList();
            Assert.NotEmpty(reports);
            Assert.All(reports, report => Assert.Contains("another master has served in between", report, StringComparison.Ordinal));
        }

        Do(() => target.ClearAsync(SlotSet.All, null, Never));
        Replay(target, history, 0);
    }

    /// <summary>
    /// Moves a random half of a shard's hash slot range to another shard. If the lower half is chosen, the marker key that the restore wrote to the shard moves
    /// with it.
    /// </summary>
    private void MoveRange(SimulationRandom random)
    {
        if (World.Monitoring.Masters.ToArray() is not { Length: > 0 } masters)
        {
            return;
        }

        var source = random.Pick(masters);
        World.Cli.Ask(source, SimulatedClusterTopology.DataPort, ["CLUSTER", "NODES"], reply =>
        {
            var nodes = ClusterNodesLine.Read(reply).FindAll(node => node.IsMaster);
            if (nodes.Find(node => node.IsMyself)?.Slots is not [var range, ..] || nodes.Find(node => !node.IsMyself) is not { } other)
            {
                return;
            }

            var middle = (range.First + range.Last) / 2;
            var (first, last) = random.Pick((range.First, middle), (middle, range.Last));
            World.Cli.Order(source, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{first}", $"{last}", "NODE", other.Id]);
        });
    }
}
