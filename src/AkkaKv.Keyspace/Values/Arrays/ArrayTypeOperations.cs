using System.Buffers.Text;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>The operations of arrays. Files hold the count, the last inserted index if there is one, and each element's index, tag and value.</summary>
internal sealed unsafe class ArrayTypeOperations : ValueTypeOperations, IFlatStructureOperations, IPartialUndoOperations
{
    /// <summary>The tag of a value that is saved as a string. Redis chooses its own form when it loads one.</summary>
    public const ulong TextTag = 0;

    /// <summary>A larger array is moved by ARMSET commands. RESTORE cannot carry the largest arrays, and blocks its server while it loads one.</summary>
    private const long RestoredBytesMax = 1024 * 1024;

    /// <summary>What an element counts for a slice beside a long value.</summary>
    private const int ElementBytes = 32;

    public override DataType Type => DataType.Array;

    public override ReadOnlySpan<byte> Name => "array"u8;

    internal override uint RedisObjectType => 7;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => "sliced-array"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => new ArrayView(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => new ArrayView(entry).Count > LazyFreeThreshold;

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget)
    {
        var header = ArrayHeader.Of(entry);
        do
        {
            var last = new ArrayView(*header).Length - 1;
            var first = last - Math.Min(last, (ulong)(Math.Max(budget, ArrayNode.Width) - ArrayNode.Width));
            budget -= (int)new ArrayTree(header, heap).Remove(first & ~(ArrayNode.Width - 1UL), ulong.MaxValue);
        }
        while (header->Count > 0 && budget > 0);
        return header->Count == 0;
    }

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        var source = *ArrayHeader.Of(entry);
        *ArrayHeader.Of(copy) = new ArrayHeader { Next = source.Next, Shift = source.Shift };
        var tree = new ArrayTree(ArrayHeader.Of(copy), heap);
        try
        {
            tree.CopyFrom(source.Root);
        }
        catch (OutOfMemoryException)
        {
            tree.Remove(0, ulong.MaxValue);
            throw;
        }
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) => (nint)ArrayHeader.Of(entry)->Root;

    public long CostOf(KeyValueMemoryBlock entry) => ArrayHeader.Of(entry)->Bytes;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        var elements = new ArrayView(*ArrayHeader.Of(entry)).Between(cursor.Position, ArrayView.IndexMax);
        var hasLeaf = elements.MoveNext();
        if (hasLeaf)
        {
            new ArrayTree(ArrayHeader.Of(entry), heap).CompactLeaf(elements.Index);
        }

        // The position after the last possible leaf wraps to 0, which also ends the part.
        cursor.Advance(hasLeaf ? (elements.Index | (ArrayNode.Width - 1UL)) + 1 : 0);
        return cursor.Part > 0;
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => ArrayUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => false;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        var array = new ArrayView(entry);
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        digest.Mix(MemoryMarshal.AsBytes<ulong>([array.Next]));
        for (var elements = array.Between(0, ArrayView.IndexMax); elements.MoveNext();)
        {
            digest.Xor(MemoryMarshal.AsBytes<ulong>([elements.Index]));
            digest.Mix(elements.Element.ToText(buffer));
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => RdbValueType.Array;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        for (var index = 0UL; SaveSlice(entry, ref index, output);)
        {
            // The call in the loop's condition does the work.
        }
    }

    internal override IEnumerable<SlicedString?> SaveInSlices(FlatValueSnapshot value, IRdbValueOutput output)
    {
        for (var index = 0UL; SaveSlice(value.Entry, ref index, output);)
        {
            yield return null;
        }
    }

    internal override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output)
    {
        var position = 0L;
        var isDone = RewriteSlice(entry, ref position, output.Commands);
        while (isDone == false)
        {
            isDone = RewriteSlice(entry, ref position, output.Commands);
        }

        if (isDone is null)
        {
            output.Restore(entry);
        }
    }

    internal override bool? RewriteSlice(KeyValueEntry entry, ref long position, ICommandWriter commands)
    {
        if (position == 0)
        {
            if (CostOf(entry.Block) <= RestoredBytesMax)
            {
                return null;
            }

            Begin(commands, 2, "DEL"u8, entry);
        }

        var array = new ArrayView(entry);
        var count = CountSlice(array, (ulong)position, out var next);
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        Begin(commands, 2 + (2 * count), "ARMSET"u8, entry);
        for (var elements = array.Between((ulong)position, ArrayView.IndexMax); count-- > 0 && elements.MoveNext();)
        {
            WriteIndex(commands, elements.Index);
            commands.Argument(elements.Element.ToText(buffer));
        }

        position = (long)next;
        if (next != 0)
        {
            return false;
        }

        Begin(commands, 3, "ARSEEK"u8, entry);
        WriteIndex(commands, array.Next);
        if (entry.ExpireAtMs != Database.NoExpiry)
        {
            Begin(commands, 3, "PEXPIREAT"u8, entry);
            commands.Argument(entry.ExpireAtMs);
        }

        return true;
    }

    /// <summary>The elements in the slice that begins at an index. <paramref name="next"/> is where the next slice begins, or 0.</summary>
    private static int CountSlice(in ArrayView array, ulong start, out ulong next)
    {
        var (count, bytes) = (0, 0L);
        for (var elements = array.Between(start, ArrayView.IndexMax); elements.MoveNext(); count++)
        {
            bytes += ElementBytes + elements.Element.LongLength;
            if (count > 0 && bytes > FlatValueSnapshot.SliceBytes)
            {
                next = elements.Index;
                return count;
            }
        }

        next = 0;
        return count;
    }

    /// <summary>Saves the slice that begins at an index, and returns whether more follows.</summary>
    private static bool SaveSlice(KeyValueEntry entry, ref ulong index, IRdbValueOutput output)
    {
        var array = new ArrayView(entry);
        if (index == 0)
        {
            output.Number((ulong)array.Count);
            output.Number(array.Next == 0 ? 0UL : 1);
            if (array.Next != 0)
            {
                output.Number(array.Next - 1);
            }
        }

        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        var elements = array.Between(index, ArrayView.IndexMax);
        for (var count = CountSlice(array, index, out index); count > 0 && elements.MoveNext(); count--)
        {
            output.Number(elements.Index);
            output.Number(TextTag);
            output.String(elements.Element.ToText(buffer));
        }

        return index != 0;
    }

    private static void Begin(ICommandWriter commands, int argumentCount, ReadOnlySpan<byte> name, KeyValueEntry entry)
    {
        commands.Begin(argumentCount);
        commands.Argument(name);
        commands.Argument(entry.Key);
    }

    private static void WriteIndex(ICommandWriter commands, ulong index)
    {
        Span<byte> text = stackalloc byte[20];
        Utf8Formatter.TryFormat(index, text, out var length);
        commands.Argument(text[..length]);
    }
}
