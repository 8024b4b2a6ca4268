namespace AkkaKv.Replication;

/// <summary>
/// An action that a <see cref="FailoverCoordinator"/> asks the data node to perform during a planned failover. Actions must be performed in the order given.
/// </summary>
public abstract record FailoverEffect
{
    private FailoverEffect()
    {
    }

    /// <summary>Pause all writes for a planned failover. The replication offset must not move any more, except for one request for acknowledgements.</summary>
    public sealed record PauseWrites : FailoverEffect
    {
        public static readonly PauseWrites Instance = new();
    }

    /// <summary>Resume the writes that a planned failover paused, in the node's current role.</summary>
    public sealed record ResumeWrites : FailoverEffect
    {
        public static readonly ResumeWrites Instance = new();
    }

    /// <summary>Become a replica of the node chosen for the planned failover, and ask that node to take over as master (PSYNC … FAILOVER).</summary>
    public sealed record ReplicateFromFailoverTarget(string Host, int Port, TakeoverRequest Takeover) : FailoverEffect;

    /// <summary>Become a master again, because the replica chosen for the planned failover did not take over.</summary>
    public sealed record ResumeMasterRole : FailoverEffect
    {
        public static readonly ResumeMasterRole Instance = new();
    }

    /// <summary>Write a message about the planned failover to the log.</summary>
    public sealed record LogFailoverMessage(string Text) : FailoverEffect;
}
