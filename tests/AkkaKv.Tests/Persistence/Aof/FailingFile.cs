using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>A file in memory whose disk the test breaks. What was not fsynced is what a loss of power takes.</summary>
internal sealed class FailingFile : IAofFile
{
    private readonly Lock _gate = new();
    private readonly List<byte> _bytes = [];
    private int _fsyncedLength;

    /// <summary>What writes fail with; null: they succeed.</summary>
    public string? WriteFailure { get; set; }

    /// <summary>What an fsync fails with; null: it succeeds. What was to be fsynced is lost then, as on a real disk.</summary>
    public string? FsyncFailure { get; set; }

    /// <summary>While it is not set the disk is busy being fsynced.</summary>
    public ManualResetEventSlim CanFsync { get; } = new(initialState: true);

    /// <summary>What cutting the file fails with; null: it succeeds.</summary>
    public string? TruncateFailure { get; set; }

    /// <summary>A write beyond this length fails.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    public int Fsyncs { get; private set; }

    public int FailedFsyncs { get; private set; }

    public bool IsDisposed { get; private set; }

    public string FilePath => "memory";

    public long Length
    {
        get
        {
            lock (_gate)
                return _bytes.Count;
        }
    }

    /// <summary>What survives the end of the process.</summary>
    public byte[] Written
    {
        get
        {
            lock (_gate)
                return [.. _bytes];
        }
    }

    /// <summary>What survives a loss of power.</summary>
    public byte[] OnDisk
    {
        get
        {
            lock (_gate)
                return [.. _bytes.Take(_fsyncedLength)];
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (WriteFailure is { } failure)
            throw new IOException(failure);
        if (Length + bytes.Length > Capacity)
            throw new IOException("No space left on device");
        lock (_gate)
            _bytes.AddRange(bytes);
    }

    public void Fsync()
    {
        CanFsync.Wait();
        lock (_gate)
        {
            if (FsyncFailure is { } failure)
            {
                for (var at = _fsyncedLength; at < _bytes.Count; at++)
                    _bytes[at] = 0;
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
            throw new IOException(failure);
        lock (_gate)
            _bytes.RemoveRange((int)length, _bytes.Count - (int)length);
    }

    public void Dispose() => IsDisposed = true;
}
