using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>An in-memory file with injectable failures. A power loss discards the bytes that were not fsynced.</summary>
internal sealed class FailingFile : IAofFile
{
    private readonly Lock _gate = new();
    private readonly List<byte> _bytes = [];
    private int _fsyncedLength;

    /// <summary>The error with which writes fail; null: they succeed.</summary>
    public string? WriteFailure { get; set; }

    /// <summary>The error with which fsync fails; null: it succeeds. A failure loses the unsynced bytes, as on a real disk.</summary>
    public string? FsyncFailure { get; set; }

    /// <summary>An fsync blocks until this event is set.</summary>
    public ManualResetEventSlim CanFsync { get; } = new(initialState: true);

    /// <summary>The error with which truncation fails; null: it succeeds.</summary>
    public string? TruncateFailure { get; set; }

    /// <summary>The maximum file size in bytes; a write beyond it fails.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    public int Fsyncs { get; private set; }

    public int FailedFsyncs { get; private set; }

    public bool IsDisposed { get; private set; }

    public long Length
    {
        get
        {
            lock (_gate)
            {
                return _bytes.Count;
            }
        }
    }

    /// <summary>All bytes written to the file, fsynced or not. They survive a process crash, but not necessarily a power loss.</summary>
    public byte[] Written
    {
        get
        {
            lock (_gate)
            {
                return [.. _bytes];
            }
        }
    }

    /// <summary>The bytes that survive a power loss.</summary>
    public byte[] OnDisk
    {
        get
        {
            lock (_gate)
            {
                return [.. _bytes.Take(_fsyncedLength)];
            }
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (WriteFailure is { } failure)
        {
            throw new IOException(failure);
        }

        if (Length + bytes.Length > Capacity)
        {
            throw new IOException("No space left on device");
        }

        lock (_gate)
        {
            _bytes.AddRange(bytes);
        }
    }

    public void Fsync()
    {
        CanFsync.Wait();
        lock (_gate)
        {
            if (FsyncFailure is { } failure)
            {
                for (var at = _fsyncedLength; at < _bytes.Count; at++)
                {
                    _bytes[at] = 0;
                }

                FailedFsyncs++;
                throw new IOException(failure);
            }

            Fsyncs++;
            _fsyncedLength = _bytes.Count;
        }
    }

    public void Truncate(long length)
    {
        if (TruncateFailure is { } failure)
        {
            throw new IOException(failure);
        }

        lock (_gate)
        {
            _bytes.RemoveRange((int)length, _bytes.Count - (int)length);
        }
    }

    public void Dispose() => IsDisposed = true;
}
