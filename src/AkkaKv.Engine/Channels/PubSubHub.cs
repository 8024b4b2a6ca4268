using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Channels;

/// <summary>Tracks pub/sub subscriptions and writes messages to the subscribers' output buffers.</summary>
/// <remarks>
/// A message that a transaction causes for its own client follows the reply to EXEC. Redis 7.0 writes it into that reply, which is then not valid RESP.
/// </remarks>
public sealed class PubSubHub
{
    private readonly HiddenKeys _hiddenKeys;
    private readonly Dictionary<byte[], HashSet<ClientSession>> _channels = new(ByteKeyComparer.Instance);
    private readonly Dictionary<byte[], HashSet<ClientSession>> _patterns = new(ByteKeyComparer.Instance);
    private readonly Dictionary<byte[], HashSet<ClientSession>> _shardChannels = new(ByteKeyComparer.Instance);
    private readonly OutputBuffer _held = new();
    private ClientSession? _replying;

    internal PubSubHub(HiddenKeys hiddenKeys)
    {
        _hiddenKeys = hiddenKeys;
    }

    /// <summary>The channels that have subscribers.</summary>
    public IReadOnlyCollection<byte[]> Channels => _channels.Keys;

    /// <summary>The shard channels that have subscribers.</summary>
    public IReadOnlyCollection<byte[]> ShardChannels => _shardChannels.Keys;

    /// <summary>The number of distinct subscribed patterns.</summary>
    public int PatternCount => _patterns.Count;

    /// <summary>How many sessions listen to <paramref name="channel"/>, patterns not counted.</summary>
    public int CountListeners(ReadOnlySpan<byte> channel) => Count(_channels, channel);

    /// <summary>What <see cref="Publish(ReadOnlySpan{byte}, ReadOnlySpan{byte})"/> would return.</summary>
    internal long CountReceivers(ReadOnlySpan<byte> channel)
    {
        long receivers = CountListeners(channel);
        foreach ((byte[] pattern, HashSet<ClientSession> listeners) in _patterns)
        {
            receivers += GlobPattern.IsMatch(pattern, channel) || GlobPattern.IsMatchAll(pattern) ? listeners.Count : 0;
        }

        return receivers;
    }

    /// <summary>How many sessions listen to the shard channel <paramref name="channel"/>.</summary>
    public int CountShardListeners(ReadOnlySpan<byte> channel) => Count(_shardChannels, channel);

