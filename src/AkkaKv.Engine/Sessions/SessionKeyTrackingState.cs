namespace AkkaKv.Engine.Sessions;

/// <summary>Which of a connection's reads are tracked for invalidation.</summary>
public enum TrackingOptMode
{
    /// <summary>All of the connection's reads are tracked.</summary>
    Everything,

    /// <summary>Only reads that follow CLIENT CACHING YES are tracked.</summary>
    OptIn,

    /// <summary>All reads are tracked except those that follow CLIENT CACHING NO.</summary>
    OptOut,
}

/// <summary>A connection's options from CLIENT TRACKING ON.</summary>
public sealed class SessionKeyTrackingState
{
    /// <summary>BCAST: the client is notified of all keys with its prefixes, whether it has read them or not.</summary>
    public bool IsBroadcast { get; init; }

    /// <summary>Which reads are tracked for the connection: OPTIN, OPTOUT or all.</summary>
    public TrackingOptMode Selection { get; init; }

    /// <summary>NOLOOP: the client is not notified of its own changes.</summary>
    public bool IsNoLoop { get; init; }

    /// <summary>The id of the connection that gets the invalidation messages instead of the tracking connection; 0 for no redirection.</summary>
    public long RedirectTo { get; init; }

    /// <summary>Whether the connection to which invalidation messages are redirected has closed.</summary>
    public bool IsRedirectBroken { get; internal set; }

    /// <summary>Whether the client has sent CLIENT CACHING, which applies to its next command.</summary>
    public bool IsCachingGiven { get; internal set; }

    /// <summary>The key prefixes that the client subscribed to with CLIENT TRACKING BCAST.</summary>
    public List<byte[]> Prefixes { get; init; } = [];

    /// <summary>The memory used by the connection's BCAST key prefixes.</summary>
    internal long PrefixBytes { get; set; }

    /// <summary>Whether client-side caching tracks the keys that the running command reads, so that this connection is told when they change.</summary>
    internal bool TracksReads => !IsBroadcast && Selection switch
    {
        TrackingOptMode.OptIn => IsCachingGiven,
        TrackingOptMode.OptOut => !IsCachingGiven,
        _ => true,
    };
}
