using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Suggestions;

/// <summary>The place of a suggestion. It is valid until the suggestions change.</summary>
internal readonly record struct SuggestionPosition(int Page, int Offset);

/// <summary>
/// The value of a key of suggestions: a table of pages, each with some suggestions in their order. No page is empty. A change replaces one page, and leaves
/// everything as it was if memory runs out.
/// </summary>
internal unsafe struct SuggestionPages
{
    private const int PageBytes = 2048;

    // Snapshots identify the value by this block, so it exists also without pages.
    private NativeBytes _table;
    private long _pagesCost;
    private int _pageCount;

    public long Count { get; private set; }

    public readonly long Cost => _table.Cost + _pagesCost;

    public readonly nint Address => (nint)_table.Start;

    public readonly Span<NativeBytes> Pages => new(_table.Start, _pageCount);

    public static ref SuggestionPages Of(KeyValueMemoryBlock entry) => ref *(SuggestionPages*)entry.ValueAddress;

    public static ref readonly SuggestionPages Of(KeyValueEntry entry) => ref Of(entry.Block);

    /// <summary>Adds a key with one suggestion.</summary>
    public static void Create(Database database, ReadOnlySpan<byte> key, scoped Suggestion first)
    {
        var pages = default(SuggestionPages);
        try
        {
            pages.Put(database.Contents.Heap, first);
            pages.Store(database, key);
        }
        catch (OutOfMemoryException) when (!database.Find(key).Exists)
        {
            pages.Free(database.Contents.Heap);
            throw;
        }
    }

    /// <summary>Adds a suggestion to a key, or replaces the one with its text.</summary>
    public static void Put(Database database, KeyValueEntry entry, scoped Suggestion suggestion)
    {
        database.LocationOf(entry).BeginPartialChange()?.SaveSuggestion(Of(entry), suggestion);
        Of(entry.Block).Put(database.Contents.Heap, suggestion);
    }

    public static void Remove(Database database, KeyValueEntry entry, SuggestionPosition position)
    {
        database.LocationOf(entry).BeginPartialChange()?.SaveSuggestion(Of(entry), Of(entry).At(position));
        Of(entry.Block).Remove(database.Contents.Heap, position);
    }

    /// <summary>Adds a key that takes over the blocks of these suggestions.</summary>
    public void Store(Database database, ReadOnlySpan<byte> key)
    {
        Reserve(database.Contents.Heap, 0);
        database.Create(key, ModuleTypes.Suggestions, ValueLayout.Structured, MemoryMarshal.AsBytes(new ReadOnlySpan<SuggestionPages>(in this)));
    }

    public readonly bool Has(SuggestionPosition position) => position.Page < _pageCount;

    public readonly Suggestion At(SuggestionPosition position) => Suggestion.Read(Pages[position.Page].Span[position.Offset..]);

    public readonly SuggestionPosition After(SuggestionPosition position) =>
        position.Offset + At(position).Size is var end && end < Pages[position.Page].Length ? new(position.Page, end) : new(position.Page + 1, 0);

    /// <summary>The first suggestion that does not sort before the given texts.</summary>
    public readonly SuggestionPosition Seek(scoped ReadOnlySpan<byte> folded, scoped ReadOnlySpan<byte> text = default)
    {
        var low = 1;
        for (var high = _pageCount; low < high;)
        {
            var middle = (low + high) / 2;
            (low, high) = At(new(middle, 0)).CompareTo(folded, text) <= 0 ? (middle + 1, high) : (low, middle);
        }

        var position = new SuggestionPosition(low - 1, 0);
        while (Has(position) && At(position).CompareTo(folded, text) < 0)
        {
            position = After(position);
        }

        return position;
    }

    /// <summary>Finds the suggestion with the same text. If there is none, the position is where it belongs.</summary>
    public readonly bool TryFind(scoped Suggestion sought, out SuggestionPosition position)
    {
        position = Seek(sought.Folded, sought.Text);
        return Has(position) && At(position).Text.SequenceEqual(sought.Text);
    }

