using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Restoring;

/// <summary>A local file to restore from. It is kept open, so that every pass reads the same data even if a server replaces the file meanwhile.</summary>
internal sealed class SourceFile : IDisposable
{
    private const int PieceBytes = 1024 * 1024;

    private readonly JobEventLoop _loop;
    private readonly IDiskFile _file;

    private SourceFile(JobEventLoop loop, string path, IDiskFile file)
    {
        _loop = loop;
        _file = file;
        Path = path;
        Length = file.Length;
    }

    public string Path { get; }

    /// <summary>The length when the file was opened.</summary>
    public long Length { get; }

    public static Task<SourceFile> OpenAsync(JobEventLoop loop, string path) => AccessAsync(
        loop, path, () => new SourceFile(loop, path, loop.Machine.Disk.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete)));

    /// <summary>Runs blocking work outside of the event loop, and names the path in its errors.</summary>
    public static async Task<T> AccessAsync<T>(JobEventLoop loop, string path, Func<T> access)
    {
        try
        {
            return await loop.OffloadAsync(access);
        }
        catch (Exception e) when (e is AofFormatException or InvalidDataException)
        {
            throw new BackupException(BackupFailureKind.Damaged, $"{path} is damaged: {e.Message}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new BackupException(
                e is UnauthorizedAccessException ? BackupFailureKind.Denied : BackupFailureKind.Damaged, $"Cannot read {path}: {e.Message}");
        }
    }

    public Task<T> AccessAsync<T>(Func<IDiskFile, T> access) => AccessAsync(_loop, Path, () => access(_file));

    /// <summary>Reads the first bytes of the file. Each piece is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(long bytes)
    {
        var buffer = new byte[PieceBytes];
        var offset = 0L;
        while (await AccessAsync(file => file.Read(buffer.AsSpan(0, (int)Math.Min(PieceBytes, bytes - offset)), offset)) is > 0 and var length)
        {
            offset += length;
            yield return buffer.AsMemory(0, length);
        }
    }

    public void Dispose() => _file.Dispose();
}
