using System.Net;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>Replication of a data node: <c>akkakv.replication</c>.</summary>
public sealed record ReplicationSettings
{
    /// <summary>The master to replicate at start; null: start as a master.</summary>
    public required HostPort? ReplicaOf { get; init; }

    /// <summary>The name under which the cluster's sentinels watch the master of this node.</summary>
    public required string MasterName { get; init; }

    /// <summary>How long a node of a cluster that starts as a master waits for the sentinels' word.</summary>
    public required TimeSpan RoleWait { get; init; }

    /// <summary>In a cluster a master writes only by a lease from a majority of the sentinels.</summary>
    public bool Fencing { get; init; }

    /// <summary>bind-source-addr: the address of this machine from which the master is connected to; empty: the system's choice.</summary>
    public string SourceAddress { get; init; } = "";

    /// <summary>masteruser; empty: the default user.</summary>
    public required string MasterUser { get; init; }

    /// <summary>masterauth; empty: none.</summary>
    public required string MasterPassword { get; init; }

    /// <summary>tls-replication: the master is connected to with TLS, and others are told the TLS port.</summary>
    public bool Tls { get; init; }

    /// <summary>replica-read-only.</summary>
    public required bool ReadOnly { get; init; }

    /// <summary>replica-ignore-maxmemory.</summary>
    public required bool IgnoreMaxMemory { get; init; }

    /// <summary>replica-serve-stale-data.</summary>
    public required bool ServeStaleData { get; init; }

    /// <summary>replica-priority; the smallest is promoted first, 0 never.</summary>
    public required int Priority { get; init; }

    /// <summary>repl-backlog-size, bytes.</summary>
    public required long BacklogSize { get; init; }

    /// <summary>repl-diskless-sync-delay: how long the first replica that needs everything waits for others to share its snapshot with.</summary>
    public required TimeSpan FullSyncDelay { get; init; }

    /// <summary>repl-diskless-sync-max-replicas: so many that wait end the delay; 0: no such number.</summary>
    public required int FullSyncReplicas { get; init; }

    /// <summary>repl-ping-replica-period.</summary>
    public required TimeSpan PingPeriod { get; init; }

    /// <summary>repl-timeout; to be longer than <see cref="PingPeriod"/>.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>Replies that wait for a majority.</summary>
    public QuorumSettings Quorum { get; init; } = QuorumSettings.None;

    /// <summary>min-replicas-to-write; 0: off.</summary>
    public required int MinReplicasToWrite { get; init; }

    /// <summary>min-replicas-max-lag.</summary>
    public required TimeSpan MinReplicasMaxLag { get; init; }

    /// <summary>replica-announce-ip; empty: the gateway's.</summary>
    public required string AnnounceHost { get; init; }

    /// <summary>replica-announce-port; 0: the gateway's.</summary>
    public required int AnnouncePort { get; init; }

    /// <summary>The same for a node of a shard: where nothing else was said, it belongs to its first node, and all of them count.</summary>
    internal ReplicationSettings In(DeclaredShard shard, HostPort self) => this with
    {
        MasterName = shard.Name,
        ReplicaOf = ReplicaOf ?? (shard.Nodes[0] == self ? null : shard.Nodes[0]),
        Quorum = Quorum.IsWholeShard ? Quorum with { IsWholeShard = false, Nodes = shard.Nodes } : Quorum,
    };

    internal static ReplicationSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.replication";
        return new ReplicationSettings
        {
            ReplicaOf = reader.Master($"{At}.replicaof"),
            MasterName = reader.RequiredText($"{At}.master-name", "the name of a master"),
            RoleWait = reader.Duration($"{At}.role-wait", TimeSpan.Zero, TimeSpan.FromMinutes(10)),
            Fencing = reader.Switch($"{At}.fencing"),
            SourceAddress = reader.Text($"{At}.source-address"),
            MasterUser = reader.Text($"{At}.master-user"),
            MasterPassword = reader.Text($"{At}.master-password"),
            Tls = reader.Switch($"{At}.tls"),
            ReadOnly = reader.Switch($"{At}.read-only"),
            IgnoreMaxMemory = reader.Switch($"{At}.ignore-max-memory"),
            ServeStaleData = reader.Switch($"{At}.serve-stale-data"),
            Priority = reader.Whole($"{At}.priority", "replica-priority"),
            BacklogSize = reader.Bytes($"{At}.backlog-size", "repl-backlog-size"),
            FullSyncDelay = reader.Duration($"{At}.full-sync-delay", "repl-diskless-sync-delay", TimeSpan.FromSeconds(1)),
            FullSyncReplicas = reader.Whole($"{At}.full-sync-replicas", "repl-diskless-sync-max-replicas"),
            PingPeriod = reader.Duration($"{At}.ping-period", "repl-ping-replica-period", TimeSpan.FromSeconds(1), min: TimeSpan.FromMilliseconds(100)),
            Timeout = reader.Duration($"{At}.timeout", "repl-timeout", TimeSpan.FromSeconds(1), min: TimeSpan.FromMilliseconds(200)),
            Quorum = QuorumSettings.Read(reader),
            MinReplicasToWrite = reader.Whole($"{At}.min-replicas-to-write", "min-replicas-to-write"),
            MinReplicasMaxLag = reader.Duration($"{At}.min-replicas-max-lag", "min-replicas-max-lag", TimeSpan.FromSeconds(1)),
            AnnounceHost = reader.Text($"{At}.announce-host"),
            AnnouncePort = reader.Port($"{At}.announce-port", allowZero: true),
        };
    }

    /// <summary>What will not work as it is, and is taken nevertheless, because CONFIG SET takes it as Redis does.</summary>
    public IEnumerable<string> Doubts()
    {
        if (Timeout <= PingPeriod)
            yield return "akkakv.replication.timeout (repl-timeout) is not more than ping-period (repl-ping-replica-period): every quiet link will be given up";
        if (SourceAddress.Length > 0 && !IPAddress.TryParse(SourceAddress, out _))
            yield return $"akkakv.replication.source-address (bind-source-addr) is '{SourceAddress}', which is no address: the system chooses one";
        if (MasterUser.Length > 0 && MasterPassword.Length == 0)
            yield return "akkakv.replication.master-user (masteruser) is set, and master-password (masterauth) is not: this node does not log in to its master";
    }
}
