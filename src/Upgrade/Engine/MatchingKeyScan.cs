using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Upgrade;

/// <summary>Looks between requests for a key that a rule would match. Hidden and expired keys count too, because they are counted in their slots.</summary>
internal sealed class MatchingKeyScan(KeyValueStore store, byte[] prefix)
{
    private const int ScansPerRound = 128;

    private ulong _cursor;
    private int _database;

    /// <summary>Describes a matching key; null while none is known.</summary>
    public string? Found { get; private set; }

    public bool IsComplete => Found is not null || _database == store.DatabaseCount;

    /// <summary>Looks at a few more keys; false if none were left.</summary>
    public bool Continue()
    {
        MatchingKeyScan self = this;
        int scans = 0;
        for (; scans < ScansPerRound && !IsComplete; scans++)
        {
            _cursor = store[_database].Scan(_cursor, ref self, static (ref MatchingKeyScan it, KeyValueEntry entry) => it.Visit(entry.Key));
            _database += _cursor == 0 ? 1 : 0;
        }

        return scans > 0;
    }

    private void Visit(ReadOnlySpan<byte> key)
    {
        if (Found is null && KeyPlacement.Matches(prefix, key))
        {
            string name = string.Concat(CommonErrorReplies.Shown(key).Select(character => character is >= ' ' and <= '~' ? character : '?'));
            Found = $"the key '{name}' in database {_database}";
        }
    }
}
