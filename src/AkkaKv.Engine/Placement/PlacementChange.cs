using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Engine.Placement;

/// <summary>The steps by which the catalog's <see cref="PlacementState"/> adds or removes a rule. Each returns the next state.</summary>
/// <remarks>
/// <code>
/// settled --Begin--> surveying --Confirm by all shards--> closed --Confirm by all shards--> settled, with the new rules
///                        `------------- Cancel --------------`---------------------------> settled, with the old rules
/// </code>
/// A shard confirms that it has no matching key. While the prefix is closed it refuses requests for such keys, so that stays true until it gets the outcome.
/// Two shards therefore never accept the same key, however late one of them hears. The survey proves nothing: it only keeps a mistaken command, or a shard that
/// is down, from closing a prefix that applications use. No process leads a change, so it goes on through any failover.
/// </remarks>
public static class PlacementChange
{
    /// <summary>The catalog's one entry for all rules.</summary>
    public static readonly CatalogKey Key = new(CatalogKind.Placement, "");

    /// <summary>The catalog's form of a state.</summary>
    public static CatalogWrite WriteOf(PlacementState state) => new(Key, Convert.ToBase64String(state.ToByteArray()));

    /// <summary>Reads the value of the catalog's entry; null stands for no entry.</summary>
    public static PlacementState Read(string? value) => PlacementState.Parser.ParseFrom(Convert.FromBase64String(value ?? ""));

    /// <summary>Begins to add the rule for a prefix, or to remove it if it exists.</summary>
    public static PlacementState Begin(PlacementState state, string prefix) => Next(state, state.Prefixes, next => next.Changing = prefix);

    /// <summary>Ends the running change without effect.</summary>
    public static PlacementState Cancel(PlacementState state, string reason) => Next(state, state.Prefixes, next => next.Refusal = reason);

    /// <summary>Whether the change still needs the word of a shard that has this map.</summary>
    public static bool Awaits(PlacementState state, string shard, SlotMap map) =>
        state.Changing.Length > 0 && (map.Version > state.MapVersion || (map.Version == state.MapVersion && !state.EmptyShards.Contains(shard)));

    /// <summary>Records that a shard has no matching key. The map must have no moves.</summary>
    public static PlacementState Confirm(PlacementState state, string shard, SlotMap map)
    {
        // Under a later map, a key may have moved from a shard that had not been checked to one that had.
        string[] empty = [.. map.Version == state.MapVersion ? state.EmptyShards : [], shard];
        if (map.Shards.Where((_, index) => map.HasSlots(index)).Except(empty).Any())
        {
            PlacementState same = state.Clone();
            same.MapVersion = map.Version;
            same.EmptyShards.Clear();
            same.EmptyShards.AddRange(empty);
            return same;
        }

        if (!state.IsClosed)
        {
            return Next(state, state.Prefixes, next => (next.Changing, next.IsClosed) = (state.Changing, true));
        }

        IEnumerable<string> prefixes = state.Prefixes.Contains(state.Changing) ? state.Prefixes.Except([state.Changing]) : [.. state.Prefixes, state.Changing];
        return Next(state, prefixes, next => next.EmptyShards.AddRange(empty));
    }

    private static PlacementState Next(PlacementState state, IEnumerable<string> prefixes, Action<PlacementState> complete)
    {
        var next = new PlacementState { Generation = state.Generation + 1, Prefixes = { prefixes.Order(StringComparer.Ordinal) } };
        complete(next);
        return next;
    }
}
