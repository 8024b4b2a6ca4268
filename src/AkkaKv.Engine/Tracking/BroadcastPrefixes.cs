using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Tracking;

/// <summary>The key prefixes of CLIENT TRACKING BCAST, with their subscribers and the keys changed since the last invalidation message.</summary>
internal sealed class BroadcastPrefixes
{
    private readonly Dictionary<byte[], PrefixSubscribers> _subscribersByPrefix = new(ByteKeyComparer.Instance);

    /// <summary>The number of key prefixes that have CLIENT TRACKING BCAST subscribers.</summary>
    public int Count => _subscribersByPrefix.Count;

    /// <summary>Whether invalidation messages are pending.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>Subscribes a connection to invalidation messages for the keys with a prefix (CLIENT TRACKING BCAST).</summary>
    public void Add(ClientSession session, byte[] prefix)
    {
        if (!_subscribersByPrefix.TryGetValue(prefix, out PrefixSubscribers? audience))
        {
            _subscribersByPrefix.Add(prefix, audience = new PrefixSubscribers());
        }

        audience.Sessions.Add(session);
    }

    /// <summary>Unsubscribes a connection from invalidation messages for the keys with a prefix (CLIENT TRACKING BCAST).</summary>
    public void Remove(ClientSession session, byte[] prefix)
    {
        if (_subscribersByPrefix.TryGetValue(prefix, out PrefixSubscribers? audience) && audience.Sessions.Remove(session) && audience.Sessions.Count == 0)
        {
            _subscribersByPrefix.Remove(prefix);
        }
    }

    /// <summary>
    /// Records a changed key for the next invalidation message. <paramref name="by"/> is the session that changed it; null if the key expired or was evicted.
    /// </summary>
    public void Changed(ClientSession? by, ReadOnlySpan<byte> key)
    {
        foreach ((byte[] prefix, PrefixSubscribers audience) in _subscribersByPrefix)
        {
            if (key.StartsWith(prefix))
            {
                audience.Changes.GetAlternateLookup<ReadOnlySpan<byte>>()[key] = by;
                HasChanges = true;
            }
        }
    }

    /// <summary>For each CLIENT TRACKING BCAST prefix, sends its subscribers an invalidation message with the changed keys, sorted bytewise.</summary>
    public void Flush(Action<ClientSession, IReadOnlyList<byte[]>> tell)
    {
        HasChanges = false;
        foreach (PrefixSubscribers audience in _subscribersByPrefix.Values)
        {
            if (audience.Changes.Count == 0)
            {
                continue;
            }

            byte[][] keys = [.. audience.Changes.Keys];
            Array.Sort(keys, static (a, b) => a.AsSpan().SequenceCompareTo(b));
            foreach (ClientSession session in audience.Sessions)
            {
                byte[][] told = session.Tracking is { IsNoLoop: true } ? Array.FindAll(keys, key => audience.Changes[key] != session) : keys;
                if (told.Length > 0)
                {
                    tell(session, told);
                }
            }

            audience.Changes.Clear();
        }
    }

    private sealed class PrefixSubscribers
    {
        public HashSet<ClientSession> Sessions { get; } = [];

        /// <summary>The changed keys, each with the session that changed it last.</summary>
        public Dictionary<byte[], ClientSession?> Changes { get; } = new(ByteKeyComparer.Instance);
    }
}
