namespace AkkaKv.Cluster;

/// <summary>The role names used in cluster membership; the same as in HOCON.</summary>
public static class RoleNames
{
    /// <summary>The role of a node that holds data, as master or replica.</summary>
    public const string Data = "data";

    /// <summary>The role of a node that watches masters and runs failovers.</summary>
    public const string Sentinel = "sentinel";

    /// <summary>The role of a node that routes client requests to the master.</summary>
    public const string Gateway = "gateway";

    /// <summary>The name of a role in logs. Nodes still announce the router role to each other by its older name.</summary>
    public static string ForDisplay(string role) => role == Gateway ? "router" : role;
}
