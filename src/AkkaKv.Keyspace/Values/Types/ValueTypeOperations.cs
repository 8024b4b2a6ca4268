using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The operations that the server performs on a value without knowing its type. There is one stateless instance per <see cref="DataType"/>, in
/// <see cref="ValueTypeRegistry"/>. Nearly all operations are abstract, so a type that forgets one does not compile.
/// </summary>
/// <remarks>
/// A value stored in the same allocation as its key is freed, measured, copied and defragmented as plain bytes. A type whose values need further allocations
/// also implements <see cref="IMultiBlockValueOperations"/>, and <see cref="IIncrementalSaveOperations"/> if snapshots save its values incrementally. A type
/// that Redis provides through a module derives from <see cref="ModuleTypeOperations"/>, which adds loading from an RDB; the other types implement
/// <see cref="ICollectionOperations"/>, through which the RDB reader builds them.
/// </remarks>
public abstract class ValueTypeOperations
{
    /// <summary>Redis frees a value in its background thread if the value consists of more than this number of allocations (lazyfree.c).</summary>
    public const long LazyFreeThreshold = 64;

    /// <summary>The data type that this class handles, as stored in the header of a key's entry.</summary>
    public abstract DataType Type { get; }

    /// <summary>The name that TYPE answers and SCAN … TYPE takes.</summary>
    public abstract ReadOnlySpan<byte> Name { get; }

    /// <summary>
    /// Whether Redis's COPY command supports values of this type. If not, a Redis that replicates this server or loads its append-only file would skip a
    /// propagated COPY.
    /// </summary>
    public virtual bool IsCopiedByRedis => true;

    /// <summary>Redis's internal object type number for this data type. A value's DEBUG DIGEST starts from that number.</summary>
    internal abstract uint RedisObjectType { get; }

    /// <summary>What OBJECT ENCODING answers: the encoding that Redis 7.0 would have chosen.</summary>
    public abstract ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry);

    /// <summary>The value's encoding name, as OBJECT ENCODING reports it in Redis 8.8.</summary>
    public virtual ReadOnlySpan<byte> Redis8EncodingOf(KeyValueEntry entry) => EncodingOf(entry);

    /// <summary>Whether the value is empty and keys of this type vanish with their last element.</summary>
    public abstract bool IsEmptyCollection(Database database, KeyValueEntry entry);

    /// <summary>Whether Redis would free the value in the background, which is what INFO's <c>lazyfreed_objects</c> counts.</summary>
    public abstract bool CountsAsLazyFree(Database database, KeyValueEntry entry);

    /// <summary>Whether the value has left its compact encoding; it does not return to that when it shrinks.</summary>
    internal abstract bool IsExpanded(KeyValueEntry entry);

    /// <summary>
    /// Converts a value that was migrated from another server out of its compact encoding, to match its encoding on that server. Does nothing if clients cannot
    /// tell the difference.
    /// </summary>
    internal abstract void Expand(Database database, KeyValueEntry entry);

    /// <summary>Adds the content of the value to a digest, as Redis does (debug.c).</summary>
    internal abstract void Digest(KeyValueEntry entry, ref ValueDigest digest);

    /// <summary>The <see cref="RdbValueType"/> under which <see cref="Save"/> writes the value.</summary>
    internal abstract byte RdbTypeOf(KeyValueEntry entry);

    /// <summary>Serialises the value in the format of RDB files and DUMP. The entry may come from the database or from a snapshot.</summary>
    internal abstract void Save(KeyValueEntry entry, IRdbValueOutput output);

    /// <summary>
    /// Like <see cref="Save"/>, for a large value of a type without <see cref="IIncrementalSaveOperations"/>. Each item ends a slice. It is null, or a string
    /// that the caller must write before it continues.
    /// </summary>
    internal virtual IEnumerable<SlicedString?> SaveInSlices(FlatValueSnapshot value, IRdbValueOutput output) =>
        throw new NotSupportedException($"A value of the type {Type} is not flat.");

    /// <summary>
    /// Like <see cref="Rewrite"/>, for a flat value that is too large for one command. Writes the commands for the position, which starts at 0, and advances
    /// it. Returns whether these were the last, or null if the value needs only one command, which is then not written.
    /// </summary>
    internal virtual bool? RewriteSlice(KeyValueEntry entry, ref long position, ICommandWriter commands) => null;

    /// <summary>Writes the commands that recreate the key, with its expiry, on another server. The key may already exist there with another value.</summary>
    internal abstract void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output);
}
