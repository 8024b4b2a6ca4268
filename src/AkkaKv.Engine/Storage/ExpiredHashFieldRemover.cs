using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Engine.Storage;

/// <summary>
/// Removes expired hash fields on a master: some when the hash is accessed, the rest incrementally in the background. Removals are propagated as HDEL. Expired
/// fields not yet removed are hidden from clients.
/// </summary>
internal sealed class ExpiredHashFieldRemover(WriteAuthority authority, ServerStatistics statistics, CommandEffects effects)
{
    /// <summary>The maximum number of expired hash fields removed at a time, which keeps each removal well under a millisecond.</summary>
    private const int FieldsPerRound = 200;

    private readonly KeyNameBuffer _key = new();

    /// <summary>
    /// Removes a limited number of expired fields from a hash, earliest expiry first. Returns the hash's keyspace entry, which no longer exists if the last
    /// field was removed.
    /// </summary>
    public KeyValueEntry RemoveSome(Database database, ReadOnlySpan<byte> key, long nowMs)
    {
        ReadOnlySpan<byte> name = _key.Hold(key);
        RemoveFrom(database, name, nowMs);
        return database.Find(name);
    }

    /// <summary>Removes one field if it has expired, and the hash too if that was its last field.</summary>
    public void Remove(Database database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> field, long nowMs)
    {
        KeyValueEntry entry = database.Find(key);
        if (!entry.Exists || !database.ReadHash(entry).TryGet(field, out _, out long expireAtMs) || expireAtMs == Database.NoExpiry || nowMs <= expireAtMs)
        {
            return;
        }

        HashEditor hash = database.EditHash(entry);
        hash.Remove(field);
        effects.PropagateRemoval(database.Index, 3);
        effects.PropagateArgument("HDEL"u8);
        effects.PropagateArgument(key);
        effects.PropagateArgument(field);
        End(database, key, 1, effects.WantsFieldEvents ? [field.ToArray()] : null, isEmptied: hash.View.Count == 0);
    }

    /// <summary>Removes expired fields from the hash with the earliest field expiry, propagated as one command. Returns false if there are none.</summary>
    public bool RemoveFromNextHash(Database database, long nowMs)
    {
        if (database.ExpiringHashCount == 0 || nowMs <= database.NextFieldExpiryMs)
        {
            return false;
        }

        ReadOnlySpan<byte> key = _key.Hold(database.NextExpiringHash);
        if (!authority.IsResponsibleFor(key))
        {
            database.DeferFieldExpiry(key);
            return true;
        }

        if (RemoveFrom(database, key, nowMs) == 0)
        {
            return false;
        }

        effects.Flush();
        return true;
    }

    /// <summary>Removes some expired fields from a hash, and returns how many.</summary>
    private int RemoveFrom(Database database, ReadOnlySpan<byte> name, long nowMs)
    {
        HashEditor hash = database.EditHash(database.Find(name));
        int count = (int)Math.Min(hash.View.CountExpired(nowMs), FieldsPerRound);
        if (count == 0)
        {
            return 0;
        }

        effects.PropagateRemoval(database.Index, 2 + count);
        effects.PropagateArgument("HDEL"u8);
        effects.PropagateArgument(name);
        ExpiredFieldSink removal = new(effects, effects.WantsFieldEvents ? [] : null);
        hash.RemoveExpired(nowMs, count, ref removal, static (ref ExpiredFieldSink it, HashField field) =>
        {
            Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
            ReadOnlySpan<byte> fieldName = field.Name.AsBytes(scratch);
            it.Effects.PropagateArgument(fieldName);
            it.Names?.Add(fieldName.ToArray());
        });
        End(database, name, count, removal.Names, isEmptied: hash.View.Count == 0);
        return count;
    }

    private void End(Database database, ReadOnlySpan<byte> key, int count, List<byte[]>? names, bool isEmptied)
    {
        if (isEmptied)
        {
            database.Remove(key);
        }

        statistics.ExpiredFields += count;
        effects.CountChanges(count);
        effects.KeyChanged(by: null, database, key);
        effects.Notify(KeyspaceEvents.Hash, "hexpired"u8, key, database);
        if (names is not null)
        {
            effects.NotifyFields("hexpired"u8, key, names, database);
        }

        if (isEmptied)
        {
            effects.Notify(KeyspaceEvents.Generic, "del"u8, key, database);
        }
    }

    /// <summary>
    /// Collects the names of expired hash fields as they are removed: as arguments of the propagated HDEL, and also in a list if keyspace notifications need
    /// them.
    /// </summary>
    private readonly record struct ExpiredFieldSink(CommandEffects Effects, List<byte[]>? Names);
}
