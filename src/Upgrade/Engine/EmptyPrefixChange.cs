using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Upgrade;

/// <summary>The steps by which a cluster of feature level 2 adds or removes a rule that no key matches. Each returns the next state.</summary>
/// <remarks>
/// <code>
/// settled --Begin--> surveying --Confirm by all shards--> closed --Confirm by all shards--> settled, with the new rules
///                        `------------- Cancel --------------`---------------------------> settled, with the old rules
/// </code>
/// A shard confirms that it has no matching key. While the prefix is closed it refuses requests for such keys, so that stays true until it gets the outcome.
/// Two shards therefore never accept the same key, however late one of them hears. The survey proves nothing: it only keeps a mistaken command, or a shard that
/// is down, from closing a prefix that applications use. No process leads a change, so it goes on through any failover.
/// </remarks>
public static class EmptyPrefixChange
{
    /// <summary>Begins to add the rule for a prefix, or to remove it if it exists.</summary>
    public static PlacementState Begin(PlacementState state, string prefix) => Next(state, state.Rules, next => next.Changing = prefix);

    /// <summary>Ends the running change without effect.</summary>
    public static PlacementState Cancel(PlacementState state, string reason) => Next(state, state.Rules, next => next.Refusal = reason);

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
            return Next(state, state.Rules, next => (next.Changing, next.IsClosed) = (state.Changing, true));
        }

        IEnumerable<string> prefixes = state.Rules.Contains(state.Changing) ? state.Rules.Except([state.Changing]) : [.. state.Rules, state.Changing];
        return Next(state, prefixes, next => next.EmptyShards.AddRange(empty));
    }

    private static PlacementState Next(PlacementState state, IEnumerable<string> prefixes, Action<PlacementState> complete)
    {
        var next = new PlacementState { Generation = state.Generation + 1, Rules = { prefixes.Order(StringComparer.Ordinal) } };
        complete(next);
        return next;
    }
}
