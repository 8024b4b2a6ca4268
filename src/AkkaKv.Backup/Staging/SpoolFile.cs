using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Staging;

/// <summary>A scratch file of checksummed chunks. It loses its name as soon as it is open, so no data stay behind however the process ends.</summary>
internal sealed class SpoolFile(JobEventLoop loop, string directory) : IDisposable
{
    private IDiskFile? _file;
    private long _length;

    public Task<Chunk> AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        var name = _file is null ? $"akkakv-restore-{loop.Machine.Random.NextHex(16)}" : null;
        return AccessAsync(() =>
        {
            if (name is not null)
            {
                Create(Path.Combine(directory, name));
            }

            var chunk = new Chunk(_length, bytes.Length, Crc64.Append(0, bytes.Span));
            _file!.Write(bytes.Span, _length);
            _length += bytes.Length;
            return chunk;
        });
    }

    public Task<Memory<byte>> ReadAsync(Chunk chunk, byte[] buffer) => AccessAsync(() =>
    {
        var (bytes, filled) = (buffer.AsMemory(0, chunk.Length), 0);
        while (filled < bytes.Length && _file!.Read(bytes.Span[filled..], chunk.Offset + filled) is > 0 and var count)
        {
            filled += count;
        }

        return filled == bytes.Length && Crc64.Append(0, bytes.Span) == chunk.Checksum ? bytes : throw new IOException("The disk has returned other bytes");
    });

    public void Dispose() => _file?.Dispose();

    private void Create(string path)
    {
        var disk = loop.Machine.Disk;
        disk.CreateDirectory(directory);
        _file = disk.Open(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Delete, permissions: UnixFileMode.UserRead | UnixFileMode.UserWrite);
        disk.Delete(path);
    }

    private async Task<T> AccessAsync<T>(Func<T> access)
    {
        try
        {
            return await loop.OffloadAsync(access);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(e is IOException ? BackupFailureKind.Unreachable : BackupFailureKind.Denied,
                $"Cannot keep a local copy of the data in {directory}: {e.Message.TrimEnd('.')}. "
                    + "Free some space there. restore and copy can also take another --work-dir");
        }
    }

    public readonly record struct Chunk(long Offset, int Length, ulong Checksum);
}
