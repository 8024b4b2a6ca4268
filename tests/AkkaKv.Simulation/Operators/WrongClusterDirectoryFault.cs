using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Failures;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Simulates an operator's mistake: for a while, a data node runs with the data directory of another cluster that was restored from a copy of this one. Only
/// the cluster id differs; the keys, configuration and address are the same. This cluster must give the node no orders, no lease and no data.
/// </summary>
internal sealed class WrongClusterDirectoryFault
{
    public static readonly SimulatedFault[] All = [new("foreign-directory", Begin) { Fits = options => options is { HasQuorum: true, AppendFsync: not null } }];

    private const long DurationMinMs = 2_000;
    private const long RestartMaxMs = 300;

    private readonly ClusterSimulation _world;
    private readonly SimulatedHost _node;
    private readonly string _ownId;
    private readonly string _foreignId;
    private string? _firstMaster;
    private bool _isOver;

    private WrongClusterDirectoryFault(ClusterSimulation world, SimulatedHost node, string ownId, string foreignId) =>
        (_world, _node, _ownId, _foreignId) = (world, node, ownId, foreignId);

    /// <summary>
    /// Changes the cluster id stored in a stopped node's directory from <paramref name="from"/> to <paramref name="to"/>. Returns false if the stored id is not
    /// <paramref name="from"/>.
    /// </summary>
    public static bool ChangeId(SimulatedHost host, string from, string to)
    {
        if (ReadRecord(host) is not { } record || record.ClusterId != from)
        {
            return false;
        }

        var file = new DiskSnapshot.DiskSnapshotFile(
            PathOf(host), (record with { ClusterId = to }).Encode(), UnixFileMode.UserRead | UnixFileMode.UserWrite, host.Disk.UtcNow);
        host.Disk.Restore(new DiskSnapshot([], [file]), path => path == file.Path);
        return true;
    }

    private static bool Begin(FaultContext scene, SimulatedHost node)
    {
        var world = scene.World;
        if (node is not { HasData: true, HasSentinel: false, IsServing: true } || ReadRecord(node)?.ClusterId is not { } id || !ClusterIds.IsId(id)
            || world.SentinelHosts.Any(sentinel => ReadRecord(sentinel)?.ClusterId != id))
        {
            return false;
        }

        var mistake = new WrongClusterDirectoryFault(world, node, id, Convert.ToHexStringLower(scene.Random.Bytes(ClusterIds.Length / 2)));
        world.Starting += mistake.OnStarting;
        world.Ended += mistake.OnEnded;
        world.Monitoring.Heard += mistake.OnHeard;
        scene.Lasting(0, RestartMaxMs, () => scene.Cause("kill", node));
        scene.RepairAfter(DurationMinMs + scene.DrawDurationMs(), mistake.End);
        return true;
    }

    private static string PathOf(SimulatedHost host) => $"{host.Directory}/cluster.json";

    private static ClusterRecord? ReadRecord(SimulatedHost host) =>
        host.Disk.Mount() is var disk && disk.FileExists(PathOf(host)) ? ClusterRecord.Decode(disk.ReadAllBytes(PathOf(host))) : null;

    private void End()
    {
        if (_isOver)
        {
            return;
        }

        _isOver = true;
        _node.Kill();
    }

    /// <summary>
    /// Sets the cluster id in a starting node's directory: another cluster's id while the fault lasts, and the node's own id afterwards. This is repeated at
    /// every later start, because the disk may still be rolled back to a copy with the other cluster's id.
    /// </summary>
    private void OnStarting(SimulatedHost host)
    {
        var (from, to) = _isOver ? (_foreignId, _ownId) : (_ownId, _foreignId);
        if (host == _node && ChangeId(host, from, to))
        {
            _world.Trace.Note(host.Name, $"gets the directory of cluster {to}");
        }
    }

    /// <summary>
    /// End the fault when a sentinel's process ends. Sentinels that restart with empty disks adopt the cluster id of the data nodes that they hear from, and
    /// must not hear only the node with the foreign id.
    /// </summary>
    private void OnEnded(SimulatedHost host)
    {
        if (host.HasSentinel)
        {
            _world.Queue.After(0, End);
        }
        else if (host == _node)
        {
            _firstMaster = null;
        }
    }

    private void OnHeard(SimulatedHost host, DataNodeInfoReply info)
    {
        if (info["cluster_id"] != _foreignId)
        {
            return;
        }

        if (info.IsAtWork || info.MasterHost != (_firstMaster ??= info.MasterHost))
        {
            _world.Fail("cluster id", $"{host.Name} belongs to another cluster, and has taken an order, a lease or data from this one: {info}");
        }
    }
}
