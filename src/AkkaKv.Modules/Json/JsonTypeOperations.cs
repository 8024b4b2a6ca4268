using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.Json;

/// <summary>
/// The type-specific operations for JSON documents, such as loading and saving. Documents are saved as text (encoding version 3), which every Redis 8 and
/// Valkey can load, although Redis 8.8 itself saves CBOR (version 4).
/// </summary>
internal sealed unsafe class JsonTypeOperations() : ModuleTypeOperations("ReJSON-RL", TextVersion), IFlatStructureOperations, IPartialUndoOperations
{
    private const int TreeVersion = 0;
    private const int TextAndIndexVersion = 2;
    private const int TextVersion = 3;
    private const int CborVersion = 4;

    // One JSON parser per thread, because files are loaded and saved on several threads.
    [ThreadStatic]
    private static JsonParser? _parser;

    [ThreadStatic]
    private static JsonWriter? _writer;

    public override DataType Type => ModuleTypes.Json;

    public override int Version => CborVersion;

    public override bool IsCopiedByRedis => true;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        if (fields.Version == TreeVersion)
        {
            LoadTree(database, key, fields);
            return;
        }

        if (fields.Version < TextAndIndexVersion)
        {
            throw new InvalidDataException($"version {fields.Version} is too old; load and save the file with Redis 8 first");
        }

        var content = fields.TakeString();

        // An early RedisJSON release saved a search index name after the document. No later release uses that name.
        if (fields.Version == TextAndIndexVersion && fields.TakeNumber() > 0)
        {
            fields.TakeString();
            fields.TakeString();
        }

        var parser = _parser ??= new JsonParser();
        try
        {
            var isRead = fields.Version == CborVersion
                ? parser.TryParseCbor(content, out var value, out var error)
                : parser.TryParse(content, out value, out error);
            database.CreateJson(key, isRead ? value : throw new InvalidDataException(error));
        }
        finally
        {
            parser.Reset();
        }
    }

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) =>
        new JsonBlockAllocator(heap, LargeJsonHeader.Of(entry)).FreeSome(entry.ValueAddress, ref budget);

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        LargeJsonHeader.Of(copy)->Bytes = 0;
        *copy.ValueAddress = JsonBinaryFormat.Vacant;
        new JsonBlockAllocator(heap, LargeJsonHeader.Of(copy)).Copy(copy.ValueAddress, entry.ValueAddress);
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) =>
        *entry.ValueAddress == JsonBinaryFormat.Box || JsonBinaryFormat.IsTable(entry.ValueAddress) ? (nint)JsonBinaryFormat.BlockOf(entry.ValueAddress) : 0;

    public long CostOf(KeyValueMemoryBlock entry) => LargeJsonHeader.Of(entry)->Bytes;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        var budget = CompactionCursor.BlocksPerStep;
        return new JsonBlockAllocator(heap, LargeJsonHeader.Of(entry)).CompactSome(entry.ValueAddress, cursor.Path, depth: 0, ref budget);
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => JsonUndo.Apply(database, entry, record);

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        var writer = WriteText(entry);
        digest.Mix(writer.Written);
        writer.Reset();
    }

    /// <summary>
    /// Hashes a document without regard to whether the narrow floats of its arrays have all their digits or the fewest. That depends on whether they came in a
    /// snapshot of Redis 8.8 or in its stream.
    /// </summary>
    internal override void DigestReplicated(KeyValueEntry entry, ref ValueDigest digest)
    {
        var writer = _writer ??= new JsonWriter();
        writer.Reset();
        WriteCanonical(writer, JsonValueAccessor.RootOf(entry));
        digest.Mix(writer.Written);
        writer.Reset();
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        var writer = WriteText(entry);
        fields.String(writer.Written);
        writer.Reset();
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields) =>
        [new SlicedJsonText(value, static () => _writer ??= new JsonWriter())];

    private static void LoadTree(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var (parser, writer) = (_parser ??= new JsonParser(), _writer ??= new JsonWriter());
        writer.Reset();
        try
        {
            new RedisJson1Reader(fields, parser, writer).ReadValue(depth: 0);
            database.CreateJson(key, parser.TryParse(writer.Written, out var value, out var error) ? value : throw new InvalidDataException(error));
        }
        finally
        {
            parser.Reset();
            writer.Reset();
        }
    }

    private static void WriteCanonical(JsonWriter writer, JsonValue value)
    {
        if (value.Kind == JsonKind.Object)
        {
            writer.BeginObject();
            foreach (var member in value)
            {
                writer.BeginMember(member.Name);
                WriteCanonical(writer, member.Value);
            }

            writer.EndObject();
        }
        else if (value.Kind == JsonKind.Array)
        {
            Span<byte> text = stackalloc byte[JsonFloatText.BufferSize];
            writer.BeginArray();
            foreach (var element in value)
            {
                writer.BeginElement();
                if (element.Value.Kind == JsonKind.Float)
                {
                    writer.Append(text[..JsonFloatText.Write(FloatRounding.Canonical(element.Value.Float), text)]);
                }
                else
                {
                    WriteCanonical(writer, element.Value);
                }
            }

            writer.EndArray();
        }
        else
        {
            writer.Write(value);
        }
    }

    private static JsonWriter WriteText(KeyValueEntry entry)
    {
        var writer = _writer ??= new JsonWriter();
        writer.Reset();
        writer.Write(JsonValueAccessor.RootOf(entry));
        return writer.IsTooLong ? throw new InvalidOperationException("A JSON document is larger than its limit, and cannot be saved.") : writer;
    }
}
