namespace AkkaKv.Engine.Sessions;

/// <summary>The purpose of a connection from a router to a data node.</summary>
public enum RouterConnectionRole
{
    /// <summary>The connection is used by the router itself, or shared by many clients of a router of 1.0.0.</summary>
    Shared,

    /// <summary>The router's connection is dedicated to one client, and another shard is responsible for showing that client in CLIENT LIST.</summary>
    Extra,

    /// <summary>The router's connection is dedicated to one client, and this shard is responsible for showing that client in CLIENT LIST.</summary>
    Home,
}

/// <summary>A data node's state for a connection from a router that has authenticated with the cluster's secret.</summary>
/// <param name="address">The address of the router's client.</param>
/// <param name="localAddress">The router's address that the client connected to.</param>
public sealed class RouterConnectionState(string address, string localAddress)
{
    /// <summary>The address of the router's client.</summary>
    public string Address => address;

    /// <summary>The router's address that the client connected to.</summary>
    public string LocalAddress => localAddress;

    /// <summary>Whether the router shares this connection among clients or dedicates it to one.</summary>
    public RouterConnectionRole Role { get; internal set; }

    /// <summary>Whether the session ends with this request, and the connection then carries a channel for each of the router's sessions.</summary>
    public bool BecomesLink { get; internal set; }

    /// <summary>Whether the router is replaying a command that another master has already accepted.</summary>
    internal bool IsReplaying { get; set; }
}
