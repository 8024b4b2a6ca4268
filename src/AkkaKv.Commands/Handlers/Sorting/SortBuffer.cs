namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>A slice of a <see cref="SortBuffer"/>. <c>default</c> means a missing value, which differs from an empty one.</summary>
internal readonly struct SortBufferSlice(byte[] chunk, int offset, int length)
{
    /// <summary>Whether the slice holds a SORT element or weight, possibly empty; false for a missing value.</summary>
    public bool Exists => chunk is not null;

    /// <summary>The bytes of the element or weight that SORT copied into its buffer.</summary>
    public ReadOnlySpan<byte> Bytes => chunk.AsSpan(offset, length);
}

/// <summary>
/// Holds SORT's copies of elements and weights, which must stay valid across later key lookups. The copies share a few large arrays instead of having one array
/// each.
/// </summary>
internal sealed class SortBuffer
{
    private const int FirstChunk = 1024;
    private const int LargestChunk = 64 * 1024;

    private byte[] _chunk = [];
    private int _used;

    /// <summary>Copies an element or weight into the sort buffer.</summary>
    public SortBufferSlice Add(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _chunk.Length - _used)
        {
            int size = Math.Min(Math.Max(_chunk.Length * 2, FirstChunk), LargestChunk);
            _chunk = new byte[Math.Max(size, bytes.Length)];
            _used = 0;
        }

        bytes.CopyTo(_chunk.AsSpan(_used));
        var text = new SortBufferSlice(_chunk, _used, bytes.Length);
        _used += bytes.Length;
        return text;
    }
}
