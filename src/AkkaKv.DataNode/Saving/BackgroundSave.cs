using AkkaKv.Network;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// One BGSAVE. It serialises the RDB in chunks inside the keyspace actor, between requests, and another thread writes the chunks to the file. It schedules each
/// next chunk by posting itself to the keyspace actor.
/// </summary>
internal sealed class BackgroundSave : IKeyspaceWorkItem
{
    private readonly ChunkedRdbSnapshotWriter _dump;
    private readonly IClock _clock;
    private readonly IMailbox _keyspace;
    private readonly RdbFileWriter _writer;
    private readonly Action<BackgroundSave, string?> _finished;
    private readonly long _startedAt;
    private bool _isAbandoned;
    private bool _isCleared;

    /// <param name="machine">Provides the clock and the worker threads.</param>
    /// <param name="dump">Produces the snapshot's bytes in RDB format.</param>
    /// <param name="file">The RDB file to write.</param>
    /// <param name="queue">Commits the file.</param>
    /// <param name="keyspace">The keyspace's <see cref="ReservedWorkQueue"/>.</param>
    /// <param name="changes">The keyspace's change count when the snapshot began.</param>
    /// <param name="finished">Called inside the keyspace actor when the background save ends, with an error text or null.</param>
    public BackgroundSave(
        MachineServices machine, ChunkedRdbSnapshotWriter dump, RdbFile file, DiskQueue queue, IMailbox keyspace, long changes,
        Action<BackgroundSave, string?> finished)
    {
        (_dump, _keyspace, Changes, _finished) = (dump, keyspace, changes, finished);
        (_clock, _startedAt) = (machine.Clock, machine.Clock.Nanoseconds);
        _writer = new RdbFileWriter(
            machine.Workers, file, commit => queue.Add(commit), Continue, error => keyspace.Post(new SnapshotWriteFinished(this, error)));
    }

    /// <summary>The keyspace's change count when the snapshot began.</summary>
    public long Changes { get; }

    /// <summary>Whether the background save was cancelled.</summary>
    public bool IsCancelled { get; private set; }

    /// <summary>How long the background save has been running.</summary>
    public TimeSpan Elapsed => _clock.Since(_startedAt);

    /// <summary>The number of keys that the background save has written so far.</summary>
    public long KeyCount => _dump.KeyCount;

    /// <summary>The total number of keys that the background save has to write.</summary>
    public long KeysTotal => _dump.KeysTotal;

    /// <summary>How many chunks have been serialised so far.</summary>
    public long Chunks { get; private set; }

    /// <summary>Starts the background save.</summary>
    public void Start()
    {
        _writer.Start();
        Continue();
    }

    /// <summary>Discards a background save that was created but never started.</summary>
    public void Drop()
    {
        IsCancelled = true;
        Abandon();
    }

    /// <summary>Cancels the background save. The previous RDB file stays, unless the commit has begun.</summary>
    public void Cancel()
    {
        if (IsCancelled)
        {
            return;
        }

        IsCancelled = true;
        if (!_isAbandoned && !_dump.IsComplete)
        {
            Abandon();
        }

        _writer.Cancel();
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        // The background save may run again after its cleanup has finished, because abandoning it posts it to the keyspace actor even if it is already queued.
        // Ignore that extra run.
        if (_isCleared)
        {
            return;
        }

        if (_isAbandoned || _dump.IsComplete)
        {
            _isCleared = _dump.Clear(turn.EarnedNanoseconds);
            if (!_isCleared)
            {
                Continue();
            }

            return;
        }

        Chunks++;
        var piece = _dump.WritePiece(earnedNanoseconds: turn.EarnedNanoseconds);
        if (_writer.Add(piece, _dump.IsComplete, _dump.NeedsNewestVersion) || _dump.IsComplete)
        {
            Continue();
        }
    }

    private void Continue() => _keyspace.Post(this);

    private void Abandon()
    {
        _isAbandoned = true;
        _dump.Abandon();
        Continue();
    }

    private sealed class SnapshotWriteFinished(BackgroundSave save, string? error) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            // If writing the file has failed, stop serialising the rest of the snapshot.
            if (error is not null && !save._isAbandoned && !save._dump.IsComplete)
            {
                save.Abandon();
            }

            save._finished(save, error);
        }
    }
}
