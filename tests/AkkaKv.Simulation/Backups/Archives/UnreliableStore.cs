using AkkaKv.Backup;
using AkkaKv.Backup.Stores;
using AkkaKv.Platform;

namespace AkkaKv.Simulation.Backups.Archives;

/// <summary>An archive store whose calls are slow, and fail at random before or after taking effect.</summary>
internal sealed class UnreliableStore(JobEventLoop loop, IArchiveStore store) : IArchiveStore
{
    public double FailureRate { get; set; }

    public long LatencyMs { get; set; }

    /// <summary>The rate at which snapshots are uploaded; 0: no limit.</summary>
    public int UploadBytesPerSecond { get; init; }

    public int Calls { get; private set; }

    public string Location => store.Location;

    public Task<FolderEntries> ListAsync(string folder, CancellationToken stop) => CallAsync(() => store.ListAsync(folder, stop));

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken stop) =>
        CallAsync(() => store.TryCreateAsync(name, bytes, stop));

    public IArchiveFileUpload BeginUpload(string name, long estimatedBytes) => UploadBytesPerSecond > 0
        ? new SlowUpload(loop, store.BeginUpload(name, estimatedBytes), UploadBytesPerSecond)
        : store.BeginUpload(name, estimatedBytes);

    public async Task<IArchiveFileDownload?> OpenAsync(string name, long offset, CancellationToken stop)
    {
        await DisturbAsync();
        return await store.OpenAsync(name, offset, stop) is { } download ? new UnreliableDownload(this, download) : null;
    }

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken stop) => store.DeleteAsync(names, stop);

    public Task DeleteFolderAsync(string folder, CancellationToken stop) => store.DeleteFolderAsync(folder, stop);

    private async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        Calls++;
        await DisturbAsync();
        var result = await call();
        await DisturbAsync();
        return result;
    }

    private async Task DisturbAsync()
    {
        if (LatencyMs > 0)
        {
            await loop.DelayAsync(LatencyMs, CancellationToken.None);
        }

        if (loop.Machine.Random.NextDouble() < FailureRate)
        {
            throw new BackupException(BackupFailureKind.Unreachable, "The store does not answer.");
        }
    }

    private sealed class SlowUpload(JobEventLoop loop, IArchiveFileUpload upload, int bytesPerSecond) : IArchiveFileUpload
    {
        public bool IsLost => upload.IsLost;

        public int PartBytes => 8 << 20;

        public long? SentBytes { get; private set; } = 0;

        public Task WriteAsync(ReadOnlyMemory<byte> part, CancellationToken stop) => SendAsync(upload.WriteAsync, part, stop);

        public Task CompleteAsync(ReadOnlyMemory<byte> lastPart, CancellationToken stop) => SendAsync(upload.CompleteAsync, lastPart, stop);

        public Task AbortAsync() => upload.AbortAsync();

        private async Task SendAsync(Func<ReadOnlyMemory<byte>, CancellationToken, Task> store, ReadOnlyMemory<byte> part, CancellationToken stop)
        {
            for (var left = part.Length; left > 0; left -= bytesPerSecond)
            {
                await loop.DelayAsync(1_000, stop);
                SentBytes += Math.Min(left, bytesPerSecond);
            }

            await store(part, stop);
        }
    }

    private sealed class UnreliableDownload(UnreliableStore store, IArchiveFileDownload download) : IArchiveFileDownload
    {
        public long Length => download.Length;

        public Task<int> ReadAsync(Memory<byte> buffer, CancellationToken stop) =>
            store.CallAsync(() => download.ReadAsync(store.FailureRate > 0 ? buffer[..Math.Min(buffer.Length, 20_000)] : buffer, stop));

        public void Dispose() => download.Dispose();
    }
}
