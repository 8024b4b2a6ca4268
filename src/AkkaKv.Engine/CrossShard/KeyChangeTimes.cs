using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Tells for how long a key has not changed, by which a router finds out whether its reads at several shards show one moment.</summary>
/// <remarks>
/// Each key has two entries in a table of fixed size, which it shares with other keys. So the answer may be too short, but is never too long. The table
/// exists only while routers ask.
/// </remarks>
internal sealed class KeyChangeTimes(KeyValueStore store, IServerControl server, ShardScope scope, KeyObservers observers) : IKeyObserver
{
    private const int Entries = 16 * 1024;
    private const long UnusedMaxNanoseconds = 60_000_000_000;

    private long[]? _changedAt;
    private long _allChangedAt;
    private long _askedAt;
    private (long? Map, long Rules) _ownership;

    public bool IsWatching => _changedAt is not null;

    private long Now => server.TimestampNanoseconds;

    /// <summary>When a key has last changed at the latest, in monotonic nanoseconds.</summary>
    public long LastChangeOf(Database database, ReadOnlySpan<byte> key)
    {
        (int first, int second) = EntriesOf(database, key);
        return Math.Max(_allChangedAt, Math.Min(_changedAt![first], _changedAt[second]));
    }

    /// <summary>Prepares for <see cref="LastChangeOf"/>, and returns the time.</summary>
    public long Begin()
    {
        _askedAt = Now;
        if (_changedAt is null)
        {
            (_changedAt, _allChangedAt) = (new long[Entries], _askedAt);
            Array.Fill(_changedAt, long.MinValue);
            observers.Refresh();
        }

        // A key that has just arrived, with its slot or by a placement rule, may have been deleted at its former shard.
        if ((scope.Cluster?.NewestMap?.Version, scope.Placement.Generation) is var ownership && ownership != _ownership)
        {
            (_ownership, _allChangedAt) = (ownership, _askedAt);
        }

        return _askedAt;
    }

    public void Cron()
    {
        if (IsWatching && Now - _askedAt >= UnusedMaxNanoseconds)
        {
            _changedAt = null;
            observers.Refresh();
        }
    }

    public void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        (int first, int second) = EntriesOf(database, key);
        _changedAt![first] = _changedAt[second] = Now;
    }

    public void KeyMayHaveChanged(ReadOnlySpan<byte> key) => _allChangedAt = Now;

    public void AllKeysChanged(Database database) => _allChangedAt = Now;

    private (int First, int Second) EntriesOf(Database database, ReadOnlySpan<byte> key)
    {
        ulong hash = MurmurHash.Of64(key, store.HashSeed) + (ulong)database.Index;
        return ((int)(hash % Entries), (int)((hash >> 32) % Entries));
    }
}
