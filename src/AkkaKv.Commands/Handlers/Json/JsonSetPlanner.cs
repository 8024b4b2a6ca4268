using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>The action that JSON.SET, JSON.MSET or JSON.MERGE takes for a path other than the document's root.</summary>
internal enum JsonSetAction
{
    /// <summary>The JSON document is not changed, because the NX or XX condition fails or there is no parent object to add the new member to.</summary>
    None,

    /// <summary>The existing values that the JSON path matches are modified.</summary>
    Change,

    /// <summary>A new member, named by the last component of the JSON path, is added to the parent object.</summary>
    Add,
}

/// <summary>The NX or XX condition of JSON.SET.</summary>
internal enum JsonSetCondition
{
    Always,
    IfMissing,
    IfPresent,
}

/// <summary>Determines where a value will be stored in a JSON document, before anything is changed.</summary>
internal static class JsonSetPlanner
{
    /// <summary>
    /// Decides what setting a value at the JSON path will do, and checks the nesting limit wherever the value would be stored. Only a definite path (one that
    /// can match at most one location) can add an object member.
    /// </summary>
    public static bool TryMake(in JsonCommandContext request, KeyValueEntry entry, JsonValue value, JsonSetCondition condition, out JsonSetAction action)
    {
        action = JsonSetAction.None;
        JsonMatches matches = request.Matches;
        if (condition == JsonSetCondition.IfMissing && !request.Path.IsDefinite)
        {
            return request.Fail(JsonErrors.NotDefinite);
        }

        request.UseDocument(entry);
        if (!request.TrySelect(withLocations: true))
        {
            return false;
        }

        if (condition == (matches.Count > 0 ? JsonSetCondition.IfMissing : JsonSetCondition.IfPresent))
        {
            return true;
        }

        if (matches.Count > 0)
        {
            action = JsonSetAction.Change;
            return HasDepth(request, value.Depth);
        }

        if (!request.Path.IsDefinite || !request.Path.TryGetLastName(out _))
        {
            return request.Fail(request.Path.IsDefinite ? JsonErrors.NoSuchElement : JsonErrors.NotDefinite);
        }

        request.Workspace.Evaluator.SelectParent(request.Path);
        action = matches.Count > 0 && matches[0].Kind == JsonKind.Object ? JsonSetAction.Add : JsonSetAction.None;
        return action == JsonSetAction.None || HasDepth(request, value.Depth + 1);
    }

    /// <summary>An upper bound on the bytes that setting the value adds to the JSON document's text.</summary>
    public static long GrowthOf(in JsonCommandContext request, JsonSetAction action, JsonValue value)
    {
        // An escaped character takes at most six bytes. A JSON object member also needs two quotes, a colon and a comma.
        long name = action == JsonSetAction.Add && request.Path.TryGetLastName(out ReadOnlySpan<byte> text) ? (6L * text.Length) + 4 : 0;
        return action == JsonSetAction.None ? 0 : name + (request.Matches.Count * value.TextSize);
    }

    /// <summary>
    /// Adds the value as a new member of a JSON object (<see cref="JsonSetAction.Add"/>), unless the document would exceed a size or memory limit.
    /// </summary>
    public static bool TryAdd(in JsonCommandContext request, JsonEditor editor, JsonValue value)
    {
        if (!request.HasRoomFor(editor, GrowthOf(request, JsonSetAction.Add, value)))
        {
            return false;
        }

        request.Path.TryGetLastName(out ReadOnlySpan<byte> name);
        editor.AddMember(request.Matches.LocationOf(0), name, value);
        return true;
    }

    /// <summary>
    /// Records where a JSON path matched, by object member names rather than positions, so that the location can still be found after the document is edited.
    /// Returns false if the path's work budget is exceeded.
    /// </summary>
    public static bool TryRecordLocation(in JsonCommandContext request, JsonValue document, int match) =>
        request.TrySpend(request.Workspace.NamedLocations.Add(document, request.Matches.LocationOf(match)) / 4);

    /// <summary>Creates a JSON document, or replaces a whole existing document and keeps its time to live.</summary>
    public static void SetRoot(CommandContext context, int keyIndex, KeyValueEntry entry, JsonValue value)
    {
        if (entry.Exists)
        {
            context.Database.EditJson(entry).Replace([], value);
            return;
        }

        context.Database.CreateJson(context.Args[keyIndex], value);
        context.Touch(context.Database.Find(context.Args[keyIndex]));
    }

    private static bool HasDepth(in JsonCommandContext request, int depth)
    {
        int level = 0;
        for (int i = 0; depth > 0 && i < request.Matches.Count; i++)
        {
            level = Math.Max(level, request.Matches.LocationOf(i).Length);
        }

        return request.HasDepthFor(level, depth);
    }
}
