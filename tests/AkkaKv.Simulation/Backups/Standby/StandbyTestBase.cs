using System.Globalization;
using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Standby;
using AkkaKv.Backup.Stores;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>The base class of scripted tests with two clusters, of which <see cref="East"/> begins as the primary.</summary>
public abstract class StandbyTestBase(ITestOutputHelper output) : BackupTestBase(output)
{
    private protected const string Archive = "/former-primary";
    private protected const string AddFeed = "FEED ADD changes PREFIX counter VALUES 20";

    private int _followers;

    private protected ClusterSimulation East => World;

    private protected ClusterSimulation West { get; set; } = null!;

    /// <summary>The user, with the password <c>secret</c>, as which the other cluster logs in at a cluster; otherwise the default user.</summary>
    private protected Dictionary<ClusterSimulation, string> LoginAt { get; } = [];

    private protected int Snapshots => Tool.Log.Count(line => line.Contains("snapshot", StringComparison.Ordinal));

    private protected void StartBoth(ClusterOptions? east = null, ClusterOptions? west = null)
    {
        Start(east ?? Sharded(2));
        West = StartAnother(west ?? Sharded(2));
        AwaitFeatureLevelAt(East.DataHosts.Concat(West.DataHosts));
    }

    private protected void AwaitFeatureLevelAt(IEnumerable<SimulatedHost> nodes) =>
        Await("the feature level", () => nodes.All(node => Info(node, "replication", "feature_level") == $"{FeatureLevels.Supported}"));

    /// <summary>Makes <see cref="West"/> the standby, and returns its follower once that has caught up.</summary>
    private protected SimulatedBackupToolProcess Pair()
    {
        AwaitEnd(Add(East, West));
        AwaitEnd(Follow(West));
        var follower = StartFollower(West);
        AwaitLevel(West);
        return follower;
    }

    private protected SimulatedBackupToolProcess<StandbyRole> Add(ClusterSimulation primary, ClusterSimulation standby) =>
        Command(primary, standby, (_, pair, other, stop) => pair.AddAsync(other, stop));

    private protected SimulatedBackupToolProcess<bool> Follow(ClusterSimulation standby, bool replaces = false) => Command(standby, OtherOf(standby),
        (loop, pair, other, stop) => pair.FollowAsync(other, replaces, () => new DirectoryArchiveStore(loop, Archive), new JobProgress(), stop));

    private protected SimulatedBackupToolProcess<StandbyRole?> Switch(ClusterSimulation standby) =>
        Command(standby, OtherOf(standby), (_, pair, _, stop) => pair.SwitchAsync(acceptsLoss: false, stop));

    /// <summary>Runs a switch up to its second change of a role, which follows the preparations and precedes the demotion.</summary>
    private protected SimulatedBackupToolProcess<StandbyRole?> BeginSwitch(ClusterSimulation standby)
    {
        var changes = 0;
        foreach (var site in World.Sites)
        {
            site.Fabric.Sent += (end, bytes) => changes += BackupToolMachine.HasAddress(end.Host) && bytes.IndexOf("STANDBY\r\n$3\r\nSET"u8) >= 0 ? 1 : 0;
        }

        var command = Switch(standby);
        for (var endMs = World.Queue.NowMs + PatienceMs; changes < 2; World.Run(1))
        {
            Assert.True(World.Queue.NowMs < endMs);
        }

        return command;
    }

    private protected SimulatedBackupToolProcess<StandbyRole?> Promote(ClusterSimulation standby, bool acceptsLoss = false) =>
        Command(standby, OtherOf(standby), (_, pair, _, stop) => pair.PromoteAsync(acceptsLoss, stop));

    private protected SimulatedBackupToolProcess<bool> Remove(ClusterSimulation primary) => Command(primary, OtherOf(primary), async (_, pair, _, stop) =>
    {
        await pair.RemoveAsync(stop);
        return true;
    });

    /// <summary>Each follower gets a new directory, as on another machine.</summary>
    private protected SimulatedBackupToolProcess StartFollower(ClusterSimulation standby)
    {
        var name = $"follower{++_followers}";
        return Tool.Start(
            async (loop, stop) =>
            {
                using var follower = new StandbyFollower(loop, AccessTo(standby), PeerAccessTo(OtherOf(standby)), $"/{name}", new JobProgress());
                await follower.RunAsync(stop);
            },
            name);
    }

    private protected ClusterSimulation OtherOf(ClusterSimulation cluster) => cluster == East ? West : East;

    private protected StandbyRole RoleOf(ClusterSimulation cluster) => StandbyRole.Parse(Ask(EntryOf(cluster), "STANDBY", "ROLE")) ?? StandbyRole.None;

