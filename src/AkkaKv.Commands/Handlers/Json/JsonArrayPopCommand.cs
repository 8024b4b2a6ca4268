using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.ARRPOP key [FORMAT format] [path [index]]: the removed elements. An index outside of an array means its nearest end.</summary>
internal static class JsonArrayPopCommand
{
    /// <summary>
    /// The value recorded when JSON.ARRPOP matches an empty array. For a popped element, the value instead holds the offset of the element's buffered text in
    /// its upper 32 bits and the text's length in its lower 32 bits.
    /// </summary>
    private const long NoElement = 0;

    public static void Run(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        bool hasFormat = context.Args.Count > 3 && context.IsWord(2, "FORMAT"u8);
        int path = hasFormat ? 4 : 2;
        JsonReplyFormat format = JsonReplyFormat.Text;
        if ((hasFormat && !TryReadFormat(request, out format)) || !JsonArrayCommands.TryOpen(request, request.PathAt(path), out JsonEditor editor, out _))
        {
            return;
        }

        // As in RedisJSON, JSON.ARRPOP pops the last element if its index argument is not an integer.
        long index = path + 1 < context.Args.Count && DecimalNumber.TryParse(context.Args[path + 1], out long given) ? given : -1;

        // Buffer the JSON text of the popped elements, because they are removed in a different order than the reply lists them. The buffer never exceeds the
        // size of the document.
        Span<long> results = request.NewResults();
        foreach (int match in request.Matches.InEditOrder())
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            if (editor.At(location) is { Kind: JsonKind.Array, Count: int count } array)
            {
                results[match] = count == 0 ? NoElement : Pop(request, editor, location, array, JsonArrayCommands.Clamp(index, count));
            }
        }

        if (!request.Writer.Written.IsEmpty)
        {
            request.Changed("json.arrpop"u8);
            if (hasFormat)
            {
                PropagateWithoutFormat(context, request.PathAt(path), index);
            }
        }

        if (request.Path.IsLegacy)
        {
            Reply(request, results[results.LastIndexOfAnyExcept(JsonCommandContext.NoResult)], format);
            return;
        }

        context.Reply.Array(results.Length);
        foreach (long result in results)
        {
            Reply(request, result, format);
        }
    }

    private static bool TryReadFormat(in JsonCommandContext request, out JsonReplyFormat format) =>
        JsonReplies.TryReadFormat(request, request.Context.Args[3], "STRINGS"u8, out format)
        && (request.Reply.RespVersion == 3 || request.Context.IsReplicated || request.Fail(JsonErrors.FormatNeedsResp3))
        && (format == JsonReplyFormat.Text || !JsonPath.IsLegacyText(request.PathAt(4)) || request.Fail(JsonErrors.FormatNeedsJsonPath));

    /// <summary>Propagates JSON.ARRPOP without its FORMAT option, because the replication stream uses RESP2, in which Redis refuses that option.</summary>
    private static void PropagateWithoutFormat(CommandContext context, ReadOnlySpan<byte> path, long index)
    {
        context.PropagateInstead(4);
        context.PropagateArgument("JSON.ARRPOP"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(path);
        context.PropagateArgument(index);
    }

    private static long Pop(in JsonCommandContext request, JsonEditor editor, ReadOnlySpan<int> location, JsonValue array, int index)
    {
        JsonWriter writer = request.Writer;
        long start = writer.Written.Length;
        writer.Write(array.ElementAt(index));
        editor.RemoveRange(location, index, 1);
        request.Edited();
        return (start << 32) | (writer.Written.Length - start);
    }

    private static void Reply(in JsonCommandContext request, long result, JsonReplyFormat format)
    {
        if (result is JsonCommandContext.NoResult or NoElement)
        {
            request.Reply.NullBulk();
            return;
        }

        ReadOnlySpan<byte> text = request.Writer.Written.Slice((int)(result >> 32), (int)result);
        if (format != JsonReplyFormat.Text && request.Parser.TryParse(text, out JsonValue value, out _) && !JsonReplies.IsText(format, value))
        {
            JsonReplies.Expanded(request.Reply, value);
        }
        else
        {
            request.Reply.Bulk(text);
        }
    }
}
