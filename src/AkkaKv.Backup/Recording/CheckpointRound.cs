namespace AkkaKv.Backup.Recording;

/// <summary>One checkpoint from each available master, all requested at once. It becomes a restore point if they cover each slot exactly once.</summary>
internal sealed class CheckpointRound(long timeMs, long startedAt, bool seeksPoint)
{
    /// <summary>Unix time before the first request was sent. Each round has a later one.</summary>
    public long TimeMs => timeMs;

    /// <summary>The same moment on the monotonic clock.</summary>
    public long StartedAt => startedAt;

    /// <summary>False if the round only lets the logs advance.</summary>
    public bool SeeksPoint => seeksPoint;

    /// <summary>The masters that have neither answered nor failed.</summary>
    public int Outstanding { get; set; }

    public List<(ShardRecorder Shard, Checkpoint Checkpoint)> Answers { get; } = [];

    /// <summary>The answers of the shards that have slots, by their first slot.</summary>
    public List<(ShardRecorder Shard, Checkpoint Checkpoint)> ListOwners() =>
        [.. Answers.Where(answer => !answer.Checkpoint.Slots.IsEmpty).OrderBy(answer => answer.Checkpoint.Slots.Ranges[0].First)];

    /// <summary>Why the checkpoints do not form a consistent state of the whole cluster; null if they do.</summary>
    /// <remarks>
    /// Each master reports offset and slots atomically, and an owner that is not migrating a slot has all of its keys. A move that begins between two readings
    /// therefore does no harm, and one that ends between them shows as a slot with two owners or none.
    /// </remarks>
    public static string? FindMismatch(IEnumerable<Checkpoint> checkpoints, SlotSet assigned)
    {
        var owned = SlotSet.None;
        foreach (var checkpoint in checkpoints)
        {
            if (checkpoint.HasSplitSlot)
            {
                return "a slot is being migrated key by key. If no resharding is running, close it with redis-cli --cluster fix";
            }

            var joined = owned.Union(checkpoint.Slots);
            if (joined.Count != owned.Count + checkpoint.Slots.Count)
            {
                return "two masters claim the same slot";
            }

            owned = joined;
        }

        return owned.IsEmpty || !assigned.Except(owned).IsEmpty ? "some slots have no master that answers" : null;
    }
}
