using AkkaKv.Slots;

namespace AkkaKv.Commands.Host;

/// <summary>A move of slots, as CLUSTER MIGRATION STATUS shows it.</summary>
/// <param name="Id">The id chosen by the target; the move's own id if the source started it.</param>
/// <param name="Slots">The slots, in ascending order.</param>
/// <param name="From">The source's shard.</param>
/// <param name="To">The target's shard.</param>
/// <param name="CreatedAtMs">When it was asked for, Unix milliseconds.</param>
public sealed record SlotMigrationTask(string Id, IReadOnlyList<SlotRange> Slots, string From, string To, long CreatedAtMs)
{
    /// <summary>The first state.</summary>
    public const string Connecting = "connecting";

    /// <summary>The target's shard owns the slots.</summary>
    public const string Completed = "completed";

    /// <summary>An operator has ended the task.</summary>
    public const string Canceled = "canceled";

    /// <summary>The task has ended without effect, and is not tried again.</summary>
    public const string Failed = "failed";

    /// <summary>The state, in Redis's words.</summary>
    public string State { get; init; } = Connecting;

    /// <summary>The last error; empty if there was none.</summary>
    public string Error { get; init; } = "";

    /// <summary>When it ended, Unix milliseconds; null while it goes on.</summary>
    public long? EndedAtMs { get; init; }

    /// <summary>How long requests for the slots had to wait at the source.</summary>
    public long PauseMs { get; init; }

    /// <summary>The slots in Redis's format for this reply, where a single slot is written as a range too.</summary>
    public string SlotText => string.Join(' ', Slots.Select(range => $"{range.First}-{range.Last}"));
}
