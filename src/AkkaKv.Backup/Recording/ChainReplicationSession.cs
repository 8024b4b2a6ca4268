using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// One connection of a <see cref="BackupChainRecorder"/>: sends PSYNC, stores a snapshot if the master sends one, and reads the replication stream until the
/// link breaks.
/// </summary>
internal sealed class ChainReplicationSession(BackupRecorderContext run, BackupChainRecorder feed, HostPort master, CancellationToken stop) : IDisposable
{
    private const long StreamStallMaxMs = 10_000;
    private const long StoreStallMaxMs = 30_000;
    private const long PollMs = 10;
    private const int SmallInputBytes = 4 << 10;

    private readonly CancellationTokenSource _dropped = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly EventLoopConditionVariable _changed = new(run.Loop);
    private ServerConnection? _connection;
    private UnarchivedStreamBuffer? _stream;
    private IBaseSnapshotWriter? _base;
    private long _baseSentBytes;
    private long _synchronizedAt;
    private long _advancedAt;
    private long? _streamingSince;
    private long? _storingSince;

    public bool IsStreaming => _streamingSince is not null && !_dropped.IsCancellationRequested;

    public bool Awaits(MasterOffsetCheckpoint checkpoint) => IsStreaming && _stream!.Awaits(checkpoint);

    public void Commit(MasterOffsetCheckpoint checkpoint)
    {
        // A different replication id indicates a new master only if the checkpoint was requested after the backup's PSYNC, because a master changes its
        // replication id at its first PSYNC.
        if (checkpoint.Master != master || (_stream is not null && checkpoint.AskedAt > _synchronizedAt && checkpoint.ReplicationId != _stream.ReplicationId))
        {
            Drop("the shard has a new master");
        }

        if (_stream is null || _dropped.IsCancellationRequested)
        {
            return;
        }

        var now = run.Loop.NowMs;
        if (!_stream.IsBehind)
        {
            _advancedAt = now;
        }

        _stream.Commit(checkpoint);
        _changed.Notify();

        if (_storingSince is not null && _base?.SentBytes > _baseSentBytes)
        {
            (_baseSentBytes, _storingSince, run.ProgressedAt) = (_base.SentBytes, now, now);
        }

        // Close the replication connection if the backup has stalled, because the master buffers the unread replication stream in memory.
        if (now - _storingSince > StoreStallMaxMs || (IsStreaming && now - _advancedAt > StreamStallMaxMs))
        {
            Drop(_storingSince is not null || run.Writer.IsFull
                ? "the archive accepts no writes, so the link is closed to protect the master"
                : $"{master} sends no data");
        }
    }

    /// <summary>Runs the replication link until it ends. Throws only for a stop, or if retrying cannot help.</summary>
    public async Task RunAsync()
    {
        var dropped = _dropped.Token;
        try
        {
            _connection = await ServerConnection.OpenAsync(run.Loop, run.Access, master, dropped);
            var link = new PassiveReplicaLink(run.Loop, _connection) { Preparing = NoteSnapshotStep };
            await link.SynchronizeAsync(feed.Log?.End, dropped);
            _synchronizedAt = run.Loop.NowMs;
            var start = link.SnapshotOffset is { } offset
                ? new ReplicationStreamPosition(link.ReplicationId, offset, 0)
                : feed.Log!.End with { ReplicationId = link.ReplicationId };
            _stream = new UnarchivedStreamBuffer(start);
            run.Watch(link.KeepAliveAsync(dropped));
            if (link.SnapshotOffset is not null)
            {
                await StoreBaseAsync(link, _stream, start, dropped);
            }

            link.BeginStream();
            _streamingSince = _advancedAt = run.Loop.NowMs;
            run.Watch(ReceiveAsync(_connection, _stream, dropped));
            await AppendAsync(_stream, feed.Log!, dropped);
        }
        catch (BackupException e) when (MayRetry(e))
        {
            Drop(e.Message);
        }
        catch (InvalidDataException e)
        {
            Abandon(e);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // Ignore the cancellation: Drop has closed the backup's replication connection and has already reported why.
        }
    }

    public void Dispose()
    {
        _connection?.Dispose();
        _dropped.Cancel();
        _dropped.Dispose();
    }

    /// <summary>
    /// Whether the backup should retry after a failure. The archive writer has already done its own retries by the time it throws. A continuous backup still
    /// repeats a snapshot that could not be stored, but a failed append to the log is never retried.
    /// </summary>
    private bool MayRetry(BackupException failure) =>
        _stream is null ? run.MayRetry(failure) : failure.IsTransient && _streamingSince is null && (run.IsContinuous || _storingSince is null);