    /// <summary>Adds a suggestion, or replaces the one with its text.</summary>
    public void Put(NativeHeap heap, scoped Suggestion suggestion)
    {
        var exists = TryFind(suggestion, out var position);
        Reserve(heap, 1);
        position = Has(position) || _pageCount == 0 ? position : new(_pageCount - 1, Pages[^1].Length);
        var old = Has(position) ? Pages[position.Page].Span : default;
        var rest = old[(position.Offset + (exists ? At(position).Size : 0))..];
        var length = (long)position.Offset + suggestion.Size + rest.Length;
        var page = NativeBytes.Of(heap, old[..position.Offset], length <= int.MaxValue ? (int)length : throw new InsufficientMemoryException());
        suggestion.Write(page.Span[position.Offset..]);
        rest.CopyTo(page.Span[^rest.Length..]);
        var second = SplitOff(heap, ref page);
        if (Has(position))
        {
            Exchange(heap, position.Page, page);
        }
        else
        {
            Insert(0, page);
        }

        if (second.Exists)
        {
            Insert(position.Page + 1, second);
        }

        Count += exists ? 0 : 1;
    }

    public void Remove(NativeHeap heap, SuggestionPosition position)
    {
        var old = Pages[position.Page].Span;
        var rest = old[(position.Offset + At(position).Size)..];
        if (position.Offset + rest.Length == 0)
        {
            Exchange(heap, position.Page, default);
            Pages[(position.Page + 1)..].CopyTo(Pages[position.Page..]);
            _pageCount--;
        }
        else
        {
            var page = NativeBytes.Of(heap, old[..position.Offset], position.Offset + rest.Length);
            rest.CopyTo(page.Span[position.Offset..]);
            Exchange(heap, position.Page, page);
        }

        Count--;
    }

    /// <summary>Fills an empty value with copies of another's pages.</summary>
    public void CopyFrom(NativeHeap heap, in SuggestionPages source)
    {
        Reserve(heap, source._pageCount);
        foreach (var page in source.Pages)
        {
            Insert(_pageCount, page.Copy(heap));
        }

        Count = source.Count;
    }

    public void CompactTable(NativeHeap heap) => _table.Compact(heap);

    /// <summary>Frees as many pages as the budget allows. Returns true when nothing is left.</summary>
    public bool FreeSome(NativeHeap heap, ref int budget)
    {
        for (var left = Math.Max(budget, 1); left > 0 && _pageCount > 0; left--, budget--, _pageCount--)
        {
            Exchange(heap, _pageCount - 1, default);
        }

        if (_pageCount == 0)
        {
            _table.Free(heap);
        }

        return _pageCount == 0;
    }

    public void Free(NativeHeap heap)
    {
        var budget = int.MaxValue;
        FreeSome(heap, ref budget);
    }

    /// <summary>Moves the second half of a new page that is too large to a page of its own. Frees the page if memory runs out.</summary>
    private static NativeBytes SplitOff(NativeHeap heap, ref NativeBytes page)
    {
        var middle = 0;
        while (page.Length > PageBytes && middle < page.Length / 2 && middle + Suggestion.Read(page.Span[middle..]).Size is var next && next < page.Length)
        {
            middle = next;
        }

        var second = default(NativeBytes);
        try
        {
            if (middle > 0)
            {
                second = NativeBytes.Of(heap, page.Span[middle..]);
                page.Replace(heap, page.Span[..middle]);
            }

            return second;
        }
        catch (OutOfMemoryException)
        {
            second.Free(heap);
            page.Free(heap);
            throw;
        }
    }

    private void Reserve(NativeHeap heap, int added)
    {
        if (!_table.Exists || (_pageCount + added) * sizeof(NativeBytes) > _table.Length)
        {
            _table.Replace(heap, MemoryMarshal.AsBytes(Pages), (_pageCount + added + (_pageCount / 4)) * sizeof(NativeBytes));
        }
    }

    private void Insert(int index, NativeBytes page)
    {
        _pageCount++;
        Pages[index..^1].CopyTo(Pages[(index + 1)..]);
        Pages[index] = page;
        _pagesCost += page.Cost;
    }

    private void Exchange(NativeHeap heap, int index, NativeBytes page)
    {
        _pagesCost += page.Cost - Pages[index].Cost;
        Pages[index].Free(heap);
        Pages[index] = page;
    }
}
