using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>Sends requests that begin or end a client's subscriptions to the shards where it has to listen.</summary>
/// <param name="session">The client.</param>
/// <param name="replies">Its replies.</param>
internal sealed class ShardedSubscriptions(ShardedSession session, ShardedReplies replies)
{
    private static readonly OwnedArguments Ping = new(["PING"u8.ToArray()]);

    /// <summary>The subscription that waits at the front is known to the other shards.</summary>
    private bool _isAnnounced;

    /// <summary>
    /// A client behind the router listens at every shard, each of which tells it only what is published there. The others are asked first: what the last one confirms is true of all, and when it
    /// has confirmed that the client listens no more, nothing comes behind that. False: the request has to come again when they have answered.
    /// </summary>
    public bool TrySendToAll(in Arguments request, SlotMap map)
    {
        if (!_isAnnounced)
        {
            Announce(request, map);
            _isAnnounced = !replies.AreAllSent;
            if (_isAnnounced)
                return false;
        }

        _isAnnounced = false;
        session.SendUnanswered(session.HomeShard, request);
        return true;
    }

    /// <summary>Channels of shards (SSUBSCRIBE) belong to a slot, as keys do.</summary>
    public void SendToOwner(in Arguments request, RequestKeys channels)
    {
        if (channels.IsCrossing)
            session.Answer(ShardedSession.CrossSlot);
        else
            session.SendUnanswered(channels.Slot >= 0 ? session.ShardOf(channels.Slot) : session.HomeShard, request);
    }

    private void Announce(in Arguments request, SlotMap map)
    {
        for (var shard = 0; shard < map.Shards.Count; shard++)
        {
            if (shard == session.HomeShard || !map.IsInUse(shard))
                continue;
            session.SendUnanswered(shard, request);
            var answer = replies.Expect();
            answer.Begin(isMuted: true);
            session.Send(shard, Ping.View, answer, part: 0);
        }
    }
}
