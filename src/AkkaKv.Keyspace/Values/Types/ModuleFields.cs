using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The kinds of a module's fields in RDB files (rdb.h). Redis saves signed numbers as unsigned ones, too.</summary>
internal enum ModuleFieldKind : ulong
{
    End = 0,
    Signed = 1,
    Unsigned = 2,
    Float = 3,
    Double = 4,
    String = 5,
}

/// <summary>Saves the fields of a module type's value.</summary>
internal readonly struct ModuleFieldWriter(IValueOutput output)
{
    public void Number(ulong value)
    {
        output.Number((ulong)ModuleFieldKind.Unsigned);
        output.Number(value);
    }

    public void Float(float value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(float)];
        BinaryPrimitives.WriteSingleLittleEndian(bytes, value);
        output.Number((ulong)ModuleFieldKind.Float);
        output.Bytes(bytes);
    }

    public void Double(double value)
    {
        output.Number((ulong)ModuleFieldKind.Double);
        output.Double(value);
    }

    public void String(ReadOnlySpan<byte> value)
    {
        output.Number((ulong)ModuleFieldKind.String);
        output.String(value);
    }
}

/// <summary>The fields of one value as a file has them, to be taken in order. Taking a field that is not next throws <see cref="InvalidDataException"/>.</summary>
/// <param name="version">The version that the file names.</param>
internal sealed class ModuleFields(int version)
{
    private readonly Queue<(ModuleFieldKind Kind, ulong Bits, byte[] Text)> _fields = new();

    /// <summary>The version that the file names.</summary>
    public int Version => version;

    /// <summary>Whether all fields were taken.</summary>
    public bool IsEmpty => _fields.Count == 0;

    /// <summary>Adds a field that was read: a number, the bits of a floating-point number, or a string.</summary>
    public void Add(ModuleFieldKind kind, ulong bits, ReadOnlySpan<byte> text) =>
        _fields.Enqueue((kind == ModuleFieldKind.Signed ? ModuleFieldKind.Unsigned : kind, bits, text.ToArray()));

    public ulong TakeNumber() => Take(ModuleFieldKind.Unsigned).Bits;

    public float TakeFloat() => BitConverter.UInt32BitsToSingle((uint)Take(ModuleFieldKind.Float).Bits);

    public double TakeDouble() => BitConverter.UInt64BitsToDouble(Take(ModuleFieldKind.Double).Bits);

    public ReadOnlySpan<byte> TakeString() => Take(ModuleFieldKind.String).Text;

    private (ModuleFieldKind Kind, ulong Bits, byte[] Text) Take(ModuleFieldKind kind) =>
        _fields.TryDequeue(out var field) && field.Kind == kind ? field : throw new InvalidDataException($"a field of the kind {kind} is missing");
}
