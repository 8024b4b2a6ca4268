namespace AkkaKv.Benchmarks.Failover;

/// <summary>How the master fails or gives up its role.</summary>
internal enum FailoverKind
{
    /// <summary>The master is killed with SIGKILL: its connections break, and new ones are refused.</summary>
    Kill,

    /// <summary>The master is frozen with SIGSTOP: it is silent, but its connections stay open.</summary>
    Stop,

    /// <summary>The master's host is cut off from all others, and packets to it are dropped.</summary>
    Cut,

    /// <summary>A sentinel is asked for a planned failover, which it coordinates with the running master.</summary>
    Coordinated,

    /// <summary>FAILOVER is sent to the master itself, and no sentinel is asked.</summary>
    Command,
}
