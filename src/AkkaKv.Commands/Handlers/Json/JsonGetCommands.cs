using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.GET, JSON.MGET and JSON.RESP.</summary>
internal static class JsonGetCommands
{
    /// <summary>JSON.GET key [INDENT indent] [NEWLINE newline] [SPACE space] [FORMAT format] [path…].</summary>
    public static void Get(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (context.Args.Count == 2 || (context.Args.Count == 3 && context.Args[2] is [(byte)'$' or (byte)'.', ..]))
        {
            Get(request, [2], JsonReplyFormat.Text, default);
            return;
        }

        List<int> paths = request.Workspace.Positions;
        ReadOnlySpan<byte> indent = default, newLine = default, space = default;
        JsonReplyFormat format = JsonReplyFormat.Text;
        for (int i = 2; i < context.Args.Count; i++)
        {
            bool isFormat = context.IsWord(i, "FORMAT"u8);
            if (!isFormat && !context.IsWord(i, "INDENT"u8) && !context.IsWord(i, "NEWLINE"u8) && !context.IsWord(i, "SPACE"u8))
            {
                if (!context.IsWord(i, "NOESCAPE"u8))
                {
                    paths.Add(i);
                }
            }
            else if (isFormat && context.Reply.RespVersion == 2 && paths.Count == 0)
            {
                request.Fail(JsonErrors.FormatNeedsResp3);
                return;
            }
            else if (++i == context.Args.Count)
            {
                context.WrongArgumentCount();
                return;
            }
            else if (!isFormat)
            {
                (context.IsWord(i - 1, "INDENT"u8) ? ref indent : ref context.IsWord(i - 1, "SPACE"u8) ? ref space : ref newLine) = context.Args[i];
            }
            else if (!JsonReplies.TryReadFormat(request, context.Args[i], "STRING"u8, out format))
            {
                return;
            }
        }

        if (paths.Count == 0)
        {
            paths.Add(context.Args.Count);
        }

        Get(request, CollectionsMarshal.AsSpan(paths), context.Reply.RespVersion == 2 ? JsonReplyFormat.Text : format, new JsonFormat(indent, newLine, space));
    }

    /// <summary>JSON.MGET key… path: null for a key without a document, or without a match for a legacy path.</summary>
    public static void GetMany(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        int last = context.Args.Count - 1;
        if (!request.TryParsePath(context.Args[last]))
        {
            return;
        }

        var limit = new JsonReplySizeLimit(request);
        context.Reply.Array(last - 1);
        for (int i = 1; i < last; i++)
        {
            KeyValueEntry entry = context.LookupRead(context.Args[i]);
            bool isDocument = entry.Exists && entry.Type == ModuleTypes.Json && !context.Reply.Muted;
            if (isDocument)
            {
                limit.Add(entry);
                request.UseDocument(entry);
                if (!TrySelectInReply(request, limit))
                {
                    return;
                }
            }

            if (!isDocument || (request.Path.IsLegacy && request.Matches.Count == 0))
            {
                context.Reply.NullBulk();
                continue;
            }

            WriteMatches(limit.BeginText(), request.Matches, request.Path.IsLegacy, default);
            if (!limit.TryEndText())
            {
                return;
            }
        }
    }

    /// <summary>JSON.RESP key [path].</summary>
    public static void Resp(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!TryFind(request, out KeyValueEntry entry) || !request.TrySelect(entry, request.PathAt(2)) || !HasLegacyMatch(request, request.Path.IsLegacy))
        {
            return;
        }

        if (request.Path.IsLegacy)
        {
            JsonReplies.Bracketed(context.Reply, request.Matches[0]);
            return;
        }

