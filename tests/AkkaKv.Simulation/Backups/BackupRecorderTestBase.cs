using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>A scripted test of a backup recorder that writes its archive into memory.</summary>
public abstract class BackupRecorderTestBase(ITestOutputHelper output) : BackupTestBase(output)
{
    /// <summary>Options for a simulated cluster of two single-node shards. Key "b" belongs to the first shard, and key "a" to the second.</summary>
    private protected static readonly ClusterOptions TwoMasters = Sharded(2) with { NodesPerShard = 1, Sentinels = 1, HasQuorum = false };

    private SimulatedBackupToolProcess? _follower;

    private protected ContractCheckingArchiveWriter Archive { get; } = new();

    private protected SimulatedBackupToolProcess StartFollowing(RecorderOptions? options = null) =>
        _follower = Tool.Start((loop, stop) => CreateRecorder(loop, AccessTo(World), options).FollowAsync(stop));

    /// <summary>Starts a continuous backup, and returns once it has recorded its first restore point.</summary>
    private protected SimulatedBackupToolProcess Follow(RecorderOptions? options = null)
    {
        var follower = StartFollowing(options);
        AwaitPoint();
        return follower;
    }

    private protected SimulatedBackupToolProcess<RestorePoint> StartOnce(RecorderOptions? options = null) =>
        Tool.Start((loop, stop) => CreateRecorder(loop, AccessTo(World), options).RecordOnceAsync(stop));

    /// <summary>Waits for the first restore point that must contain every write acknowledged so far.</summary>
    private protected RestorePoint AwaitPoint()
    {
        var nowMs = Tool.UnixMs;
        Await("a restore point", () => _follower!.HasEnded || Archive.Points.LastOrDefault()?.TimeMs > nowMs);
        Assert.False(_follower!.HasEnded, _follower.Thrown?.ToString());
        return Archive.Points.First(point => point.TimeMs > nowMs);
    }

    /// <summary>Delays the requests that the backup tools send to a node, on connections opened from now on.</summary>
    private protected void DelayRequests(SimulatedHost node, long delayMs) => World.Fabric.Opened += client =>
    {
        if (client.Peer.Host == node.Address && Tool.Running.Any(tool => tool.Address == client.Host))
        {
            client.ExtraDelayUs = delayMs * 1_000;
        }
    };

    private protected ClusterBackupRecorder CreateRecorder(JobEventLoop loop, ServerConnectionOptions access, RecorderOptions? options = null)
    {
        Archive.Loop = loop;
        return new ClusterBackupRecorder(loop, new ClusterFinder(loop, access), access, Archive, options ?? new(), new JobProgress());
    }
}
