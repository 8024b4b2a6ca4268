using System.Runtime.ExceptionServices;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Archives.Writing;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives;

/// <summary>
/// Collects logs and restore points into batches, and stores them in the background. After a permanent failure, every call that adds or waits throws that
/// failure.
/// </summary>
internal sealed class ArchiveWriter : IArchiveWriter, IDisposable
{
    private const long FullBytes = 64 << 20;
    private const long EarlyFlushBytes = 8 << 20;
    private const long PointBytesPerShard = 256;

    /// <summary>How long a process that is about to exit waits for pending deletions of archive files. A later backup run can finish them.</summary>
    private const long CleanupTimeoutMs = 2_000;

    private readonly ArchiveFiles _files;
    private readonly BackupFolder _backup;
    private readonly ArchiveOptions _options;
    private readonly ManifestPageWriter _pages;
    private readonly BatchCommitter _committer;
    private readonly EventLoopConditionVariable _due;
    private readonly CancellationTokenSource _closed = new();
    private readonly Dictionary<string, (long From, long To)> _openLogs;
    private PendingArchiveAdditions _batch = new();
    private long _storingBytes;
    private RestorePoint? _lastAdded;
    private ExceptionDispatchInfo? _failure;
    private Task _running = Task.CompletedTask;

    private ArchiveWriter(ArchiveFiles files, BackupFolder backup, ArchiveOptions options)
    {
        (_files, _backup, _options) = (files, backup, options);
        _pages = new ManifestPageWriter(files, backup.Manifest.Run, _closed.Token);
        _committer = new BatchCommitter(files, backup, _pages, options, _closed.Token);
        _openLogs = backup.Manifest.Chains.ToDictionary(chain => chain.Id, chain => (chain.BaseOffset, chain.End.Offset));
        (_lastAdded, SuspectedClockError) = (LastStored, backup.Manifest.SuspectedClockError);
        (_due, Stored) = (new EventLoopConditionVariable(files.Loop), new EventLoopConditionVariable(files.Loop));
        Reader = new ArchiveReader(files, [backup]);
    }

    /// <summary>
    /// The backup chains (each a snapshot and its log) whose logs may still grow, oldest first. Retention does not delete a chain before its log has ended.
    /// </summary>
    public IReadOnlyList<BackupChain> Resumable { get; private set; } = [];

    public bool IsFull => _failure is null && _batch.Bytes + _storingBytes >= FullBytes;

    /// <summary>The newest stored restore point; initially the one from the continuous backup's previous run.</summary>
    public RestorePoint? LastStored => _committer.LastStored;

    /// <summary>Signalled after each batch is stored, and after a permanent failure.</summary>
    public EventLoopConditionVariable Stored { get; }

    /// <summary>A Unix time in milliseconds. Backup retention must not delete anything that is needed to restore to this time or later.</summary>
    public long? KeepFromMs
    {
        get => _committer.KeepFromMs;
        set => _committer.KeepFromMs = value;
    }

    /// <inheritdoc cref="Manifest.SuspectedClockError"/>
    public ClockError? SuspectedClockError { get; set; }

    /// <summary>A reader for the backup being written, up to <see cref="LastStored"/>.</summary>
    public IArchiveReader Reader { get; }

    /// <summary>The bytes of snapshots and logs that this backup run has stored.</summary>
    public long StoredBytes { get; private set; }

    public long StoreErrors => _files.Retries.Errors;

    public static async Task<ArchiveWriter> OpenAsync(JobEventLoop loop, IArchiveStore store, ArchiveOptions options, CancellationToken stop)
    {
        var files = new ArchiveFiles(loop, store, retriesForEver: options.IsContinuous);
        var backup = await ManifestCommitter.BeginAsync(files, options, stop);
        var writer = new ArchiveWriter(files, backup, options);
        writer.Resumable =
            [.. (await ConcurrentStoreCalls.MapAsync(backup.Manifest.Chains, chain => writer.TryResumeAsync(chain, stop))).OfType<BackupChain>()];
        files.Retries.RetriesAccessDenied = options.IsContinuous;
        if (backup.Manifest.Run > 1)
        {
            writer._committer.Sweep();
        }

        writer._running = writer.RunAsync();
        return writer;
    }

    public IBaseSnapshotWriter BeginBase(string shard, string replicationId, long offset, long estimatedBytes = 0)
    {
        _failure?.Throw();
        var id = ArchivePathNames.ChainId(_backup.Name, _pages.NextSerial(), _backup.Manifest.Writer);
        return new BaseSnapshotWriter(_files, id, estimatedBytes, Add, discarding => _committer.Clean(() => discarding), _closed.Token);

        void Add(ArchiveFileEntry file)
        {
            _batch.NewChains.Add(
                new ManifestChainEntry(id, shard, offset, file, new ReplicationStreamPosition(replicationId, offset, 0), new([], []), new([], [])));
            _openLogs[id] = (offset, offset);
            StoredBytes += file.Bytes;
        }
    }

    public void AppendLog(string chainId, ReadOnlySpan<byte> commands, ReplicationStreamPosition end, IReadOnlyList<FlushOrSwapEvent> events)
    {
        _failure?.Throw();
        if (!_openLogs.TryGetValue(chainId, out var log) || log.To + commands.Length != end.Offset)
        {
            throw new InvalidOperationException($"{commands.Length} bytes that end at {end.Offset} do not continue {chainId} at {log.To}.");
        }

        _openLogs[chainId] = (log.From, end.Offset);
        var change = _batch.ChangeOf(chainId);
        change.Append(commands);
        change.Events.AddRange(events);
        change.End = end;
        _batch.Bytes += commands.Length;
        if (_batch.Bytes >= EarlyFlushBytes)
        {
            _due.Notify();
        }
    }

