namespace AkkaKv.Settings;

/// <summary>The roles of a node, in any combination. In settings they are the names in lower case, and <c>router</c> is the same as <c>gateway</c>.</summary>
[Flags]
public enum RoleSet
{
    /// <summary>No role; never a valid setting.</summary>
    None = 0,

    /// <summary>A data node: keyspace, its RESP port, replication.</summary>
    Data = 1,

    /// <summary>A sentinel: watches masters and fails them over.</summary>
    Sentinel = 2,

    /// <summary>A router: forwards clients to whichever node is master.</summary>
    Gateway = 4,
}
