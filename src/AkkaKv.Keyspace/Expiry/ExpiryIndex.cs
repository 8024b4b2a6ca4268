using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Expiry;

/// <summary>
/// A 4-ary min-heap of all entries that have an expiry. Expired keys are found without sampling, and a key with a late expiry is added in constant time.
/// Entries store their heap position, so changing or removing one needs no search. The heap is stored in pages, so growing it copies at most the first page.
/// </summary>
internal sealed unsafe class ExpiryIndex(NativeHeap heap)
{
    /// <summary>Bytes that each entry takes in the expiry index.</summary>
    public const int BytesPerEntry = 16;

    private const int PageShift = 12;
    private const int EntriesPerPage = 1 << PageShift;
    private const int FirstCapacity = 16;
    private const int Children = 4;

    private readonly List<nint> _pages = [];
    private int _firstPageCapacity;
    private long _deferredCount;
    private uint _resumeAt;

    static ExpiryIndex()
    {
        Debug.Assert(EntriesPerPage * sizeof(ExpiryHeapNode) == PagePool.PageSize && sizeof(ExpiryHeapNode) == BytesPerEntry);
    }

    /// <summary>Number of entries that have an expiry.</summary>
    public long Count { get; private set; }

    /// <summary>Bytes of native memory that the expiry index takes.</summary>
    public long Bytes => _pages.Count == 0 ? 0
        : LargeBlockHeader.CostOf((long)_firstPageCapacity * BytesPerEntry) + ((_pages.Count - 1L) * PagePool.PageSize);

    /// <summary>The earliest expiry time in the expiry index, in Unix milliseconds. The index must not be empty.</summary>
    public long NextExpireAtMs => At(0)->ExpireAtMs;

    /// <summary>Adds a key's entry to the expiry index and sets its expiry time. The entry must have room for an expiry, and must not have one yet.</summary>
    public void Add(KeyValueMemoryBlock entry, long expireAtMs)
    {
        Debug.Assert(expireAtMs != Database.NoExpiry && entry.ExpireAtMs == Database.NoExpiry);
        if (Count == uint.MaxValue)
        {
            throw new InvalidOperationException("A database cannot have more than 4294967295 keys with an expiry.");
        }

        EnsureRoom();
        entry.ExpireAtMs = expireAtMs;
        var position = (uint)Count++;
        SiftUp(position, new ExpiryHeapNode { ExpireAtMs = expireAtMs, Entry = entry });
    }

    /// <summary>Changes the expiry of an entry that has one.</summary>
    public void Change(KeyValueMemoryBlock entry, long expireAtMs)
    {
        Debug.Assert(expireAtMs != Database.NoExpiry);
        AssertHas(entry);
        EndDeferral(entry);
        entry.ExpireAtMs = expireAtMs;
        Sift(entry.ExpiryPosition, new ExpiryHeapNode { ExpireAtMs = expireAtMs, Entry = entry });
    }

    /// <summary>Removes a key's entry from the expiry index and clears its expiry time.</summary>
    public void Remove(KeyValueMemoryBlock entry)
    {
        AssertHas(entry);
        EndDeferral(entry);
        var position = entry.ExpiryPosition;
        entry.ExpireAtMs = Database.NoExpiry;
        var last = (uint)--Count;
        if (position != last)
        {
            Sift(position, *At(last));
        }

        ShrinkCapacity();
    }

    /// <summary>
    /// Postpones the expiration of a key by sorting it in the expiry index as if it never expired. The key's entry keeps its real expiry time, so a postponed
    /// key is recognized by the mismatch with the time in the index.
    /// </summary>
    public void Defer(KeyValueMemoryBlock entry)
    {
        AssertHas(entry);
        if (At(entry.ExpiryPosition)->ExpireAtMs == long.MaxValue)
        {
            return;
        }

        _deferredCount++;
        SiftDown(entry.ExpiryPosition, new ExpiryHeapNode { ExpireAtMs = long.MaxValue, Entry = entry });
    }

    /// <summary>
    /// Scans the next <paramref name="positions"/> entries of the expiry index, and makes keys whose expiration was postponed eligible to expire again. Returns
    /// false if no key's expiration was postponed.
    /// </summary>
    public bool ResumeSome(int positions)
    {
        if (_deferredCount == 0)
        {
            return false;
        }

        for (var i = 0; i < positions && _deferredCount > 0; i++)
        {
            if (_resumeAt >= Count)
            {
                _resumeAt = 0;
            }

            var node = *At(_resumeAt++);
            if (node.ExpireAtMs == long.MaxValue)
            {
                Change(node.Entry, node.Entry.ExpireAtMs);
            }
        }

        return true;
    }

    /// <summary>
    /// Replaces <paramref name="entry"/> in the expiry index with <paramref name="successor"/>, which takes over the expiry time and must have been allocated
    /// with room for it.
    /// </summary>
    public void Replace(KeyValueMemoryBlock entry, KeyValueMemoryBlock successor)
    {
        AssertHas(entry);
        var position = entry.ExpiryPosition;
        successor.ExpireAtMs = entry.ExpireAtMs;
        successor.ExpiryPosition = position;
        At(position)->Entry = successor;
    }

    /// <summary>Updates the expiry index's pointer at the given min-heap position after the key's entry has moved in memory.</summary>
    public void Moved(uint position, KeyValueMemoryBlock entry)
    {
        At(position)->Entry = entry;
        AssertHas(entry);
    }