    /// <summary>
    /// Delivers <paramref name="message"/> to the listeners of <paramref name="channel"/> and of patterns that match it; returns how many got it.
    /// </summary>
    public long Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) => Publish(channel, message, isFromElsewhere: false);

    /// <summary>
    /// Delivers a pub/sub message that was published on another shard. Clients connected through a router are skipped, because they are subscribed on every
    /// shard and have already received it.
    /// </summary>
    public void PublishFromOtherShard(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message) => Publish(channel, message, isFromElsewhere: true);

    private long Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message, bool isFromElsewhere)
    {
        long receivers = 0;
        if (_channels.Count > 0
            && _channels.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(channel, out HashSet<ClientSession>? listeners))
        {
            foreach (ClientSession listener in listeners)
            {
                if (isFromElsewhere && listener.IsRouted)
                {
                    continue;
                }

                Deliver(listener, "message"u8, isPattern: false, default, channel, message);
                receivers++;
            }
        }

        foreach ((byte[] pattern, HashSet<ClientSession> patternListeners) in _patterns)
        {
            if (!GlobPattern.IsMatch(pattern, channel) && !GlobPattern.IsMatchAll(pattern))
            {
                continue;
            }

            foreach (ClientSession listener in patternListeners)
            {
                if (isFromElsewhere && listener.IsRouted)
                {
                    continue;
                }

                Deliver(listener, "pmessage"u8, isPattern: true, pattern, channel, message);
                receivers++;
            }
        }

        return receivers;
    }

    /// <summary>Delivers <paramref name="message"/> to the listeners of the shard channel; returns how many got it.</summary>
    public long PublishToShard(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
        if (!_shardChannels.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(channel, out HashSet<ClientSession>? listeners))
        {
            return 0;
        }

        foreach (ClientSession listener in listeners)
        {
            Deliver(listener, "smessage"u8, isPattern: false, default, channel, message);
        }

        return listeners.Count;
    }

    internal void PublishKeyspaceEvent(KeyspaceEvents configured, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, int database)
    {
        if ((_channels.Count == 0 && _patterns.Count == 0) || _hiddenKeys.Contains(key))
        {
            return;
        }

        if ((configured & KeyspaceEvents.Keyspace) != 0)
        {
            Publish([.. Encoding.ASCII.GetBytes($"__keyspace@{database}__:"), .. key], name);
        }

        if ((configured & KeyspaceEvents.Keyevent) != 0)
        {
            Publish([.. Encoding.ASCII.GetBytes($"__keyevent@{database}__:"), .. name], key);
        }
    }

    /// <summary>
    /// Whether hash field notifications are enabled and anyone is subscribed. If not, callers need not collect field names for <see cref="PublishFieldEvent"/>.
    /// </summary>
    internal bool WantsFieldEvents(KeyspaceEvents configured) =>
        (configured & KeyspaceEvents.FieldChannels) != 0 && (configured & KeyspaceEvents.Hash) != 0 && (_channels.Count > 0 || _patterns.Count > 0);

    internal void PublishFieldEvent(KeyspaceEvents configured, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, List<byte[]> fields, int database)
    {
        if (!_hiddenKeys.Contains(key))
        {
            HashFieldEventMessages.Publish(this, configured, name, key, fields, database);
        }
    }

    /// <summary>
    /// Holds back pub/sub messages to a client until <see cref="EndReply"/>, so that none is written into the middle of the reply to its current command.
    /// </summary>
    internal void BeginReply(ClientSession session) => _replying = session;

    internal void EndReply()
    {
        if (!_held.IsEmpty)
        {
            _held.MoveTo(_replying!.Reply.Output);
        }

        _replying = null;
    }

    internal bool Subscribe(ClientSession session, ReadOnlySpan<byte> channel) =>
        Add(_channels, SubscriptionsOf(session).Channels, session, channel);

    internal bool SubscribePattern(ClientSession session, ReadOnlySpan<byte> pattern) =>
        Add(_patterns, SubscriptionsOf(session).Patterns, session, pattern);

    internal bool SubscribeShard(ClientSession session, ReadOnlySpan<byte> channel) =>
        Add(_shardChannels, SubscriptionsOf(session).ShardChannels, session, channel);

    internal bool Unsubscribe(ClientSession session, ReadOnlySpan<byte> channel) =>
        Remove(_channels, SubscriptionsOf(session).Channels, session, channel);

    internal bool UnsubscribePattern(ClientSession session, ReadOnlySpan<byte> pattern) =>
        Remove(_patterns, SubscriptionsOf(session).Patterns, session, pattern);

    internal bool UnsubscribeShard(ClientSession session, ReadOnlySpan<byte> channel) =>
        Remove(_shardChannels, SubscriptionsOf(session).ShardChannels, session, channel);

    /// <summary>
    /// Unsubscribes and notifies the subscribers of a shard channel whose slot has moved away. Routers subscribe on every shard and stay subscribed.
    /// </summary>
    internal void EndShardChannel(byte[] channel)
    {
        if (!_shardChannels.TryGetValue(channel, out HashSet<ClientSession>? listeners))
        {
            return;
        }

        foreach (ClientSession listener in listeners.Where(listener => listener.Router is null).ToArray())
        {
            UnsubscribeShard(listener, channel);
            ReplyWriter reply = listener.Reply;
            bool muted = reply.Muted;
            reply.Muted = false;
            reply.Push(3);
            reply.Bulk("sunsubscribe"u8);
            reply.Bulk(channel);
            reply.Integer(listener.Subscriptions?.ShardChannels.Count ?? 0);
            reply.Muted = muted;
            listener.Host.OutputReady();
        }
    }

    /// <summary>Removes all subscriptions of <paramref name="session"/> without notifying it.</summary>
    internal void RemoveSession(ClientSession session)
    {
        if (session.Subscriptions is not { } subscriptions)
        {
            return;
        }

        foreach (byte[] channel in subscriptions.Channels.ToArray())
        {
            Unsubscribe(session, channel);
        }

        foreach (byte[] pattern in subscriptions.Patterns.ToArray())
        {
            UnsubscribePattern(session, pattern);
        }

        foreach (byte[] channel in subscriptions.ShardChannels.ToArray())
        {
            UnsubscribeShard(session, channel);
        }

        session.Subscriptions = null;
    }

    private static Subscriptions SubscriptionsOf(ClientSession session) => session.Subscriptions ??= new Subscriptions();

    private void Deliver(
        ClientSession listener,
        ReadOnlySpan<byte> kind,
        bool isPattern,
        ReadOnlySpan<byte> pattern,
        ReadOnlySpan<byte> channel,
        ReadOnlySpan<byte> message)
    {
        if (listener.IsClosing)
        {
            return;
        }

        // Unmute the client while the message is written, because CLIENT REPLY OFF suppresses only replies, not pub/sub messages.
        ReplyWriter reply = listener.Reply;
        (bool muted, OutputBuffer output) = (reply.Muted, reply.Output);
        (reply.Muted, reply.Output) = (false, listener == _replying ? _held : output);
        reply.Push(isPattern ? 4 : 3);
        reply.Bulk(kind);
        if (isPattern)
        {
            reply.Bulk(pattern);
        }

        reply.Bulk(channel);
        reply.Bulk(message);
        (reply.Muted, reply.Output) = (muted, output);
        listener.Host.OutputReady();
    }

    private static int Count(Dictionary<byte[], HashSet<ClientSession>> table, ReadOnlySpan<byte> name) =>
        table.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out HashSet<ClientSession>? listeners) ? listeners.Count : 0;

    private static bool Add(
        Dictionary<byte[], HashSet<ClientSession>> table, HashSet<byte[]> own, ClientSession session, ReadOnlySpan<byte> name)
    {
        if (own.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(name))
        {
            return false;
        }

        byte[] key = name.ToArray();
        own.Add(key);
        session.Subscriptions!.Bytes += SessionMemoryEstimator.OfSubscription(key.Length);
        session.Census?.Update(session);
        if (!table.TryGetValue(key, out HashSet<ClientSession>? listeners))
        {
            table.Add(key, listeners = []);
        }

        listeners.Add(session);
        return true;
    }

    private static bool Remove(
        Dictionary<byte[], HashSet<ClientSession>> table, HashSet<byte[]> own, ClientSession session, ReadOnlySpan<byte> name)
    {
        if (!own.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(name))
        {
            return false;
        }

        session.Subscriptions!.Bytes -= SessionMemoryEstimator.OfSubscription(name.Length);
        session.Census?.Update(session);
        Dictionary<byte[], HashSet<ClientSession>>.AlternateLookup<ReadOnlySpan<byte>> lookup =
            table.GetAlternateLookup<ReadOnlySpan<byte>>();
        HashSet<ClientSession> listeners = lookup[name];
        listeners.Remove(session);
        if (listeners.Count == 0)
        {
            lookup.Remove(name);
            table.ShrinkIfSparse();
        }

        return true;
    }
}
