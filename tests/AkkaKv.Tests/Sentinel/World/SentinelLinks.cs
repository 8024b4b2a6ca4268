using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Tests.Sentinel.World;

/// <summary>A simulated sentinel's RESP connections to the other sentinels, like those between Redis Sentinels.</summary>
internal sealed class SentinelLinks(SentinelGroupSimulation world, string id)
{
    private readonly Dictionary<int, FakeSentinel> _links = [];

    public void Clear() => _links.Clear();

    public void Close(int link) => _links.Remove(link);

    /// <summary>
    /// Handles a request to open a connection. Returns false if no simulated sentinel has the address; otherwise connects if that sentinel is running and
    /// reachable, and returns true.
    /// </summary>
    public bool Open(FakeSentinel owner, OpenLink open)
    {
        if (world.Sentinels.FirstOrDefault(sentinel => sentinel.Port == open.Address.Port) is not { } other)
        {
            return false;
        }

        if (!world.CanTalk(id, other.Id))
        {
            return true;
        }

        if (other.IsRunning)
        {
            _links[open.Link] = other;
        }

        owner.FeedAfter(SentinelGroupSimulation.LatencyMs, other.IsRunning ? new LinkOpened(open.Link) : new LinkLost(open.Link, LinkFailure.Refused));
        return true;
    }

    /// <summary>
    /// Sends a command to another simulated sentinel, which replies if it is reachable. Returns false if the connection does not lead to a sentinel.
    /// </summary>
    public bool Send(FakeSentinel owner, SendCommand send)
    {
        if (!_links.TryGetValue(send.Link, out var other))
        {
            return false;
        }

        world.After(SentinelGroupSimulation.LatencyMs, () => Arrive(owner, other, send));
        return true;
    }

    /// <summary>Closes this simulated sentinel's connections to another sentinel whose process has ended.</summary>
    public void Lose(FakeSentinel other)
    {
        foreach (var (link, _) in _links.Where(entry => entry.Value == other).ToList())
        {
            _links.Remove(link);
            world.Sentinel(id).FeedAfter(SentinelGroupSimulation.LatencyMs, new LinkLost(link, LinkFailure.Reset));
        }
    }

    private void Arrive(FakeSentinel owner, FakeSentinel other, SendCommand send)
    {
        if (!_links.ContainsKey(send.Link) || !world.CanTalk(id, other.Id))
        {
            return;
        }

        if (world.Now < other.PausedUntil)
        {
            world.After(other.PausedUntil - world.Now, () => Arrive(owner, other, send));
        }
        else
        {
            owner.FeedAfter(SentinelGroupSimulation.LatencyMs, Answer(other, send));
        }
    }

    private SentinelInput Answer(FakeSentinel other, SendCommand send)
    {
        switch (send.Arguments[0])
        {
            case "PING":
                return new ReplyArrived(send.Link, send.Tag, InstanceReplyKind.Status, "PONG");
            case "PUBLISH":
                other.Feed(new RedisHelloArrived(send.Arguments[2]));
                return new ReplyArrived(send.Link, send.Tag, InstanceReplyKind.Other, "");
            case "SENTINEL":
                var opinion = new FakeSentinelDirectory(world, other.Id).Send(string.Join(' ', send.Arguments));
                var leader = opinion[1].Text;
                Assert.True(opinion[2].Integer <= (other.Disk?.LeaderEpoch ?? 0), $"{other.Id} told a vote that it had not written down.");
                return new MasterDownReplyArrived(send.Link, opinion[0].Integer == 1, leader == "*" ? "" : leader, opinion[2].Integer);
            default:
                return new ReplyArrived(send.Link, send.Tag, InstanceReplyKind.Status, "OK");
        }
    }
}
