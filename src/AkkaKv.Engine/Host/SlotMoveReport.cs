using AkkaKv.Slots;

namespace AkkaKv.Engine.Host;

/// <summary>The progress of a slot move that this node has started.</summary>
/// <param name="Move">The slot move that the report describes.</param>
/// <param name="CreatedAtMs">When the slot move was requested, in Unix milliseconds.</param>
/// <param name="ChangedAtMs">When the slot move's state last changed.</param>
/// <param name="State">The slot move's state, as Valkey names it: <c>success</c>, <c>failed</c> and <c>cancelled</c> are final.</param>
/// <param name="Message">Why the slot move failed; empty if it did not.</param>
/// <param name="KeysSent">The number of keys sent to the slot move's target node.</param>
/// <param name="BytesLeft">The bytes not yet sent to the slot move's target.</param>
/// <param name="PauseMs">How long requests for the moving hash slots were held during the final step of the move.</param>
public sealed record SlotMoveReport(
    SlotMove Move, long CreatedAtMs, long ChangedAtMs, string State, string Message, long KeysSent, long BytesLeft, long PauseMs)
{
    /// <summary>Whether the slot move's source node is still checking that the target node accepts its login and has room for the keys.</summary>
    public bool IsBeingChecked { get; init; }

    /// <summary>The task id of the CLUSTER MIGRATION IMPORT that the target shard ran; null if the slot move was requested on this node.</summary>
    public string? TaskId { get; init; }
}
