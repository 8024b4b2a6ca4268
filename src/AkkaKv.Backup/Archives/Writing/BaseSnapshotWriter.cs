using System.Security.Cryptography;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>Uploads a snapshot in parts; one part is uploaded while the next is being filled.</summary>
internal sealed class BaseSnapshotWriter(
    ArchiveFiles files, string chainId, long estimatedBytes, Action<ArchiveFileEntry> completed, Action<Task> discarding, CancellationToken closed)
    : IBaseSnapshotWriter
{
    private const long PaceMs = 20;

    private readonly IArchiveFileUpload _upload = files.Store.BeginUpload($"{ArchivePathNames.FolderOf(chainId)}/{ArchivePathNames.Base}", estimatedBytes);
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(closed);
    private PooledBytes _filling = new();
    private PooledBytes _sent = new();
    private Task _sending = Task.CompletedTask;
    private long _length;
    private bool _isFinished;

    public string ChainId => chainId;

    public long SentBytes => _upload.SentBytes ?? 0;

    /// <summary>
    /// Whether to wait for the link. The second half of a part is filled in step with the upload of the previous one, because a master drops a replica that
    /// reads nothing for as long as a whole part can take.
    /// </summary>
    private bool IsAheadOfLink => !_sending.IsCompleted && _upload.PartBytes - _filling.Length < (_length - _upload.SentBytes) / 2;

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        while (IsAheadOfLink)
        {
            await await Task.WhenAny(_sending, files.Loop.DelayAsync(PaceMs, stop));
        }

        while (!bytes.IsEmpty)
        {
            if (_filling.Length == _upload.PartBytes)
            {
                await WaitForPartAsync(stop);
                _sending = SendAsync(_upload.WriteAsync);
            }

            var count = Math.Min(bytes.Length, _upload.PartBytes - _filling.Length);
            _filling.Append(bytes.Span[..count]);
            bytes = bytes[count..];
        }
    }

    public async Task CompleteAsync(CancellationToken stop)
    {
        await WaitForPartAsync(stop);
        _sending = SendAsync(_upload.CompleteAsync);
        await WaitForPartAsync(stop);
        _isFinished = true;
        completed(new ArchiveFileEntry(ArchivePathNames.Base, _length, Convert.ToHexStringLower(_hash.GetCurrentHash())));
        Release();
    }

    public void Dispose()
    {
        if (_isFinished)
        {
            return;
        }

        _isFinished = true;
        _ended.Cancel();
        discarding(DiscardAsync());
    }

    private async Task WaitForPartAsync(CancellationToken stop)
    {
        using var stopping = stop.Register(() => _ended.Cancel());
        await _sending;
        if (_ended.IsCancellationRequested)
        {
            throw new OperationCanceledException(stop);
        }
    }

    private Task SendAsync(Func<ReadOnlyMemory<byte>, CancellationToken, Task> send)
    {
        (_filling, _sent) = (_sent, _filling);
        _filling.Clear();
        var (part, stop) = (_sent.Memory, _ended.Token);
        _length += part.Length;
        return Task.WhenAll(files.Loop.OffloadAsync(() => _hash.AppendData(part.Span)), files.Retries.RunAsync(() => send(part, stop), stop, _upload));
    }

    private async Task DiscardAsync()
    {
        await ConcurrentStoreCalls.SettleAsync(_sending);
        await _upload.AbortAsync();
        Release();
        await ConcurrentStoreCalls.SettleAsync(files.Store.DeleteFolderAsync(ArchivePathNames.FolderOf(chainId), closed));
    }

    private void Release()
    {
        _filling.Release();
        _sent.Release();
        _hash.Dispose();
        _ended.Dispose();
    }
}
