using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Feeds;

/// <summary>The entries of one feed that this shard has made and its stream may not have yet, oldest first.</summary>
internal sealed class FeedOutbox(FeedTarget target)
{
    /// <summary>The size of a batch, unless its only entry is larger.</summary>
    public const long BatchBytesMax = 256 * 1024;

    /// <summary>The managed objects of an entry, apart from its words.</summary>
    private const int EntryOverheadBytes = 136;

    private const int KeptCapacityMax = 16 * 1024;

    private readonly Queue<FeedEntry> _entries = new();

    public FeedTarget Target { get; private set; } = target;

    /// <summary>What the stream was last known to have.</summary>
    public FeedProgress Progress { get; private set; } = new() { Target = target };

    public IReadOnlyCollection<FeedEntry> Entries => _entries;

    /// <summary>The newest entry; null if there is none.</summary>
    public FeedEntry? Last { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>How many entries have left this instance.</summary>
    public long RemovedCount { get; private set; }

    /// <summary>Since when the oldest entry has been the oldest, in monotonic milliseconds.</summary>
    public long WaitingSinceMs { get; private set; }

    /// <summary>The batch that this node is delivering, or has failed to deliver a moment ago.</summary>
    public FeedAttempt? Attempt { get; set; }

    public void Add(FeedEntry entry, long monotonicMs)
    {
        // The entries share one instance of the target, also where they were parsed.
        entry.Target = Target = entry.Target.Equals(Target) ? Target : entry.Target;
        WaitingSinceMs = Last is null ? monotonicMs : WaitingSinceMs;
        _entries.Enqueue(Last = entry);
        Bytes += SizeOf(entry);
    }

    public bool Has(long token) => _entries.Any(entry => entry.Token == token);

    public void Apply(FeedProgress progress, long monotonicMs)
    {
        Progress = progress;
        for (bool isDone = !Has(progress.Cursor); !isDone;)
        {
            FeedEntry entry = _entries.Dequeue();
            (Bytes, RemovedCount, WaitingSinceMs) = (Bytes - SizeOf(entry), RemovedCount + 1, monotonicMs);
            isDone = entry.Token == progress.Cursor;
        }

        if (_entries.Count == 0)
        {
            Last = null;
            _entries.TrimExcess(Math.Min(_entries.Capacity, KeptCapacityMax));
        }
    }

    /// <summary>Makes a batch of the oldest entries.</summary>
    public FeedBatch CreateBatch(string sender)
    {
        var batch = new FeedBatch { Sender = sender, Expected = new FeedProgress(Progress) { Target = Target } };
        long bytes = 0;
        foreach (FeedEntry entry in _entries)
        {
            bytes += SizeOf(entry);
            if (bytes > BatchBytesMax && batch.Entries.Count > 0)
            {
                break;
            }

            batch.Entries.Add(new FeedEntry { Token = entry.Token, Words = entry.Words });
        }

        return batch;
    }

    private static long SizeOf(FeedEntry entry) => (long)entry.Words.Length + EntryOverheadBytes;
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
