using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Persistence.Aof;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Passes the commands executed in each keyspace message to the open <see cref="AofStream"/>, and reports how far the file is written and fsynced to the
/// clients, the master and the quorum that are waiting for that. Used only inside the keyspace actor.
/// </summary>
internal sealed class AofCommitCoordinator
{
    /// <summary>How long a shutdown waits for the disk.</summary>
    private static readonly TimeSpan FlushTimeMax = TimeSpan.FromSeconds(30);

    private readonly SaveAndLoadServices _context;
    private readonly ISaveAndLoadHost _host;
    private readonly ReplyDurabilityGate _commits;
    private readonly Action _needsRewrite;
    private readonly AofMonitor _monitor;
    private readonly AofProgress _progress;
    private readonly FsyncedOffsets _fsyncedOffsets = new();
    private readonly FsyncedOffsets _durableOffsets = new();
    private GroupCommit? _atRoundEnd;
    private FsyncPolicy _policy;
    private bool _hasTimestamps;
    private bool _isFsyncAlways;

    /// <param name="context">The data node's services for saving and loading.</param>
    /// <param name="policy">The <c>appendfsync</c> setting.</param>
    /// <param name="hasTimestamps">The <c>aof-timestamp-enabled</c> setting.</param>
    /// <param name="commits">Holds the replies that wait for the append-only file.</param>
    /// <param name="needsRewrite">
    /// Requests a rewrite of the append-only file. Called repeatedly after the disk has recovered from an error, as long as the file may lack acknowledged
    /// writes.
    /// </param>
    public AofCommitCoordinator(SaveAndLoadServices context, FsyncPolicy policy, bool hasTimestamps, ReplyDurabilityGate commits, Action needsRewrite)
    {
        (_context, _host, _commits, _needsRewrite) = (context, context.Host, commits, needsRewrite);
        (_policy, _hasTimestamps) = (policy, hasTimestamps);
        _monitor = new AofMonitor(context.Log);
        _progress = new AofProgress(context.Keyspace, OnProgress);
    }

    /// <summary>The open stream to the append-only file, or null.</summary>
    public AofStream? Stream { get; private set; }

    /// <summary>The replication offset up to which the file is fsynced.</summary>
    public long FsyncedReplicationOffset => _fsyncedOffsets.Reached;

    /// <summary>
    /// The replication offset up to which the append-only file has the writes, and how durable they are under the <c>appendfsync</c> setting.
    /// </summary>
    /// <remarks>
    /// After a failed fsync the system may drop the pages that it could not write. Until the file is rewritten, only memory is certain to have every write.
    /// </remarks>
    public (long Offset, DurabilityLevel By) Durable => (_durableOffsets.Reached,
        Stream is { HasUnrepairedFsyncFailure: true } ? DurabilityLevel.Memory : _isFsyncAlways ? DurabilityLevel.Disk : DurabilityLevel.System);

    /// <inheritdoc cref="AofMonitor.Delays"/>
    public long Delays => _monitor.Delays;

    /// <summary>Applies a changed <c>appendfsync</c> setting.</summary>
    public void SetPolicy(FsyncPolicy policy)
    {
        _policy = policy;
        if (Stream is not { } stream)
        {
            return;
        }

        stream.Writer.Policy = policy;
        stream.Writer.Wake();
    }

    /// <summary>Applies a changed <c>aof-timestamp-enabled</c> setting.</summary>
    public void SetTimestamps(bool hasTimestamps)
    {
        _hasTimestamps = hasTimestamps;
        if (Stream is { } stream)
        {
            stream.HasTimestamps = hasTimestamps;
        }
    }

    /// <summary>
    /// Closes the current append-only file and starts appending commands to the given file. Replies do not wait for the new file to be written until
    /// <see cref="ReplyDurabilityGate.Use"/> is called.
    /// </summary>
    public void Open(IAofFile file)
    {
        Close();
        _progress.Reset();
        Stream = new AofStream(_context.Machine, file, _policy, _progress.Notify) { HasTimestamps = _hasTimestamps };
        _atRoundEnd = new GroupCommit(_context.Machine.Network, _context.Keyspace, Stream.Writer, OnProgress);
        _host.Engine.Propagation.ForgetSelectedDatabase();
        _monitor.Reset();
    }

    /// <summary>Stops appending commands to the append-only file, without waiting for the disk.</summary>
    public void Close()
    {
        _commits.Use(null);
        _fsyncedOffsets.Reset();
        _durableOffsets.Reset();
        Stream?.End();
        Stream = null;
    }