    /// <summary>Waits until a standby reports a point from after this call.</summary>
    private protected void AwaitLevel(ClusterSimulation standby)
    {
        var nowMs = Tool.UnixMs;
        Await("a new point at the standby", () => standby.Monitoring.Masters.ToList().Exists(
            master => long.TryParse(Info(master, "persistence", "standby_point_ms"), CultureInfo.InvariantCulture, out var pointMs) && pointMs > nowMs));
    }

    private protected void Do(ClusterSimulation cluster, params string[] lines) =>
        Assert.NotNull(ClusterContentsReader.TrySend(EntryOf(cluster), [.. lines.Select(line => line.Split(' '))]));

    private protected void End(params CountingWriter[] writers)
    {
        Array.ForEach(writers, writer => writer.Stop());
        Await("the end of the writers", () => writers.All(writer => writer.HasEnded));
    }

    private protected long[] CountersOf(ClusterSimulation cluster) =>
        [.. CountingWriter.Keys.Select(key => Call(EntryOf(cluster), "GET", key) is { IsNull: false } value
            ? long.Parse(value.Text, CultureInfo.InvariantCulture)
            : 0)];

    /// <summary>Asserts that a cluster has each acknowledged write once.</summary>
    private protected void AssertHasAll(ClusterSimulation cluster, params CountingWriter[] writers) => Assert.InRange(
        CountersOf(cluster).Sum(), writers.Sum(writer => writer.Acknowledged), writers.Sum(writer => writer.Acknowledged + writer.Unknown));

    private protected void AssertSameData(ClusterSimulation standby)
    {
        AwaitLevel(standby);
        Assert.Equal(KeysOf(OtherOf(standby)), KeysOf(standby));

        List<KeyValuePair<string, string>> KeysOf(ClusterSimulation cluster) =>
            [.. DataOf(cluster).Where(key => cluster != standby || !key.Key.Contains("akkakv:copy-in-progress", StringComparison.Ordinal))];
    }

    /// <summary>Drops the packets between the first shard and the others, which stalls a feed. Returns the rules that it has added.</summary>
    private protected static FirewallRule[] CutFirstShardOff(ClusterSimulation cluster)
    {
        FirewallRule[] cut =
        [
            .. from one in cluster.DataHosts.Take(3)
               from other in cluster.DataHosts.Skip(3)
               from rule in (FirewallRule[])[Drop(one, other), Drop(other, one)]
               select rule,
        ];
        cluster.Fabric.Add(cut);
        return cut;

        static FirewallRule Drop(SimulatedHost from, SimulatedHost to) =>
            new(from.Address, to.Address, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
    }

    private protected int WaitingAt(ClusterSimulation cluster) =>
        cluster.Monitoring.Masters.Count(master => Info(master, "feeds", "feed_waiting_entries") != "0");

    private protected List<RespValue> EntriesAt(ClusterSimulation cluster) =>
        [.. Call(EntryOf(cluster), "XRANGE", "changes", "-", "+").Items.Select(entry => entry[1])];

    private protected void AssertEachChangeOnce(ClusterSimulation cluster)
    {
        Await("empty outboxes", () => WaitingAt(cluster) == 0);
        var (entries, counters) = (EntriesAt(cluster), CountersOf(cluster));
        Assert.DoesNotContain(entries, entry => entry.Field("event") != "incrby");
        Assert.Equal(UpTo(counters.Sum()), entries.Select(entry => entry.Field("seq")));
        foreach (var (key, count) in CountingWriter.Keys.Zip(counters))
        {
            Assert.Equal(UpTo(count), entries.Where(entry => entry.Field("key") == key).Select(entry => entry.Field("value")));
        }

        static IEnumerable<string> UpTo(long last) => Enumerable.Range(1, (int)last).Select(number => $"{number}");
    }

    private protected void AssertRefused(string text, SimulatedBackupToolProcess command)
    {
        Await("the failure", () => command.HasEnded);
        Assert.Contains(text, Assert.IsType<BackupException>(command.Thrown).Message, StringComparison.Ordinal);
    }

    private ServerConnectionOptions PeerAccessTo(ClusterSimulation cluster) =>
        LoginAt.TryGetValue(cluster, out var user) ? new() { Address = AccessTo(cluster).Address, User = user, Password = "secret" } : AccessTo(cluster);

    private SimulatedBackupToolProcess<T> Command<T>(
        ClusterSimulation at, ClusterSimulation peer, Func<JobEventLoop, StandbyPair, PairedCluster, CancellationToken, Task<T>> run) => Tool.Start(
        async (loop, stop) =>
        {
            using var own = new PairedCluster(loop, AccessTo(at), new JobProgress());
            using var other = new PairedCluster(loop, PeerAccessTo(peer), new JobProgress());
            return await run(loop, new StandbyPair(loop, own), other, stop);
        },
        "command");
}
