namespace AkkaKv.Node.Moves;

/// <summary>How a <see cref="TransferAttempt"/> ends.</summary>
internal abstract record AttemptResult
{
    /// <summary>The target has confirmed all keys and writes, and requests for the slots are held.</summary>
    public sealed record Delivered : AttemptResult;

    /// <summary>The attempt has failed, and another one may succeed.</summary>
    public sealed record Retry(string Reason) : AttemptResult;

    /// <summary>Every attempt would fail until an operator has removed the cause.</summary>
    public sealed record GiveUp(string Reason) : AttemptResult;
}
