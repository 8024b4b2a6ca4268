using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.MERGE key path patch, by RFC 7396. As in RedisJSON, a new document or member gets the patch as it is, with its nulls.</summary>
internal static class JsonMergeCommand
{
    /// <summary>JSON.MERGE charges one unit of its work budget per this many bytes of the patch, for each path match after the first.</summary>
    private const int BytesPerStep = 16;

    public static void Run(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!JsonSetCommand.TryReadOptions(request, isMerge: true, out _, out _) || !request.TryWrite(1, out KeyValueEntry entry)
            || !request.TryParseValue(3, out JsonValue patch) || !request.TryParsePath(context.Args[2])
            || !(entry.Exists || request.Path.IsRoot || request.Fail(JsonErrors.NotAtRoot)))
        {
            return;
        }

        JsonSetAction action = JsonSetAction.Change;
        if (!entry.Exists)
        {
            JsonSetPlanner.SetRoot(context, 1, entry, patch);
        }
        else if (!JsonSetPlanner.TryMake(request, entry, patch, JsonSetCondition.Always, out action)
            || (action == JsonSetAction.Add && !JsonSetPlanner.TryAdd(request, context.Database.EditJson(entry), patch))
            || (action == JsonSetAction.Change && !TryMergeMatches(request, context.Database.EditJson(entry), patch)))
        {
            return;
        }

        JsonSetCommand.Finish(request, action, "json.merge"u8);
    }

    /// <summary>
    /// Applies a merge patch to each match of a JSON path, in path order. Patching one match may move or remove a later one, so the matches' locations are
    /// recorded by member name instead of by position.
    /// </summary>
    private static bool TryMergeMatches(in JsonCommandContext request, JsonEditor editor, JsonValue patch)
    {
        long growth = JsonSetPlanner.GrowthOf(request, JsonSetAction.Change, patch);
        if (!request.HasRoomFor(editor, growth) || !request.TrySpend((growth - (growth / request.Matches.Count)) / BytesPerStep))
        {
            return false;
        }

        for (int match = 0; match < request.Matches.Count; match++)
        {
            if (!JsonSetPlanner.TryRecordLocation(request, editor.Root, match))
            {
                return false;
            }
        }

        EditStableJsonLocations locations = request.Workspace.NamedLocations;
        JsonValue emptyObject = request.Parser.EmptyObject();
        Span<int> location = stackalloc int[JsonLimits.DepthMax];
        request.Edited();
        for (int index = 0; index < locations.Count; index++)
        {
            if (locations.TryFind(index, editor.Root, location, out int depth))
            {
                new MergePatchApplier(editor, location, request.Workspace.Positions, emptyObject).Merge(depth, patch);
            }
        }

        return true;
    }

    /// <summary>
    /// Applies a merge patch to one JSON value. The location buffer starts with the path from the document's root to that value; the rest of the buffer is room
    /// to extend the path to the value's members.
    /// </summary>
    private readonly ref struct MergePatchApplier(JsonEditor editor, Span<int> location, List<int> removed, JsonValue emptyObject)
    {
        private readonly Span<int> _location = location;

        public void Merge(int depth, JsonValue patch)
        {
            ReadOnlySpan<int> here = _location[..depth];
            if (patch.Kind != JsonKind.Object || editor.At(here).Kind != JsonKind.Object)
            {
                bool isWhole = !RemovesMembers(patch);
                editor.Replace(here, isWhole ? patch : emptyObject);
                if (isWhole)
                {
                    return;
                }
            }

            RemoveNulled(here, patch);
            foreach (JsonChild member in patch)
            {
                if (member.Value.Kind != JsonKind.Null)
                {
                    MergeMember(depth, member);
                }
            }
        }

        private static bool RemovesMembers(JsonValue patch)
        {
            if (patch.Kind != JsonKind.Object)
            {
                return false;
            }

            foreach (JsonChild member in patch)
            {
                if (member.Value.Kind == JsonKind.Null || RemovesMembers(member.Value))
                {
                    return true;
                }
            }

            return false;
        }

        private void MergeMember(int depth, JsonChild member)
        {
            ReadOnlySpan<int> here = _location[..depth];
            if (!editor.At(here).TryGetMember(member.Name, out _location[depth], out _))
            {
                bool isWhole = !RemovesMembers(member.Value);
                editor.AddMember(here, member.Name, isWhole ? member.Value : emptyObject);
                if (isWhole)
                {
                    return;
                }

                editor.At(here).TryGetMember(member.Name, out _location[depth], out _);
            }

            Merge(depth + 1, member.Value);
        }

        private void RemoveNulled(ReadOnlySpan<int> here, JsonValue patch)
        {
            JsonValue target = editor.At(here);
            removed.Clear();
            foreach (JsonChild member in patch)
            {
                if (member.Value.Kind == JsonKind.Null && target.TryGetMember(member.Name, out int position, out _))
                {
                    removed.Add(position);
                }
            }

            if (removed.Count > 0)
            {
                removed.Sort();
                editor.RemoveChildren(here, CollectionsMarshal.AsSpan(removed));
            }
        }
    }
}
