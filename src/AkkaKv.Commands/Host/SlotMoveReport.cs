using AkkaKv.Slots;

namespace AkkaKv.Commands.Host;

/// <summary>The progress of a slot move that this node has started.</summary>
/// <param name="Move">The slot move that the report describes.</param>
/// <param name="CreatedAtMs">When the slot move was requested, in Unix milliseconds.</param>
/// <param name="ChangedAtMs">When the slot move's state last changed.</param>
/// <param name="State">The slot move's state, as Valkey names it: <c>success</c>, <c>failed</c> and <c>cancelled</c> are final.</param>
/// <param name="Message">Why the slot move failed; empty if it did not.</param>
/// <param name="KeysSent">The number of keys sent to the target.</param>
/// <param name="BytesLeft">The bytes not yet sent to the slot move's target.</param>
/// <param name="PauseMs">How long requests for the slots had to wait at the end.</param>
public sealed record SlotMoveReport(
    SlotMove Move, long CreatedAtMs, long ChangedAtMs, string State, string Message, long KeysSent, long BytesLeft, long PauseMs)
{
    /// <summary>Whether the source is still checking that the target accepts its login and has room for the keys.</summary>
    public bool IsBeingChecked { get; init; }

    /// <summary>The id of the target's CLUSTER MIGRATION IMPORT; null: the move was asked for here.</summary>
    public string? TaskId { get; init; }
}
