using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The output to which a value is saved, in the primitives of the RDB format.</summary>
internal interface IRdbValueOutput
{
    /// <summary>
    /// The size in bytes from which a list element is saved in a quicklist node of its own; see <see cref="EncodingLimits.ListPlainLength"/>.
    /// </summary>
    long ListPlainLength { get; }

    /// <summary>Writes raw bytes, without a length prefix.</summary>
    void Bytes(ReadOnlySpan<byte> bytes);

    /// <summary>Writes a number in RDB's variable-length encoding.</summary>
    void Number(ulong value);

    /// <summary>Writes an integer as eight little-endian bytes.</summary>
    void Int64(long value);

    /// <summary>Writes a double as eight little-endian bytes.</summary>
    void Double(double value);

    /// <summary>Writes an RDB string, prefixed with its length.</summary>
    void String(ReadOnlySpan<byte> value);

    /// <summary>Writes a collection's element as an RDB string.</summary>
    void String(CollectionElement element);

    /// <summary>Writes encoded listpack entries as an RDB string, adding the listpack's header and terminator.</summary>
    void Listpack(ReadOnlySpan<byte> entries, int count);

    /// <summary>Writes the listpack of a stream node as an RDB string, in the receiver's form; see <see cref="Packed.BackLengths"/>.</summary>
    void StreamNode(ReadOnlySpan<byte> pack);
}