    /// <summary>
    /// Receives the master's snapshot and writes it to the archive. Losing the replication connection does not cancel an archive write: the session waits for
    /// it, so that no further snapshot is requested while the archive is down.
    /// </summary>
    private async Task StoreBaseAsync(PassiveReplicaLink link, UnarchivedStreamBuffer stream, ReplicationStreamPosition start, CancellationToken dropped)
    {
        feed.BeginBase(master);
        _storingSince = run.Loop.NowMs;
        using var writer = _base = run.Writer.BeginBase(feed.Shard, start.ReplicationId, start.Offset, link.EstimatedBytes);
        _storingSince = null;
        feed.BytesLeft = link.EstimatedBytes;
        var bytes = await link.ReadSnapshotAsync(WriteAsync, dropped);
        feed.BytesLeft = 0;

        // Wait until a checkpoint shows that the master has committed all writes in the snapshot, before marking the snapshot complete in the archive. Until
        // then, a failover could undo some of those writes.
        while (!stream.IsBehind)
        {
            await _changed.WaitAsync(dropped);
        }

        _storingSince = run.Loop.NowMs;
        await writer.CompleteAsync(stop);
        _storingSince = null;
        feed.Adopt(new BackupChain(writer.ChainId, feed.Shard, start.Offset, bytes, start, null, []));

        async ValueTask WriteAsync(ReadOnlyMemory<byte> piece)
        {
            await run.WaitForHoldAsync(dropped);
            _storingSince = run.Loop.NowMs;
            await writer.WriteAsync(piece, stop);
            _storingSince = null;
            NoteSnapshotStep();
            run.Progress.DoneBytes += piece.Length;
            feed.BytesLeft = Math.Max(0, feed.BytesLeft - piece.Length);
        }
    }

    private void NoteSnapshotStep()
    {
        run.ProgressedAt = run.Loop.NowMs;
        run.Progress.SnapshotSteps++;
    }

    private async Task ReceiveAsync(ServerConnection connection, UnarchivedStreamBuffer stream, CancellationToken dropped)
    {
        try
        {
            while (true)
            {
                await run.WaitForHoldAsync(dropped);
                var count = connection.Input.Count;
                stream.Receive(connection.Input);
                connection.Consume(count);
                if (stream.IsBehind)
                {
                    _changed.Notify();
                }

                // Wait before the next read if little data arrived and no checkpoint is waiting for the replication stream. Fewer, larger reads are cheaper for
                // both the master and this process.
                if (!stream.IsBehind && count < SmallInputBytes)
                {
                    await _changed.WaitAsync(PollMs, dropped);
                }

                while (!stream.WantsInput)
                {
                    await _changed.WaitAsync(dropped);
                }

                await connection.ReceiveAsync(dropped);
            }
        }
        catch (BackupException e)
        {
            Drop(e.Message);
        }
        catch (InvalidDataException e)
        {
            Abandon(e);
        }
    }

    private async Task AppendAsync(UnarchivedStreamBuffer stream, BackupChainLogState log, CancellationToken dropped)
    {
        while (true)
        {
            while (!stream.CanAppend)
            {
                await _changed.WaitAsync(dropped);
            }

            await run.WaitForHoldAsync(dropped);
            dropped.ThrowIfCancellationRequested();
            if (run.Writer.IsFull)
            {
                await run.Loop.DelayAsync(PollMs, dropped);
                continue;
            }

            var before = log.End.Offset;
            if (stream.Append(log, run.Writer)?.AskedAt >= _streamingSince)
            {
                feed.NoteCaughtUp();
            }

            run.Progress.DoneBytes += log.End.Offset - before;
            _advancedAt = run.Loop.NowMs;
            _changed.Notify();
            await Task.Yield();
        }
    }

    /// <summary>
    /// Ends the backup chain after unreadable bytes in the replication stream. PSYNC would resend the same bytes; only a new snapshot skips them.
    /// </summary>
    private void Abandon(InvalidDataException cause)
    {
        Drop($"the stream of {master} cannot be recorded, because {cause.Message}");
        feed.EndChain();
    }

    private void Drop(string reason)
    {
        if (_dropped.IsCancellationRequested)
        {
            return;
        }

        run.Report(feed.Topic, reason);
        _dropped.Cancel();
        _connection?.Dispose();
    }
}
