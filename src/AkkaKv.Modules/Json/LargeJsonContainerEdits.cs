namespace AkkaKv.Modules.Json;

/// <summary>
/// Inserts and removes the children of a large JSON array or object, which is stored as a table with one row per child. Removals return by how much the
/// <see cref="JsonValue.TextSize"/> has decreased.
/// </summary>
internal static unsafe class LargeJsonContainerEdits
{
    public static void Insert(JsonBlockAllocator blocks, byte* cell, int index, ReadOnlySpan<JsonValue> values)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)index, (uint)JsonContainerTableHeader.Of(cell)->Count, nameof(index));
        var table = blocks.MakeRoom(cell, values.Length);
        var behind = table->Rows - index;
        MoveRows(table, index, index + values.Length, behind);
        var stored = 0;
        try
        {
            for (; stored < values.Length; stored++)
            {
                blocks.Store(JsonContainerTableHeader.Row(table, index + stored), values[stored]);
            }
        }
        catch (OutOfMemoryException)
        {
            while (stored > 0)
            {
                blocks.Free(JsonContainerTableHeader.Row(table, index + --stored));
            }

            MoveRows(table, index + values.Length, index, behind);
            throw;
        }

        table->Count = table->Rows += values.Length;
    }

    public static long RemoveRange(JsonBlockAllocator blocks, byte* cell, int start, int count)
    {
        var table = JsonContainerTableHeader.Of(cell);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((long)(uint)start + (uint)count, table->Count, nameof(count));
        var textSize = 0L;
        for (var position = start; position < start + count; position++)
        {
            textSize += Vacate(blocks, table, position);
        }

        if (start == 0)
        {
            table->Skipped += count;
        }
        else
        {
            MoveRows(table, start + count, start, table->Rows - start - count);
        }

        table->Rows = table->Count;
        blocks.Shrink(cell);
        return textSize;
    }

    public static long Remove(JsonBlockAllocator blocks, byte* cell, ReadOnlySpan<int> positions)
    {
        var table = JsonContainerTableHeader.Of(cell);
        if (!table->HasNames && positions.Length == 1)
        {
            return RemoveRange(blocks, cell, positions[0], 1);
        }

        var previous = -1;
        foreach (var position in positions)
        {
            if (position <= previous || position >= table->Rows || *JsonContainerTableHeader.Row(table, position) == JsonBinaryFormat.Vacant)
            {
                throw new ArgumentOutOfRangeException(nameof(positions));
            }

            previous = position;
        }

        var textSize = 0L;
        foreach (var position in positions)
        {
            textSize += Vacate(blocks, table, position);
        }

        if (!table->HasNames)
        {
            CloseGaps(table, positions);
        }

        blocks.Shrink(cell);
        return textSize;
    }

    public static void MoveLastMember(JsonContainerTableHeader* table, int position)
    {
        var row = stackalloc byte[2 * JsonBinaryFormat.CellSize];
        Buffer.MemoryCopy(JsonContainerTableHeader.Row(table, table->Rows - 1), row, table->RowSize, table->RowSize);
        MoveRows(table, position, position + 1, table->Rows - 1 - position);
        Buffer.MemoryCopy(row, JsonContainerTableHeader.Row(table, position), table->RowSize, table->RowSize);
        foreach (ref var rowNumber in JsonContainerTableHeader.Index(table))
        {
            if (rowNumber > position)
            {
                rowNumber = rowNumber == table->Rows ? position + 1 : rowNumber + 1;
            }
        }
    }

    private static void CloseGaps(JsonContainerTableHeader* table, ReadOnlySpan<int> gaps)
    {
        for (var gap = 0; gap < gaps.Length; gap++)
        {
            var from = gaps[gap] + 1;
            MoveRows(table, from, from - gap - 1, (gap + 1 < gaps.Length ? gaps[gap + 1] : table->Rows) - from);
        }

        table->Rows = table->Count;
    }

    private static long Vacate(JsonBlockAllocator blocks, JsonContainerTableHeader* table, int position)
    {
        var row = JsonContainerTableHeader.Row(table, position);
        var value = JsonContainerTableHeader.ValueCell(table, position);
        var textSize = JsonValueMetrics.TextSizeOfChild(new JsonChild(position, row, value), table->HasNames);
        blocks.Free(value);
        if (table->HasNames)
        {
            blocks.Free(row);
        }

        table->Count--;
        return textSize;
    }

    private static void MoveRows(JsonContainerTableHeader* table, int from, int to, int count)
    {
        var bytes = (long)count * table->RowSize;
        Buffer.MemoryCopy(JsonContainerTableHeader.Row(table, from), JsonContainerTableHeader.Row(table, to), bytes, bytes);
    }
}
