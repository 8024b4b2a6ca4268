namespace AkkaKv.Node.Moves;

/// <summary>How a <see cref="TransferAttempt"/> ends.</summary>
internal abstract record TransferAttemptResult
{
    /// <summary>The target shard has confirmed all keys and writes, and requests for the moving slots are held.</summary>
    public sealed record KeysDelivered : TransferAttemptResult;

    /// <summary>The attempt to transfer the slots has failed, and another attempt may succeed.</summary>
    public sealed record RetryableFailure(string Reason) : TransferAttemptResult;

    /// <summary>Every attempt to transfer the slots would fail until an operator has removed the cause.</summary>
    public sealed record PermanentFailure(string Reason) : TransferAttemptResult;
}
