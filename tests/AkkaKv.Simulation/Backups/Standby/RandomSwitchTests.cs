using System.Globalization;
using AkkaKv.Backup;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>Two clusters with writers and a feed switch back and forth, while a seed chooses the faults and their moments.</summary>
[Trait("Suite", "Core")]
public sealed class RandomSwitchTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private const long SwitchMaxMs = 240_000;
    private const long WriterPauseUs = 40_000;

    private readonly Dictionary<ClusterSimulation, SimulatedBackupToolProcess> _followers = [];
    private readonly Dictionary<ClusterSimulation, long> _superviseAtMs = [];
    private readonly List<CountingWriter> _writers = [];
    private SimulatedBackupToolProcess<StandbyRole?>? _command;
    private SimulatedBackupToolProcess? _replacedFollower;
    private int _openFaults;

    /// <summary>The pinned seeds, or the range in the variable <c>SWITCH_SEEDS</c>, such as <c>100-199</c>.</summary>
    public static TheoryData<int> Seeds =>
        Environment.GetEnvironmentVariable("SWITCH_SEEDS")?.Split('-').Select(word => int.Parse(word, CultureInfo.InvariantCulture)).ToList() is { } range
            ? [.. Enumerable.Range(range[0], range[^1] - range[0] + 1)]
            : [1, 2, 3];

    private SimulationRandom Random => field ??= new SimulationRandom(Seed).Fork();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Switches_under_faults_leave_one_primary_with_each_write_and_entry_once(int seed)
    {
        Seed = (ulong)seed;
        StartBoth(DrawCluster(), DrawCluster());
        var delayUs = Random.Pick(0, 2_000, 25_000);
        foreach (var site in World.Sites)
        {
            site.Fabric.Opened += client => client.ExtraDelayUs = client.Peer.ExtraDelayUs = BackupToolMachine.HasAddress(client.Host) ? delayUs : 0;
        }

        Do(East, AddFeed);
        _followers[West] = Pair();
        var (primary, switches) = (East, Random.Between(2, 4));
        for (var number = 1; number <= switches; number++)
        {
            SwitchUnderFaults(primary = OtherOf(primary));

            // Otherwise the way back begins while the faults of this switch last.
            if (number == switches || Random.Chance(0.3))
            {
                AssertNothingIsLost(primary);
            }
        }
    }

    private ClusterOptions DrawCluster() => Sharded(Random.Pick(1, 2, 2, 3)) with
    {
        AppendFsync = Random.Pick("always", "everysec"),
        DateErrorMaxMs = Random.Pick(0, 300),
        DataTuning = [$"replication.backlog-size={Random.Pick("16kb", "1mb", "1mb")}"],
    };

    private void SwitchUnderFaults(ClusterSimulation standby)
    {
        var (before, after) = (StartWriter(OtherOf(standby)), StartWriter(standby));
        World.Run(Random.Between(0, 500));
        for (var count = Random.Between(1, 4); count > 0; count--)
        {
            _openFaults++;
            World.Queue.After(1_000 * Random.Between(0, Random.Pick(500, 1_500, 1_500, 6_000)), () => BeginFault(standby));
        }

        _command = Switch(standby);
        Supervise("the switch", () =>
        {
            // The operator repeats a command that has failed or was killed.
            if (_command is { HasEnded: true, HasSucceeded: false })
            {
                AssertNoDefect(_command);
                _command = Switch(standby);
            }

            return _command.HasSucceeded;
        });
        Supervise("writes at the new primary", () => after.Acknowledged > 0);
        World.Run(Random.Between(100, 500));
        End(before, after);
        Assert.False(before.LastTakenSentMs >= after.FirstAckMs, "Both clusters have acknowledged writes");
    }

    private CountingWriter StartWriter(ClusterSimulation cluster)
    {
        _writers.Add(new CountingWriter(EntryOf(cluster), usesTransactions: Random.Chance(0.4), WriterPauseUs));
        return _writers[^1];
    }

    /// <summary>Waits for a condition, and meanwhile starts a follower for each cluster that refuses writes and has none, as its machines do.</summary>
    private void Supervise(string what, Func<bool> isDone) => Await(what, () =>
    {
        foreach (var cluster in (ClusterSimulation[])[East, West])
        {
            var follower = _followers.GetValueOrDefault(cluster);
            if (follower is not { HasEnded: false } && World.Queue.NowMs >= _superviseAtMs.GetValueOrDefault(cluster))
            {
                AssertNoDefect(follower);
                _superviseAtMs[cluster] = World.Queue.NowMs + Random.Between(100, 2_000);
                if (RoleOf(cluster).IsReadOnly)
                {
                    _followers[cluster] = StartFollower(cluster);
                }
            }
        }

        return isDone();
    }, SwitchMaxMs);

    private void BeginFault(ClusterSimulation standby)
    {
        var cluster = Random.Pick(East, West);
        var (name, begin) = Random.Pick<(string, Func<Action?>)>(
            ("a master is killed", () => KillMasters(cluster, areAll: false)),
            ("all masters are killed", () => KillMasters(cluster, areAll: true)),
            ("the follower is killed", () => KillTool(_followers.GetValueOrDefault(standby))),
            ("the next follower is killed", () => KillTool(_followers.GetValueOrDefault(OtherOf(standby)))),
            ("the follower is frozen and replaced", () => ReplaceFollower(standby)),
            ("the command is killed", () => KillTool(_command)),
            ("the regions are cut apart", () => BackupToolMachine.CutOff([.. OtherOf(standby).Hosts])),
            ("the feed stalls", () => StallFeed(OtherOf(standby))));
        World.Trace.Note("fault", name);
        var end = begin();
        World.Queue.After(end is null ? 0 : 1_000 * Random.Between(0, Random.Pick(1_000, 4_000, 20_000)), () =>
        {
            World.Trace.Note("fault", $"ends: {name}");
            end?.Invoke();
            _openFaults--;
        });
    }

    private Action KillMasters(ClusterSimulation cluster, bool areAll)
    {
        SimulatedHost[] masters = [.. cluster.Monitoring.Masters];
        SimulatedHost[] victims = areAll || masters.Length == 0 ? masters : [Random.Pick(masters)];
        Kill(victims);
        return () => Restart(victims);
    }

    private static Action? KillTool(SimulatedBackupToolProcess? process)
    {
        process?.Kill();
        return null;
    }

    /// <summary>After a failover two machines may run a follower. The former one goes on where it was, until its machine stops it.</summary>
    private Action? ReplaceFollower(ClusterSimulation standby)
    {
        if (_replacedFollower is { HasEnded: false } || !_followers.Remove(standby, out var follower))
        {
            return null;
        }

        (_replacedFollower = follower).Pause();
        return () =>
        {
            follower.Resume();
            World.Queue.After(1_000 * Random.Between(100, 3_000), follower.Kill);
        };
    }

    private static Action StallFeed(ClusterSimulation primary)
    {
        var cut = CutFirstShardOff(primary);
        return () => primary.Fabric.Remove(cut);
    }

    private static void AssertNoDefect(SimulatedBackupToolProcess? process) =>
        Assert.True(process?.Thrown is null or BackupException, process?.Thrown?.ToString());

    private void AssertNothingIsLost(ClusterSimulation primary)
    {
        var standby = OtherOf(primary);
        Supervise("the end of the faults", () => _openFaults == 0 && _replacedFollower is not { HasEnded: false });
        AwaitOrder(primary);
        AwaitOrder(standby);
        Supervise("a follower", () => _followers.GetValueOrDefault(standby) is { HasEnded: false } && RoleOf(standby).Kind == StandbyRoleKind.Standby);

        // A lost increment, or one at a second primary, gives a value twice.
        var (results, counters) = (_writers.SelectMany(writer => writer.Results).ToList(), CountingWriter.Keys.Zip(CountersOf(primary)).ToDictionary());
        Assert.Empty(results.CountBy(result => result).Where(result => result.Value > 1 || result.Key.Value > counters[result.Key.Key]).Take(10).ToList());
        AssertHasAll(primary, [.. _writers]);
        AssertEachChangeOnce(primary);
        AssertSameData(standby);
    }
}
