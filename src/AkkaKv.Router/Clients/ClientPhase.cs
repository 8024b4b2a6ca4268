namespace AkkaKv.Router.Clients;

/// <summary>A client passes these phases in their order, and may skip some.</summary>
internal enum ClientPhase
{
    Open,

    /// <summary>No more requests are read, as after QUIT or the end of the input. Those in the queue are still forwarded and answered.</summary>
    Finishing,

    /// <summary>Nothing more is forwarded. The connection ends when the requests in flight are answered, or after a short time.</summary>
    Dismissed,

    /// <summary>The loop has forgotten the client. Replies that still arrive are dropped.</summary>
    Removed,
}
