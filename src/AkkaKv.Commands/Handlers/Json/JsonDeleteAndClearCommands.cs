using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.DEL, JSON.FORGET and JSON.CLEAR. If the path matches both a value and something nested in it, the reply counts only the outer value.</summary>
internal static class JsonDeleteAndClearCommands
{
    /// <summary>JSON.DEL key [path]: the number of values removed. Removing the root or its last child deletes the key.</summary>
    public static void Delete(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryWrite(1, out KeyValueEntry entry) || (entry.Exists && !request.TrySelect(entry, request.PathAt(2), withLocations: true)))
        {
            return;
        }

        if (!entry.Exists || request.Matches.Count == 0)
        {
            context.Reply.Integer(0);
            return;
        }

        JsonEditor editor = context.Database.EditJson(entry);
        int removed = request.Path.IsRoot ? 1 : RemoveMatches(request, editor);
        if (request.Path.IsRoot || !editor.Root.GetEnumerator().MoveNext())
        {
            context.Database.Remove(context.Args[1]);
        }

        request.Changed("json.del"u8);
        context.Reply.Integer(removed);
    }

    /// <summary>
    /// JSON.CLEAR key [path]. Replies with the number of values cleared: arrays and objects that were emptied, and numbers that were set to 0.
    /// </summary>
    public static void Clear(CommandContext context)
    {
        if (context.Args.Count > 3)
        {
            context.WrongArgumentCount();
            return;
        }

        using var request = new JsonCommandContext(context);
        if (!request.TryOpen(request.PathAt(2), out JsonEditor editor))
        {
            return;
        }

        (JsonValue zero, JsonValue emptyArray, JsonValue emptyObject) = (request.Parser.Integer(0), request.Parser.EmptyArray(), request.Parser.EmptyObject());
        int cleared = 0;
        foreach (int match in request.Matches.OutermostInEditOrder())
        {
            ReadOnlySpan<int> location = request.Matches.LocationOf(match);
            JsonValue value = editor.At(location);
            if (value.IsNumber ? value.Float != 0 : value.GetEnumerator().MoveNext())
            {
                editor.Replace(location, value.IsNumber ? zero : value.Kind == JsonKind.Array ? emptyArray : emptyObject);
                cleared++;
            }
        }

        if (cleared > 0)
        {
            request.Changed("json.clear"u8);
        }

        context.Reply.Integer(cleared);
    }

    /// <summary>
    /// Removes the JSON values that the path matched. Values with the same parent are removed together, so that their later siblings are shifted only once.
    /// </summary>
    private static int RemoveMatches(in JsonCommandContext request, JsonEditor editor)
    {
        JsonMatches matches = request.Matches;
        ReadOnlySpan<int> order = matches.OutermostByParent();
        List<int> siblings = request.Workspace.Positions;
        for (int i = 0; i < order.Length; i++)
        {
            ReadOnlySpan<int> location = matches.LocationOf(order[i]);
            siblings.Add(location[^1]);
            if (i + 1 == order.Length || !matches.LocationOf(order[i + 1])[..^1].SequenceEqual(location[..^1]))
            {
                editor.RemoveChildren(location[..^1], CollectionsMarshal.AsSpan(siblings));
                siblings.Clear();
            }
        }

        return order.Length;
    }
}
