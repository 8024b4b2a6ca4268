using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.State;

/// <summary>Says what this node may do without a client's request: write to the replication stream, and expire or evict keys.</summary>
internal sealed class WriteAuthority(
    ServerSettings settings, IServerControl server, IReplicationControl replication, RunningRequest running, ShardScope scope, CommandPauseState pause,
    KeyLocks locks)
{
    /// <summary>
    /// Whether commands that change no data may be sent to replicas. False on a replica, which only relays; during a planned failover, when the replication
    /// offset must not advance; and without a lease, when another node may be the master.
    /// </summary>
    public bool MaySendToReplicas => !replication.IsReplica && !replication.IsFailingOver && !replication.IsFenced && !pause.IsForFailover
        && !pause.IsForShutdown;

    /// <summary>
    /// Whether this server removes expired keys itself. Masters do, unless they are fenced, paused or loading. A node counts as loading until it knows its
    /// role, because an earlier removal would be written into another node's replication history.
    /// </summary>
    public bool ExpiresKeys(long nowMs) =>
        !replication.IsReplica && !replication.IsFenced && (!pause.IsActive(nowMs) || running.IsCommitting) && server.Loading is null;

    public bool MayEvict(ReadOnlySpan<byte> key) => scope.Owns(key) && !locks.Keeps(key) && (settings.Feeds.Count == 0 || FeedsAllowEviction(key));

    /// <summary>
    /// Whether this shard is responsible for expiring the key. It is not if it does not own the key's slot or is handing that slot over, because the other
    /// shard has the key and the expiry would be announced twice. Nor is it in <c>import-mode</c>, where the server being copied expires the keys.
    /// </summary>
    public bool IsResponsibleFor(ReadOnlySpan<byte> key) => !settings.FollowsSource && IsSettledHere(key);

    /// <summary>Whether this shard may add to a feed's stream. A demoted primary still does, because its standby needs the entries in its outboxes.</summary>
    public bool MayFeed(ReadOnlySpan<byte> stream) =>
        (!settings.FollowsSource || settings is { Role.Kind: StandbyRoleKind.Demoted, ImportMode: false, IsRoleInDoubt: false }) && IsSettledHere(stream);

    private bool IsSettledHere(ReadOnlySpan<byte> key)
    {
        if (scope.Cluster is not { } cluster)
        {
            return true;
        }

        int slot = cluster.SlotOf(key);
        return cluster.Owns(slot) && !cluster.Holds(slot) && !locks.Keeps(key);
    }

    /// <summary>A feed keeps its stream. Nor may it report the eviction of a key that another shard is taking over.</summary>
    private bool FeedsAllowEviction(ReadOnlySpan<byte> key) =>
        !settings.Feeds.HasStream(key) && !(scope.Cluster is { HoldsAny: true } cluster && cluster.Holds(cluster.SlotOf(key)));
}
