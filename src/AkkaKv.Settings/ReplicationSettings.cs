using System.Net;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>
/// A data node's replication role: the part of <c>akkakv.replication</c> that depends on its shard. The other replication settings are in the
/// <see cref="Setting"/> table.
/// </summary>
public sealed record ReplicationSettings
{
    /// <summary>The master to replicate at start; null: start as a master.</summary>
    public required HostPort? ReplicaOf { get; init; }

    /// <summary>The name under which the cluster's sentinels watch the master of this node.</summary>
    public required string MasterName { get; init; }

    /// <summary>How long a cluster node that starts as a master waits for the sentinels to confirm its role.</summary>
    public required TimeSpan RoleWait { get; init; }

    /// <summary>Whether a master in a cluster needs a lease from a majority of the sentinels to write.</summary>
    public bool Fencing { get; init; }

    /// <summary>The configured password with which a replica logs in to its master. CONFIG SET does not change this property.</summary>
    public required RotatingSecret MasterPassword { get; init; }

    /// <summary>The settings of the shard's quorum: the data nodes of which a majority must have a write before the client gets its reply.</summary>
    public QuorumSettings Quorum { get; init; } = QuorumSettings.None;

    /// <summary>
    /// Returns a copy of the replication settings for a node of a shard. By default the node replicates the shard's first node, and a quorum of "*" becomes all
    /// of the shard's nodes.
    /// </summary>
    internal ReplicationSettings ForShard(DeclaredShard shard, HostPort self) => this with
    {
        MasterName = shard.Name,
        ReplicaOf = ReplicaOf ?? (shard.Nodes[0] == self ? null : shard.Nodes[0]),
        Quorum = Quorum.IsWholeShard ? Quorum with { IsWholeShard = false, Nodes = shard.Nodes } : Quorum,
    };

    internal static ReplicationSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.replication";
        reader.ReadRowsThrough(Setting.AofTimestamps);
        var replication = new ReplicationSettings
        {
            ReplicaOf = reader.Master($"{At}.replicaof"),
            MasterName = reader.RequiredText($"{At}.master-name", "the name of a master"),
            RoleWait = reader.Duration($"{At}.role-wait", TimeSpan.Zero, TimeSpan.FromMinutes(10)),
            Fencing = reader.Switch($"{At}.fencing"),
            MasterPassword = reader.Secrets.Read($"{At}.master-password"),
        };

        // Configuration errors are reported in the order in which the settings are read. SourceAddress and ReplicaIgnoreMaxMemory are read in a different order
        // than reference.conf lists them.
        reader.ReadRow(Setting.SourceAddress);
        reader.ReadRowsThrough(Setting.ReplicaReadOnly);
        reader.ReadRow(Setting.ReplicaIgnoreMaxMemory);
        reader.ReadRowsThrough(Setting.ReplTimeout);
        replication = replication with { Quorum = QuorumSettings.Read(reader) };
        reader.ReadRowsThrough(Setting.ReplicaAnnouncePort);
        return replication;
    }

    /// <summary>Warnings about values that will not work but are accepted, because CONFIG SET accepts them as Redis does.</summary>
    public static IEnumerable<string> ListWarnings(SettingValues values)
    {
        string source = values.Get(Setting.SourceAddress);
        if (values.Get(Setting.ReplTimeout) <= values.Get(Setting.ReplPingPeriod))
        {
            yield return "akkakv.replication.timeout (repl-timeout) is not more than ping-period (repl-ping-replica-period): "
                + "every idle replication link will time out";
        }

        if (source.Length > 0 && !IPAddress.TryParse(source, out _))
        {
            yield return $"akkakv.replication.source-address (bind-source-addr) is '{source}', which is not an address: the system chooses one";
        }

        if (values.Get(Setting.MasterUser).Length > 0 && values.Get(Setting.MasterPassword).Length == 0)
        {
            yield return "akkakv.replication.master-user (masteruser) is set, and master-password (masterauth) is not: this node does not log in to its master";
        }
    }
}
