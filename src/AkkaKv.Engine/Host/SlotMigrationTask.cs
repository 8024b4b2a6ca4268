using AkkaKv.Slots;

namespace AkkaKv.Engine.Host;

/// <summary>A move of slots, as CLUSTER MIGRATION STATUS shows it.</summary>
/// <param name="Id">The task id chosen by the target; the slot move's own id if the source started the move.</param>
/// <param name="Slots">The slots to move, in ascending order.</param>
/// <param name="From">The shard that the slots move from.</param>
/// <param name="To">The shard that the slots move to.</param>
/// <param name="CreatedAtMs">When the slot move was requested, in Unix milliseconds.</param>
public sealed record SlotMigrationTask(string Id, IReadOnlyList<SlotRange> Slots, string From, string To, long CreatedAtMs)
{
    /// <summary>The initial state of a slot migration task.</summary>
    public const string Connecting = "connecting";

    /// <summary>The state of a slot migration task whose target shard now owns the slots.</summary>
    public const string Completed = "completed";

    /// <summary>The state of a slot migration task that an operator has cancelled.</summary>
    public const string Canceled = "canceled";

    /// <summary>The state of a slot migration task that has ended without effect and is not retried.</summary>
    public const string Failed = "failed";

    /// <summary>The state of the slot migration task, as Redis names it.</summary>
    public string State { get; init; } = Connecting;

    /// <summary>The last error of the slot migration task; empty if there was none.</summary>
    public string Error { get; init; } = "";

    /// <summary>When the slot migration task ended, in Unix milliseconds; null while it runs.</summary>
    public long? EndedAtMs { get; init; }

    /// <summary>How long the source shard paused requests for the migrating slots, in milliseconds.</summary>
    public long PauseMs { get; init; }

    /// <summary>The task's slots as CLUSTER MIGRATION STATUS shows them, where a single slot is written as a range too.</summary>
    public string SlotText => string.Join(' ', Slots.Select(range => $"{range.First}-{range.Last}"));
}
