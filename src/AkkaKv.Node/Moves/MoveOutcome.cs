namespace AkkaKv.Node.Moves;

/// <summary>How a move of slots ends.</summary>
/// <param name="Reason">Why the slots have not moved, for operators; empty if they have.</param>
internal abstract record MoveOutcome(string Reason)
{
    /// <summary>The target's shard owns the slots.</summary>
    public sealed record Succeeded() : MoveOutcome("");

    /// <summary>An operator has cancelled the move. That says nothing about the target, so automatic moves to it go on.</summary>
    public sealed record Cancelled() : MoveOutcome("cancelled by an operator");

    /// <summary>The move has ended without effect, and no operator asked for that.</summary>
    public sealed record Failed(string Reason) : MoveOutcome(Reason);
}
