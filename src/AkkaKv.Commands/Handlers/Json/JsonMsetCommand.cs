using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.MSET key path value [key path value…]: all or nothing.</summary>
/// <remarks>
/// As in RedisJSON, every path is evaluated against the documents as they were before the command. So a location that an earlier triplet removed is skipped,
/// and a member that it added is not added again.
/// </remarks>
internal static class JsonMsetCommand
{
    private const int Width = 3;

    public static void Run(CommandContext context)
    {
        if (context.Args.Count % Width != 1)
        {
            context.WrongArgumentCount();
            return;
        }

        using var request = new JsonCommandContext(context);
        Span<JsonValue> values = request.Workspace.Values(context.Args.Count / Width);
        Span<long> actions = request.Workspace.Numbers(values.Length, (long)JsonSetAction.None);
        if (!TryPlan(request, values, actions, out long growth) || (growth > 0 && !HasRoom(request, values, growth)))
        {
            return;
        }

        List<int> ends = request.Workspace.Positions;
        for (int triplet = 0; triplet < values.Length; triplet++)
        {
            int key = KeyOf(triplet);
            KeyValueEntry entry = context.Database.Find(context.Args[key]);
            request.Path.TryParse(context.Args[key + 1]);
            if (request.Path.IsRoot)
            {
                JsonSetPlanner.SetRoot(context, key, entry, values[triplet]);
            }
            else if (!Apply(
                request, context.Database.EditJson(entry), (JsonSetAction)actions[triplet], values[triplet], triplet == 0 ? 0 : ends[triplet - 1],
                ends[triplet]))
            {
                continue;
            }

            request.Changed("json.mset"u8, key);
        }

        context.Reply.Ok();
    }

    private static int KeyOf(int triplet) => 1 + (triplet * Width);

    /// <summary>
    /// Validates each key-path-value triplet of JSON.MSET and records the locations that its path matches. The index at which each triplet's locations end is
    /// stored in <c>Workspace.Positions</c>.
    /// </summary>
    private static bool TryPlan(in JsonCommandContext request, Span<JsonValue> values, Span<long> actions, out long growth)
    {
        growth = 0;
        for (int triplet = 0; triplet < values.Length; triplet++)
        {
            int key = KeyOf(triplet);
            if (!request.TryWrite(key, out KeyValueEntry entry) || !request.TryParsePath(request.Context.Args[key + 1])
                || !(entry.Exists || request.Path.IsRoot || request.Fail(JsonErrors.NotAtRoot)) || !request.TryParseValue(key + 2, out values[triplet]))
            {
                return false;
            }

            JsonSetAction action = JsonSetAction.None;
            if (!request.Path.IsRoot && !JsonSetPlanner.TryMake(request, entry, values[triplet], JsonSetCondition.Always, out action))
            {
                return false;
            }

            // A key-path-value triplet that sets nothing is an error, except in a replicated JSON.MSET: Redis skips such a triplet and replies OK, so its
            // replication stream may contain one.
            if (action == JsonSetAction.None && !request.Path.IsRoot && !request.Context.IsReplicated)
            {
                return request.Fail(JsonErrors.NoParent);
            }

            // Redis 8 may also have created the path, and its stream does not show which it did.
            if (action == JsonSetAction.None && !request.Path.IsRoot && request.Context.Session.IsFromRedis8)
            {
                request.NoteMissingPath(key);
            }

            foreach (int match in action == JsonSetAction.None ? [] : request.Matches.OutermostInEditOrder())
            {
                if (!JsonSetPlanner.TryRecordLocation(request, request.Context.Database.ReadJson(entry), match))
                {
                    return false;
                }
            }

            actions[triplet] = (long)action;
            growth = Math.Min(growth + JsonSetPlanner.GrowthOf(request, action, values[triplet]), JsonLimits.TextSizeMax + 1);
            if (action != JsonSetAction.None && !request.HasMemoryFor(growth))
            {
                return false;
            }

            request.Workspace.Positions.Add(request.Workspace.NamedLocations.Count);
        }

        return true;
    }

    /// <summary>
    /// Checks that JSON.MSET keeps every document within the size limit. Several key-path-value triplets may name the same key, so each existing or new
    /// document must have room for the combined growth of all triplets whose path is not the root.
    /// </summary>
    private static bool HasRoom(in JsonCommandContext request, ReadOnlySpan<JsonValue> values, long growth)
    {
        Database database = request.Context.Database;
        for (int triplet = 0; triplet < values.Length; triplet++)
        {
            bool fits = request.Path.TryParse(request.Context.Args[KeyOf(triplet) + 1]) && request.Path.IsRoot
                ? values[triplet].TextSize + growth <= JsonLimits.TextSizeMax
                : database.EditJson(database.Find(request.Context.Args[KeyOf(triplet)])).HasRoomFor(growth);
            if (!fits)
            {
                return request.Fail(JsonErrors.TooLarge);
            }
        }

        return true;
    }

    /// <summary>Stores a JSON value at each previously matched location that still exists in the document. Returns false if nothing was stored.</summary>
    private static bool Apply(in JsonCommandContext request, JsonEditor editor, JsonSetAction action, JsonValue value, int first, int end)
    {
        EditStableJsonLocations locations = request.Workspace.NamedLocations;
        Span<int> location = stackalloc int[JsonLimits.DepthMax];
        bool hasChanged = false;
        for (int position = first; position < end; position++)
        {
            if (!locations.TryFind(position, editor.Root, location, out int depth))
            {
                continue;
            }

            if (action == JsonSetAction.Change)
            {
                editor.Replace(location[..depth], value);
                request.Edited();
                hasChanged = true;
            }
            else if (editor.At(location[..depth]) is { Kind: JsonKind.Object } parent && request.Path.TryGetLastName(out ReadOnlySpan<byte> name)
                && !parent.TryGetMember(name, out _, out _))
            {
                editor.AddMember(location[..depth], name, value);
                hasChanged = true;
            }
        }

        return hasChanged;
    }
}
