using System.IO.Hashing;
using AkkaKv.DataNode.Saving;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>One write to a <see cref="BacklogFile"/>, with the stream's bytes after the offset <c>Start</c>.</summary>
internal sealed record BacklogPiece(long Start, int Length, ulong Checksum)
{
    public long End => Start + Length;
}

/// <summary>A part of the replication stream in a temporary file. The file is unlinked at once, so nothing is left behind however the process ends.</summary>
/// <remarks>
/// It has a thread of its own, so that a slow write delays none of the node's other files. It is never synced, and a write that fails in the background is
/// not reported. So the checksums stay in memory, and no byte reaches a replica unchecked.
/// </remarks>
/// <param name="context">The data node's services that replication uses.</param>
/// <param name="directory">The directory for temporary files.</param>
/// <param name="start">The offset of the last byte before the file.</param>
internal sealed class BacklogFile(ReplicationContext context, string directory, long start)
{
    /// <summary>The name of the file's thread.</summary>
    public const string ThreadName = "backlog-file";

    /// <summary>A read or write of one piece that takes longer has stalled. A member that waits for the file would never catch up.</summary>
    private const long StallMaxMs = 10_000;

    private readonly DiskQueue _queue = new(context.Machine, context.Actors.Keyspace) { ThreadName = ThreadName };
    private readonly List<BacklogPiece> _pieces = [];
    private readonly Lock _gate = new();
    private readonly List<Action<byte[]?>> _readers = [];
    private (long Completed, long SinceMs)? _busy;
    private IDiskFile? _file;

    /// <summary>The offset of the last byte before the file.</summary>
    public long Start => start;

    /// <summary>The offset of the last byte that was written.</summary>
    public long End => _pieces.Count > 0 ? _pieces[^1].End : start;

    /// <summary>Whether an <see cref="Append"/> has yet to end.</summary>
    public bool IsWriting { get; private set; }

    /// <summary>Why the file cannot be used any more; null while it can.</summary>
    public string? Failure { get; private set; }

    /// <summary>The pieces with the bytes after an offset.</summary>
    public Queue<BacklogPiece> FindPiecesAfter(long offset) => new(_pieces.Where(piece => piece.End > offset));

    /// <summary>Sets <see cref="Failure"/> if the file has stalled. Call several times a second.</summary>
    public void CheckProgress()
    {
        var (completed, now) = (_queue.Completed, context.MonotonicMs);
        _busy = !_queue.IsBusy ? null : _busy?.Completed == completed ? _busy : (completed, now);
        if (now - _busy?.SinceMs >= StallMaxMs)
        {
            Failure ??= "the disk does not respond";
        }
    }

    /// <summary>Writes the bytes that follow <see cref="End"/>, and calls back inside the keyspace actor unless the file was closed.</summary>
    /// <param name="bytes">They must stay unchanged until then.</param>
    /// <param name="freeBytesMin">The space that the disk must keep for other files.</param>
    /// <param name="done">Finds either a larger <see cref="End"/> or a <see cref="Failure"/>.</param>
    public void Append(ReadOnlyMemory<byte> bytes, long freeBytesMin, Action done)
    {
        var (offset, checksum) = (End, 0UL);
        IsWriting = true;
        _queue.Add(Write, failure =>
        {
            (IsWriting, Failure) = (false, Failure ?? failure?.Message);
            if (failure is null)
            {
                _pieces.Add(new BacklogPiece(offset, bytes.Length, checksum));
            }

            done();
        });

        void Write()
        {
            if (context.Machine.Disk.GetSpace(directory)?.FreeBytes < freeBytesMin)
            {
                throw new IOException("the disk has too little space left");
            }

            checksum = XxHash3.HashToUInt64(bytes.Span);
            (_file ??= Create()).Write(bytes.Span, offset - start);
        }
    }

    /// <summary>Reads a piece. Safe from any thread.</summary>
    /// <param name="piece">One of this file's pieces.</param>
    /// <param name="done">Called once, on any thread, with the bytes, or with null if the file is closed or damaged.</param>
    public void Read(BacklogPiece piece, Action<byte[]?> done)
    {
        lock (_gate)
        {
            _readers.Add(done);
        }

        var isAdded = _queue.Add(() =>
        {
            byte[]? bytes = null;
            try
            {
                bytes = ReadChecked(piece);
            }
            finally
            {
                Answer(done, bytes);
            }
        }, failure => Failure ??= failure?.Message);
        if (!isAdded)
        {
            Answer(done, bytes: null);
        }
    }

    /// <summary>Deletes the file. The reads that have yet to end fail at once, because its thread may hang.</summary>
    public void Close()
    {
        _queue.Add(() => _file?.Dispose());
        _queue.Close();
        Action<byte[]?>[] waiting;
        lock (_gate)
        {
            waiting = [.. _readers];
        }

        Array.ForEach(waiting, reader => Answer(reader, bytes: null));
    }

    private void Answer(Action<byte[]?> reader, byte[]? bytes)
    {
        lock (_gate)
        {
            if (!_readers.Remove(reader))
            {
                return;
            }
        }

        reader(bytes);
    }

    private IDiskFile Create()
    {
        var (disk, path) = (context.Machine.Disk, Path.Combine(directory, $"backlog-{start}.tmp"));
        var file = disk.Open(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Delete, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
        {
            // Keep the handle first, so that it is closed even if this fails.
            _file = file;
            disk.Delete(path);
        }

        return file;
    }

    private byte[] ReadChecked(BacklogPiece piece)
    {
        var bytes = new byte[piece.Length];
        for (int filled = 0, count = 1; filled < bytes.Length && count > 0; filled += count)
        {
            count = _file!.Read(bytes.AsSpan(filled), piece.Start - start + filled);
        }

        return XxHash3.HashToUInt64(bytes) == piece.Checksum ? bytes : throw new IOException("the disk has returned other bytes than were written");
    }
}
