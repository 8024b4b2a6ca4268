using System.Buffers;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.Json;

/// <summary>The compact text of a large document, written one slice at a time.</summary>
internal sealed unsafe class SlicedJsonText(FlatValueSnapshot document, Func<JsonWriter> getWriter) : SlicedString
{
    // For each open container, the row of its current child; for an open string, the offset of its next byte.
    private readonly List<int> _positions = [];
    private readonly ArrayBufferWriter<byte> _slice = new();
    private bool _needsComma;
    private bool _isAtEnd;

    public override long? Length => null;

    public override ReadOnlySpan<byte> Next()
    {
        if (_isAtEnd)
        {
            _isAtEnd = false;
            return default;
        }

        var writer = getWriter();
        writer.Reset();
        _isAtEnd = TryWrite(writer, JsonValueAccessor.RootOf(document.Entry), depth: 0);
        _slice.ResetWrittenCount();
        _slice.Write(writer.Written);
        writer.Reset();
        return _slice.WrittenSpan;
    }

    /// <summary>Begins or resumes a value. Returns false if the slice is full before the value ends.</summary>
    private bool TryWrite(JsonWriter writer, JsonValue value, int depth)
    {
        var isTable = JsonBinaryFormat.IsTable(value.Address);
        if (!isTable && (value.Kind != JsonKind.String || value.Text.Length <= FlatValueSnapshot.SliceBytes))
        {
            writer.Write(value);
            return true;
        }

        var brackets = !isTable ? "\"\""u8 : value.Kind == JsonKind.Array ? "[]"u8 : "{}"u8;
        if (depth == _positions.Count)
        {
            _positions.Add(0);
            _needsComma = false;
            writer.Append(brackets[..1]);
        }

        if (!(isTable ? TryWriteChildren(writer, JsonContainerTableHeader.Of(value.Address), depth) : TryWriteText(writer, value.Text, depth)))
        {
            return false;
        }

        _positions.RemoveAt(depth);
        writer.Append(brackets[1..]);
        return true;
    }

    private bool TryWriteText(JsonWriter writer, ReadOnlySpan<byte> text, int depth)
    {
        var length = Math.Min(text.Length - _positions[depth], FlatValueSnapshot.SliceBytes);
        writer.AppendEscaped(text.Slice(_positions[depth], length));
        return (_positions[depth] += length) == text.Length;
    }

    private bool TryWriteChildren(JsonWriter writer, JsonContainerTableHeader* table, int depth)
    {
        for (; _positions[depth] < table->Rows; _positions[depth]++)
        {
            var cell = JsonContainerTableHeader.ValueCell(table, _positions[depth]);
            if (*cell == JsonBinaryFormat.Vacant)
            {
                continue;
            }

            var isResumed = depth + 1 < _positions.Count;
            if (!isResumed)
            {
                if (writer.Written.Length >= FlatValueSnapshot.SliceBytes)
                {
                    return false;
                }

                writer.Append(_needsComma ? ","u8 : default);
                if (table->HasNames)
                {
                    writer.Write(new JsonValue(JsonContainerTableHeader.Row(table, _positions[depth])));
                    writer.Append(":"u8);
                }
            }

            if (!TryWrite(writer, new JsonValue(cell), depth + 1))
            {
                return false;
            }

            _needsComma = true;
        }

        return true;
    }
}
