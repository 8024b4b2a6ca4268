using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.Suggestions;

/// <summary>The operations of keys of suggestions. A file has their number, and then the text, score and payload of each. Strings end in a zero byte.</summary>
internal sealed unsafe class SuggestionTypeOperations() : ModuleTypeOperations("trietype0", version: 1), IFlatStructureOperations, IPartialUndoOperations
{
    public override DataType Type => ModuleTypes.Suggestions;

    public override bool IsOfSearch => true;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var pages = default(SuggestionPages);
        Span<byte> folded = stackalloc byte[Suggestion.FoldedLengthMax];
        try
        {
            for (var left = fields.TakeNumber(); left > 0; left--)
            {
                var text = TakeText(fields);
                var score = (float)fields.TakeDouble();
                var payload = fields.Version > 0 ? TakeText(fields) : default;
                if (!Suggestion.Allows(text) || float.IsNaN(score))
                {
                    throw new InvalidDataException("a suggestion is empty, too long or without a score");
                }

                pages.Put(database.Contents.Heap, Suggestion.Of(text, score, payload, folded));
            }

            pages.Store(database, key);
        }
        catch (Exception e) when (e is InvalidDataException || (e is OutOfMemoryException && !database.Find(key).Exists))
        {
            pages.Free(database.Contents.Heap);
            throw;
        }
    }

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => SuggestionPages.Of(entry).FreeSome(heap, ref budget);

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        ref var target = ref SuggestionPages.Of(copy);
        target = default;
        try
        {
            target.CopyFrom(heap, SuggestionPages.Of(entry));
        }
        catch (OutOfMemoryException)
        {
            target.Free(heap);
            throw;
        }
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) => SuggestionPages.Of(entry).Address;

    public long CostOf(KeyValueMemoryBlock entry) => SuggestionPages.Of(entry).Cost;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        ref var value = ref SuggestionPages.Of(entry);
        if (cursor.Position == 0)
        {
            value.CompactTable(heap);
        }

        var end = Math.Min((int)cursor.Position + CompactionCursor.BlocksPerStep, value.Pages.Length);
        for (var page = (int)cursor.Position; page < end; page++)
        {
            value.Pages[page].Compact(heap);
        }

        cursor.Advance(end < value.Pages.Length ? (ulong)end : 0);
        return cursor.Part > 0;
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => SuggestionUndo.Apply(database, entry, record);

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        ref var pages = ref SuggestionPages.Of(entry.Block);
        for (var position = default(SuggestionPosition); pages.Has(position); position = pages.After(position))
        {
            var suggestion = pages.At(position);
            digest.Mix(suggestion.Text);
            digest.Mix(MemoryMarshal.AsBytes<float>([suggestion.Score]));
            digest.Mix(suggestion.Payload);
        }
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        for (var position = default(SuggestionPosition); SaveSlice(entry, ref position, fields);)
        {
            // The call in the loop's condition does the work.
        }
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        for (var position = default(SuggestionPosition); SaveSlice(value.Entry, ref position, fields);)
        {
            yield return null;
        }
    }

    /// <summary>Saves about one slice, and returns whether more follows.</summary>
    private static bool SaveSlice(KeyValueEntry entry, ref SuggestionPosition position, ModuleFieldWriter fields)
    {
        ref var pages = ref SuggestionPages.Of(entry.Block);
        if (position == default)
        {
            fields.Number((ulong)pages.Count);
        }

        for (var bytes = 0L; pages.Has(position) && bytes < FlatValueSnapshot.SliceBytes; position = pages.After(position))
        {
            var suggestion = pages.At(position);
            SaveText(suggestion.Text, fields);
            fields.Double(suggestion.Score);
            SaveText(suggestion.Payload, fields);
            bytes += suggestion.Size;
        }

        return pages.Has(position);
    }

    private static void SaveText(ReadOnlySpan<byte> text, ModuleFieldWriter fields)
    {
        using var room = new PooledBuffer<byte>(text.Length + 1);
        text.CopyTo(room.Span);
        room.Span[^1] = 0;
        fields.String(room.Span);
    }

    private static ReadOnlySpan<byte> TakeText(RdbModuleFieldBuffer fields) =>
        fields.TakeString() is [.. var text, _] ? text : throw new InvalidDataException("a string of a suggestion does not end");
}
