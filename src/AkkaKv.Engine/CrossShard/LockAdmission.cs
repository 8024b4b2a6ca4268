using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Decides whether this shard may lock keys for a round. A lock is a promise to execute, so everything that could refuse a command is checked here, and
/// nothing later.
/// </summary>
internal sealed class LockAdmission(CommandEngine engine, CommandPreconditions preconditions, PartRunner runner)
{
    /// <summary>A router repeats the request until its <c>park-timeout</c>.</summary>
    public const string Unavailable = "TRYAGAIN A transaction across shards cannot use one of its shards now; nothing was executed";

    /// <summary>Whether a refusal is the client's reply. All others pass by themselves.</summary>
    public static bool IsFinal(string error) =>
        error.Split(' ')[0] is "OOM" or "MISCONF" || error.StartsWith("NOREPLICAS Not enough good", StringComparison.Ordinal);

    /// <summary>Whether this node has everything that its shard has acknowledged, and may begin to read or write for a round.</summary>
    public bool Serves(LockKind kind, long nowMs) => engine.CrossShard.IsOn && (kind == LockKind.Read
        ? engine.Replication.LeadsQuorum && engine.Shard is { Refusal: null, ReadsWait: false }
        : engine.Results.MayRecord(nowMs));

    /// <summary>
    /// Whether this node may execute or forget a round that holds its locks. CLIENT PAUSE does not prevent that: the locks would outlast the pause, and a
    /// cutover would find half a transaction.
    /// </summary>
    public bool MayFinish => engine.CrossShard.IsOn && engine.MaySendToReplicas && engine.Replication.LeadsQuorum && !engine.Pause.AwaitsLease
        && engine.Server.Loading is null && engine.Shard is { Refusal: null, WriteRefusal: null } && engine.Cluster!.ShardName.Length > 0;

    /// <summary>The error for a request for locks; null if it is admitted.</summary>
    public string? FindRefusal(LockRequest request, long nowMs)
    {
        if (engine.Cluster is not { IsKnown: true } cluster || cluster.ShardName != request.Shard || !Serves(request.Kind, nowMs) || engine.MigratingKeys.Any
            || (request.Part.LocksAll && cluster.IsDraining) || (request.Kind != LockKind.Read && !engine.CrossShard.Fence.Admits()))
        {
            return Unavailable;
        }

        byte[]? first = null;
        foreach ((var key, _) in KeyLocks.KeysOf(request.Part))
        {
            first ??= key.ToByteArray();
            if (!MayLock(cluster, cluster.SlotOf(key.Span)) || cluster.IsClosed(key.Span))
            {
                return Unavailable;
            }
        }

        return first is null ? null : CheckAsCommand(request.Kind, first, nowMs);
    }

    private static bool MayLock(ClusterState cluster, int slot) =>
        cluster.Owns(slot) && !cluster.Holds(slot) && !(cluster.IsDraining && cluster.OwnMove!.Has(slot));

    /// <summary>Applies the checks of a command with the same flags: for memory, disks, replicas and pauses.</summary>
    /// <remarks>Rounds need no throttle, because each waits for the quorum, and few run at once.</remarks>
    private string? CheckAsCommand(LockKind kind, byte[] key, long nowMs)
    {
        ReadOnlySpan<byte> name = kind switch
        {
            LockKind.Read => "get"u8,
            LockKind.Write => "del"u8,
            _ => "incr"u8,
        };
        (ClientSession session, CommandRow row, RequestArguments request) =
            (runner.Session, engine.Table.Find(name)!, new OwnedRequestArguments(name.ToArray(), key).View);
        ReadOnlySpan<byte> refusal = preconditions.Check(session, row, request, nowMs);
        if (refusal.IsEmpty && kind != LockKind.Read && engine.Throttle is { IsOn: true, Refusal: { } stalled })
        {
            refusal = stalled;
        }

        return !refusal.IsEmpty ? Encoding.UTF8.GetString(refusal) : preconditions.IsHeldBack(session, row, request, nowMs) ? Unavailable : null;
    }
}
