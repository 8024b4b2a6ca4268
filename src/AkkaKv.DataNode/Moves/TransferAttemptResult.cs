namespace AkkaKv.DataNode.Moves;

/// <summary>The outcome of one <see cref="SlotTransferAttempt"/>, an attempt to copy the keys of moving hash slots to the target shard.</summary>
internal abstract record TransferAttemptResult
{
    /// <summary>The target shard of the slot move has confirmed all keys and writes, and the source has paused client requests for the moving slots.</summary>
    public sealed record KeysDelivered : TransferAttemptResult;

    /// <summary>The attempt to transfer the slots has failed, and another attempt may succeed.</summary>
    public sealed record RetryableTransferFailure(string Reason) : TransferAttemptResult;

    /// <summary>The attempt to transfer the slots has failed, and retrying is pointless until an operator has removed the cause.</summary>
    public sealed record PermanentTransferFailure(string Reason) : TransferAttemptResult;
}
