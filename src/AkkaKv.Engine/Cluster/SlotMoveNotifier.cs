using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Notifies clients that opted in (CLIENT MAINT_NOTIFICATIONS ON) when this node's slots begin to move, which may delay requests, and where the slots end up.
/// Clients then need not learn it from errors. go-redis, redis-py and node-redis opt in by default.
/// </summary>
/// <param name="settings">The settings, which determine the form of a node's address that is reported to clients.</param>
public sealed class SlotMoveNotifier(ServerSettings settings)
{
    /// <summary>The first sequence number of failover notices. Slot moves use lower numbers.</summary>
    private const long FailoverNumberBase = 1L << 40;

    /// <summary>
    /// The minimum time between slot move notifications to clients. Client libraries refresh the whole topology on each one, so slots that are moved one by
    /// one, as redis-cli does, are reported in batches.
    /// </summary>
    private const long PauseMs = 1_000;

    private readonly HashSet<ClientSession> _listeners = [];

    /// <summary>The slot map last reported to clients; null if there is nothing to report.</summary>
    private SlotMap? _reported;

    private long _reportedAtMs;

    /// <summary>The slot move whose start has been announced to clients and whose end has not; null if there is none.</summary>
    private SlotMove? _announced;

    /// <summary>Turns slot move notices on or off for a client.</summary>
    internal void Set(ClientSession session, bool wants)
    {
        if (wants)
        {
            _listeners.Add(session);
        }
        else
        {
            _listeners.Remove(session);
        }
    }

    /// <summary>Notifies clients of slot moves or of this master's replacement, after the node has learned of a change in the cluster.</summary>
    internal void OnClusterChanged(ClusterView before, ClusterState cluster, long nowMs)
    {
        if (_listeners.Count == 0 || !cluster.IsKnown || before is not { IsComplete: true, Map: { } old } || cluster.View is not { Map: { } map } view)
        {
            _reported = null;
            return;
        }

        _reported ??= old;
        NotifyOfMoves(cluster, nowMs);
        if (view.Find(cluster.ShardName) is { } own && before.Find(cluster.ShardName)?.Master.Id == cluster.Self.Id && own.Master.Id != cluster.Self.Id
            && map.RangesOf(own.Name) is { Count: > 0 } all)
        {
            // Derive the notification's sequence number from the shard's epoch, because a failover does not change the slot map's version, and clients ignore a
            // number that they have already seen.
            NotifyMoved(cluster, FailoverNumberBase + (own.Epoch * KeySlot.Count) + map.IndexOf(own.Name), [(own.Master, all)]);
        }
    }

    /// <summary>Sends the slot move notices that were delayed. Called several times a second.</summary>
    internal void Cron(ClusterState? cluster, long nowMs)
    {
        if (_reported is not null && cluster is { IsKnown: true } && _reported.Version != cluster.View.Map!.Version)
        {
            NotifyOfMoves(cluster, nowMs);
        }
    }

    private void NotifyOfMoves(ClusterState cluster, long nowMs)
    {
        SlotMap map = cluster.View.Map!;
        bool hasEnded = _announced is not null && !map.Moves.Contains(_announced);
        if (hasEnded || (_announced is null && IsDue(nowMs)))
        {
            IReadOnlyList<SlotRange> former = _reported!.RangesOf(cluster.ShardName);
            List<(ShardNode To, IReadOnlyList<SlotRange> Slots)> moved =
                [.. cluster.View.Shards.Where(other => other.Name != cluster.ShardName)
                    .Select(other => (other.Master, Common(map.RangesOf(other.Name), former))).Where(pair => pair.Item2.Count > 0)];
            if (hasEnded && moved.Count == 0)
            {
                // The move was aborted, so the slots stay on this node.
                moved.Add((cluster.Self, _announced!.Slots));
            }

            _reported = map;
            _announced = null;
            if (moved.Count > 0)
            {
                _reportedAtMs = nowMs;
                NotifyMoved(cluster, NumberOf(map, moved[0].Slots), moved);
            }
        }

        if (_announced is null && IsDue(nowMs) && map.Moves.FirstOrDefault(move => move.From == cluster.ShardName) is { } begun)
        {
            _announced = begun;
            Notify(reply =>
            {
                reply.Push(3);
                reply.Bulk("SMIGRATING"u8);
                reply.Integer(NumberOf(map, begun.Slots));
                reply.Bulk(string.Join(',', begun.Slots));
            });
        }
    }

    /// <summary>
    /// Computes a slot move notification's sequence number from the slot map version and the first moved slot. The version alone is not enough: two masters can
    /// report different moves under one version, and clients ignore a number that they have already seen.
    /// </summary>
    private static long NumberOf(SlotMap map, IReadOnlyList<SlotRange> slots) => (map.Version * KeySlot.Count) + slots[0].First;

    private bool IsDue(long nowMs) => nowMs - _reportedAtMs >= PauseMs;

    private void NotifyMoved(ClusterState cluster, long number, List<(ShardNode To, IReadOnlyList<SlotRange> Slots)> moved) => Notify(reply =>
    {
        reply.Push(3);
        reply.Bulk("SMIGRATED"u8);
        reply.Integer(number);
        reply.Array(moved.Count);
        foreach ((ShardNode to, IReadOnlyList<SlotRange> slots) in moved)
        {
            reply.Array(3);
            reply.Bulk(EndpointOf(cluster.Self, cluster.View));
            reply.Bulk(EndpointOf(to, cluster.View));
            reply.Bulk(string.Join(',', slots));
        }
    });

    /// <summary>
    /// Formats a node's address as host:port. As in MOVED, an IPv6 address gets no brackets, because client libraries would take them as part of the host.
    /// </summary>
    private string EndpointOf(ShardNode node, ClusterView view)
    {
        string? host = view.Shards.FirstOrDefault(shard => shard.Has(node.Host, node.Port)) is { } own ? settings.PreferredEndpoint.HostOf(own, node) : null;
        return string.Create(CultureInfo.InvariantCulture, $"{host ?? node.Host}:{node.Port}");
    }

    private void Notify(Action<ReplyWriter> write)
    {
        foreach (ClientSession listener in _listeners.Where(listener => listener.Reply.RespVersion > 2))
        {
            bool muted = listener.Reply.Muted;
            listener.Reply.Muted = false;
            write(listener.Reply);
            listener.Reply.Muted = muted;
            listener.Host.OutputReady();
        }
    }

    private static IReadOnlyList<SlotRange> Common(IReadOnlyList<SlotRange> some, IReadOnlyList<SlotRange> others) =>
        [.. some.SelectMany(one => others.Select(other => new SlotRange(Math.Max(one.First, other.First), Math.Min(one.Last, other.Last))))
            .Where(common => common.First <= common.Last)];
}
