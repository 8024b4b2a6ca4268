using System.Text;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.Placement;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>Gives the command engine access to the data node, by delegating each call to the responsible component.</summary>
/// <param name="context">The data node's shared settings and services.</param>
/// <param name="persistence">Saves snapshots.</param>
/// <param name="aof">The append-only file.</param>
/// <param name="replication">Provides the credentials and TLS context for calls to other nodes.</param>
/// <param name="desk">Answers clients during a long script.</param>
/// <param name="tls">The node's TLS certificates.</param>
/// <param name="parts">The data node's parts that are built after the engine.</param>
internal sealed class DataNodeServerControl(DataNodeContext context, NodePersistence persistence, NodeAof aof, ReplicationController replication,
    BusyScriptResponder desk, TlsContext tls, DataNodeCompositionRoot parts)
    : IServerControl
{
    private readonly IClock _clock = context.Machine.Clock;
    private readonly TrafficCounters _traffic = context.Traffic;
    private readonly SnapshotBeforeFlush _beforeFlush = new(context.Machine, persistence.DiskQueue, context.Log);
    private readonly AofBeforeFlush _aofBeforeFlush = new(context.Machine.Disk, aof, persistence.DiskQueue, context.Log);
    private readonly TlsFileReader _tlsFiles = new(context.Machine.Workers, context.Shell.Keyspace);
    private readonly ProcessStatistics _statistics = new(context.Settings, context.Machine, context.Traffic, tls);
    private readonly DiskSpaceMeter? _diskSpace = context.Settings.Cluster.HasRoster ? new(context.Machine, context.Settings.StateDirectory) : null;

    /// <inheritdoc/>
    public ServerProcessInfo Facts => _statistics.Facts;

    /// <inheritdoc/>
    public TlsCertificatesInfo Certificates => _statistics.GetCertificates();

    /// <inheritdoc/>
    public long TimestampNanoseconds => _clock.Nanoseconds;

    /// <inheritdoc/>
    public long UnixTimeMicroseconds => (_clock.UtcNow.UtcTicks - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMicrosecond;

    /// <inheritdoc/>
    public LoadingProgressInfo? Loading { get; set; }

    /// <inheritdoc/>
    public long ConnectionMemory => _traffic.Held;

    /// <inheritdoc/>
    public bool RefusesWrites => persistence.RefusesWrites;

    /// <inheritdoc/>
    public string? AofWriteError => aof.WriteError;

    /// <inheritdoc/>
    public bool CannotWrite => persistence.RefusesWrites || persistence.IsQueueStalled || aof.IsFailingOrStalled;

    /// <inheritdoc/>
    public bool IsDiskStalled => persistence.IsQueueStalled || aof.IsStalled;

    /// <inheritdoc/>
    public bool CanForwardToSuccessor => true;

    /// <inheritdoc/>
    public string? MoveRefusal => parts.Mover?.Refusal;

    /// <inheritdoc/>
    public ProcessCounters GetCounters() => _statistics.GetCounters();

    /// <inheritdoc/>
    public DiskSpace? GetDiskSpace() => _diskSpace?.Read();

    /// <inheritdoc/>
    public RdbSaveInfo GetPersistence() => persistence.Facts;

    /// <inheritdoc/>
    public SaveResult Save(SaveKind kind) => persistence.Save(kind);

    /// <inheritdoc/>
    public SaveResult CancelSave() => persistence.CancelSave();

    /// <inheritdoc/>
    public string? Reload(DebugReloadOptions options) => persistence.Reload(options);

    /// <inheritdoc/>
    public void KeepSnapshotBeforeFlush() => _beforeFlush.Keep(persistence.File.FilePath);

    /// <inheritdoc/>
    public void KeepAofBeforeFlush(long keys)
    {
        if (keys > 0 && !persistence.HasSavePoints)
        {
            _aofBeforeFlush.Keep(new FlushMark(_clock.UnixMs(), keys));
        }
    }

    /// <inheritdoc/>
    public void DataSetFlushed() => persistence.DataSetFlushed();

    /// <inheritdoc/>
    public void KeepFilesAside(Action<string?> done)
    {
        string? problem = null;
        parts.DiskQueue.Add(
            () => problem = persistence.BackUpFiles("keys of other shards' slots are about to be removed", keepsAppending: true),
            error => done(problem ?? error?.Message));
    }

    /// <inheritdoc/>
    public AofStatusInfo GetAof() => aof.Facts;

    /// <inheritdoc/>
    public SaveResult RewriteAof() => aof.Rewrite();

    /// <inheritdoc/>
    public void AwaitFsync() => aof.AwaitFsync();

    /// <inheritdoc/>
    public bool TryFsyncImport()
    {
        if (aof is not { ResumesAfterPowerLoss: true, IsEnabled: true })
        {
            return false;
        }

        aof.AwaitFsync();
        aof.FsyncSoon();
        return true;
    }

    /// <inheritdoc/>
    public string? LoadAof()
    {
        parts.DiskQueue.Drain();
        return parts.Startup.Reload();
    }

    /// <inheritdoc/>
    public string? ApplySetting(ConfigParameter setting) => parts.Settings.Change(setting);

    /// <inheritdoc/>
    public string? EndSettings() => parts.Settings.EndChanges();

    /// <inheritdoc/>
    public string? RewriteConfiguration()
    {
        parts.Catalog?.OnSaving(areUsers: false);
        if (parts.Engine.Settings.AclFile.Length == 0)
        {
            parts.Catalog?.OnSaving(areUsers: true);
        }

        return parts.Settings.Rewrite();
    }

    /// <inheritdoc/>
    public string? Shutdown(ShutdownOptions options) => parts.Stop.Shutdown(options);

    /// <inheritdoc/>
    public void ServeWhileBusy() => desk.Serve(parts.Turn);

    /// <inheritdoc/>
    public bool InterruptsScripts => desk.InterruptsScripts;

    /// <inheritdoc/>
    public bool IsReplacedMaster => replication.IsReplaced;

    /// <inheritdoc/>
    public void RequestTurn() => context.Shell.Keyspace.Post(ContinueBackgroundWork.Instance);

    /// <inheritdoc/>
    public void FreeInBackground(IDisposable memory) => context.Machine.Workers.Run(memory.Dispose);

    /// <inheritdoc/>
    public void FillRandom(Span<byte> bytes) => context.Machine.Random.Fill(bytes);

    /// <inheritdoc/>
    public void Sleep(TimeSpan time) => context.Machine.Workers.WaitUntil(static () => false, time);

    /// <inheritdoc/>
    public void PublishElsewhere(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) => parts.Publishing.Send(channel, message);

    /// <inheritdoc/>
    public string? MoveSlots(IReadOnlyList<(IReadOnlyList<SlotRange> Slots, string ShardName)> moves, bool joinsWaiting) =>
        parts.Mover?.Move(moves, joinsWaiting);

    /// <inheritdoc/>
    public bool IsMoving(int slot) => parts.Mover?.IsMoving(slot) ?? false;

    /// <inheritdoc/>
    public ICheckpointCommandHost Checkpoints => parts.Checkpoints;

    /// <inheritdoc/>
    public ISlotMigrationTasks? SlotTasks => parts.Mover?.Tasks;

    /// <inheritdoc/>
    public IReadOnlyList<SlotMoveReport> GetSlotMoves() => parts.Mover?.Reports ?? [];

    /// <inheritdoc/>
    public void CancelSlotMoves() => parts.Mover?.Cancel();

    /// <inheritdoc/>
    public void CancelSlotMove(int slot) => parts.Mover?.Cancel(slot);

    /// <inheritdoc/>
    public void LeaveCluster(bool leaves) => parts.Mover?.Leave(leaves);

    /// <inheritdoc/>
    public void AskForRole(string masterHost, int masterPort) => parts.Mover?.AskForRole(new ShardNode(masterHost, masterPort));

    /// <inheritdoc/>
    public void ChangeAssignment(string shardName, IReadOnlyList<ShardNode> nodes) =>
        context.Shell.Placement.Post(new ManualShardAssignment(new ShardAssignmentNotice(shardName, nodes)));

    /// <inheritdoc/>
    public void ForwardToSuccessor(ForwardedClientRequest late) =>
        PostHandoverRequestForwarder.Begin(
            context.Machine, late, replication.Upstream!, replication.Credentials, replication.OutgoingTls, context.Shell.Keyspace);

    /// <inheritdoc/>
    public bool BeginMigration(RunningKeyMigration migration)
    {
        MigrateCommandTransfer.Begin(context.Machine, migration, _traffic, context.Shell.Keyspace, replication.OutgoingTls);
        return true;
    }

    /// <inheritdoc/>
    public void Greet(ShardNode other)
    {
        if (parts.Engine.Cluster is { } cluster)
        {
            parts.Bootstrap?.Ask(other, cluster.DescribeNodes());
        }
    }

    /// <inheritdoc/>
    public void Log(int level, string message)
    {
        switch (level)
        {
            case 0 or 1:
                context.Log.Debug("{0}", message);
                break;
            case 2:
                context.Log.Info("{0}", message);
                break;
            default:
                context.Log.Warning("{0}", message);
                break;
        }
    }

    /// <inheritdoc/>
    public void Prepare(FilePreparation step, Action<FilePreparationResult> done)
    {
        if (step.Kind is FilePreparationKind.ReadTlsFile or FilePreparationKind.ReadTlsDirectory)
        {
            _tlsFiles.Begin(step, done);
            return;
        }

        var disk = context.Machine.Disk;
        if (parts.DiskQueue.IsFull)
        {
            done(new("the disk does not respond"));
            return;
        }

        switch (step.Kind)
        {
            case FilePreparationKind.ReadAclFile:
                var text = "";
                parts.DiskQueue.Add(() => text = SavedText.ReadByteString(disk, step.Path), error => done(new(error?.Message, text)));
                break;
            case FilePreparationKind.FindDirectory:
                var exists = false;
                parts.DiskQueue.Add(() => exists = disk.DirectoryExists(step.Path),
                    error => done(new(error is not null ? DurableFiles.Reason(error) : exists ? null : "No such file or directory")));
                break;
            case FilePreparationKind.ProbeAof:
                aof.PrepareTurnOn(error => done(new(error)));
                break;
            default:
                aof.PrepareTurnOff(() => done(new(null)));
                break;
        }
    }

    /// <inheritdoc/>
    public bool TryWriteAclFile(string path, string text)
    {
        if (parts.DiskQueue.IsFull)
        {
            context.Log.Warning("The ACL file cannot be written: the disk does not respond");
            return false;
        }

        parts.Catalog?.OnSaving(areUsers: true);
        var (reply, recordPasswords) = (parts.Engine.DiskReplies.Delay(), parts.Passwords.PrepareRecord());
        return parts.DiskQueue.Add(Write, error =>
        {
            if (error is not null)
            {
                context.Log.Warning("The ACL file cannot be written: {0}", error.Message);
            }

            reply(error is null ? null : "ERR There was an error trying to save the ACLs. Please check the server logs for more information");
        });

        void Write()
        {
            DurableFiles.Rewrite(context.Machine.Disk, path, Encoding.Latin1.GetBytes(text));
            recordPasswords();
        }
    }
}
