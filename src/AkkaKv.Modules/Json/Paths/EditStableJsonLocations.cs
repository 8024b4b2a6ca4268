using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>Locations in a JSON document, stored by member name rather than position so that they can be found again after any edit.</summary>
public sealed class EditStableJsonLocations
{
    private const int RetainedCapacityMax = 4096;
    private const int IsElement = -1;

    // The path segments of the stored JSON locations: for an object member the offset and length of its name, for an array element its index.
    private readonly List<(int Start, int Length)> _steps = [];
    private readonly List<int> _ends = [];
    private readonly List<byte> _names = [];

    /// <summary>The number of stored JSON locations.</summary>
    public int Count => _ends.Count;

    /// <summary>Saves the path to a value in <paramref name="document"/>, and returns how many bytes of memory the saved path takes.</summary>
    public long Add(JsonValue document, ReadOnlySpan<int> location)
    {
        int namesBefore = _names.Count;
        foreach (int position in location)
        {
            JsonChild child = document.ChildAt(position);
            _steps.Add(document.Kind == JsonKind.Array ? (position, IsElement) : (_names.Count, child.Name.Length));
            _names.AddRange(child.Name);
            document = child.Value;
        }

        _ends.Add(_steps.Count);
        return (location.Length * 8L) + (_names.Count - namesBefore);
    }

    /// <summary>
    /// Looks up the saved JSON path with the given <paramref name="index"/> in the current version of the document. Returns false if the path no longer exists.
    /// </summary>
    /// <param name="index">The index of the stored location to find.</param>
    /// <param name="document">The root value of the JSON document.</param>
    /// <param name="location">Receives the child positions from the root to the value; must have room for <see cref="JsonLimits.DepthMax"/>.</param>
    /// <param name="depth">Receives the depth of the JSON value, which is the number of child positions in its location.</param>
    public bool TryFind(int index, JsonValue document, Span<int> location, out int depth)
    {
        depth = 0;
        foreach ((int start, int length) in CollectionsMarshal.AsSpan(_steps)[(index == 0 ? 0 : _ends[index - 1]).._ends[index]])
        {
            if (document.Kind != (length == IsElement ? JsonKind.Array : JsonKind.Object))
            {
                return false;
            }

            location[depth] = start;
            if (length == IsElement ? !(document = document.ElementAt(start)).Exists
                : !document.TryGetMember(CollectionsMarshal.AsSpan(_names).Slice(start, length), out location[depth], out document))
            {
                return false;
            }

            depth++;
        }

        return true;
    }

    /// <summary>Removes all saved JSON paths, and releases oversized buffers.</summary>
    public void Clear()
    {
        _steps.Clear();
        _ends.Clear();
        _names.Clear();
        if (_steps.Capacity > RetainedCapacityMax || _ends.Capacity > RetainedCapacityMax || _names.Capacity > 8 * RetainedCapacityMax)
        {
            _steps.Capacity = _ends.Capacity = _names.Capacity = 0;
        }
    }
}
