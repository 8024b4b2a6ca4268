using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives;

/// <summary>Accesses an archive's store with retries and checksum verification.</summary>
internal sealed class ArchiveFiles(JobEventLoop loop, IArchiveStore store, bool retriesForEver = false)
{
    /// <summary>How many small archive files are read or written at once.</summary>
    public const int Parallelism = 16;

    private const int PieceBytes = 1 << 20;

    public JobEventLoop Loop => loop;

    public IArchiveStore Store => store;

    public ArchiveStoreRetrier Retries { get; } = new(loop, retriesForEver);

    public string PathOf(string name) => $"{store.Location}/{name}";

    public BackupException Missing(string name) => new(BackupFailureKind.Damaged, $"{PathOf(name)} is missing.");

    public BackupException Damaged(string name, string problem) => new(BackupFailureKind.Damaged, $"{PathOf(name)} is damaged: {problem}.");

    public Task<FolderEntries> ListAsync(string folder, CancellationToken stop) => Retries.RunAsync(() => store.ListAsync(folder, stop), stop);

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken stop) =>
        names.Count == 0 ? Task.CompletedTask : Retries.RunAsync(() => store.DeleteAsync(names, stop), stop);

    public Task DeleteFolderAsync(string folder, CancellationToken stop) => Retries.RunAsync(() => store.DeleteFolderAsync(folder, stop), stop);

    /// <summary>
    /// Creates an archive file; returns false if another writer has taken the name. An existing file with the same bytes counts as our own earlier attempt,
    /// whose reply was lost.
    /// </summary>
    public async Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken stop) =>
        await Retries.RunAsync(() => store.TryCreateAsync(name, bytes, stop), stop)
        || (await TryReadAsync(name, stop) is { } found && bytes.Span.SequenceEqual(found));

    /// <summary>Reads a small archive file without verifying its checksum. Returns null if the file is missing.</summary>
    public async Task<byte[]?> TryReadAsync(string name, CancellationToken stop)
    {
        using var download = new ResumingDownload(this, name);
        if (await download.OpenAsync(stop) is not { } length)
        {
            return null;
        }

        var bytes = length <= ManifestJson.BytesMax ? new byte[length] : throw Damaged(name, "it is too large");
        await download.FillAsync(bytes, stop);
        return bytes;
    }

    /// <summary>Throws unless the archive file exists and has the expected size.</summary>
    public async Task ProbeAsync(string folder, ArchiveFileEntry file, CancellationToken stop)
    {
        var name = $"{folder}/{file.Name}";
        using var download = new ResumingDownload(this, name);
        CheckLength(name, file, await download.OpenAsync(stop));
    }

    /// <summary>Reads a small archive file and verifies its checksum. The caller may return the array to the shared pool.</summary>
    public async Task<ArraySegment<byte>> ReadAsync(string folder, ArchiveFileEntry file, CancellationToken stop)
    {
        var name = $"{folder}/{file.Name}";
        using var download = new ResumingDownload(this, name);
        CheckLength(name, file, await download.OpenAsync(stop));
        var bytes = new ArraySegment<byte>(ArrayPool<byte>.Shared.Rent((int)file.Bytes), 0, (int)file.Bytes);
        await download.FillAsync(bytes, stop);
        CheckHash(name, file, await loop.OffloadAsync(() => ManifestJson.Hash(bytes)));
        return bytes;
    }

    /// <summary>
    /// Streams an archive file of any size in chunks, reading one chunk ahead of the caller. The checksum is verified before the last chunk is returned.
    /// </summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(string folder, ArchiveFileEntry file, [EnumeratorCancellation] CancellationToken stop)
    {
        var name = $"{folder}/{file.Name}";
        using var download = new ResumingDownload(this, name);
        CheckLength(name, file, await download.OpenAsync(stop));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var left = file.Bytes;
        var (current, other) = (new byte[Math.Min(left, PieceBytes)], new byte[Math.Clamp(left - PieceBytes, 0, PieceBytes)]);
        var next = ReadPieceAsync(current);
        try
        {
            while (await next is { IsEmpty: false } piece)
            {
                (current, other) = (other, current);
                next = ReadPieceAsync(current);
                yield return piece;
            }
        }
        finally
        {
            // The read-ahead must finish before the file is closed.
            reading.Cancel();
            await ConcurrentStoreCalls.SettleAsync(next);
        }

        async Task<ReadOnlyMemory<byte>> ReadPieceAsync(byte[] buffer)
        {
            var piece = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
            if (piece.IsEmpty)
            {
                return piece;
            }

            await download.FillAsync(piece, reading.Token);
            await loop.OffloadAsync(() => hash.AppendData(piece.Span));
            left -= piece.Length;
            if (left == 0)
            {
                CheckHash(name, file, Convert.ToHexStringLower(hash.GetCurrentHash()));
            }

            return piece;
        }
    }

    private void CheckLength(string name, ArchiveFileEntry file, long? length)
    {
        if (length != file.Bytes)
        {
            throw length is null ? Missing(name) : Damaged(name, $"it has {length} bytes instead of {file.Bytes}");
        }
    }

    private void CheckHash(string name, ArchiveFileEntry file, string sha256)
    {
        if (sha256 != file.Sha256)
        {
            throw Damaged(name, "its checksum is wrong");
        }
    }

    /// <summary>A download that reopens the file at the same offset after a failed read.</summary>
    private sealed class ResumingDownload(ArchiveFiles files, string name) : IDisposable
    {
        private IArchiveFileDownload? _download;
        private long _offset;

        /// <summary>Opens the download and returns the file's length, or null if the file is missing.</summary>
        public async Task<long?> OpenAsync(CancellationToken stop) =>
            (_download = await files.Retries.RunAsync(() => files.Store.OpenAsync(name, 0, stop), stop))?.Length;

        public async Task FillAsync(Memory<byte> buffer, CancellationToken stop)
        {
            while (!buffer.IsEmpty)
            {
                var count = await files.Retries.RunAsync(() => ReadAsync(buffer, stop), stop);
                buffer = count > 0 ? buffer[count..] : throw files.Damaged(name, "it ends too early");
                _offset += count;
            }
        }

        public void Dispose()
        {
            _download?.Dispose();
            _download = null;
        }

        private async Task<int> ReadAsync(Memory<byte> buffer, CancellationToken stop)
        {
            _download ??= await files.Store.OpenAsync(name, _offset, stop) ?? throw files.Missing(name);
            try
            {
                return await _download.ReadAsync(buffer, stop);
            }
            catch (BackupException)
            {
                Dispose();
                throw;
            }
        }
    }
}
