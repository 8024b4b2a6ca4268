using AkkaKv.Slots;

namespace AkkaKv.Commands.Host;

/// <summary>How far a move of slots is that this node has begun.</summary>
/// <param name="Move">The move.</param>
/// <param name="CreatedAtMs">When it was asked for, Unix milliseconds.</param>
/// <param name="ChangedAtMs">When something happened last.</param>
/// <param name="State">A word, as in Valkey: <c>success</c>, <c>failed</c> and <c>cancelled</c> are final.</param>
/// <param name="Message">Why it failed; empty otherwise.</param>
/// <param name="KeysSent">Keys that the other shard was sent.</param>
/// <param name="BytesLeft">What it was not sent yet.</param>
/// <param name="PauseMs">How long requests for the slots had to wait at the end.</param>
public sealed record SlotMoveReport(SlotMove Move, long CreatedAtMs, long ChangedAtMs, string State, string Message, long KeysSent, long BytesLeft, long PauseMs)
{
    /// <summary>Whether it is still open if the target accepts this node's login and has room for the keys.</summary>
    public bool IsBeingChecked { get; init; }

    /// <summary>The id of the target's CLUSTER MIGRATION IMPORT; null: the move was asked for here.</summary>
    public string? TaskId { get; init; }
}