    /// <summary>
    /// Closes the append-only file for a shutdown that does not wait for the disk. Replies still waiting for the file are never sent, because they would
    /// acknowledge writes that may be lost.
    /// </summary>
    public void Abandon()
    {
        _commits.ReleaseReady();
        Stream?.End();
        Stream = null;
    }

    /// <summary>Runs the periodic work of the append-only file's stream; call several times a second.</summary>
    /// <param name="nowMs">The time at which the keyspace handles its current message, in milliseconds.</param>
    /// <param name="isFsyncSuspended">Whether <c>no-appendfsync-on-rewrite</c> applies now.</param>
    public void Cron(long nowMs, bool isFsyncSuspended)
    {
        if (Stream is not { } stream)
        {
            return;
        }

        stream.Writer.IsFsyncSuspended = isFsyncSuspended;
        stream.WatchProgress();
        AofMonitor.ObserveLatency(stream, _host.Engine, nowMs);
        OnProgress();
    }

    /// <summary>After each keyspace message, hands its commands to the append-only file's writer.</summary>
    /// <param name="replicationOffset">The replication offset after the keyspace message.</param>
    /// <param name="isComplete">Whether the append-only files on disk also contain all data from before the currently open file was started.</param>
    public void EndTurn(long replicationOffset, bool isComplete)
    {
        if (Stream is not { } stream)
        {
            return;
        }

        if (_host.GetAofPosition() is { } position)
        {
            stream.AppendPosition(position);

            // When appendfsync changes to "always", reset the offset that counts as durable, because earlier writes may not be fsynced yet.
            if (stream.IsAlways && !_isFsyncAlways)
            {
                _durableOffsets.Reset();
            }

            _isFsyncAlways = stream.IsAlways;
            _durableOffsets.Note(stream.EndOffset, replicationOffset, stream.AnswerableOffset);
            if (_durableOffsets.Reached < replicationOffset)
            {
                stream.Writer.Await();

                // The writer did not report the progress that it made just before that call.
                _durableOffsets.Advance(stream.AnswerableOffset);
            }
        }
        else
        {
            stream.EndPositions();
        }

        if (isComplete)
        {
            // Ask the AOF writer for progress reports (Await) before reading its fsynced offset, so that no later progress is missed.
            if (_host.AwaitsFsync)
            {
                stream.Writer.Await();
            }

            _fsyncedOffsets.Note(stream.EndOffset, replicationOffset, stream.DurableOffset);
        }

        if (stream.Room <= 0)
        {
            stream.Writer.Await();
        }

        // The worker gathers bytes for which nobody waits. A replica also leaves the fsync to it, so that it can keep applying the stream meanwhile.
        var isUrgent = stream.IsAlways ? !_host.Engine.Replication.IsReplica : stream.Writer.IsAwaited;
        if (!isUrgent || !_atRoundEnd!.TrySchedule())
        {
            stream.EndTurn();
        }

        // Check for an AOF write error on behalf of the waiting replies. The writer reports an error only once, and may have failed while the keyspace was
        // handling the current message.
        if (!_commits.IsEmpty && stream.Writer.Error is not null)
        {
            _commits.ReleaseReady();
        }
    }

    /// <summary>If the shard has a quorum, writes the current replication position to the append-only file.</summary>
    public void AppendPosition()
    {
        if (Stream is { } stream && _host.GetAofPosition() is { } position)
        {
            stream.AppendPosition(position);
        }
    }

    /// <summary>Blocks until all commands appended to the append-only file are fsynced. Returns the error, or null.</summary>
    public string? Flush()
    {
        if (Stream is not { } stream)
        {
            return null;
        }

        AppendPosition();
        _context.DiskQueue.Drain();
        using var wait = KeyspaceDisk.BeginWait(_context.Machine.Disk);
        var error = stream.Writer.Flush(stream.EndOffset, FlushTimeMax);
        _commits.ReleaseReady();
        return error;
    }

    private void OnProgress()
    {
        if (Stream is not { } stream)
        {
            return;
        }

        if (stream.IsAlways == _isFsyncAlways)
        {
            _durableOffsets.Advance(stream.AnswerableOffset);
        }

        if (_monitor.Observe(stream) && stream.HasUnrepairedFsyncFailure)
        {
            _needsRewrite();
        }

        _commits.ReleaseReady();
        _host.Engine.Events.FsyncProgressed(_context.UnixMs);
        if (_commits.IsEmpty && !_host.AwaitsFsync)
        {
            stream.Writer.EndAwait();
        }
    }
}
