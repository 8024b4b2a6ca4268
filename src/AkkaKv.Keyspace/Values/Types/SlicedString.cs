using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>A long string of a saved value, which is read one slice at a time.</summary>
internal abstract class SlicedString
{
    /// <summary>The length in bytes; null if it is known only after all slices have been read.</summary>
    public abstract long? Length { get; }

    /// <summary>Slices bytes that lie in one block. The function is called for each slice, because the block may move.</summary>
    public static SlicedString Of(Func<ReadOnlySpan<byte>> bytes) => new ContiguousString(bytes);

    /// <summary>Reads the next slice. An empty one marks the end, after which the same slices are read again.</summary>
    public abstract ReadOnlySpan<byte> Next();

    private sealed class ContiguousString(Func<ReadOnlySpan<byte>> bytes) : SlicedString
    {
        private int _position;

        public override long? Length => bytes().Length;

        public override ReadOnlySpan<byte> Next()
        {
            var rest = bytes()[_position..];
            var slice = rest[..Math.Min(rest.Length, FlatValueSnapshot.SliceBytes)];
            _position = slice.IsEmpty ? 0 : _position + slice.Length;
            return slice;
        }
    }
}
