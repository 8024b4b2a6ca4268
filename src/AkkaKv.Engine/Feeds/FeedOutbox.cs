using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.Feeds;

/// <summary>The entries of one feed that this shard has made and its stream may not have yet, oldest first, in one buffer.</summary>
internal sealed class FeedOutbox(FeedTarget target)
{
    /// <summary>The size of a batch, unless its only entry is larger.</summary>
    public const int BatchBytesMax = 256 * 1024;

    private const int InitialBytes = 4 * 1024;

    private byte[] _encodedTarget = target.ToByteArray();
    private byte[] _buffer = [];
    private int _start;

    public FeedTarget Target { get; private set; } = target;

    /// <summary>The target as records have it.</summary>
    public ReadOnlySpan<byte> EncodedTarget => _encodedTarget;

    /// <summary>What the stream was last known to have.</summary>
    public FeedProgress Progress { get; private set; } = new() { Target = target };

    public FeedEntryReader Entries => new(_buffer.AsSpan(_start, Bytes));

    public int Count { get; private set; }

    public bool IsEmpty => Count == 0;

    /// <summary>The token of the newest entry, if the outbox has any.</summary>
    public long LastToken { get; private set; }

    /// <summary>Whether the newest entry stands for dropped changes, if the outbox has any.</summary>
    public bool EndsWithGap { get; private set; }

    public int Bytes { get; private set; }

    /// <summary>How many entries have left this instance.</summary>
    public long RemovedCount { get; private set; }

    /// <summary>Since when the oldest entry has been the oldest, in monotonic milliseconds.</summary>
    public long WaitingSinceMs { get; private set; }

    /// <summary>The batch that this node is delivering, or has failed to deliver a moment ago.</summary>
    public FeedAttempt? Attempt { get; set; }

    /// <summary>Takes the greatest length that the feed has now.</summary>
    public void Follow(FeedTarget target)
    {
        if (target.MaxLength != Target.MaxLength)
        {
            (Target, _encodedTarget) = (target, target.ToByteArray());
        }
    }

    /// <summary>Adds an entry, and returns its bytes.</summary>
    public ReadOnlySpan<byte> Add(long token, bool isGap, ReadOnlySpan<byte> words)
    {
        Span<byte> entry = Extend(FeedEntryReader.HeadBytes + words.Length);
        FeedEntryReader.Write(entry, token, isGap, words);
        (Count, LastToken, EndsWithGap) = (Count + 1, token, isGap);
        return entry;
    }

    /// <summary>Call it when an empty outbox gets an entry.</summary>
    public void BeginWaiting(long monotonicMs) => WaitingSinceMs = monotonicMs;

    public bool Has(long token) => MeasureUpTo(token).Count > 0;

    public void Apply(FeedProgress progress, long monotonicMs)
    {
        Progress = progress;
        if (MeasureUpTo(progress.Cursor) is ( > 0 and var count, var bytes))
        {
            (_start, Bytes, Count) = (_start + bytes, Bytes - bytes, Count - count);
            (RemovedCount, WaitingSinceMs) = (RemovedCount + count, monotonicMs);
        }

        if (IsEmpty)
        {
            (_buffer, _start) = (_buffer.Length > BatchBytesMax ? [] : _buffer, 0);
        }
    }

    /// <summary>Makes a batch of the oldest entries. It shares their memory, so use it before the outbox changes.</summary>
    public FeedBatch CreateBatch(string sender) => new()
    {
        Sender = sender,
        Expected = new FeedProgress(Progress) { Target = Target },
        Entries = UnsafeByteOperations.UnsafeWrap(_buffer.AsMemory(_start, SizeOfBatchAt(0))),
    };

    /// <summary>The records that rebuild the outbox.</summary>
    public IEnumerable<StreamRecord> GetRecords()
    {
        yield return new StreamRecord { FeedProgress = Progress };
        for (int offset = 0; offset < Bytes;)
        {
            var entries = ByteString.CopyFrom(_buffer, _start + offset, SizeOfBatchAt(offset));
            offset += entries.Length;
            yield return new StreamRecord { FeedEntries = new() { Target = Target, Entries = entries } };
        }
    }

    private int SizeOfBatchAt(int offset)
    {
        var entries = new FeedEntryReader(_buffer.AsSpan(_start + offset, Bytes - offset));
        int size = 0;
        while (entries.MoveNext() && (size == 0 || entries.Position <= BatchBytesMax))
        {
            size = entries.Position;
        }

        return size;
    }

    /// <summary>The number and the size of the entries up to the one with a token; zeros if none has it.</summary>
    private (int Count, int Bytes) MeasureUpTo(long token)
    {
        FeedEntryReader entries = Entries;
        for (int count = 1; entries.MoveNext(); count++)
        {
            if (entries.Token == token)
            {
                return (count, entries.Position);
            }
        }

        return default;
    }

    private Span<byte> Extend(int length)
    {
        if (_start + Bytes + length > _buffer.Length)
        {
            // A quarter stays free, so that each byte is moved only a few times.
            int needed = Bytes + (Bytes / 4) + length;
            byte[] buffer = needed <= _buffer.Length ? _buffer : new byte[Math.Max(needed, InitialBytes)];
            _buffer.AsSpan(_start, Bytes).CopyTo(buffer);
            (_buffer, _start) = (buffer, 0);
        }

        Bytes += length;
        return _buffer.AsSpan(_start + Bytes - length, length);
    }
}

/// <summary>One call that delivers a batch to another shard.</summary>
/// <param name="expectedCursor">The cursor that the batch expects.</param>
internal sealed class FeedAttempt(long expectedCursor)
{
    public long ExpectedCursor => expectedCursor;

    /// <summary>Whether the next batch may be sent.</summary>
    public bool HasEnded { get; set; }

    /// <summary>The stream's answer; null if it has given none.</summary>
    public long? Cursor { get; set; }
}
