namespace AkkaKv.Benchmarks.Failover;

/// <summary>How the master fails or gives up its role.</summary>
internal enum FailoverKind
{
    /// <summary>kill -9: its connections break, and new ones are refused.</summary>
    Kill,

    /// <summary>SIGSTOP: it is silent, and nothing breaks.</summary>
    Stop,

    /// <summary>Its host is cut off from all others: what is sent to it vanishes.</summary>
    Cut,

    /// <summary>It is asked to hand over.</summary>
    Coordinated,

    /// <summary>FAILOVER is sent to the master itself, and no sentinel is asked.</summary>
    Command,
}
