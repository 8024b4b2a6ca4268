using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Strings;

/// <summary>Implements the per-type operations, such as saving, for strings. GET and SET use none of them.</summary>
internal sealed class StringTypeOperations : ValueTypeOperations, IPartialUndoOperations
{
    // The longest string that Redis allocates together with its object header ("embstr").
    private const int EmbeddedLengthMax = 44;

    // The longest key plus value that Redis 8 embeds: it stores the key in the same 64 bytes as the string.
    private const int EmbeddedWithKeyLengthMax = 41;

    public override DataType Type => DataType.String;

    public override ReadOnlySpan<byte> Name => "string"u8;

    internal override uint RedisObjectType => 0;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => EncodingOf(entry, EmbeddedLengthMax);

    public override ReadOnlySpan<byte> Redis8EncodingOf(KeyValueEntry entry) => EncodingOf(entry, EmbeddedWithKeyLengthMax - entry.Key.Length);

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => false;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => false;

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => StringUndo.Apply(database, record);

    internal override bool IsExpanded(KeyValueEntry entry) => false;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        // Nothing to do: a string migrated from another server keeps its encoding, which follows from its bytes and from a hint that is migrated with the key's
        // eviction data.
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest) => digest.Mix(entry.StringValue);

    internal override byte RdbTypeOf(KeyValueEntry entry) => RdbValueType.String;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output) => output.String(entry.StringValue);

    internal override IEnumerable<SlicedString?> SaveInSlices(FlatValueSnapshot value, IRdbValueOutput output) =>
        [SlicedString.Of(() => value.Entry.StringValue)];

    internal override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output)
    {
        var command = output.Commands;
        var expires = entry.ExpireAtMs != Database.NoExpiry;
        command.Begin(expires ? 5 : 3);
        command.Argument("SET"u8);
        command.Argument(entry.Key);
        command.Argument(entry.StringValue);
        if (!expires)
        {
            return;
        }

        command.Argument("PXAT"u8);
        command.Argument(entry.ExpireAtMs);
    }

    private static ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry, int embeddedLengthMax) =>
        entry.Form == StringEncodingHint.Raw ? "raw"u8
        : entry.Form == StringEncodingHint.Plain && CanonicalInteger.TryParse(entry.StringValue, out _) ? "int"u8
        : entry.StringValue.Length <= embeddedLengthMax ? "embstr"u8
        : "raw"u8;
}
