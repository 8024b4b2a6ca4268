using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Observers;

/// <summary>State that is derived from keys, such as an index or a client's cache. It registers with <see cref="KeyObservers"/>.</summary>
internal interface IKeyObserver
{
    /// <summary>
    /// Whether <see cref="KeyChanged"/> must be called; an observer that needs no calls costs a write nothing. Call
    /// <see cref="KeyObservers.Refresh"/> when this becomes true.
    /// </summary>
    bool IsWatching { get; }

    /// <summary>A key was changed or removed. The value may be unfinished, so read it in <see cref="CatchUp"/>.</summary>
    /// <param name="by">The session that changed the key; null for expiry and eviction.</param>
    /// <param name="database">The key's database.</param>
    /// <param name="key">The key's name.</param>
    void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key);

    /// <summary>A key may change without a report, because a command ran out of memory or because an index has read its tentative value.</summary>
    void KeyMayHaveChanged(ReadOnlySpan<byte> key)
    {
    }

    /// <summary>All keys of a database are about to be removed or exchanged.</summary>
    void AllKeysChanged(Database database)
    {
    }

    /// <summary>Does the work announced by <see cref="KeyObservers.RequestCatchUp"/>. No command is in the middle of a change.</summary>
    void CatchUp(long nowMs)
    {
    }
}
