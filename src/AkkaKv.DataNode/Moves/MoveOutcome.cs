namespace AkkaKv.DataNode.Moves;

/// <summary>The outcome of a slot move: it succeeded, failed or was cancelled.</summary>
/// <param name="Reason">Why the slots have not moved, for operators; empty if they have.</param>
internal abstract record MoveOutcome(string Reason)
{
    /// <summary>The slot move has succeeded: the target's shard owns the slots.</summary>
    public sealed record MoveSucceeded() : MoveOutcome("");

    /// <summary>An operator has cancelled the slot move. Unlike a failure, this does not stop automatic moves to the same target shard.</summary>
    public sealed record MoveCancelled() : MoveOutcome("cancelled by an operator");

    /// <summary>The slot move has ended without effect, although no operator cancelled it.</summary>
    public sealed record MoveFailed(string Reason) : MoveOutcome(Reason);
}
