namespace AkkaKv.Commands.Tracking;

/// <summary>Which of a connection's reads are tracked for invalidation.</summary>
public enum TrackingSelection
{
    /// <summary>All reads.</summary>
    Everything,

    /// <summary>Only reads that follow CLIENT CACHING YES.</summary>
    OptIn,

    /// <summary>All reads except those that follow CLIENT CACHING NO.</summary>
    OptOut,
}

/// <summary>A connection's options from CLIENT TRACKING ON.</summary>
public sealed class SessionTracking
{
    /// <summary>BCAST: the client is notified of all keys with its prefixes, whether it has read them or not.</summary>
    public bool IsBroadcast { get; init; }

    /// <summary>OPTIN, OPTOUT or neither.</summary>
    public TrackingSelection Selection { get; init; }

    /// <summary>NOLOOP: the client is not notified of its own changes.</summary>
    public bool IsNoLoop { get; init; }

    /// <summary>The connection that gets the messages instead; 0: this one.</summary>
    public long RedirectTo { get; init; }

    /// <summary>Whether the connection that should get the messages is gone.</summary>
    public bool IsRedirectBroken { get; internal set; }

    /// <summary>Whether CLIENT CACHING was given for the next command.</summary>
    public bool IsCachingGiven { get; internal set; }

    /// <summary>The prefixes of BCAST.</summary>
    public List<byte[]> Prefixes { get; init; } = [];

    /// <summary>The memory used by the prefixes.</summary>
    internal long PrefixBytes { get; set; }

    /// <summary>Whether the keys that the running command reads are remembered.</summary>
    internal bool RemembersReads => !IsBroadcast && Selection switch
    {
        TrackingSelection.OptIn => IsCachingGiven,
        TrackingSelection.OptOut => !IsCachingGiven,
        _ => true,
    };
}
