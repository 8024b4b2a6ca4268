using System.Runtime.InteropServices;
using AkkaKv.Modules.Json;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Shapes;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// The validated field values of the document that is being indexed, in the order of the index schema. The buffers are reused for the next document.
/// </summary>
internal sealed unsafe class IndexedFieldValueBuffer(IndexDefinition definition)
{
    private const int MissingLength = -1;

    // Each schema field stores at most three items: its expiry time, its numeric values and the text by which it is sorted.
    private readonly FieldDataEndOffset[] _parts = new FieldDataEndOffset[definition.Fields.Count * 3];
    private readonly (int Start, int Length)[] _vectorRanges = new (int, int)[definition.Fields.Count];
    private readonly ScratchBuffer _data = new();
    private readonly ScratchBuffer _texts = new();
    private readonly ScratchBuffer _vectors = new();
    private int _partCount;

    public float Score { get; set; }

    public SearchLanguage Language { get; set; } = definition.Language;

    public bool HasExpiringFields { get; private set; }

    public ReadOnlySpan<FieldDataEndOffset> Parts => _parts.AsSpan(0, _partCount);

    public ReadOnlySpan<byte> Data => new(_data.Start, _data.Length);

    /// <summary>The document's text values from which index terms are extracted. Read them with <see cref="TakeText"/>.</summary>
    public ReadOnlySpan<byte> Texts => new(_texts.Start, _texts.Length);

    /// <summary>
    /// Removes the first entry from <paramref name="texts"/> and returns its field number and text. Returns false if the entry has no text and only records
    /// that the field is missing or may expire.
    /// </summary>
    public static bool TakeText(scoped ref ReadOnlySpan<byte> texts, out int field, out ReadOnlySpan<byte> text)
    {
        TextValueHeader head = MemoryMarshal.Read<TextValueHeader>(texts);
        field = head.Field;
        text = texts.Slice(sizeof(TextValueHeader), Math.Max(head.Length, 0));
        texts = texts[(sizeof(TextValueHeader) + text.Length)..];
        return head.Length != MissingLength;
    }

    public void Reset()
    {
        _data.Reset();
        _texts.Reset();
        _vectors.Reset();
        Array.Clear(_vectorRanges);
        (_partCount, HasExpiringFields) = (0, false);
    }

    public void AddExpiry(FieldDefinition field, long expireAtMs)
    {
        HasExpiringFields = true;
        _data.Append(MemoryMarshal.AsBytes([expireAtMs]));
        EndPart(field, IndexedFieldDataKind.Expiry);
    }

    public void AddNumber(FieldDefinition field, double number)
    {
        _data.Append(MemoryMarshal.AsBytes([number]));
        EndPart(field, IndexedFieldDataKind.Numbers);
    }

    /// <summary>Adds the text that is used to sort search results by this field. Call it after adding the field's other values.</summary>
    public void AddSortText(FieldDefinition field, ReadOnlySpan<byte> text)
    {
        if (field.IsUnnormalized || field is TagField { IsCaseSensitive: true })
        {
            _data.Append(text);
        }
        else
        {
            int room = SortTextFolding.LengthMax(text);
            _data.Length += SortTextFolding.Fold(text, new Span<byte>(_data.Reserve(room), room));
        }

        EndPart(field, IndexedFieldDataKind.SortText);
    }

    /// <summary>Adds a field's shape, which is found by its western edge. Returns false if the field has one already.</summary>
    public bool TryAddShape(GeoShapeField field, ReadOnlySpan<byte> shape)
    {
        if (Parts is [.., var last] && last.Key == FieldDataEndOffset.KeyOf(field.Number, IndexedFieldDataKind.SortText))
        {
            return false;
        }

        AddNumber(field, ShapeBounds.Of(shape).West);
        _data.Append(shape);
        EndPart(field, IndexedFieldDataKind.SortText);
        return true;
    }

    public void AddText(FieldDefinition field, ReadOnlySpan<byte> text)
    {
        _texts.Append(MemoryMarshal.AsBytes([new TextValueHeader(field.Number, text.Length)]));
        _texts.Append(text);
    }

    public void AddMissing(FieldDefinition field) => _texts.Append(MemoryMarshal.AsBytes([new TextValueHeader(field.Number, MissingLength)]));

    /// <summary>Reserves the buffer that receives a field's next vector.</summary>
    public Span<byte> AddVector(VectorField field)
    {
        int before = _vectorRanges[field.Number].Length;
        var vector = new Span<byte>(_vectors.Take(field.VectorBytes), field.VectorBytes);
        _vectorRanges[field.Number] = (_vectors.Length - vector.Length - before, before + vector.Length);
        return vector;
    }

    /// <summary>The document's vectors for a field, one after the other.</summary>
    public ReadOnlySpan<byte> VectorsOf(VectorField field) => new(_vectors.Start + _vectorRanges[field.Number].Start, _vectorRanges[field.Number].Length);

    private void EndPart(FieldDefinition field, IndexedFieldDataKind part)
    {
        int key = FieldDataEndOffset.KeyOf(field.Number, part);
        bool isNew = _partCount == 0 || _parts[_partCount - 1].Key != key;
        _parts[isNew ? _partCount++ : _partCount - 1] = new FieldDataEndOffset(key, _data.Length);
    }

    private readonly record struct TextValueHeader(int Field, int Length);
}
