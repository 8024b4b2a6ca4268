using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Eviction;

/// <summary>The keys that the eviction policy may evict and <c>maxmemory-protected</c> does not protect.</summary>
/// <remarks>
/// A protected database is skipped by its number, so SWAPDB and MOVE change which keys are protected. While prefixes are protected, every other database has
/// an <see cref="EvictableKeyIndex"/>. It is made when it is first needed, and again after a flush, a full resynchronisation or a change of the rules.
/// </remarks>
public sealed class EvictableKeys
{
    private const int SamplesPerDatabase = 128;

    private readonly KeyValueStore _store;
    private readonly ServerSettings _settings;
    private bool _mayHaveIndexes;

    internal EvictableKeys(KeyValueStore store, ServerSettings settings) => (_store, _settings) = (store, settings);

    /// <summary>Whether eviction can free most of the memory that the keys take. Without protection, that is assumed of every policy that evicts.</summary>
    public bool CanFreeMostMemory => Policy.Order != EvictionOrder.None && (Rules.Count == 0 || 2 * Estimate().Bytes >= _store.UsedMemory);

    /// <summary>Whether keys are chosen from indexes.</summary>
    internal bool AreIndexed => Rules.HasPrefixes && Policy.Order != EvictionOrder.None;

    private EvictionProtection Rules => _settings.MaxMemoryProtected;

    private EvictionPolicy Policy => _settings.MaxMemoryPolicy;

    /// <summary>How many keys of a database may be evicted, as far as they are known.</summary>
    internal long CountIn(Database database) => database.Count == 0 || Rules.CoversDatabase(database.Index) ? 0
        : AreIndexed ? IndexOf(database).Count
        : CountByPolicy(database);

    /// <summary>Picks one of them; <see cref="CountIn"/> must not be 0.</summary>
    internal KeyValueEntry PickFrom(Database database, ulong random) => AreIndexed ? IndexOf(database).RandomEntry(random) : PickByPolicy(database, random);

    /// <summary>Adds some keys to an incomplete index, and drops the indexes that are not needed. Returns false if all were complete.</summary>
    internal bool ContinueIndexing()
    {
        if (!AreIndexed && !_mayHaveIndexes)
        {
            return false;
        }

        _mayHaveIndexes = AreIndexed;
        for (int i = 0; i < _store.DatabaseCount; i++)
        {
            Database database = _store[i];
            if (!AreIndexed || database.Count == 0 || Rules.CoversDatabase(i))
            {
                database.DropEvictableIndex();
            }
            else if (IndexOf(database) is { IsComplete: false } index)
            {
                index.AddSomeExisting();
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The number of keys that may be evicted, and their memory by a sample. The number too is an estimate while an index is being built, or beside a feed's
    /// stream.
    /// </summary>
    internal (long Keys, long Bytes) Estimate()
    {
        (long keys, long bytes) = (0, 0);
        for (int i = 0; i < _store.DatabaseCount && Policy.Order != EvictionOrder.None; i++)
        {
            Database database = _store[i];
            if (database.Count == 0 || Rules.CoversDatabase(i))
            {
                continue;
            }

            bool isExact = !AreIndexed || IndexOf(database).IsComplete;
            long count = isExact ? CountIn(database) : CountByPolicy(database);
            (long sampledKeys, long sampledBytes) = (0, 0);
            for (ulong sample = 0; sample < SamplesPerDatabase && count > 0; sample++)
            {
                // Evenly spaced numbers give the same figures for the same keys, and leave the engine's random sequence alone.
                ulong position = sample * (ulong.MaxValue / SamplesPerDatabase);
                KeyValueEntry entry = isExact ? PickFrom(database, position) : PickByPolicy(database, position);
                if (!Rules.CoversName(entry.Key) && !_settings.Feeds.HasStream(entry.Key))
                {
                    (sampledKeys, sampledBytes) = (sampledKeys + 1, sampledBytes + entry.MemoryUsage);
                }
            }

            keys += count * sampledKeys / SamplesPerDatabase;
            bytes += (long)((double)count * sampledBytes / SamplesPerDatabase);
        }

        return (keys, Math.Min(bytes, _store.UsedMemory));
    }

    private EvictableKeyIndex IndexOf(Database database)
    {
        _mayHaveIndexes = true;
        return database.IndexEvictable(Rules, Policy.OnlyExpiring);
    }

    private long CountByPolicy(Database database) => Policy.OnlyExpiring ? database.ExpiringCount : database.Count;

    private KeyValueEntry PickByPolicy(Database database, ulong random) =>
        Policy.OnlyExpiring ? database.RandomExpiringEntry(random) : database.RandomEntry(random);
}
