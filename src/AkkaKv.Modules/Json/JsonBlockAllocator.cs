using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Allocates and frees the memory blocks of one JSON document, and counts their bytes in the document's root. A method that runs out of memory leaves the
/// document unchanged.
/// </summary>
internal readonly unsafe struct JsonBlockAllocator(NativeHeap heap, LargeJsonHeader* root)
{
    /// <summary>Stores a copy of a packed JSON value of any size in an unused table cell.</summary>
    public void Store(byte* cell, JsonValue value)
    {
        var packed = value.Packed;
        if (packed.Length > JsonBinaryFormat.PackedMax && value.IsContainer)
        {
            StoreAsTable(cell, value);
        }
        else
        {
            packed.CopyTo(new Span<byte>(Reserve(cell, packed.Length), packed.Length));
        }
    }

    /// <summary>
    /// Converts a JSON array or object from its packed encoding to a table of its children, and stores the table in <paramref name="cell"/>, which must be
    /// unused.
    /// </summary>
    public void StoreAsTable(byte* cell, JsonValue container)
    {
        var table = CreateTable(cell, JsonContainerTableHeader.Empty(container.Kind == JsonKind.Object, container.Count));
        var row = stackalloc byte[2 * JsonBinaryFormat.CellSize];
        var isStored = false;
        try
        {
            foreach (var child in container)
            {
                if (table->HasNames)
                {
                    StoreMember(row, child.Name, child.Value);
                }
                else
                {
                    Store(row, child.Value);
                }

                JsonContainerTableHeader.Append(table, row);
            }

            isStored = true;
        }
        finally
        {
            if (!isStored)
            {
                Free(cell);
            }
        }
    }

    /// <summary>Stores a JSON object member's name and value in two unused table cells.</summary>
    public void StoreMember(byte* row, ReadOnlySpan<byte> name, JsonValue value)
    {
        var head = Reserve(row, JsonBinaryFormat.StringHeadSize(name.Length) + name.Length);
        name.CopyTo(new Span<byte>(JsonBinaryFormat.WriteStringHead(head, name.Length), name.Length));
        try
        {
            Store(row + JsonBinaryFormat.CellSize, value);
        }
        catch (OutOfMemoryException)
        {
            Free(row);
            throw;
        }
    }

    /// <summary>Resizes the storage of a cell's packed JSON value, keeping its first <paramref name="kept"/> bytes, and returns the new address.</summary>
    public byte* Resize(byte* cell, int kept, int size)
    {
        var room = *cell == JsonBinaryFormat.Box
            ? NativeHeap.CapacityOf(JsonBinaryFormat.BlockOf(cell), JsonBinaryFormat.SizeClassOf(cell))
            : JsonBinaryFormat.CellSize;
        if (size <= room && (size >= room / 2 || *cell != JsonBinaryFormat.Box))
        {
            return JsonBinaryFormat.Unbox(cell);
        }

        // A long string gets room to grow, so that appending to it is not quadratic.
        var successor = stackalloc byte[JsonBinaryFormat.CellSize];
        var target = Reserve(successor, size > JsonBinaryFormat.PackedMax ? size + (size / 8) : size);
        Buffer.MemoryCopy(JsonBinaryFormat.Unbox(cell), target, size, kept);
        Replace(cell, successor);
        return JsonBinaryFormat.Unbox(cell);
    }

    /// <summary>Replaces the JSON value in a table cell with that of another cell, and frees the old value.</summary>
    public void Replace(byte* cell, byte* successor)
    {
        Free(cell);
        Buffer.MemoryCopy(successor, cell, JsonBinaryFormat.CellSize, JsonBinaryFormat.CellSize);
    }

    /// <summary>
    /// Ensures that a JSON array or object stored as a table has room to append more children, and returns the table. The positions of object members may
    /// change.
    /// </summary>
    public JsonContainerTableHeader* MakeRoom(byte* cell, int rows)
    {
        var table = JsonContainerTableHeader.Of(cell);
        return table->Skipped + table->Rows + rows <= table->Capacity ? table : Rebuild(cell, table->Count + rows);
    }

    /// <summary>
    /// Shrinks the allocation of a JSON array or object that uses less than a quarter of its capacity. The positions of object members may change.
    /// </summary>
    public void Shrink(byte* cell)
    {
        var table = JsonContainerTableHeader.Of(cell);
        if (table->Count >= table->Capacity / 4)
        {
            return;
        }

        try
        {
            Rebuild(cell, table->Count);
        }
        catch (OutOfMemoryException)
        {
            // There is no memory for a smaller block, so the array or object keeps its current one. Removing JSON values must succeed even when memory is
            // exhausted.
        }
    }

    /// <summary>Frees the JSON value in a table cell, and marks the cell as vacant.</summary>
    public void Free(byte* cell)
    {
        var unlimited = int.MaxValue;
        FreeSome(cell, ref unlimited);
    }

    /// <summary>
    /// Frees part of the JSON value in a table cell, at one unit of the budget per array element or object member. Returns false if the budget runs out; the
    /// half-freed value may then only be passed to this method again.
    /// </summary>
    public bool FreeSome(byte* cell, ref int budget)
    {
        if (JsonBinaryFormat.IsTable(cell))
        {
            for (var table = JsonContainerTableHeader.Of(cell); table->Rows > 0; table->Rows--, budget--)
            {
                if (budget <= 0 || !FreeSome(JsonContainerTableHeader.ValueCell(table, table->Rows - 1), ref budget))
                {
                    return false;
                }

                if (table->HasNames)
                {
                    Free(JsonContainerTableHeader.Row(table, table->Rows - 1));
                }
            }
        }

        if (*cell == JsonBinaryFormat.Box || JsonBinaryFormat.IsTable(cell))
        {
            FreeBlock(JsonBinaryFormat.BlockOf(cell), JsonBinaryFormat.SizeClassOf(cell));
        }

        *cell = JsonBinaryFormat.Vacant;
        return true;
    }

    /// <summary>Copies a JSON value from a cell of another document into an unused cell.</summary>
    public void Copy(byte* cell, byte* source)
    {
        if (!JsonBinaryFormat.IsTable(source))
        {
            Store(cell, new JsonValue(source));
            return;
        }

        var original = JsonContainerTableHeader.Of(source);
        var table = CreateTable(cell, *original with { Skipped = 0 });
        JsonContainerTableHeader.Index(original).CopyTo(JsonContainerTableHeader.Index(table));
        var end = JsonContainerTableHeader.Row(table, table->Rows);
        var target = JsonContainerTableHeader.Row(table, 0);
        try
        {
            for (var from = JsonContainerTableHeader.Row(original, 0); target < end; from += JsonBinaryFormat.CellSize, target += JsonBinaryFormat.CellSize)
            {
                Copy(target, from);
            }
        }
        finally
        {
            if (target < end)
            {
                new Span<byte>(target, checked((int)(end - target))).Fill(JsonBinaryFormat.Vacant);
                Free(cell);
            }
        }
    }

    /// <summary>Moves a value's blocks out of sparse pages, from the given path on. Returns false if the budget runs out, with the path to resume at.</summary>
    public bool CompactSome(byte* cell, List<int> path, int depth, ref int budget)
    {
        CompactBlock(cell);
        if (JsonBinaryFormat.IsTable(cell))
        {
            if (depth == path.Count)
            {
                path.Add(0);
            }

            for (var table = JsonContainerTableHeader.Of(cell); path[depth] < table->Rows; path[depth]++, budget--)
            {
                if (budget <= 0 || !CompactSome(JsonContainerTableHeader.ValueCell(table, path[depth]), path, depth + 1, ref budget))
                {
                    return false;
                }

                if (table->HasNames)
                {
                    CompactBlock(JsonContainerTableHeader.Row(table, path[depth]));
                }
            }
        }

        path.RemoveRange(depth, path.Count - depth);
        return true;
    }

    private void CompactBlock(byte* cell)
    {
        if (*cell == JsonBinaryFormat.Box || JsonBinaryFormat.IsTable(cell))
        {
            var sizeClass = JsonBinaryFormat.SizeClassOf(cell);
            JsonBinaryFormat.WriteReference(cell, *cell, (byte*)heap.Compact(JsonBinaryFormat.BlockOf(cell), sizeClass), sizeClass);
        }
    }

    private JsonContainerTableHeader* Rebuild(byte* cell, int rows)
    {
        var old = JsonContainerTableHeader.Of(cell);
        var oldClass = JsonBinaryFormat.SizeClassOf(cell);
        var table = CreateTable(cell, JsonContainerTableHeader.Empty(old->HasNames, rows + (rows / 2) + 1));
        for (var position = 0; position < old->Rows; position++)
        {
            if (*JsonContainerTableHeader.Row(old, position) != JsonBinaryFormat.Vacant)
            {
                JsonContainerTableHeader.Append(table, JsonContainerTableHeader.Row(old, position));
            }
        }

        FreeBlock((byte*)old, oldClass);
        return table;
    }

    private JsonContainerTableHeader* CreateTable(byte* cell, JsonContainerTableHeader head)
    {
        var table = (JsonContainerTableHeader*)Allocate(cell, head.HasNames ? JsonBinaryFormat.ObjectTable : JsonBinaryFormat.ArrayTable, head.Size);
        *table = head;
        JsonContainerTableHeader.Index(table).Clear();
        return table;
    }

    /// <summary>
    /// Reserves room for a packed JSON value. The value goes in the given unused table cell if it fits, and otherwise in a separate memory block to which the
    /// cell points.
    /// </summary>
    private byte* Reserve(byte* cell, int size) => size <= JsonBinaryFormat.CellSize ? cell : Allocate(cell, JsonBinaryFormat.Box, size);

    private byte* Allocate(byte* cell, byte tag, long size)
    {
        var before = heap.UsedBytes;
        var block = heap.Allocate(size, out var sizeClass);
        root->Bytes += heap.UsedBytes - before;
        JsonBinaryFormat.WriteReference(cell, tag, block, sizeClass);
        return block;
    }

    private void FreeBlock(byte* block, byte sizeClass)
    {
        var before = heap.UsedBytes;
        heap.Free(block, sizeClass);
        root->Bytes += heap.UsedBytes - before;
    }
}
