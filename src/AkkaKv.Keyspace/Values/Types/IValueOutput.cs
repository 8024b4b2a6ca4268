namespace AkkaKv.Keyspace.Values.Types;

/// <summary>Where a type saves a value: the primitives of the RDB format.</summary>
internal interface IValueOutput
{
    /// <summary>See <see cref="EncodingLimits.ListPlainLength"/>.</summary>
    long ListPlainLength { get; }

    /// <summary>Bytes as they are.</summary>
    void Bytes(ReadOnlySpan<byte> bytes);

    /// <summary>A length or another number, in as few bytes as it needs.</summary>
    void Number(ulong value);

    /// <summary>Eight bytes, little-endian.</summary>
    void Int64(long value);

    /// <summary>Eight bytes, little-endian.</summary>
    void Double(double value);

    /// <summary>A string with its length.</summary>
    void String(ReadOnlySpan<byte> value);

    /// <summary>An element as a string.</summary>
    void String(Element element);

    /// <summary>A string that is a listpack of these entries, which lack its header and terminator.</summary>
    void Listpack(ReadOnlySpan<byte> entries, int count);
}
