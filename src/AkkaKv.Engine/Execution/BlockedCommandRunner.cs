using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Execution;

/// <summary>Finishes the commands that are blocked on keys, once those keys are ready.</summary>
internal sealed class BlockedCommandRunner(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, KeyLocks locks, CommandCallRecorder calls,
    ResultRecorder recorder, PubSubHub pubSub, TrackingTable trackingTable, BlockingKeyWaitQueues awaitedKeys, BlockedSessions waiting, CommandEffects effects,
    CommandContext context, CommandHandlerTable handlers, SessionAccessControl logins, LockedKeyCheck keyCheck, CommandRunner runner)
{
    /// <summary>Serves the sessions blocked on ready keys: keys in the order they became ready, sessions in the order they blocked.</summary>
    public void ServeAwaitedKeys(long nowMs)
    {
        while (awaitedKeys.TryTakeReady(out AwaitedKey awaited))
        {
            Serve(awaited, nowMs);
        }
    }

    /// <summary>
    /// Serves the sessions blocked on a changed key in arrival order, while the key has data. Each session's changes are propagated separately.
    /// </summary>
    private void Serve(AwaitedKey awaited, long nowMs)
    {
        context.NowMs = nowMs;
        context.Database = store[awaited.DatabaseIndex];
        trackingTable.EndReply();
        for (LinkedListNode<ClientSession>? node = awaited.Queue.First, next; node is not null; node = next)
        {
            if (awaited.LossWaiters == 0 && !context.Database.Find(awaited.Key).Exists)
            {
                // The last element is taken, so the other workers of a queue need no visit.
                break;
            }

            next = node.Next;
            ClientSession session = node.Value;
            if (session.Host.HasHungUp)
            {
                // Skip a blocked client that has disconnected but whose disconnect message has not been processed yet. Any data popped for it would be lost.
                continue;
            }

            var blocked = (BlockedOnKeys)session.Blocked!;
            if (locks.Any && keyCheck.Postpones(blocked, context.Database, awaited.Key))
            {
                continue;
            }

            context.Session = session;
            context.Row = blocked.Row;
            context.Args = blocked.Request.View;
            context.Changes = 0;
            context.MayDropFields = true;
            trackingTable.Current = session;
            recorder.BeginCommand(session, blocked.Row);
            effects.BeginCommand();
            runner.SkipEarlierErrors(session.Reply);
            long replied = session.Output.Length;
            long started = server.TimestampNanoseconds;
            KeyValueEntry entry = context.LookupQuiet(awaited.Key);
            bool ended = entry.Exists && entry.Type == blocked.Wait.Type
                ? blocked.Wait.IsEnough(context.Database, entry) && ServeFrom(blocked, awaited.Key)
                : blocked.Wait.WakesOnKeyLoss && HandlerOf(blocked).OnKeyLost(context, awaited.Key);
            trackingTable.EndReply();
            long nanoseconds = server.TimestampNanoseconds - started;
            effects.CountChanges(context.Changes);
            effects.EndCommand(session, blocked.Row, context.Args, awaited.DatabaseIndex, changed: false, nowMs);
            recorder.EndRequest(session, replied, isAnswered: ended);
            if (!ended)
            {
                continue;
            }

            effects.Unconfirmed?.EndCommand(session, blocked.Row, context.Args, awaited.DatabaseIndex, hasChanged: false);
            session.WriteOffset = replication.Offset;
            bool failed = runner.RecordErrors(session.Reply);
            runner.ObserveLatency(blocked.Row, nanoseconds);
            calls.EndedWait(session, blocked, nanoseconds, session.Output.Length - replied, failed, nowMs);
            waiting.Finish(session);
        }
    }

    /// <summary>
    /// Serves a blocked command when one of its keys becomes ready. In Redis 7.0 mode, the reply comes from that key. In Redis 8.8 mode, the command is rerun
    /// and uses its first existing key; a pop cannot block again, because one of its keys has elements. Stream reads are never rerun, because they must use the
    /// entry ids that were resolved when they blocked.
    /// </summary>
    /// <remarks>
    /// In Redis 8 mode, a blocked command's ACL permissions are checked again before it is served, because they may have changed during the wait.
    /// </remarks>
    private bool ServeFrom(BlockedOnKeys blocked, ReadOnlySpan<byte> key)
    {
        if (settings.RepliesAsRedis8 && context.Session.Account is { HasAllPermissions: false }
            && logins.CheckAccess(context.Session, blocked.Row, context.Args, AclRequestOrigin.TopLevel) is { IsAllowed: false } denial)
        {
            context.Reply.Error(AclByteStringConverter.Bytes(denial.Error(blocked.Row)));
            return true;
        }

        if (!settings.RepliesAsRedis8 || blocked.Wait.Type == DataType.Stream)
        {
            return HandlerOf(blocked).Serve(context, key);
        }

        pubSub.BeginReply(context.Session);
        try
        {
            handlers[blocked.Row](context);
            return true;
        }
        finally
        {
            pubSub.EndReply();
        }
    }

    private static BlockingCommandHandler HandlerOf(BlockedOnKeys blocked) => (BlockingCommandHandler)blocked.Wait;
}
