using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.ARRAPPEND, JSON.ARRINSERT and JSON.ARRTRIM. They answer the new lengths.</summary>
internal static class JsonArrayCommands
{
    /// <summary>The number of array elements that a JSON command may move per unit of its work budget.</summary>
    private const int ElementsPerStep = 16;

    /// <summary>JSON.ARRAPPEND key path value….</summary>
    public static void Append(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        Insert(request, firstValue: 3, index: null, "json.arrappend"u8);
    }

    /// <summary>
    /// JSON.ARRINSERT key path index value…. In every array that the path matches, the index must be that of an existing element or equal the array's length.
    /// </summary>
    public static void Insert(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (request.TryReadInteger(3, out long index))
        {
            Insert(request, firstValue: 4, index, "json.arrinsert"u8);
        }
    }

    /// <summary>JSON.ARRTRIM key path start stop. Both ends are kept.</summary>
    public static void Trim(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryReadInteger(3, out long start) || !request.TryReadInteger(4, out long stop)
            || !TryOpen(request, context.Args[2], out JsonEditor editor, out int arrays))
        {
            return;
        }

        Span<long> results = request.NewResults();
        foreach (int match in request.Matches.InEditOrder())
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            if (editor.At(location) is not { Kind: JsonKind.Array, Count: int count })
            {
                continue;
            }

            (int first, int last) = (Clamp(start, count), Clamp(stop, count));
            (first, int end) = start >= count || first > last ? (0, 0) : (first, Math.Min(last + 1, count));
            if (end < count)
            {
                editor.RemoveRange(location, end, count - end);
            }

            if (first > 0)
            {
                editor.RemoveRange(location, 0, first);
            }

            results[match] = end - first;
        }

        Finish(request, results, arrays, "json.arrtrim"u8);
    }

    /// <summary>Clamps an index to a JSON array's bounds; 0 for an empty array. A negative index counts from the end.</summary>
    public static int Clamp(long index, int count) => (int)Math.Max(0, index < 0 ? index + count : Math.Min(index, count - 1));

    /// <summary>
    /// Opens a JSON document for editing and counts the arrays that the path selects. Their elements are charged to the command's work budget, because a path
    /// may select the same long array many times.
    /// </summary>
    public static bool TryOpen(in JsonCommandContext request, ReadOnlySpan<byte> path, out JsonEditor editor, out int arrays)
    {
        arrays = 0;
        if (!request.TryOpen(path, out editor) || !request.TryCount(JsonKind.Array, JsonErrors.NoArray, out arrays))
        {
            return false;
        }

        for (int match = 1; match < request.Matches.Count; match++)
        {
            if (!request.TrySpend(request.Matches[match].Count / ElementsPerStep))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Inserts values into each matched JSON array before <paramref name="index"/>, or at the end if there is no index.</summary>
    private static void Insert(in JsonCommandContext request, int firstValue, long? index, ReadOnlySpan<byte> name)
    {
        Span<JsonValue> values = request.Workspace.Values(request.Context.Args.Count - firstValue);
        (long size, int depth) = (0, 0);
        for (int i = 0; i < values.Length; i++)
        {
            if (!request.TryParseValue(firstValue + i, out values[i]))
            {
                return;
            }

            (size, depth) = (Math.Min(size + values[i].TextSize + 1, JsonLimits.TextSizeMax), Math.Max(depth, values[i].Depth));
        }

        if (!TryOpen(request, request.Context.Args[2], out JsonEditor editor, out int arrays) || !CanInsertIntoAll(request, index, depth)
            || !request.HasRoomFor(editor, arrays * size))
        {
            return;
        }

        Span<long> results = request.NewResults();
        foreach (int match in request.Matches.InEditOrder())
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            if (editor.At(location) is { Kind: JsonKind.Array, Count: int count })
            {
                editor.Insert(location, (int)(index < 0 ? count + index.Value : index ?? count), values);
                request.Edited();
                results[match] = count + values.Length;
            }
        }

        Finish(request, results, arrays, name);
    }

    private static bool CanInsertIntoAll(in JsonCommandContext request, long? index, int depth)
    {
        JsonMatches matches = request.Matches;
        for (int match = 0; match < matches.Count; match++)
        {
            if (matches[match].Kind != JsonKind.Array)
            {
                continue;
            }

            if (index is { } wanted && matches[match].Count is var count && (wanted < -count || wanted > count))
            {
                return request.Fail(JsonErrors.IndexOutOfBounds);
            }

            if (!request.HasDepthFor(matches.LocationOf(match).Length + 1, depth))
            {
                return false;
            }
        }

        return true;
    }

    private static void Finish(in JsonCommandContext request, ReadOnlySpan<long> results, int arrays, ReadOnlySpan<byte> name)
    {
        if (arrays > 0)
        {
            request.Changed(name);
        }

        request.ReplyWith(results);
    }
}
