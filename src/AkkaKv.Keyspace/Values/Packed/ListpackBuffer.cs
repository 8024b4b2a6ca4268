namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>A reusable buffer that turns encoded entries into a complete listpack by adding the header and the terminator.</summary>
internal sealed class ListpackBuffer
{
    private const int RetainedBytesMax = 1 << 20;

    private byte[] _pack = [];

    /// <summary>Adds a header and a terminator to encoded entries. The resulting listpack is valid until the next call.</summary>
    public ReadOnlySpan<byte> Wrap(ReadOnlySpan<byte> entries, int count)
    {
        var length = entries.Length + Listpack.EmptySize;
        var pack = _pack.Length >= length ? _pack : new byte[Math.Max(length, 16 * 1024)];
        if (pack.Length <= RetainedBytesMax)
        {
            _pack = pack;
        }

        Listpack.Initialize(pack);
        Listpack.InsertEncoded(pack, Listpack.HeadSize, entries, count);
        return pack.AsSpan(0, length);
    }
}
