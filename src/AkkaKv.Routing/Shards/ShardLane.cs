using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing.Shards;

/// <summary>What a client has to do with one shard: a session of its own there, and the replies that it owes.</summary>
internal sealed class ShardLane : IRouterEffects
{
    private readonly ShardedSession _owner;
    private readonly IShardEffects _effects;

    public ShardLane(ShardedSession owner, IShardEffects effects, RouterLimits limits, long clientId, int shard)
    {
        _owner = owner;
        _effects = effects;
        Shard = shard;
        Session = new RouterSession(this, limits, clientId) { Ends = Ends };
    }

    /// <summary>The shard's place in the slot map.</summary>
    public int Shard { get; }

    /// <summary>The client at this shard's master.</summary>
    public RouterSession Session { get; }

    /// <summary>What goes past that session.</summary>
    public DirectLane Direct { get; } = new();

    /// <summary>The answers that the next replies belong to, each with the number of the part.</summary>
    public Queue<(PendingAnswer Answer, int Part, SentRequest? Sent)> Awaited { get; } = new();

    /// <summary>Where replies end in what comes next.</summary>
    public List<ReplyEnd> Ends { get; } = [];

    /// <summary>The beginning of a reply that is a part of an answer.</summary>
    public OutputBuffer Part { get; } = new();

    /// <summary>The beginning of a message.</summary>
    public OutputBuffer Message { get; } = new();

    /// <summary>A part of a reply has come, so what comes next is not the beginning of one.</summary>
    public bool IsInReply { get; set; }

    /// <summary>The shared connection has said that replies are late, and none has come since.</summary>
    public bool IsLate { get; set; }

    /// <summary>Replies come over a shared connection: in a moment, or it says that they are late.</summary>
    public bool IsPrompt => !IsLate && Session.AwaitsShared;

    /// <summary>Whether the session has written something that it has not handed over.</summary>
    public bool IsDirty { get; set; }

    void IRouterEffects.SendToClient(OutputBuffer bytes) => _owner.OnOutput(this, bytes);

    void IRouterEffects.SendToUpstream(OutputBuffer bytes) => _effects.SendToUpstream(Shard, bytes);

    void IRouterEffects.ConnectUpstream() => _effects.ConnectUpstream(Shard);

    void IRouterEffects.DisconnectUpstream() => _effects.DisconnectUpstream(Shard);

    void IRouterEffects.CloseClient() => _owner.OnLaneEnded();

    bool IRouterEffects.TryShare(SharedIdentity identity) => _effects.TryShare(Shard, identity);

    void IRouterEffects.SendShared(OutputBuffer bytes, int requests) => _effects.SendShared(Shard, bytes, requests);

    void IRouterEffects.LeaveShared() => _effects.LeaveShared(Shard);
}
