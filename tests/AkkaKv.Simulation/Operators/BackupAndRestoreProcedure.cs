using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Simulates an operator who follows the documented procedure to back up and restore a shard that has a quorum. It leaves out the step in which the operator
/// accepts the data loss.
/// </summary>
internal sealed class BackupAndRestoreProcedure
{
    private const long StepMaxMs = 30_000;
    private const long LookEveryMs = 100;

    private readonly ClusterSimulation _world;
    private readonly List<SimulatedHost> _shard;
    private readonly byte[] _backup;

    private BackupAndRestoreProcedure(ClusterSimulation world, List<SimulatedHost> shard, byte[] backup) => (_world, _shard, _backup) = (world, shard, backup);

    public List<SimulatedHost> Shard => _shard;

    /// <summary>The bytes of the backed-up RDB file.</summary>
    public byte[] File => _backup;

    /// <summary>
    /// Whether the manual restore procedure, which stops a shard's nodes with SIGTERM, works for a cluster. The cluster needs a quorum, sentinels on separate
    /// hosts so that they keep running, and shards that the sentinels do not assign, since SIGTERM would then move the slots away.
    /// </summary>
    public static bool Fits(ClusterOptions options) => options is { HasQuorum: true, SentinelsShareHosts: false, Layout: not DataNodeLayout.FoundShards };

    /// <summary>Runs SAVE on a random master and copies its RDB file. Returns null if the save fails.</summary>
    public static BackupAndRestoreProcedure? TakeBackup(ClusterSimulation world)
    {
        var master = world.Random.Pick([.. world.Monitoring.Masters]);
        bool? isSaved = null;
        world.Cli.Order(master, ["SAVE"], reply => isSaved = reply is { IsError: false });
        world.RunUntil(() => isSaved is not null, StepMaxMs);
        return isSaved == true
            ? new BackupAndRestoreProcedure(world, world.Monitoring.ShardOf(master), master.Disk.Mount().ReadAllBytes(PathOf(master, "dump.rdb")))
            : null;
    }

    /// <summary>
    /// Simulates an operator's mistake: restoring a backup on only one node of a shard with a quorum, without deleting that node's <c>quorum.json</c>. The
    /// shard must keep its current data and not roll back to the backup.
    /// </summary>
    public static bool RestoreOneNode(FaultContext scene, SimulatedHost node)
    {
        const int StopTriesMax = 30;
        if (!node.HasData || !node.IsServing)
        {
            return false;
        }

        byte[]? backup = null;
        scene.World.Cli.Order(node, ["SAVE"], reply =>
        {
            if (reply is { IsError: false } && node.Disk.Mount() is var disk && disk.FileExists(PathOf(node, "dump.rdb")))
            {
                backup = disk.ReadAllBytes(PathOf(node, "dump.rdb"));
            }
        });
        scene.Later(scene.Random.Between(500, 2_000), () =>
        {
            if (backup is not null && scene.Cause(scene.Random.Pick("terminate", "terminate", "terminate", "kill"), node))
            {
                ReplaceWhenStopped(scene, node, backup, StopTriesMax);
            }
        });
        return true;
    }

    /// <summary>
    /// A node that kept running while it could not write <c>quorum.json</c> may, after a crash, mistake its own data files for a restored backup. This
    /// simulates the operator, who then deletes <c>quorum.json</c> as the node's log asks.
    /// </summary>
    public static void WatchStaleRecords(ClusterSimulation world)
    {
        HashSet<SimulatedHost> stale = [];
        world.Logged += (host, line) => _ = line.Contains("quorum.json cannot be written", StringComparison.Ordinal) && stale.Add(host);
        world.Ended += host =>
        {
            if (stale.Remove(host))
            {
                DeleteRecordWhenAsked(world, host);
            }
        };
    }

    public void Restore()
    {
        _world.Count("restore");
        _world.Workload.AllowLoss();
        var nodes = _world.Monitoring.ShardOf(_shard[0]);
        nodes.ForEach(node => node.HoldDown());
        nodes.ForEach(node => node.Terminate());
        _world.RunUntil(() => nodes.TrueForAll(node => node.Process is null), StepMaxMs);
        foreach (var node in nodes)
        {
            node.Kill();
            ReplaceDataFiles(_world, node, _backup);
            DeleteRecord(node);
        }
        nodes.ForEach(node => node.Release());
        _world.RunUntil(() => nodes.TrueForAll(node => node.IsServing), StepMaxMs);
    }

    /// <summary>Waits for the node to stop, and kills it if it takes too long.</summary>
    private static void ReplaceWhenStopped(FaultContext scene, SimulatedHost node, byte[] backup, int triesLeft) => scene.Later(LookEveryMs, () =>
    {
        if (node.Process is not null && triesLeft > 0)
        {
            ReplaceWhenStopped(scene, node, backup, triesLeft - 1);
            return;
        }

        if (!scene.Budget.TrySpend(node))
        {
            return;
        }

        node.Kill();
        ReplaceDataFiles(scene.World, node, backup);
        DeleteRecordWhenAsked(scene.World, node);
    });

    /// <summary>
    /// Simulates the operator deleting a node's <c>quorum.json</c> when the node refuses to start with restored files and asks for that. The node then fetches
    /// the shard's data.
    /// </summary>
    private static void DeleteRecordWhenAsked(ClusterSimulation world, SimulatedHost node) => world.Queue.AfterMs(LookEveryMs, () =>
    {
        if (node.Process is null && node.StartError.Contains($"delete {PathOf(node, "quorum.json")}", StringComparison.Ordinal))
        {
            world.Trace.Note(node.Name, "has its quorum.json deleted");
            DeleteRecord(node);
            node.NoteRepair();
        }
        else if (!node.IsServing)
        {
            DeleteRecordWhenAsked(world, node);
        }
    });

    private static void ReplaceDataFiles(ClusterSimulation world, SimulatedHost node, byte[] backup)
    {
        world.Trace.Note(node.Name, "gets the backup in place of its data files");
        var file = new DiskSnapshot.DiskSnapshotFile(PathOf(node, "dump.rdb"), backup, UnixFileMode.UserRead | UnixFileMode.UserWrite, node.Disk.UtcNow);
        node.Disk.Restore(new DiskSnapshot([], [file]), FileFaults.IsDataFile);
    }

    private static void DeleteRecord(SimulatedHost node) => node.Disk.Restore(new DiskSnapshot([], []), path => path == PathOf(node, "quorum.json"));

    private static string PathOf(SimulatedHost node, string file) => $"{node.Directory}/{file}";
}
