using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// The blocking pops and stream reads across shards that have found no element. The master of each key reports when it has one, without consuming it. That
/// wakes one waiter, or all those of an XREAD. A waiter's next round looks at all its keys in order.
/// </summary>
internal sealed class PopWaiters(
    KeyValueStore store, IReplicationControl replication, ShardScope scope, OtherShards otherShards, BlockingKeyWaitQueues awaitedKeys, BlockedSessions waiting,
    RoundSteps roundSteps)
{
    /// <summary>Each question needs a channel. The waiters for further keys look for themselves from time to time.</summary>
    private const int QuestionsMax = 256;

    private const long PollMs = 100;

    /// <summary>The time that a woken waiter gets to take the element, before the key is asked for again.</summary>
    private const long WakePauseMs = 2;

    private readonly Dictionary<AwaitRequest, Queue<BlockedOnShards>> _byKey = [];
    private int _questions;

    /// <summary>Lets a pop time out or be unblocked while it belongs to no round. Returns its new state.</summary>
    public BlockedOnShards Park(BlockedOnShards wait)
    {
        waiting.Remove(wait.Session);
        BlockedOnShards parked = wait with { IsParked = true, DeadlineMs = wait.PopDeadlineMs!.Value };
        wait.Session.Blocked = parked;
        waiting.Add(wait.Session);
        return parked;
    }

    public void Await(BlockedOnShards parked, IEnumerable<AwaitRequest> keys)
    {
        (parked.Failures, parked.FailingSinceMs) = (0, null);
        foreach (AwaitRequest key in keys)
        {
            bool isNew = _byKey.TryAdd(key, new Queue<BlockedOnShards>());
            _byKey[key].Enqueue(parked);
            if (isNew)
            {
                Ask(key);
            }
        }
    }

    /// <summary>Wakes all waiters, because this node is no longer their master.</summary>
    public void WakeAll() => Array.ForEach([.. _byKey.Values.SelectMany(waiters => waiters)], roundSteps.Resume);

    /// <summary>At the key's master: replies OK when the key has an element, and null after a while.</summary>
    public void Answer(CommandContext context, AwaitRequest request, AwaitedKeyReport report)
    {
        ReadOnlySpan<byte> key = request.Key.Span;
        if (!scope.Owns(key) || replication.IsReplica || request.Database >= store.DatabaseCount)
        {
            context.Reply.Error(RoundErrors.Unavailable);
            return;
        }

        if (report.IsReady(store[request.Database], key, context.NowMs))
        {
            context.Reply.Ok();
            return;
        }

        var blocked = new BlockedOnKeys(new OwnedRequestArguments(context.Args), context.Row, request.Database, report)
        {
            DeadlineMs = context.NowMs + report.QuestionMaxMs,
        };
        awaitedKeys.Add(context.Session, blocked, key);
        context.Block(blocked);
    }

    /// <summary>
    /// Answers a router's CLIENT ROUTED LASTID for another shard's stream; with null if that fails. The XREAD behind it waits meanwhile, so the router never
    /// resumes that from a later id.
    /// </summary>
    public void AskLastId(CommandContext context, ReadOnlySpan<byte> key)
    {
        (ClientSession session, var wait) = (context.Session, new BlockedOnPeer { DeadlineMs = long.MaxValue });
        var question = new AwaitRequest { Key = ByteString.CopyFrom(key), Database = session.DatabaseIndex };
        context.Block(wait);
        roundSteps.Call(scope.Cluster!.NewestMap?.OwnerOf(scope.Cluster.SlotOf(key)) ?? "", "LASTOF", question, reply =>
        {
            if (!ReferenceEquals(session.Blocked, wait))
            {
                return;
            }

            if (reply is { IsError: false, IsNull: false })
            {
                session.Reply.Bulk(reply.Bytes);
            }
            else
            {
                session.Reply.NullBulk();
            }

            waiting.Finish(session);
        });
    }

    private void Ask(AwaitRequest key)
    {
        Queue<BlockedOnShards> waiters = _byKey[key] = new(_byKey[key].Where(wait => wait.IsCurrent));
        if (waiters.Count == 0)
        {
            _byKey.Remove(key);
        }
        else if (_questions < QuestionsMax && scope.Cluster!.View.Map!.OwnerOf(scope.Cluster.SlotOf(key.Key.Span)) is { } shard)
        {
            _questions++;
            roundSteps.Call(shard, "AWAIT", key, reply =>
            {
                _questions--;
                OnAnswer(key, wakes: reply is { IsError: false, IsNull: false }, pauseMs: reply is null or { IsError: true } ? PollMs : WakePauseMs);
            });
        }
        else
        {
            otherShards.Peers!.Later(PollMs, () => OnAnswer(key, wakes: true, WakePauseMs));
        }
    }

    private void OnAnswer(AwaitRequest key, bool wakes, long pauseMs)
    {
        while (wakes && _byKey[key].TryDequeue(out BlockedOnShards? wait))
        {
            wakes = !wait.IsCurrent || key.Stream is { HasGroup: false };
            roundSteps.Resume(wait);
        }

        otherShards.Peers!.Later(pauseMs, () => Ask(key));
    }

    private sealed record BlockedOnPeer : BlockedState
    {
        public override bool CanBeUnblocked => false;
    }
}
