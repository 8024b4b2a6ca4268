namespace AkkaKv.Protocol;

/// <summary>The outcome of one call to a protocol parser.</summary>
public enum ParseStatus
{
    /// <summary>All input was consumed, and no partial request remains.</summary>
    Ok,

    /// <summary>The bytes end inside a request: keep those from the consumed position on and call again with more.</summary>
    NeedMore,

    /// <summary>The input violates the protocol. The client is sent the error message and disconnected; the parser must be reset before it is reused.</summary>
    Error,
}
