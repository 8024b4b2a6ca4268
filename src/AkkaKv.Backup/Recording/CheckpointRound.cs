namespace AkkaKv.Backup.Recording;

/// <summary>
/// A round of backup checkpoints, requested from all available masters at once. The round becomes a restore point if its checkpoints cover each hash slot
/// exactly once.
/// </summary>
internal sealed class CheckpointRound(long timeMs, long startedAt, bool seeksPoint)
{
    /// <summary>The Unix time just before the round's first checkpoint request was sent. A follower's rounds have rising times.</summary>
    public long TimeMs { get; set; } = timeMs;

    /// <summary>Keeps transactions across shards whole; null if the round seeks no point, or has only one master to ask.</summary>
    public TransactionBarrier? Transactions { get; init; }

    /// <summary>The start of the checkpoint round on the monotonic clock.</summary>
    public long StartedAt => startedAt;

    /// <summary>
    /// Whether this round of backup checkpoints may become a restore point. If false, its only purpose is to let the backup archive more of each shard's
    /// replication stream.
    /// </summary>
    public bool SeeksPoint => seeksPoint;

    /// <summary>The number of masters that have neither answered the checkpoint request nor failed.</summary>
    public int Outstanding { get; set; }

    public List<(ShardRecorder Shard, MasterOffsetCheckpoint Checkpoint)> Answers { get; } = [];

    /// <summary>The checkpoints of the shards that have slots, sorted by first slot.</summary>
    public List<(ShardRecorder Shard, MasterOffsetCheckpoint Checkpoint)> ListOwners() =>
        [.. Answers.Where(answer => !answer.Checkpoint.Slots.IsEmpty).OrderBy(answer => answer.Checkpoint.Slots.Ranges[0].First)];

    /// <summary>Why the checkpoints do not form a consistent state of the whole cluster; null if they do.</summary>
    /// <remarks>
    /// Each master reports its offset and its hash slots atomically, and a master has all keys of a slot that it owns and is not migrating. So a slot move that
    /// begins between two masters' reports does no harm. A move that ends between them is detected, because the slot then has two owners or none.
    /// </remarks>
    public static string? FindMismatch(IEnumerable<MasterOffsetCheckpoint> checkpoints, SlotSet assigned)
    {
        var owned = SlotSet.None;
        foreach (var checkpoint in checkpoints)
        {
            if (checkpoint.HasSplitSlot)
            {
                return "a slot is being migrated key by key. If no resharding is running, close it with redis-cli --cluster fix";
            }

            if (!owned.IsEmpty && !checkpoint.Slots.IsEmpty && !owned.Placement.Equals(checkpoint.Slots.Placement))
            {
                return "a placement rule is being changed";
            }

            var joined = owned.IsEmpty ? checkpoint.Slots : owned.Union(checkpoint.Slots);
            if (joined.Count != owned.Count + checkpoint.Slots.Count)
            {
                return "two masters claim the same slot";
            }

            owned = joined;
        }

        return owned.IsEmpty || !assigned.Except(owned).IsEmpty ? "some slots have no master that answers" : null;
    }
}
