using System.Numerics;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Writes JSON values in their compact binary form, one after the other. The values stay valid until <see cref="Reset"/>. An object member is written as its
/// name and then its value.
/// </summary>
internal sealed unsafe class JsonBuilder
{
    private readonly ScratchBuffer _bytes = new();
    private readonly ScratchBuffer _names = new();

    /// <summary>The length in bytes of the JSON value being built.</summary>
    public int Length => _bytes.Length;

    public void Reset()
    {
        _bytes.Reset();
        _names.Reset();
    }

    /// <summary>Completes and returns the JSON value being built.</summary>
    public JsonValue Finish() => new(_bytes.Seal());

    /// <summary>Discards the JSON value being built.</summary>
    public void Abandon() => _bytes.Length = 0;

    public void Null() => *_bytes.Take(1) = JsonBinaryFormat.Null;

    public void Boolean(bool value) => *_bytes.Take(1) = value ? JsonBinaryFormat.True : JsonBinaryFormat.False;

    public void Integer(long value)
    {
        if ((ulong)value <= JsonBinaryFormat.SmallIntegerMax)
        {
            *_bytes.Take(1) = (byte)(JsonBinaryFormat.SmallInteger + value);
        }
        else if (value == (short)value)
        {
            Number(JsonBinaryFormat.Int16, (short)value);
        }
        else if (value == (int)value)
        {
            Number(JsonBinaryFormat.Int32, (int)value);
        }
        else
        {
            Number(JsonBinaryFormat.Int64, value);
        }
    }

    public void Integer(ulong value)
    {
        if (value <= long.MaxValue)
        {
            Integer((long)value);
        }
        else
        {
            Number(JsonBinaryFormat.UInt64, value);
        }
    }

    public void Float(double value)
    {
        if (!double.IsFinite(value))
        {
            throw new ArgumentOutOfRangeException(nameof(value), "JSON has only finite numbers.");
        }

        if ((float)value == value)
        {
            Number(JsonBinaryFormat.Float32, (float)value);
        }
        else
        {
            Number(JsonBinaryFormat.Float64, value);
        }
    }

    /// <summary>
    /// Appends a JSON floating-point number with the value <paramref name="digits"/> divided by ten to the power of <paramref name="scale"/>.
    /// </summary>
    public void Decimal(int digits, int scale) => Number(JsonBinaryFormat.Decimal + scale, digits);

    public void String(ReadOnlySpan<byte> text)
    {
        var head = _bytes.Take(JsonBinaryFormat.StringHeadSize(text.Length) + text.Length);
        text.CopyTo(new Span<byte>(JsonBinaryFormat.WriteStringHead(head, text.Length), text.Length));
    }

    /// <summary>Begins a JSON array, an object, or a string of unknown length. Pass the returned offset to the call that ends it.</summary>
    public int Begin()
    {
        _bytes.Take(JsonBinaryFormat.NarrowHeadSize);
        return _bytes.Length;
    }

    /// <summary>Appends bytes to the JSON string being built.</summary>
    public void Append(ReadOnlySpan<byte> text) => _bytes.Append(text);

    public void EndString(int start) =>
        JsonBinaryFormat.WriteStringHead(ResizeHead(start, JsonBinaryFormat.StringHeadSize(Length - start), out var length), length);

    public void EndArray(int start) => EndContainer(start, JsonBinaryFormat.Array);

    /// <summary>
    /// Ends the JSON object being built. For duplicate names, the first member keeps its position and gets the value of the last, as in Redis.
    /// </summary>
    public void EndObject(int start, int members)
    {
        if (members > 1)
        {
            MergeRepeatedNames(start, members);
        }

        EndContainer(start, JsonBinaryFormat.Object);
    }

    private void Number<T>(int tag, T number)
        where T : unmanaged => JsonBinaryFormat.Write(_bytes.Take(1 + sizeof(T)), tag, number);

    private void EndContainer(int start, byte tag)
    {
        if (Length - start <= ushort.MaxValue)
        {
            JsonBinaryFormat.Write(ResizeHead(start, JsonBinaryFormat.NarrowHeadSize, out var length), tag, (ushort)length);
        }
        else
        {
            JsonBinaryFormat.Write(ResizeHead(start, JsonBinaryFormat.WideHeadSize, out var length), tag | JsonBinaryFormat.Wide, length);
        }
    }

    /// <summary>
    /// Makes room for a header of the given size by shifting the JSON value's content, which begins at <paramref name="start"/>. Returns a pointer to the
    /// header.
    /// </summary>
    private byte* ResizeHead(int start, int headSize, out int length)
    {
        length = Length - start;
        var shift = headSize - JsonBinaryFormat.NarrowHeadSize;
        if (shift != 0)
        {
            _bytes.Take(shift);
            Buffer.MemoryCopy(_bytes.Start + start, _bytes.Start + start + shift, length, length);
        }

        return _bytes.Start + start - JsonBinaryFormat.NarrowHeadSize;
    }

    private void MergeRepeatedNames(int start, int members)
    {
        var slots = (int)BitOperations.RoundUpToPowerOf2((uint)(members + (members / 2)));
        var names = new Span<MemberNameTableEntry>(_names.Reserve(checked(slots * sizeof(MemberNameTableEntry))), slots);
        names.Clear();
        var end = Length;
        var distinct = 0;
        for (var name = start; name < end; name = OffsetAfter(OffsetAfter(name)))
        {
            ref var slot = ref SlotOf(names, name);
            distinct += slot.FirstName == 0 ? 1 : 0;
            slot = new MemberNameTableEntry(slot.FirstName == 0 ? name : slot.FirstName, OffsetAfter(name));
        }

        if (distinct == members)
        {
            return;
        }

        // Append a copy of the JSON object's members, with duplicate names merged, to the buffer. Then move that copy over the original members.
        _bytes.Reserve(end - start);
        for (var name = start; name < end; name = OffsetAfter(OffsetAfter(name)))
        {
            var slot = SlotOf(names, name);
            if (slot.FirstName != name)
            {
                continue;
            }

            _bytes.Append(new JsonValue(_bytes.Start + name).Packed);
            _bytes.Append(new JsonValue(_bytes.Start + slot.LastValue).Packed);
        }

        Buffer.MemoryCopy(_bytes.Start + end, _bytes.Start + start, Length - end, Length - end);
        _bytes.Length -= end - start;
    }

    private ref MemberNameTableEntry SlotOf(Span<MemberNameTableEntry> names, int name)
    {
        var text = JsonBinaryFormat.TextOf(_bytes.Start + name);
        var mask = names.Length - 1;
        var slot = (int)JsonContainerTableHeader.NameHasher.Hash(text) & mask;
        while (names[slot].FirstName != 0 && !JsonBinaryFormat.TextOf(_bytes.Start + names[slot].FirstName).SequenceEqual(text))
        {
            slot = (slot + 1) & mask;
        }

        return ref names[slot];
    }

    private int OffsetAfter(int value) => value + JsonBinaryFormat.SizeOf(_bytes.Start + value);

    /// <summary>
    /// An entry of the hash table that detects duplicate member names in a JSON object. It holds the offsets of a name's first occurrence and of its last
    /// value, or 0 if the entry is empty.
    /// </summary>
    private readonly record struct MemberNameTableEntry(int FirstName, int LastValue);
}
