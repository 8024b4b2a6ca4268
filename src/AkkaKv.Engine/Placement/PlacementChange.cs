using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Engine.Placement;

/// <summary>The steps by which the catalog's <see cref="PlacementState"/> gets other rules while their keys are in use. Each returns the next state.</summary>
/// <remarks>
/// <code>
/// settled --Begin--> Surveying --Report by all--> Moving --Fence--> Fenced --Confirm by all--> settled, if the new rules are the goal
///                                                   ^-- Unfence, or Confirm by all --'
/// </code>
/// Only the last Confirm changes the rules, to the next step of the <see cref="PlacementPlanner"/>, which keeps every key's owner under one slot map. Each
/// shard has confirmed that map, and gives no slot away until it has the outcome. A shard takes slots only when it has its source's rules. So a key has one
/// owner at every moment, however late a shard hears. No process leads a change, so it goes on through any failover.
/// </remarks>
public static class PlacementChange
{
    /// <summary>The catalog's one entry for all rules.</summary>
    public static readonly CatalogKey Key = new(CatalogKind.Placement, "");

    /// <summary>The catalog's form of a state.</summary>
    public static CatalogWrite WriteOf(PlacementState state) => new(Key, Convert.ToBase64String(state.ToByteArray()));

    /// <summary>Reads the value of the catalog's entry; null stands for no entry.</summary>
    public static PlacementState Read(string? value) => PlacementState.Parser.ParseFrom(Convert.FromBase64String(value ?? ""));

    /// <summary>The rules without the effects of a running change.</summary>
    public static KeyPlacement SettledRules(PlacementState state) => new(state.Change?.Origin ?? state.Rules);

    /// <summary>The prefixes whose rules are being changed, separated by spaces; empty if none is.</summary>
    public static string ChangingPrefixes(PlacementState state) => state.Change?.Prefixes ?? state.Changing;

    /// <summary>Begins a change.</summary>
    /// <param name="state">A settled state.</param>
    /// <param name="goal">The wanted rules.</param>
    /// <param name="isLearned">Whether no operator has asked for it.</param>
    public static PlacementState Begin(PlacementState state, KeyPlacement goal, bool isLearned)
    {
        string[] texts = [.. goal.Rules.Select(rule => rule.Text)];
        var changed = new KeyPlacement(texts.Except(state.Rules).Concat(state.Rules.Except(texts)));
        PlacementState next = Next(state);
        next.Refusal = "";
        next.Change = new RuleChange { Origin = { state.Rules }, Goal = { texts }, Prefixes = string.Join(' ', changed.Prefixes), IsLearned = isLearned };
        return next;
    }

    /// <summary>Gives the change up. Keys that have already left their slots go back by the same steps.</summary>
    public static PlacementState Cancel(PlacementState state, string reason)
    {
        PlacementState next = Enter(state, RuleChangeStage.Moving);
        next.Refusal = reason;
        next.Change.Goal.Clear();
        next.Change.Goal.AddRange(state.Change.Origin);
        return SettleIfDone(next);
    }

    /// <summary>Adds a shard's survey, which has found no obstacle.</summary>
    /// <param name="state">A state that is being surveyed.</param>
    /// <param name="shard">The shard's name.</param>
    /// <param name="map">Its slot map.</param>
    /// <param name="bytes">The memory of its keys that would be in the learned group.</param>
    /// <param name="bytesMax">How large it lets a new group be.</param>
    public static PlacementState Report(PlacementState state, string shard, SlotMap map, long bytes, long bytesMax)
    {
        PlacementState same = state.Clone();
        RuleChange change = same.Change;
        (change.Bytes, change.BytesMax) = (change.Bytes + bytes, change.Shards.Count == 0 ? bytesMax : Math.Min(change.BytesMax, bytesMax));
        change.Shards.Add(shard);
        return change.Bytes > change.BytesMax
            ? Cancel(state, $"the keys of '{change.Prefixes}' are too large for one slot")
            : EndSurveyIfComplete(same, map) ?? same;
    }

    /// <summary>Returns null while a shard with slots has yet to report.</summary>
    public static PlacementState? EndSurveyIfComplete(PlacementState state, SlotMap map) =>
        HasAll(state.Change, map) ? Enter(state, RuleChangeStage.Moving) : null;

    /// <summary>Asks all shards to begin no slot move.</summary>
    public static PlacementState Fence(PlacementState state) => Enter(state, RuleChangeStage.Fenced);

    /// <summary>Lets slots move again, because not all shards have confirmed in time.</summary>
    public static PlacementState Unfence(PlacementState state)
    {
        PlacementState next = Enter(state, RuleChangeStage.Moving);
        next.Change.HasTimedOut = true;
        return next;
    }

    /// <summary>Whether a fenced change still needs the word of a shard that has this map.</summary>
    public static bool Awaits(RuleChange change, string shard, SlotMap map) =>
        map.Version > change.MapVersion || (map.Version == change.MapVersion && !change.Shards.Contains(shard));

    /// <summary>Records that a shard keeps its slots of a map, which has no moves, until it has the next state.</summary>
    public static PlacementState Confirm(PlacementState state, string shard, SlotMap map)
    {
        PlacementState same = state.Clone();
        if (map.Version != same.Change.MapVersion)
        {
            same.Change.Shards.Clear();
        }

        same.Change.MapVersion = map.Version;
        same.Change.Shards.Add(shard);
        if (!HasAll(same.Change, map))
        {
            return same;
        }

        if (PlacementPlanner.FindNext(new KeyPlacement(state.Rules), new KeyPlacement(state.Change.Goal), map) is not { } rules)
        {
            PlacementState cancelled = Cancel(state, "a slot has no owner, or a shard has too few slots to hand keys over in one");
            cancelled.Change?.HasTimedOut = true;
            return cancelled;
        }

        PlacementState next = Enter(state, RuleChangeStage.Moving);
        next.RulesSince = next.Generation;
        next.Rules.Clear();
        next.Rules.AddRange(rules.Rules.Select(rule => rule.Text));
        return SettleIfDone(next);
    }

    private static bool HasAll(RuleChange change, SlotMap map) => !map.Shards.Where((_, index) => map.HasSlots(index)).Except(change.Shards).Any();

    private static PlacementState SettleIfDone(PlacementState state)
    {
        state.Change = state.Rules.Equals(state.Change.Goal) ? null : state.Change;
        return state;
    }

    private static PlacementState Enter(PlacementState state, RuleChangeStage stage)
    {
        PlacementState next = Next(state);
        (next.Change.Stage, next.Change.MapVersion, next.Change.HasTimedOut) = (stage, 0, false);
        next.Change.Shards.Clear();
        return next;
    }

    private static PlacementState Next(PlacementState state)
    {
        PlacementState next = state.Clone();
        next.Generation++;
        next.EmptyShards.Clear();
        return next;
    }
}
