namespace AkkaKv.Engine.Sessions;

/// <summary>One session's watched keys.</summary>
public sealed class SessionWatchedKeys
{
    internal List<WatchedKey> Keys { get; } = [];

    /// <summary>The number of keys that the session watches with WATCH.</summary>
    public int Count => Keys.Count;

    /// <summary>The memory used by the watched keys.</summary>
    internal long Bytes { get; set; }

    /// <summary>Whether a watched key was changed since WATCH.</summary>
    public bool IsDirty { get; internal set; }
}

/// <summary>A key that a client session watches with WATCH.</summary>
internal sealed class WatchedKey(ClientSession session, int database, byte[] key, bool wasExpired)
{
    public ClientSession Session { get; } = session;

    public int Database { get; } = database;

    public byte[] Key { get; } = key;

    /// <summary>Whether the key had already expired at WATCH, so that its removal is not a change.</summary>
    public bool WasExpired { get; set; } = wasExpired;

    /// <summary>The position in <c>KeyWatchers.Unchanged</c>; -1 once the key has changed.</summary>
    public int Position { get; set; }
}
