using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The pub/sub subscriptions of one session.</summary>
public sealed class Subscriptions
{
    internal HashSet<byte[]> Channels { get; } = new(ByteKeyComparer.Instance);

    internal HashSet<byte[]> Patterns { get; } = new(ByteKeyComparer.Instance);

    internal HashSet<byte[]> ShardChannels { get; } = new(ByteKeyComparer.Instance);

    /// <summary>The memory used by the subscriptions.</summary>
    internal long Bytes { get; set; }

    /// <summary>The number of channels that the session subscribes to.</summary>
    public int ChannelCount => Channels.Count;

    /// <summary>The number of patterns that the session subscribes to.</summary>
    public int PatternCount => Patterns.Count;

    /// <summary>The number of shard channels that the session subscribes to.</summary>
    public int ShardChannelCount => ShardChannels.Count;

    /// <summary>The total number of subscriptions.</summary>
    public int Count => Channels.Count + Patterns.Count + ShardChannels.Count;
}
