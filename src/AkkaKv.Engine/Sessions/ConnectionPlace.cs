namespace AkkaKv.Engine.Sessions;

/// <summary>Which limit a connection counts towards.</summary>
internal enum ConnectionPlace : byte
{
    None,
    Client,

    /// <summary>The connection came when <c>maxclients</c> was reached, and has yet to show that it belongs to the cluster.</summary>
    Candidate,
    Reserved,
}