        var limit = new JsonReplySizeLimit(request);
        limit.Add(entry);
        context.Reply.Array(request.Matches.Count);
        for (int i = 0; i < request.Matches.Count && limit.MayContinue(); i++)
        {
            JsonReplies.Bracketed(context.Reply, request.Matches[i]);
        }
    }

    /// <param name="request">The running JSON.GET request.</param>
    /// <param name="paths">The argument indexes of the requested paths; see <see cref="JsonCommandContext.PathAt"/>.</param>
    /// <param name="format">The reply format chosen by FORMAT.</param>
    /// <param name="layout">The indentation, newline and space strings for the JSON text.</param>
    private static void Get(in JsonCommandContext request, scoped ReadOnlySpan<int> paths, JsonReplyFormat format, in JsonFormat layout)
    {
        if (!TryFind(request, out KeyValueEntry entry))
        {
            return;
        }

        var limit = new JsonReplySizeLimit(request);
        limit.Add(entry);
        request.UseDocument(entry);
        if (format != JsonReplyFormat.Text)
        {
            ReplyExpanded(request, paths, format, layout, limit);
        }
        else if (paths.Length > 1 ? TryWriteObject(request, paths, limit.BeginText(), layout) : TryWritePath(request, paths[0], limit.BeginText(), layout))
        {
            limit.TryEndText();
        }
    }

    /// <summary>Looks up the JSON document. If there is none, writes the reply and returns false.</summary>
    private static bool TryFind(in JsonCommandContext request, out KeyValueEntry entry)
    {
        bool isValid = request.TryRead(1, out entry);
        if (isValid && !entry.Exists)
        {
            request.Reply.NullBulk();
        }

        return isValid && entry.Exists;
    }

    private static bool HasLegacyMatch(in JsonCommandContext request, bool isLegacy) =>
        !isLegacy || request.Matches.Count > 0 || request.Fail(JsonErrors.NoSuchPath);

    private static bool TryWritePath(in JsonCommandContext request, int path, JsonWriter writer, in JsonFormat layout, bool mayBeLegacy = true)
    {
        if (!request.TryParsePath(request.PathAt(path)) || !request.TrySelect(withLocations: false)
            || !HasLegacyMatch(request, mayBeLegacy && request.Path.IsLegacy))
        {
            return false;
        }

        WriteMatches(writer, request.Matches, mayBeLegacy && request.Path.IsLegacy, layout);
        return true;
    }

    /// <summary>
    /// Writes JSON.GET's reply for several paths: an object with one member per path. The legacy reply format is used only if all paths have the legacy syntax.
    /// </summary>
    private static bool TryWriteObject(in JsonCommandContext request, scoped ReadOnlySpan<int> paths, JsonWriter writer, in JsonFormat layout)
    {
        bool areLegacy = true;
        foreach (int path in paths)
        {
            areLegacy &= JsonPath.IsLegacyText(request.PathAt(path));
        }

        Span<long> seen = request.Workspace.Numbers(2 * paths.Length, 0);
        writer.BeginObject();
        foreach (int path in paths)
        {
            if (writer.IsTooLong || !IsFirst(request, path, seen))
            {
                continue;
            }

            writer.BeginMember(request.PathAt(path), layout);
            if (!TryWritePath(request, path, writer, layout, areLegacy))
            {
                return false;
            }
        }

        writer.EndObject(layout);
        return true;
    }

    /// <summary>Adds a JSON path argument to the set of paths already seen. Returns false if it is a duplicate.</summary>
    private static bool IsFirst(in JsonCommandContext request, int path, Span<long> seen)
    {
        var hash = default(HashCode);
        hash.AddBytes(request.PathAt(path));
        int slot = (int)((uint)hash.ToHashCode() % (uint)seen.Length);
        for (; seen[slot] != 0; slot = (slot + 1) % seen.Length)
        {
            if (request.PathAt((int)seen[slot]).SequenceEqual(request.PathAt(path)))
            {
                return false;
            }
        }

        seen[slot] = path;
        return true;
    }

    private static void WriteMatches(JsonWriter writer, JsonMatches matches, bool isLegacy, in JsonFormat layout)
    {
        if (isLegacy)
        {
            writer.Write(matches[0], layout);
            return;
        }

        writer.BeginArray();
        for (int i = 0; i < matches.Count && !writer.IsTooLong; i++)
        {
            writer.BeginElement(layout);
            writer.Write(matches[i], layout);
        }

        writer.EndArray(layout);
    }

    /// <summary>Replies with an array of matches for each path, whether JSONPath or legacy.</summary>
    private static void ReplyExpanded(
        in JsonCommandContext request, scoped ReadOnlySpan<int> paths, JsonReplyFormat format, in JsonFormat layout, in JsonReplySizeLimit limit)
    {
        foreach (int path in paths)
        {
            if (!request.TryParsePath(request.PathAt(path)))
            {
                return;
            }
        }

        request.Reply.Array(paths.Length);
        foreach (int path in paths)
        {
            request.Path.TryParse(request.PathAt(path));
            if (!TrySelectInReply(request, limit))
            {
                return;
            }

            request.Reply.Array(request.Matches.Count);
            for (int i = 0; i < request.Matches.Count; i++)
            {
                if (!limit.MayContinue() || !TryReplyExpanded(request, request.Matches[i], format, layout, limit))
                {
                    return;
                }
            }
        }
    }

    private static bool TryReplyExpanded(
        in JsonCommandContext request, JsonValue value, JsonReplyFormat format, in JsonFormat layout, in JsonReplySizeLimit limit)
    {
        if (!JsonReplies.IsText(format, value))
        {
            JsonReplies.Expanded(request.Reply, value);
            return true;
        }

        limit.BeginText().Write(value, layout);
        return limit.TryEndText();
    }

    /// <summary>Evaluates a JSON path after part of the reply has been written. On failure, replaces that partial reply with an error.</summary>
    private static bool TrySelectInReply(in JsonCommandContext request, in JsonReplySizeLimit limit)
    {
        JsonPathEvaluator evaluator = request.Workspace.Evaluator;
        if (evaluator.TrySelect(request.Path, withLocations: false))
        {
            return true;
        }

        limit.DiscardPartialReply();
        return request.Fail(JsonErrors.Of(evaluator.Failure));
    }
}