    /// <summary>Lets a recorder that starts later continue a chain that this run has begun.</summary>
    public void AddResumable(BackupChain chain) => Resumable = [.. Resumable, chain];

    public void MarkReplacement(string chainId, string formerChainId) => _batch.ChangeOf(chainId).Replaces = formerChainId;

    public void AddPoint(RestorePoint point)
    {
        _failure?.Throw();
        if (point.Shards.FirstOrDefault(shard => !_openLogs.TryGetValue(shard.ChainId, out var log) || shard.Offset < log.From
            || shard.Offset > log.To) is { } uncovered)
        {
            throw new InvalidOperationException($"The log of {uncovered.ChainId} does not have offset {uncovered.Offset}.");
        }

        // Keep the times of restore points strictly increasing, so that the newest one still sorts last if the clock is set back.
        if (point.TimeMs <= _lastAdded?.TimeMs)
        {
            point = point with { TimeMs = _lastAdded.TimeMs + 1 };
        }

        foreach (var change in point.Shards.Select(shard => _batch.ChangeOf(shard.ChainId)))
        {
            (change.FirstPointMs, change.LastPointMs) = (change.FirstPointMs ?? point.TimeMs, point.TimeMs);
        }

        var catalogBytes = _lastAdded is null ? 0 : RestorePointsJsonConverter.CountCatalogBytes(_lastAdded, point);
        _batch.Bytes += (PointBytesPerShard * (point.Shards.Count + 1)) + (sizeof(char) * catalogBytes);
        _batch.Points.Add(_lastAdded = point);
    }

    public void EndChain(string chainId)
    {
        if (_openLogs.Remove(chainId) && _options.IsContinuous)
        {
            _batch.ChangeOf(chainId).HasEnded = true;
        }
    }

    /// <summary>Removes an error from the archive's times. Nothing may be added afterwards.</summary>
    public void Correct(ClockError error) => (_batch.Correction, SuspectedClockError) = (error, null);

    public async Task FlushAsync(CancellationToken stop)
    {
        var batch = _batch;
        batch.IsAwaited = true;
        _due.Notify();
        while (!batch.IsStored)
        {
            _failure?.Throw();
            await Stored.WaitAsync(stop);
        }

        await _committer.WaitForCleaningAsync(_options.IsContinuous ? CleanupTimeoutMs : OneOffBackupCleanup.AbandonedAfterMs, stop);
    }

    /// <summary>
    /// Stops writing to the archive, then briefly tries to delete discarded snapshots and, for a one-off backup that reached no restore point, the backup
    /// itself. Does not flush buffered data, and never throws.
    /// </summary>
    public async Task CloseAsync()
    {
        Dispose();
        using var patience = new CancellationTokenSource();
        var stop = patience.Token;
        _committer.Clean(() => _running);
        if (!_options.IsContinuous && LastStored is null)
        {
            _committer.Clean(() => OneOffBackupCleanup.DeleteAsync(_files, _backup.Name, keepsFinished: true, stop));
        }

        await _committer.WaitForCleaningAsync(CleanupTimeoutMs, CancellationToken.None);
        patience.Cancel();
    }

    /// <summary>Stops writing the archive. Unflushed data may be lost.</summary>
    public void Dispose() => _closed.Cancel();

    /// <summary>
    /// Tries to continue a stored backup chain. Ends the chain and returns null if its base snapshot is missing or damaged, because a log is useless without
    /// it. An object store's lifecycle rule may have deleted the snapshot.
    /// </summary>
    private async Task<BackupChain?> TryResumeAsync(ManifestChainEntry chain, CancellationToken stop)
    {
        try
        {
            await _files.ProbeAsync(ArchivePathNames.FolderOf(chain.Id), chain.Base, stop);
            return await Reader.FindChainAsync(chain.Id, stop);
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
        {
            _files.Loop.Log.Warning("{0} The shard {1} gets a new base snapshot.", e.Message, chain.Shard);
            EndChain(chain.Id);
            return null;
        }
    }

    private async Task RunAsync()
    {
        try
        {
            for (var startMs = _files.Loop.NowMs; ;)
            {
                if (!_batch.IsAwaited && _batch.Bytes < EarlyFlushBytes)
                {
                    await _due.WaitAsync(Math.Max(1, _options.FlushIntervalMs - (_files.Loop.NowMs - startMs)), _closed.Token);
                }

                startMs = _files.Loop.NowMs;
                if (_batch.IsAwaited || !_batch.IsEmpty)
                {
                    await StoreBatchAsync();
                }
            }
        }
        catch (Exception e)
        {
            _failure = ExceptionDispatchInfo.Capture(e);
            Stored.Notify();
        }
    }

    private async Task StoreBatchAsync()
    {
        var batch = _batch;
        batch.SuspectedClockError = SuspectedClockError;
        (_batch, _storingBytes) = (new PendingArchiveAdditions(), batch.Bytes);
        var logBytes = batch.Changes.Values.Sum(change => change.Segments.Sum(segment => (long)segment.Length));
        await _committer.StoreAsync(batch);
        (batch.IsStored, _storingBytes) = (true, 0);
        StoredBytes += logBytes;
        Stored.Notify();
    }
}
