using System.Security.Cryptography;

namespace AkkaKv.Server.Page;

/// <summary>A bounded set of resources under unguessable names. It disposes those that it drops. Safe from any thread.</summary>
/// <param name="countMax">How many it keeps. One more drops the one that has been unused for the longest time.</param>
internal sealed class TokenTable<T>(int countMax) : IDisposable
    where T : class, IDisposable
{
    private readonly Lock _gate = new();

    /// <summary>The least recently used entry comes first.</summary>
    private readonly OrderedDictionary<string, (T Value, long UsedAtMs)> _entries = [];
    private bool _isDisposed;

    /// <summary>Takes over a resource, and returns its token.</summary>
    public string Add(T value, long nowMs)
    {
        string token = RandomNumberGenerator.GetHexString(64, lowercase: true);
        lock (_gate)
        {
            _entries.Add(token, (value, nowMs));
            DropOldestWhile(_ => _isDisposed || _entries.Count > countMax);
        }

        return token;
    }

    /// <summary>Returns a token's resource, and counts that as a use; null if there is none.</summary>
    public T? Use(string token, long nowMs)
    {
        lock (_gate)
        {
            if (!_entries.Remove(token, out var entry))
            {
                return null;
            }

            _entries.Add(token, (entry.Value, nowMs));
            return entry.Value;
        }
    }

    /// <summary>Drops a token's resource, if there is one.</summary>
    public void Remove(string token)
    {
        lock (_gate)
        {
            if (_entries.Remove(token, out var entry))
            {
                entry.Value.Dispose();
            }
        }
    }

    /// <summary>Drops the resources that were last used before a time.</summary>
    public void RemoveUnusedSince(long timeMs)
    {
        lock (_gate)
        {
            DropOldestWhile(usedAtMs => usedAtMs < timeMs);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            DropOldestWhile(_ => true);
        }
    }

    private void DropOldestWhile(Func<long, bool> isDropped)
    {
        while (_entries.Count > 0 && _entries.GetAt(0).Value is var (value, usedAtMs) && isDropped(usedAtMs))
        {
            _entries.RemoveAt(0);
            value.Dispose();
        }
    }
}
