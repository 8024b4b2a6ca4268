using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace;

/// <summary>
/// Moves or copies a key's value and expiry to another name or <see cref="Database"/>: RENAME, MOVE and COPY. Like any change, this invalidates entries and
/// spans.
/// </summary>
public static class KeyMoveAndCopy
{
    /// <summary>
    /// Gives a key another name, with its value and expiry; a key that had that name is removed. False if there is no key <paramref name="from"/>.
    /// </summary>
    public static bool Rename(this Database database, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        Database.CheckLength(to.Length);
        var contents = database.Contents;
        var fromHash = contents.Table.Hash(from);
        var toHash = contents.Table.Hash(to);
        contents.Table.Step();
        var source = contents.Table.Find(from, fromHash).Entry;
        if (source.IsNull)
        {
            return false;
        }

        if (from.SequenceEqual(to))
        {
            return true;
        }

        // Allocate the renamed key's entry before changing anything, so that running out of memory leaves the database unchanged.
        var overwritten = contents.Table.Find(to, toHash);
        contents.Marks.BeforeChange(source);
        if (overwritten.Exists)
        {
            contents.Marks.BeforeChange(overwritten.Entry);
        }

        var hasExpiry = source.ExpireAtMs != Database.NoExpiry;
        var entry = source.CreateReplacement(contents.Heap, to, hasExpiry);
        if (overwritten.Exists)
        {
            var old = overwritten.Entry;
            var isKept = contents.Undo?.TryKeep(contents, old) == true;
            contents.TakeOut(toHash, overwritten);
            if (!isKept)
            {
                contents.Reclaimer.Free(old);
            }
        }

        contents.Undo?.BeforeMove(contents, source.Key, contents, entry.Key);
        if (hasExpiry)
        {
            contents.Expiry.Replace(source, entry);
        }

        contents.Evictable?.Remove(source);
        contents.Groups?.Remove(source.Key, fromHash);
        contents.Table.Remove(fromHash, contents.Table.Find(source.Key, fromHash));
        contents.RemoveFromIndexes(source);
        source.FreeHead(contents.Heap);
        contents.Insert(toHash, entry);
        contents.AddToIndexes(entry);
        if (entry.IsStructured)
        {
            contents.Heap.Walks.Moved(entry);
        }

        database.RaiseKeyAdded(to);
        return true;
    }

    /// <summary>
    /// Moves a key with its value and expiry to another database of the same store. False if the key is missing in the source or exists in the target.
    /// </summary>
    /// <exception cref="ArgumentException">The target is this database.</exception>
    public static bool MoveTo(this Database database, ReadOnlySpan<byte> key, Database target)
    {
        if (ReferenceEquals(target, database))
        {
            throw new ArgumentException("The target is the same database.", nameof(target));
        }

        var contents = database.Contents;
        var hash = contents.Table.Hash(key);
        var targetHash = target.Contents.Table.Hash(key);
        contents.Table.Step();
        target.Contents.Table.Step();
        var slot = contents.Table.Find(key, hash);
        if (!slot.Exists || target.Contents.Table.Find(key, targetHash).Exists)
        {
            return false;
        }

        var source = slot.Entry;
        contents.Marks.BeforeChange(source);
        var expireAtMs = source.ExpireAtMs;
        if (expireAtMs != Database.NoExpiry)
        {
            target.Contents.Expiry.EnsureRoom();
        }

        var entry = source.CreateReplacement(contents.Heap, key, expireAtMs != Database.NoExpiry);
        contents.Undo?.BeforeMove(contents, key, target.Contents, key);
        contents.TakeOut(hash, slot);
        source.FreeHead(contents.Heap);

        target.Contents.Insert(targetHash, entry);
        target.Contents.AddToIndexes(entry);
        target.Contents.SetExpiry(entry, expireAtMs);
        if (entry.IsStructured)
        {
            contents.Heap.Walks.Moved(entry);
        }

        target.RaiseKeyAdded(key);
        return true;
    }

    /// <summary>
    /// Copies a key's value and expiry to another key in any database of the store, overwriting it. False if the key <paramref name="from"/> is missing or is
    /// the target itself.
    /// </summary>
    public static bool CopyTo(this Database database, ReadOnlySpan<byte> from, Database target, ReadOnlySpan<byte> to)
    {
        Database.CheckLength(to.Length);
        var source = database.Find(from).Block;
        if (source.IsNull || (ReferenceEquals(target, database) && from.SequenceEqual(to)))
        {
            return false;
        }

        PrepareToPut(target.Contents, to, source.ExpireAtMs);
        target.PutEntry(Copy(source, to, target.Contents.Heap, database.Contents.Hasher), source.ExpireAtMs);
        return true;
    }

    /// <summary>Copies an entry under another name. The copy has room for an expiry if the source has one, but the expiry is not set.</summary>
    internal static KeyValueMemoryBlock Copy(KeyValueMemoryBlock source, ReadOnlySpan<byte> key, NativeHeap heap, KeyHasher hasher)
    {
        var copy = KeyValueMemoryBlock.Create(heap, key, source.ValueLength, source.ValueLength, source.HasExpiry);
        copy.CopyMetadataFrom(source);
        source.Value.CopyTo(copy.Value);
        if (!source.IsStructured)
        {
            return copy;
        }

        try
        {
            ValueTypeRegistry.StructureOf(source).Copy(source, copy, heap, hasher);
            return copy;
        }
        catch (OutOfMemoryException)
        {
            copy.FreeBlocks(heap);
            throw;
        }
    }

    /// <summary>
    /// Allocates in advance the memory that <see cref="Database.PutEntry"/> may need, so that running out of memory leaves the data unchanged.
    /// </summary>
    private static void PrepareToPut(DatabaseContents contents, ReadOnlySpan<byte> key, long expireAtMs)
    {
        var overwritten = contents.Table.Find(key, contents.Table.Hash(key));
        if (overwritten.Exists)
        {
            contents.Marks.BeforeChange(overwritten.Entry);
        }

        if (expireAtMs != Database.NoExpiry)
        {
            contents.Expiry.EnsureRoom();
        }
    }
}
