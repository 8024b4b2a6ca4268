using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>The manual's steps for backing up a shard with a quorum and restoring it, up to the point where the loss is accepted.</summary>
internal sealed class BackupRestore
{
    private const long StepMaxMs = 30_000;

    private readonly ClusterWorld _world;
    private readonly List<Host> _shard;
    private readonly byte[] _backup;

    private BackupRestore(ClusterWorld world, List<Host> shard, byte[] backup) => (_world, _shard, _backup) = (world, shard, backup);

    /// <summary>With found shards SIGTERM would move the slots away, and the sentinels must keep running.</summary>
    public static bool Fits(ClusterOptions options) => options is { HasQuorum: true, SentinelsShareHosts: false, Layout: not Layout.FoundShards };

    /// <summary>Has a master save, and copies its file. Null if it could not.</summary>
    public static BackupRestore? TakeBackup(ClusterWorld world)
    {
        var master = world.Random.Pick([.. world.Monitoring.Masters]);
        bool? isSaved = null;
        world.Cli.Order(master, ["SAVE"], reply => isSaved = reply is { IsError: false });
        world.RunUntil(() => isSaved is not null, StepMaxMs);
        return isSaved == true ? new BackupRestore(world, world.Monitoring.ShardOf(master), master.Disk.Mount().ReadAllBytes(PathOf(master, "dump.rdb"))) : null;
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
            _world.Trace.Note(node.Name, "gets the backup in place of its files");
            var disk = node.Disk.Mount();
            foreach (var (path, _) in node.Disk.Files.Where(file => DiskFaults.IsDataFile(file.Path) || file.Path == PathOf(node, "quorum.json")))
                disk.Delete(path);
            DurableFiles.Write(disk, PathOf(node, "dump.rdb"), _backup);
            node.Disk.Unmount();
        }
        nodes.ForEach(node => node.Release());
        _world.RunUntil(() => nodes.TrueForAll(node => node.IsServing), StepMaxMs);
    }

    private static string PathOf(Host node, string file) => $"/data/{node.Name}/{file}";
}
