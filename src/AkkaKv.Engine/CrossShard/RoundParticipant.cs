using System.Globalization;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Scouts;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Answers the coordinators of other shards: locks keys for a round, executes its commands, or forgets it.</summary>
/// <remarks>Each reply waits for the quorum, so a coordinator learns only what a successor of this master knows too.</remarks>
internal sealed class RoundParticipant(
    KeyValueStore store, IServerControl server, ShardScope scope, KeyLocks locks, CommandEffects effects, LockedKeyCheck keyCheck, RouterResults results,
    CrossShardStatistics roundStatistics, RoundSteps roundSteps, RoundRecords roundRecords, PartRunner partRunner, LockAdmission lockAdmission,
    RoundCoordinator coordinator, ScoutProbes scoutProbes, WriteThrottle throttle)
{
    /// <summary>The locks of a round that only reads end by themselves. Its coordinator notices that, and begins again.</summary>
    private const long ReadLockMaxMs = 1_000;

    private readonly Dictionary<long, HeldLocks> _readLocks = [];

    public bool HasReadLocks => _readLocks.Count > 0;

    /// <summary>Locks keys, and replies with the replies to the probes; with null if a watched key has changed.</summary>
    public void Lock(CommandContext context, LockRequest request)
    {
        if (request.Scout is not null)
        {
            scoutProbes.Answer(context, request);
            return;
        }

        PartState part = request.Part;
        ClientSession?[] watchers = [.. request.WatchLinks.Select(results.FindSession)];
        WatchedKey[] watched = [.. watchers.SelectMany(watcher => watcher?.Watched.Keys ?? [])];
        if (Array.Exists(watchers, watcher => watcher is null or { Watched.Count: 0 }))
        {
            context.Reply.Error(RoundErrors.WatchEnded);
            return;
        }

        if (!Array.TrueForAll(watched, key => scope.Owns(key.Key)))
        {
            context.Reply.NullArray();
            return;
        }

        part.Read.AddRange(watched.Select(key => ByteString.CopyFrom(key.Key)));
        if (lockAdmission.FindRefusal(request, context.NowMs) is { } refusal)
        {
            context.Reply.Error(refusal);
            return;
        }

        // A round with a time of its own relies on what it has read here before. Only the last shard of a read keeps no lock.
        bool isExtension = roundRecords.Parts.ContainsKey(part.Round) || _readLocks.ContainsKey(part.Round);
        if (part.UnixMs != 0 && !isExtension && !(request is { Kind: LockKind.Read, IsLast: true }))
        {
            context.Reply.Error(RoundErrors.Unavailable);
            return;
        }

        if (throttle.DefersRounds && request.Kind == LockKind.Grow && !isExtension)
        {
            context.Reply.Error(RoundErrors.Slowed);
            return;
        }

        switch (locks.StateOf(part, isExtension))
        {
            case LockState.Stuck:
                context.Reply.Error(RoundErrors.Stuck);
                return;
            case LockState.Held when request.MayWait:
                roundStatistics.LockWaits++;
                context.Block(keyCheck.Wait(context.Session, context.Args, part.LocksAll));
                locks.Reserve(part);
                return;
            case LockState.Held:
                context.Reply.Error(RoundErrors.Locked);
                return;
        }

        if (Array.Exists(watchers, watcher => watcher!.Watched.IsDirty || WatchedKeys.HasExpired(watcher, store, context.NowMs)))
        {
            ReplyAfterQuorum(context).NullArray();
            return;
        }

        Grant(context, request, revealsAll: watched.Length > 0);
    }

    /// <summary>Executes a round's commands once, and replies with their replies; with null if this shard does not know the round.</summary>
    public void Commit(CommandContext context, CommitRequest request)
    {
        if (!MayWriteFor(context, request.Part.Shard))
        {
            return;
        }

        if (roundRecords.Parts.GetValueOrDefault(request.Round) is { Locks: { } held, State: var locked })
        {
            var executed = new PartState { Round = locked.Round, Coordinator = locked.Coordinator, MapVersion = locked.MapVersion, IsExecuted = true };
            long usedBefore = store.UsedMemory;
            locks.Release(held);
            roundSteps.RunAtomically(() =>
            {
                // At the time of the probes, so that no key has expired since it was judged.
                long nowMs = request.Part.UnixMs != 0 ? request.Part.UnixMs : locked.UnixMs;
                executed.Replies.AddRange(partRunner.RunCommitted(request.Part.Commands, nowMs));
                roundRecords.Propagate(new() { Part = executed });
            });
            throttle.RoundGrowthBytes += store.UsedMemory - usedBefore;
        }

        ReplyWith(ReplyAfterQuorum(context), roundRecords.Parts.GetValueOrDefault(request.Round)?.State.Replies);
    }

    /// <summary>Releases the locks of a round that has nothing to execute here. Replies 1 if a round that only reads has had them all the time.</summary>
    public void Unlock(CommandContext context, RoundList request)
    {
        long round = request.Rounds.FirstOrDefault();
        bool wasHeld = _readLocks.Remove(round, out HeldLocks? held) && lockAdmission.Serves(LockKind.Read, context.NowMs);
        locks.Release(held);
        if (roundRecords.Parts.ContainsKey(round) && lockAdmission.MayFinish)
        {
            roundRecords.Propagate(new() { PartsForgotten = new() { Rounds = { round } } });
        }

        context.Session.HasTouchedData = context.Session.HasRunDataCommand = true;
        context.Reply.Integer(wasHeld ? 1 : 0);
    }

    /// <summary>Replies with those of the rounds that this shard, as their coordinator, is done with or will never commit.</summary>
    public void ListEnded(CommandContext context, RoundList request)
    {
        if (MayWriteFor(context, request.Shard))
        {
            long[] ended = [.. request.Rounds.Where(round => !coordinator.IsActive(round))];
            ReplyAfterQuorum(context).Array(ended.Length);
            Array.ForEach(ended, round => context.Reply.Integer(round));
        }
    }

    /// <summary>Releases the overdue locks of rounds that only read, or all of them.</summary>
    public void EndReadLocks(bool endsAll)
    {
        foreach ((long round, HeldLocks held) in _readLocks)
        {
            if (endsAll || server.MonotonicMs - held.SinceMs >= ReadLockMaxMs)
            {
                _readLocks.Remove(round);
                locks.Release(held);
            }
        }
    }

    private static ReplyWriter ReplyAfterQuorum(CommandContext context)
    {
        (context.Session.HasTouchedData, context.Session.HasRunDataCommand, context.Session.RevealedOffset) = (true, true, long.MaxValue);
        return context.Reply;
    }

    private static void ReplyWith(ReplyWriter writer, IList<ByteString>? replies)
    {
        if (replies is null)
        {
            writer.NullArray();
            return;
        }

        writer.Array(replies.Count);
        foreach (ByteString reply in replies)
        {
            writer.Bulk(reply.Span);
        }
    }

    private void Grant(CommandContext context, LockRequest request, bool revealsAll)
    {
        (PartState part, ClientSession session) = (request.Part, context.Session);
        (part.UnixMs, partRunner.Session.RevealedOffset) = (part.UnixMs != 0 ? part.UnixMs : context.NowMs, 0);
        partRunner.Session.AddedReplyBytes = 0;
        List<ByteString> replies = request.WantsTime ? [ByteString.CopyFromUtf8(part.UnixMs.ToString(CultureInfo.InvariantCulture))] : [];
        bool isRecorded = request.Kind != LockKind.Read && !(request.WantsTime && HasLocksOf(part));
        roundSteps.RunAtomically(() =>
        {
            replies.AddRange(RunProbes(request));
            if (isRecorded)
            {
                roundRecords.Propagate(new() { Part = part });
            }
            else if (request is { Kind: LockKind.Read, IsLast: false } && !_readLocks.ContainsKey(part.Round))
            {
                _readLocks[part.Round] = locks.Take(part);
            }
        });

        long revealed = isRecorded || revealsAll ? long.MaxValue : Math.Max(session.RevealedOffset, partRunner.Session.RevealedOffset);
        ReplyWith(ReplyAfterQuorum(context), replies);
        session.RevealedOffset = revealed;
    }

    /// <summary>Whether the round has all these locks from an earlier request, which a majority has confirmed since.</summary>
    private bool HasLocksOf(PartState wanted) => roundRecords.Parts.GetValueOrDefault(wanted.Round)?.State is { } held && KeyLocks.AreSame(held, wanted);

    private List<ByteString> RunProbes(LockRequest request)
    {
        if (request.UndoesProbes)
        {
            effects.BeginTentative();
        }

        try
        {
            return [.. request.Probes.Select(probe => partRunner.Run(probe, request.Part.UnixMs))];
        }
        finally
        {
            if (request.UndoesProbes)
            {
                effects.RollBack();
            }
        }
    }

    /// <summary>The name is checked because a node can come back at the same address in another shard.</summary>
    private bool MayWriteFor(CommandContext context, string shard)
    {
        bool mayWrite = scope.Cluster?.ShardName == shard && lockAdmission.MayFinish;
        if (!mayWrite)
        {
            context.Reply.Error(RoundErrors.Unavailable);
        }

        return mayWrite;
    }
}
