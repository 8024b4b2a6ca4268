using System.Buffers.Binary;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// A node's RDB file. A new file is written under a temporary name and replaces the old one when it is complete and fsynced, so there is a complete file at
/// every moment.
/// </summary>
/// <param name="disk">The disk that holds the RDB file.</param>
/// <param name="directory">The node's directory.</param>
/// <param name="name">The name of the RDB file (<c>dbfilename</c>).</param>
/// <param name="suffix">The suffix of a new file's name until the file is complete.</param>
/// <param name="committed">Called after the new file has replaced the old one. May throw the same exceptions as <see cref="Commit"/>.</param>
public sealed class RdbFile(IDisk disk, string directory, string name, string suffix, Action? committed = null)
{
    /// <summary>The RDB file is fsynced after each run of this many bytes, which keeps the final fsync short.</summary>
    private const long SyncEveryBytes = 32 * 1024 * 1024;

    private IDiskFile? _temporary;
    private long _length;
    private long _unsynced;

    /// <summary>The path of the RDB file.</summary>
    public string FilePath { get; } = Path.Combine(Path.GetFullPath(directory), name);

    /// <summary>The temporary path of the RDB file being written. It need not be unique, because only one process uses the directory.</summary>
    private string TemporaryPath => FilePath + suffix;

    /// <summary>Creates the temporary file for a new RDB.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public void Begin()
    {
        DurableFiles.CreateDirectory(disk, Path.GetDirectoryName(FilePath)!);
        _temporary = disk.Open(TemporaryPath, FileMode.Create, FileAccess.ReadWrite);
        _length = 0;
        _unsynced = 0;
    }

    /// <summary>Appends bytes to the temporary RDB file.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _temporary!.Write(bytes, _length);
        _length += bytes.Length;
        _unsynced += bytes.Length;
        if (_unsynced >= SyncEveryBytes)
        {
            Sync();
        }
    }

    /// <summary>
    /// Raises the version in the header of the completed RDB file to <see cref="RdbWriter.NewestFormatVersion"/>, when its values need that format. Older
    /// servers then refuse the file before they load anything.
    /// </summary>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    public void RaiseVersion()
    {
        Span<byte> stored = stackalloc byte[sizeof(ulong)];
        var end = _length - stored.Length;
        if (_temporary!.Read(stored, end) != stored.Length)
        {
            throw new IOException($"{TemporaryPath} is shorter than what was written to it");
        }

        _temporary.Write(RdbWriter.NewestHeader, 0);

        // A stored checksum of zero means that none was computed.
        var checksum = BinaryPrimitives.ReadUInt64LittleEndian(stored);
        if (checksum == 0)
        {
            return;
        }

        BinaryPrimitives.WriteUInt64LittleEndian(stored, Crc64.ReplaceBeginning(checksum, end, RdbWriter.UsualHeader, RdbWriter.NewestHeader));
        _temporary.Write(stored, end);
    }

    /// <summary>Fsyncs the temporary file, which keeps <see cref="Commit"/> short.</summary>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    public void Sync()
    {
        _temporary!.Sync();
        _unsynced = 0;
    }

    /// <summary>Commits the complete new file. When this returns, it has replaced the old one and survives a loss of power.</summary>
    /// <exception cref="IOException">The commit failed; the old RDB file is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied; the old RDB file is still there.</exception>
    public void Commit()
    {
        Sync();
        _temporary!.Dispose();
        _temporary = null;
        DurableFiles.Replace(disk, TemporaryPath, FilePath);
        committed?.Invoke();
    }

    /// <summary>Writes a whole RDB at once and commits it.</summary>
    /// <exception cref="OperationCanceledException">The save was cancelled. The caller must call <see cref="Discard"/>.</exception>
    /// <exception cref="IOException">The disk is full or has failed. The caller must call <see cref="Discard"/>.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied. The caller must call <see cref="Discard"/>.</exception>
    public void WriteAll(ChunkedRdbSnapshotWriter dump, CancellationToken cancellation = default)
    {
        Begin();
        while (!dump.IsComplete)
        {
            cancellation.ThrowIfCancellationRequested();
            var piece = dump.WritePiece(isUrgent: true);
            foreach (var segment in piece)
            {
                Write(segment.Span);
            }

            piece.Clear();
        }

        if (dump.NeedsNewestVersion)
        {
            RaiseVersion();
        }

        Commit();
    }

    /// <summary>Deletes the temporary RDB file, if it exists.</summary>
    public void Discard()
    {
        _temporary?.Dispose();
        _temporary = null;
        DurableFiles.TryDelete(disk, TemporaryPath);
    }
}
