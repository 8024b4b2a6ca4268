using AkkaKv.Modules.Json;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.TOGGLE and JSON.STRAPPEND.</summary>
internal static class JsonToggleAndAppendCommands
{
    /// <summary>JSON.TOGGLE key path: replies with the new values as 0 and 1, or for a legacy path with the last value as "true" or "false".</summary>
    public static void Toggle(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryOpen(context.Args[2], out JsonEditor editor) || !request.TryCount(JsonKind.Boolean, JsonErrors.NoBoolean, out int count))
        {
            return;
        }

        (JsonValue yes, JsonValue no) = (request.Parser.Boolean(true), request.Parser.Boolean(false));
        Span<long> results = request.NewResults();
        for (int match = 0; match < results.Length; match++)
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            if (editor.At(location) is { Kind: JsonKind.Boolean, Boolean: bool was })
            {
                editor.Replace(location, was ? no : yes);
                results[match] = was ? 0 : 1;
            }
        }

        if (count > 0)
        {
            request.Changed("json.toggle"u8);
        }

        if (request.Path.IsLegacy)
        {
            context.Reply.Bulk(results[results.LastIndexOfAnyExcept(JsonCommandContext.NoResult)] == 1 ? "true"u8 : "false"u8);
        }
        else
        {
            request.ReplyWith(results);
        }
    }

    /// <summary>JSON.STRAPPEND key [path] string: the new lengths in bytes.</summary>
    public static void AppendText(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        bool hasPath = context.Args.Count > 3;
        if (!request.TryOpen(hasPath ? context.Args[2] : "."u8, out JsonEditor editor) || !request.TryCount(JsonKind.String, JsonErrors.NoString, out int count)
            || !request.TryParseValue(hasPath ? 3 : 2, out JsonValue suffix) || !(suffix.Kind == JsonKind.String || request.Fail(JsonErrors.ExpectedString))
            || !request.HasRoomFor(editor, count * suffix.TextSize))
        {
            return;
        }

        Span<long> results = request.NewResults();
        for (int match = 0; match < results.Length; match++)
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            if (editor.At(location) is { Kind: JsonKind.String } text)
            {
                results[match] = text.Text.Length + suffix.Text.Length;
                editor.AppendText(location, suffix.Text);
                request.Edited();
            }
        }

        if (count > 0)
        {
            request.Changed("json.strappend"u8);
        }

        request.ReplyWith(results);
    }
}
