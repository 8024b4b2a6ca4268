using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The field names that HIMPORT PREPARE has declared.</summary>
/// <param name="Names">The names, ordered by length and then by their bytes, as Redis orders the fields of such a hash.</param>
/// <param name="Positions">For each name, its index among the client's names, and so among the values of HIMPORT SET.</param>
internal sealed record Fieldset(List<byte[]> Names, int[] Positions)
{
    /// <summary>The estimated memory of the names, in bytes.</summary>
    public long Bytes { get; } = Names.Sum(name => SessionMemoryEstimator.OfFieldName(name.Length));

    /// <summary>Returns null if a name occurs twice.</summary>
    public static Fieldset? Of(List<byte[]> names)
    {
        int[] positions = [.. Enumerable.Range(0, names.Count)];
        Array.Sort(positions, (left, right) => Compare(names[left], names[right]));
        List<byte[]> ordered = [.. positions.Select(position => names[position])];
        return ordered.Zip(ordered.Skip(1), Compare).Contains(0) ? null : new Fieldset(ordered, positions);
    }

    private static int Compare(byte[] left, byte[] right) => left.Length != right.Length ? left.Length - right.Length : left.AsSpan().SequenceCompareTo(right);
}

/// <summary>A connection's fieldsets, by name.</summary>
internal sealed class SessionFieldsets
{
    private readonly Dictionary<byte[], Fieldset> _byName = new(ByteKeyComparer.Instance);

    public int Count => _byName.Count;

    /// <summary>The estimated memory, which counts towards <c>maxmemory-clients</c>.</summary>
    public long Bytes { get; private set; }

    public Fieldset? Find(ReadOnlySpan<byte> name) => _byName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out Fieldset? found) ? found : null;

    public void Set(ReadOnlySpan<byte> name, Fieldset fieldset)
    {
        Remove(name);
        _byName.Add(name.ToArray(), fieldset);
        Bytes += SessionMemoryEstimator.OfFieldset(name.Length) + fieldset.Bytes;
    }

    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (!_byName.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(name, out _, out Fieldset? removed))
        {
            return false;
        }

        Bytes -= SessionMemoryEstimator.OfFieldset(name.Length) + removed.Bytes;
        return true;
    }
}
