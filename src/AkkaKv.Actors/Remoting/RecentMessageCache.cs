using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// A cache of deserialised messages from one sender, keyed by their bytes. Messages are immutable and most repeat the previous one of their type; a sentinel
/// repeats one hello for each master. Not thread-safe.
/// </summary>
internal sealed class RecentMessageCache
{
    private const int HellosMax = 1_024;

    private readonly Dictionary<int, (byte[] Body, object Message)> _byHash = [];
    private readonly Dictionary<Type, int> _lastHashOfType = [];

    /// <summary>The cached message with these serialised bytes; null if it is not in the cache.</summary>
    public object? Find(ReadOnlySpan<byte> body) => _byHash.TryGetValue(Hash(body), out var known) && body.SequenceEqual(known.Body) ? known.Message : null;

    /// <summary>Caches a deserialised message under its serialised bytes.</summary>
    public void Add(byte[] body, object message)
    {
        if (_byHash.Count >= HellosMax)
        {
            _byHash.Clear();
        }
        else if (message is not SentinelHello && _lastHashOfType.TryGetValue(message.GetType(), out var last))
        {
            _byHash.Remove(last);
        }

        _byHash[_lastHashOfType[message.GetType()] = Hash(body)] = (body, message);
    }

    private static int Hash(ReadOnlySpan<byte> body)
    {
        var hash = default(HashCode);
        hash.AddBytes(body);
        return hash.ToHashCode();
    }
}
