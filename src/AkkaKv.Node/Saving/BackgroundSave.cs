using AkkaKv.Node.DataNode;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.Node.Saving;

/// <summary>
/// One BGSAVE: makes pieces of the RDB on the keyspace's turn, between the requests, and has them written on another thread. It is the message
/// by which it goes on.
/// </summary>
internal sealed class BackgroundSave : IKeyspaceWork
{
    private readonly SnapshotDump _dump;
    private readonly IClock _clock;
    private readonly IMailbox _keyspace;
    private readonly RdbFileWriter _writer;
    private readonly Action<BackgroundSave, string?> _finished;
    private readonly long _startedAt;
    private bool _isAbandoned;
    private bool _isCleared;

    /// <param name="machine">Gives the clock and the workers.</param>
    /// <param name="dump">The RDB.</param>
    /// <param name="file">Where it goes.</param>
    /// <param name="keyspace">The keyspace's mailbox.</param>
    /// <param name="changes">How many changes the data had had when the snapshot began.</param>
    /// <param name="finished">Called on the keyspace's turn at the end, with what went wrong or null.</param>
    public BackgroundSave(Machine machine, SnapshotDump dump, RdbFile file, IMailbox keyspace, long changes, Action<BackgroundSave, string?> finished)
    {
        (_dump, _keyspace, Changes, _finished) = (dump, keyspace, changes, finished);
        (_clock, _startedAt) = (machine.Clock, machine.Clock.Nanoseconds);
        _writer = new RdbFileWriter(machine.Workers, file, GoOn, error => keyspace.Post(new Written(this, error)));
    }

    /// <summary>How many changes the data had had when the snapshot began.</summary>
    public long Changes { get; }

    /// <summary>Whether it was told to end without a file.</summary>
    public bool IsCancelled { get; private set; }

    /// <summary>Since when it runs.</summary>
    public TimeSpan Elapsed => _clock.Since(_startedAt);

    /// <summary>Keys written so far.</summary>
    public long KeyCount => _dump.KeyCount;

    /// <summary>Keys to be written.</summary>
    public long KeysTotal => _dump.KeysTotal;

    /// <summary>Begins.</summary>
    public void Start()
    {
        _writer.Start();
        GoOn();
    }

    /// <summary>It is not going to begin.</summary>
    public void Drop()
    {
        IsCancelled = true;
        Abandon();
    }

    /// <summary>The file is not wanted any more: the old one stays.</summary>
    public void Cancel()
    {
        if (IsCancelled)
            return;
        IsCancelled = true;
        if (!_isAbandoned && !_dump.IsComplete)
            Abandon();
        _writer.Cancel();
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceTurn turn)
    {
        // Abandoned while it was on its way to itself, it comes a second time.
        if (_isCleared)
            return;
        if (_isAbandoned || _dump.IsComplete)
        {
            _isCleared = _dump.Clear();
            if (!_isCleared)
                GoOn();
            return;
        }

        var piece = _dump.WritePiece();
        if (_writer.Add(piece, _dump.IsComplete, _dump.NeedsNewestVersion) || _dump.IsComplete)
            GoOn();
    }

    private void GoOn() => _keyspace.Post(this);

    private void Abandon()
    {
        _isAbandoned = true;
        _dump.Abandon();
        GoOn();
    }

    private sealed class Written(BackgroundSave save, string? error) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            // After an error the rest of the snapshot is of no use to anybody.
            if (error is not null && !save._isAbandoned && !save._dump.IsComplete)
                save.Abandon();
            save._finished(save, error);
        }
    }
}
