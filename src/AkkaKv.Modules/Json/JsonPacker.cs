namespace AkkaKv.Modules.Json;

/// <summary>Writes a stored JSON value in one piece, even if it has tables, so that it can be stored again.</summary>
internal static unsafe class JsonPacker
{
    /// <summary>The room that <see cref="Write"/> needs.</summary>
    public static int SizeMaxOf(JsonValue value)
    {
        if (!JsonBinaryFormat.IsTable(value.Address))
        {
            return value.Packed.Length;
        }

        var size = JsonBinaryFormat.WideHeadSize;
        foreach (var child in value)
        {
            var nameSize = value.Kind == JsonKind.Object ? JsonBinaryFormat.StringHeadSize(child.Name.Length) + child.Name.Length : 0;
            size = checked(size + nameSize + SizeMaxOf(child.Value));
        }

        return size;
    }

    /// <summary>Returns the address after the written value.</summary>
    public static byte* Write(byte* target, JsonValue value)
    {
        if (!JsonBinaryFormat.IsTable(value.Address))
        {
            return Copy(target, value.Packed);
        }

        var tag = value.Kind == JsonKind.Object ? JsonBinaryFormat.Object : JsonBinaryFormat.Array;
        var start = target + JsonBinaryFormat.WideHeadSize;
        var end = start;
        foreach (var child in value)
        {
            end = Write(tag == JsonBinaryFormat.Object ? WriteString(end, child.Name) : end, child.Value);
        }

        var length = (int)(end - start);
        if (length > ushort.MaxValue)
        {
            JsonBinaryFormat.Write(target, tag | JsonBinaryFormat.Wide, length);
            return end;
        }

        JsonBinaryFormat.Write(target, tag, (ushort)length);
        return Copy(target + JsonBinaryFormat.NarrowHeadSize, new ReadOnlySpan<byte>(start, length));
    }

    /// <inheritdoc cref="Write"/>
    public static byte* WriteString(byte* target, ReadOnlySpan<byte> text) => Copy(JsonBinaryFormat.WriteStringHead(target, text.Length), text);

    private static byte* Copy(byte* target, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(new Span<byte>(target, bytes.Length));
        return target + bytes.Length;
    }
}
