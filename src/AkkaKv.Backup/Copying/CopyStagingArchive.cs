using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// The local backup archive through which a live copy passes data from the source cluster to the target, together with the recorder that writes it. The archive
/// is not fsynced: if it is damaged, the source is read again.
/// </summary>
internal sealed class CopyStagingArchive : IAsyncDisposable
{
    private const long RebaseMinBytes = 1L << 30;

    /// <summary>
    /// How much history a live copy's staging archive keeps before the restore point last applied to the destination. The margin is needed because identical
    /// restore points are stored only once per second, so the stored one may be older than the applied one.
    /// </summary>
    private const long KeptBeforeMs = 2_000;

    private readonly JobEventLoop _loop;
    private readonly ArchiveWriter _writer;
    private readonly long _formerRunEndMs;
    private readonly CancellationTokenSource _closed = new();
    private ClusterBackupRecorder? _recorder;
    private Task _recording = Task.CompletedTask;

    private CopyStagingArchive(JobEventLoop loop, ArchiveWriter writer) => (_loop, _writer, _formerRunEndMs) = (loop, writer, writer.LastStored?.TimeMs ?? 0);

    public IArchiveReader Reader => _writer.Reader;

    /// <summary>The progress of downloading the source cluster's initial snapshots into the local archive.</summary>
    public JobProgress Progress { get; } = new();

    /// <summary>
    /// Returns a name for a restore point, which the copy stores on the target to record how far it has got. No restore point of another archive has the same
    /// name.
    /// </summary>
    public static string NameOf(RestorePoint point) =>
        $"{point.TimeMs}-{OrderSensitiveHash.Of(Encoding.UTF8.GetBytes(string.Join(' ', point.Shards))).Value:x16}";

    public static async Task<CopyStagingArchive> OpenAsync(JobEventLoop loop, WorkDirectory directory, CancellationToken stop)
    {
        var options = new ArchiveOptions { IsContinuous = true, RetentionMs = 0, FlushIntervalMs = 100 };
        var writer = await ArchiveWriter.OpenAsync(loop, new DirectoryArchiveStore(loop, directory.ArchivePath, syncs: false), options, stop);
        writer.KeepFromMs = 0;
        return new CopyStagingArchive(loop, writer);
    }

    /// <summary>
    /// Finds a restore point by its name. If the archive has kept only an earlier restore point with the same offsets, that one is used instead.
    /// </summary>
    public async Task<RestorePoint> FindAsync(string name, CancellationToken stop) =>
        long.TryParse(name.Split('-')[0], out var timeMs) && (await Reader.FindPointsAsync(timeMs, stop)).Before is { } point
            && NameOf(point with { TimeMs = timeMs }) == name
            ? point with { TimeMs = timeMs }
            : throw new BackupException(BackupFailureKind.Damaged, "The work directory does not have the point at which the copy was stopped");

    /// <summary>Begins a chain at a position that the target has reached, and returns its id. Reading its snapshot fails as with a damaged one.</summary>
    public async Task<string> AddChainWithoutSnapshotAsync(string shard, ReplicationStreamPosition start, CancellationToken stop)
    {
        using var snapshot = _writer.BeginBase(shard, start.ReplicationId, start.Offset);
        await snapshot.WriteAsync("This chain has no snapshot."u8.ToArray(), stop);
        await snapshot.CompleteAsync(stop);
        _writer.AddResumable(new BackupChain(snapshot.ChainId, shard, start.Offset, BaseBytes: 0, start, Replaces: null, Events: []));
        return snapshot.ChainId;
    }

    public void Record(LiveCopyClusterReader source)
    {
        var options = new RecorderOptions { HoldMs = 0, KeepsHistory = false, RebaseMinBytes = RebaseMinBytes, LastPointMs = _formerRunEndMs };
        _recorder = new ClusterBackupRecorder(_loop, source.Finder, source.Access, _writer, options, Progress);
        _recording = _recorder.FollowAsync(_closed.Token);
    }

    public void RequestRebase() => _recorder?.RequestRebase();

    public void KeepFrom(RestorePoint point) => _writer.KeepFromMs = point.TimeMs - KeptBeforeMs;

    /// <summary>Waits until this run's newest stored restore point meets a condition; null after the timeout. Throws if the recorder has failed.</summary>
    public async Task<RestorePoint?> WaitAsync(Func<RestorePoint, bool> isWanted, long timeoutMs, CancellationToken stop)
    {
        for (var deadlineMs = _loop.NowMs + timeoutMs; ; await _writer.Stored.WaitAsync(deadlineMs - _loop.NowMs, stop))
        {
            stop.ThrowIfCancellationRequested();
            if (_recording.IsCompleted)
            {
                await _recording;
            }

            if (_writer.LastStored is { } point && point.TimeMs > _formerRunEndMs && isWanted(point))
            {
                return point;
            }

            if (_loop.NowMs >= deadlineMs)
            {
                return null;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _closed.Cancel();
        await Task.WhenAny(_recording);
        await _writer.CloseAsync();
        _closed.Dispose();
    }
}
