using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// The sessions blocked in XREADGROUP CLAIM. A pending entry becomes claimable just by being idle long enough, without any command, so these sessions' consumer
/// groups are polled.
/// </summary>
internal sealed class BlockedClaimReaders(CommandEngine engine) : EngineModule
{
    private readonly List<(ClientSession Session, StreamReadRequest Request, BlockingCommandHandler Wait)> _waits = [];

    /// <summary>Registers a session that has begun to wait in XREADGROUP CLAIM. It is dropped at the first check after its wait has ended.</summary>
    public void Add(ClientSession session, in StreamReadRequest request, BlockingCommandHandler wait) => _waits.Add((session, request, wait));

    /// <summary>Marks a stream key as ready if a session blocked on it can claim an idle pending entry.</summary>
    public override void EndCron(long nowMs)
    {
        _waits.RemoveAll(static waiting => (waiting.Session.Blocked as BlockedOnKeys)?.Wait != waiting.Wait);

        // Claiming an idle pending entry is a write that no client command triggers, like key expiry. So claims are paused whenever expiry is paused, and also
        // while MIGRATE is transferring keys.
        if (_waits.Count == 0 || !engine.Authority.ExpiresKeys(nowMs) || engine.MigratingKeys.Any)
        {
            return;
        }

        foreach ((ClientSession session, StreamReadRequest request, _) in _waits)
        {
            var blocked = (BlockedOnKeys)session.Blocked!;
            Database database = engine.Store[blocked.DatabaseIndex];
            foreach (AwaitedKey awaited in blocked.Keys)
            {
                if (database.Find(awaited.Key) is not { Exists: true, Type: DataType.Stream } entry || !engine.Authority.IsResponsibleFor(awaited.Key))
                {
                    continue;
                }

                StreamEditor stream = database.EditStream(entry);
                StreamGroup group = stream.View.FindGroup(blocked.Request.View[request.GroupArgument]);
                if (group.Exists && GroupReadReplies.HasIdle(stream, group, nowMs - request.MinIdleMs))
                {
                    engine.Effects.Wake(database, awaited.Key);
                }
            }
        }
    }
}
