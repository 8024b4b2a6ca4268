namespace AkkaKv.Engine.Sessions;

/// <summary>Which limit a connection counts towards.</summary>
internal enum ConnectionPlace : byte
{
    None,
    Client,

    /// <summary>The connection came when <c>maxclients</c> was reached, and has yet to show that it belongs to the cluster.</summary>
    Candidate,
    Reserved,

    /// <summary>A channel that came when <c>maxclients</c> may have been reached. It counts towards no limit unless it turns out to need a place.</summary>
    LateChannel,
}
