namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// The part of a document that a JSON path can read or change, identified by the member names with which the path begins. The <c>default</c> value is the
/// whole document.
/// </summary>
/// <remarks>It has short hashes of the first four names, so it can be queued without allocating. Equal hashes of different names only cost time.</remarks>
public readonly struct JsonRegion
{
    private const int BitsPerName = 16;

    // The first name is in the lowest bits. No hash is 0.
    private readonly ulong _names;

    private JsonRegion(ulong names) => _names = names;

    /// <summary>The region of a compiled path. It ends before an array index, because an insertion or a deletion shifts other elements.</summary>
    public static JsonRegion Of(JsonPath path)
    {
        if (path.RefersToRoot)
        {
            return default;
        }

        ulong names = 0;
        int step = path.FirstStep;
        for (int shift = 0; shift < 64 && step != CompiledJsonPathNode.None && path.Nodes[step].Kind == PathNodeKind.Member; shift += BitsPerName)
        {
            names |= (ulong)HashOf(path.TextOf(path.Nodes[step])) << shift;
            step = path.Nodes[step].Next;
        }

        return new JsonRegion(names);
    }

    /// <summary>Whether one of the regions may contain the other.</summary>
    public bool Overlaps(JsonRegion other)
    {
        for ((ulong ours, ulong theirs) = (_names, other._names); ours != 0 && theirs != 0; (ours, theirs) = (ours >> BitsPerName, theirs >> BitsPerName))
        {
            if ((ushort)ours != (ushort)theirs)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>FNV-1a, folded to 16 bits.</summary>
    private static ushort HashOf(ReadOnlySpan<byte> name)
    {
        uint hash = 2166136261;
        foreach (byte character in name)
        {
            hash = (hash ^ character) * 16777619;
        }

        return Math.Max((ushort)(hash ^ (hash >> BitsPerName)), (ushort)1);
    }
}
