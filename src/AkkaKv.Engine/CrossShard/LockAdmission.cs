using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Checks;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Decides whether this shard may lock keys for a round. A lock is a promise to execute, so everything that could refuse a command is checked here, and
/// nothing later.
/// </summary>
internal sealed class LockAdmission(
    IServerControl server, IReplicationControl replication, MigratingKeys migratingKeys, ShardScope scope, OtherShards otherShards, CommandPauseState pause,
    WriteThrottle throttle, QuorumAccessState quorum, WriteAuthority authority, RouterResults results, CommandPreconditions preconditions,
    PartRunner partRunner, BackupFence fence, RuleAdmission rules, BlockingKeyWaitQueues awaitedKeys)
{
    /// <summary>Whether this node has everything that its shard has acknowledged, and may begin to read or write for a round.</summary>
    public bool Serves(LockKind kind, long nowMs) => otherShards.IsOn && (kind == LockKind.Read
        ? replication.LeadsQuorum && quorum is { Refusal: null, ReadsWait: false }
        : results.MayRecord(nowMs));

    /// <summary>
    /// Whether this node may execute or forget a round that holds its locks. CLIENT PAUSE does not prevent that: the locks would outlast the pause, and a
    /// cutover would find half a transaction.
    /// </summary>
    public bool MayFinish => otherShards.IsOn && authority.MaySendToReplicas && replication.LeadsQuorum && !pause.AwaitsLease
        && server.Loading is null && quorum is { Refusal: null, WriteRefusal: null } && scope.Cluster!.ShardName.Length > 0;

    /// <summary>The error for a request for locks; null if it is admitted.</summary>
    public TypedError? FindRefusal(LockRequest request, long nowMs)
    {
        if (scope.Cluster is not { IsKnown: true } cluster || cluster.ShardName != request.Shard || !Serves(request.Kind, nowMs) || migratingKeys.Any
            || (request.Part.LocksAll && !MayList(cluster, request.Part)) || (request.Kind != LockKind.Read && !fence.Admits()))
        {
            return RoundErrors.Unavailable;
        }

        byte[]? first = null;
        foreach ((var key, _) in KeyLocks.KeysOf(request.Part))
        {
            first ??= key.ToByteArray();
            if (!MayLock(cluster, cluster.SlotOf(key.Span)) || cluster.IsClosed(key.Span))
            {
                return RoundErrors.Unavailable;
            }
        }

        if (request.Unawaited.Any(key => awaitedKeys.HasInAnyDatabase(key.Span)))
        {
            return RoundErrors.Unavailable;
        }

        if (rules.Refuses(request))
        {
            return RoundErrors.Linked;
        }

        return first is null ? null : CheckAsCommand(request.Kind, first, nowMs);
    }

    /// <summary>The shards' lists make up all keys only if no slot changes its owner between them.</summary>
    private static bool MayList(ClusterState cluster, PartState part) =>
        cluster is { IsDraining: false, HoldsAny: false } && cluster.NewestMap?.Version == part.MapVersion;

    private static bool MayLock(ClusterState cluster, int slot) =>
        cluster.Owns(slot) && !cluster.Holds(slot) && !(cluster.IsDraining && cluster.OwnMove!.Has(slot));

    /// <summary>Applies the checks of a command with the same flags: for memory, disks, replicas and pauses.</summary>
    /// <remarks>Rounds need not wait for slow disks or replicas, because each waits for the quorum, and few run at once.</remarks>
    private TypedError? CheckAsCommand(LockKind kind, byte[] key, long nowMs)
    {
        ReadOnlySpan<byte> name = kind switch
        {
            LockKind.Read => "get"u8,
            LockKind.Write => "del"u8,
            _ => "incr"u8,
        };
        (ClientSession session, CommandRow row, RequestArguments request) =
            (partRunner.Session, CommandTable.Default.Find(name)!, new OwnedRequestArguments(name.ToArray(), key).View);
        ReadOnlySpan<byte> refusal = preconditions.Check(session, row, request, nowMs);
        if (refusal.IsEmpty && kind != LockKind.Read && throttle is { IsOn: true, Refusal: { } stalled })
        {
            refusal = stalled;
        }

        return !refusal.IsEmpty ? RoundErrors.OfCheck(refusal) : preconditions.IsHeldBack(session, row, request, nowMs) ? RoundErrors.Unavailable : null;
    }
}