    /// <summary>Fills the span with expired entries, roughly in expiry order, and returns how many it found.</summary>
    public int CollectExpired(long nowMs, Span<KeyValueMemoryBlock> expired)
    {
        // Walk the min-heap breadth-first, using the output span as the queue. The walk stops at unexpired nodes, because none of their descendants can have
        // expired.
        var found = 0;
        if (Count > 0 && expired.Length > 0 && nowMs > At(0)->ExpireAtMs)
        {
            expired[found++] = At(0)->Entry;
        }

        for (var visited = 0; visited < found; visited++)
        {
            var child = ((ulong)expired[visited].ExpiryPosition * Children) + 1;
            for (var i = 0; i < Children && child < (ulong)Count && found < expired.Length; i++, child++)
            {
                var node = At((uint)child);
                if (nowMs > node->ExpireAtMs)
                {
                    expired[found++] = node->Entry;
                }
            }
        }

        return found;
    }

    /// <summary>Gets an entry with an expiry by its position below <see cref="Count"/>, for random sampling.</summary>
    public KeyValueMemoryBlock ElementAt(long number) => At((uint)number)->Entry;

    /// <summary>Frees the expiry index, but not the entries.</summary>
    private void FreePages()
    {
        Count = 0;
        _deferredCount = 0;
        while (_pages.Count > 1)
        {
            RemoveLastPage();
        }

        FreeFirstPage();
    }

    private ExpiryHeapNode* At(uint position)
    {
        Debug.Assert(position >> PageShift < _pages.Count);
        return (ExpiryHeapNode*)_pages[(int)(position >> PageShift)] + (position & (EntriesPerPage - 1));
    }

    private void EndDeferral(KeyValueMemoryBlock entry)
    {
        if (_deferredCount > 0 && At(entry.ExpiryPosition)->ExpireAtMs != entry.ExpireAtMs)
        {
            _deferredCount--;
        }
    }

    private void Sift(uint position, ExpiryHeapNode node)
    {
        if (position > 0 && node.ExpireAtMs < At((position - 1) / Children)->ExpireAtMs)
        {
            SiftUp(position, node);
        }
        else
        {
            SiftDown(position, node);
        }
    }

    private void SiftUp(uint position, ExpiryHeapNode node)
    {
        while (position > 0)
        {
            var parent = (position - 1) / Children;
            if (At(parent)->ExpireAtMs <= node.ExpireAtMs)
            {
                break;
            }

            Put(position, *At(parent));
            position = parent;
        }

        Put(position, node);
    }

    private void SiftDown(uint position, ExpiryHeapNode node)
    {
        while (true)
        {
            var child = ((ulong)position * Children) + 1;
            if (child >= (ulong)Count)
            {
                break;
            }

            var end = Math.Min(child + Children, (ulong)Count);
            var earliest = (uint)child;
            for (child++; child < end; child++)
            {
                if (At((uint)child)->ExpireAtMs < At(earliest)->ExpireAtMs)
                {
                    earliest = (uint)child;
                }
            }

            if (At(earliest)->ExpireAtMs >= node.ExpireAtMs)
            {
                break;
            }

            Put(position, *At(earliest));
            position = earliest;
        }

        Put(position, node);
    }

    private void Put(uint position, ExpiryHeapNode node)
    {
        *At(position) = node;
        var entry = node.Entry;
        entry.ExpiryPosition = position;
    }

    /// <summary>Reserves memory for one more entry in the expiry index, so that the next <see cref="Add"/> cannot fail.</summary>
    /// <exception cref="OutOfMemoryException">Memory is exhausted; nothing has changed.</exception>
    public void EnsureRoom()
    {
        if (Count < _firstPageCapacity)
        {
            return;
        }

        if (_firstPageCapacity < EntriesPerPage)
        {
            var capacity = Math.Max(FirstCapacity, _firstPageCapacity * 2);
            var size = (long)capacity * BytesPerEntry;
            if (_pages.Count == 0)
            {
                _pages.Add((nint)heap.AllocateLarge(size));
            }
            else
            {
                _pages[0] = (nint)heap.ResizeLarge((byte*)_pages[0], size);
            }

            _firstPageCapacity = capacity;
        }
        else if (Count == (long)_pages.Count << PageShift)
        {
            _pages.Add((nint)heap.AllocatePage());
        }
    }

    private void ShrinkCapacity()
    {
        // Free the expiry index's last page only when half of the page before it is empty too. This avoids repeated allocation and freeing when the entry count
        // hovers around a page boundary.
        if (_pages.Count > 1 && Count < ((long)(_pages.Count - 1) << PageShift) - (EntriesPerPage / 2))
        {
            RemoveLastPage();
        }

        if (Count == 0)
        {
            FreePages();
        }
    }

    private void RemoveLastPage()
    {
        heap.FreePage((byte*)_pages[^1]);
        _pages.RemoveAt(_pages.Count - 1);
    }

    private void FreeFirstPage()
    {
        if (_pages.Count == 0)
        {
            return;
        }

        heap.FreeLarge((byte*)_pages[0]);
        _pages.Clear();
        _firstPageCapacity = 0;
    }

    [Conditional("DEBUG")]
    private void AssertHas(KeyValueMemoryBlock entry) =>
        Debug.Assert(entry.ExpiryPosition < Count && At(entry.ExpiryPosition)->Entry.Address == entry.Address, "The entry is not at its recorded position.");

    [StructLayout(LayoutKind.Sequential)]
    private struct ExpiryHeapNode
    {
        public long ExpireAtMs;
        public KeyValueMemoryBlock Entry;
    }
}
