using System.Buffers.Binary;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Reads one value of a module type a field at a time, and hands it to the sink when it is complete.</summary>
internal sealed class ModuleValueReader(
    IModuleValueSink sink, ModuleTypeOperations type, byte[] key, RdbKeyMetadata facts, int version, RdbStringReader strings)
{
    private readonly RdbModuleFieldBuffer _fields = new(version);

    /// <summary>Whether the whole module value has been read and passed to the sink.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Reads the next field of a module value, or its end marker.</summary>
    public bool TryContinue(ref RdbCursor cursor)
    {
        if (!TryField(ref cursor, strings, out var kind, out var bits, out var text))
        {
            return false;
        }

        IsComplete = kind == ModuleFieldKind.End;
        if (IsComplete)
        {
            sink.OnModuleValue(type, key, _fields, facts);
        }
        else
        {
            _fields.Add(kind, bits, text);
        }

        return true;
    }

    /// <summary>
    /// Reads one field of a module value in an RDB file, for any module. Outputs the field's kind, and either a number's raw bits or a string's bytes.
    /// </summary>
    public static bool TryField(ref RdbCursor cursor, RdbStringReader strings, out ModuleFieldKind kind, out ulong bits, out ReadOnlySpan<byte> text)
    {
        bits = 0;
        text = default;
        var hasKind = cursor.TryNumber(out var number);
        kind = (ModuleFieldKind)number;
        if (!hasKind)
        {
            return false;
        }

        switch (kind)
        {
            case ModuleFieldKind.End:
                return true;
            case ModuleFieldKind.Signed or ModuleFieldKind.Unsigned:
                return cursor.TryNumber(out bits);
            case ModuleFieldKind.Float:
                if (!cursor.TryBytes(sizeof(float), out var four))
                {
                    return false;
                }

                bits = BinaryPrimitives.ReadUInt32LittleEndian(four);
                return true;
            case ModuleFieldKind.Double:
                var isRead = cursor.TryInt64(out var eight);
                bits = (ulong)eight;
                return isRead;
            case ModuleFieldKind.String:
                // This string may exceed the size limit for string values, because a Bloom or cuckoo filter saves each of its bit arrays as one string.
                return strings.TryReadNode(ref cursor, out text);
            default:
                throw new RdbRefusedException($"data of a module with a part of the unknown kind {number}");
        }
    }
}
