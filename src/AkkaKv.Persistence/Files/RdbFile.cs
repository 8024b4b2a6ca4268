using System.Buffers.Binary;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// A node's RDB file. A new one is written beside it and takes its place when it is whole and on the disk, so that there is a whole file at every moment.
/// </summary>
/// <param name="disk">The disk.</param>
/// <param name="directory">The node's directory.</param>
/// <param name="name"><c>dbfilename</c>.</param>
/// <param name="suffix">What a new file's name has behind it until it is whole.</param>
/// <param name="committed">What else belongs to taking its place; may throw what <see cref="Commit"/> throws.</param>
public sealed class RdbFile(IDisk disk, string directory, string name, string suffix, Action? committed = null)
{
    /// <summary>Syncing along the way keeps the last fsync short.</summary>
    private const long SyncEveryBytes = 32 * 1024 * 1024;

    private IDiskFile? _temporary;
    private long _length;
    private long _unsynced;

    /// <summary>Where the file is.</summary>
    public string FilePath { get; } = Path.Combine(Path.GetFullPath(directory), name);

    /// <summary>Where a new one is written. One process has the directory.</summary>
    private string TemporaryPath => FilePath + suffix;

    /// <summary>Begins a new file.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public void Begin()
    {
        DurableFiles.CreateDirectory(disk, Path.GetDirectoryName(FilePath)!);
        _temporary = disk.Open(TemporaryPath, FileMode.Create, FileAccess.ReadWrite);
        _length = 0;
        _unsynced = 0;
    }

    /// <summary>Writes to the new file.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _temporary!.Write(bytes, _length);
        _length += bytes.Length;
        _unsynced += bytes.Length;
        if (_unsynced < SyncEveryBytes)
            return;
        _temporary.Sync();
        _unsynced = 0;
    }

    /// <summary>
    /// The new file is whole, and holds values that need <see cref="RdbWriter.NewestFormatVersion"/>: puts that into its header, so that older servers refuse it before they load anything.
    /// </summary>
    /// <exception cref="IOException">The disk is broken.</exception>
    public void RaiseVersion()
    {
        Span<byte> stored = stackalloc byte[sizeof(ulong)];
        var end = _length - stored.Length;
        if (_temporary!.Read(stored, end) != stored.Length)
            throw new IOException($"{TemporaryPath} is shorter than what was written to it");
        _temporary.Write(RdbWriter.NewestHeader, 0);

        // Zero stands for no checksum.
        var checksum = BinaryPrimitives.ReadUInt64LittleEndian(stored);
        if (checksum == 0)
            return;
        BinaryPrimitives.WriteUInt64LittleEndian(stored, Crc64.ReplaceBeginning(checksum, end, RdbWriter.UsualHeader, RdbWriter.NewestHeader));
        _temporary.Write(stored, end);
    }

    /// <summary>The new file is whole: when this returns, it is the node's file, and survives a loss of power.</summary>
    /// <exception cref="IOException">The old file is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">The old file is still there.</exception>
    public void Commit()
    {
        _temporary!.Sync();
        _temporary.Dispose();
        _temporary = null;
        DurableFiles.Replace(disk, TemporaryPath, FilePath);
        committed?.Invoke();
    }

    /// <summary>Writes a whole RDB at once and commits it.</summary>
    /// <exception cref="OperationCanceledException">Nobody wants it any more; <see cref="Discard"/> is to be called.</exception>
    /// <exception cref="IOException">The disk is full, or broken; <see cref="Discard"/> is to be called.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not; <see cref="Discard"/> is to be called.</exception>
    public void WriteAll(SnapshotDump dump, CancellationToken cancellation = default)
    {
        Begin();
        while (!dump.IsComplete)
        {
            cancellation.ThrowIfCancellationRequested();
            var piece = dump.WritePiece(isUrgent: true);
            foreach (var segment in piece)
                Write(segment.Span);
            piece.Clear();
        }

        if (dump.NeedsNewestVersion)
            RaiseVersion();
        Commit();
    }

    /// <summary>Nobody wants the new file: it is deleted if it is there.</summary>
    public void Discard()
    {
        _temporary?.Dispose();
        _temporary = null;
        DurableFiles.TryDelete(disk, TemporaryPath);
    }
}
