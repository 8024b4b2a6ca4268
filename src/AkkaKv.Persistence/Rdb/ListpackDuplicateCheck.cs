using System.Numerics;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Checks an untrusted listpack of pairs for duplicate fields or members, and for encodings that the store never writes. It uses a hash table instead of
/// comparing all pairs.
/// </summary>
internal sealed class ListpackDuplicateCheck
{
    private int[] _buckets = new int[64];

    /// <summary>Whether a sorted set's listpack is valid: no member is repeated or too long.</summary>
    public bool AreValidMembers(ReadOnlySpan<byte> pack, long longest) => IsValid(pack, longest, int.MaxValue, behindPair: 0);

    /// <summary>Whether a hash's listpack is valid: no field is repeated, and no field or value is too long.</summary>
    public bool AreValidFields(ReadOnlySpan<byte> pack, long longest) => IsValid(pack, longest, longest, behindPair: 0);

    /// <summary>Like <see cref="AreValidFields"/>, for a hash's listpack of fields, values and expiries.</summary>
    public bool AreValidExpiringFields(ReadOnlySpan<byte> pack, long longest) => IsValid(pack, longest, longest, behindPair: 1);

    /// <summary>Checks a well-formed listpack of pairs. An integer must not be encoded as text, because lookups would not find it.</summary>
    private bool IsValid(ReadOnlySpan<byte> pack, long longestFirst, long longestSecond, int behindPair)
    {
        var size = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(64, Listpack.Count(pack)));
        if (_buckets.Length < size)
        {
            _buckets = new int[size];
        }

        var buckets = _buckets.AsSpan(0, size);
        buckets.Clear();
        for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, at))
        {
            var first = Listpack.Get(pack, at);
            if (!IsValid(first, longestFirst) || !TryAdd(buckets, pack, at, first))
            {
                return false;
            }

            at = Listpack.Next(pack, at);
            if (!IsValid(Listpack.Get(pack, at), longestSecond))
            {
                return false;
            }

            if (behindPair > 0)
            {
                at = Listpack.Next(pack, at);
            }
        }

        return true;
    }

    private static bool IsValid(CollectionElement element, long longest) => element.Length <= longest && (element.IsInteger || !element.TryGetInteger(out _));

    private static bool TryAdd(Span<int> buckets, ReadOnlySpan<byte> pack, int at, CollectionElement element)
    {
        var mask = buckets.Length - 1;
        for (var position = (int)(HashOf(element) >> 32) & mask; ; position = (position + 1) & mask)
        {
            if (buckets[position] == 0)
            {
                buckets[position] = at;
                return true;
            }

            if (Listpack.Get(pack, buckets[position]).Equals(element))
            {
                return false;
            }
        }
    }

    private static ulong HashOf(CollectionElement element)
    {
        const ulong Factor = 0x9E3779B97F4A7C15;
        if (element.IsInteger)
        {
            return (ulong)element.Integer * Factor;
        }

        var text = element.Text;
        var hash = (ulong)text.Length;
        foreach (var part in MemoryMarshal.Cast<byte, ulong>(text))
        {
            hash = BitOperations.RotateLeft((hash ^ part) * Factor, 29);
        }

        foreach (var last in text[(text.Length & ~7)..])
        {
            hash = (hash ^ last) * Factor;
        }

        return hash * Factor;
    }
}
