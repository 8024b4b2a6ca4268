namespace AkkaKv.Slots;

/// <summary>Plans the way from one set of placement rules to another, for keys that exist.</summary>
/// <remarks>
/// A step of the rules gives a key another slot only within its shard, so it moves no data and changes no key's owner. Keys that must reach another shard get
/// a <em>carrier</em>: a slot of their own shard, which an ordinary slot move then takes there. The next step gives them their final slots.
/// </remarks>
public static class PlacementPlanner
{
    /// <summary>The rules of the next step. Null if a slot has no owner, or if a shard has too few slots to give a carrier away.</summary>
    public static KeyPlacement? FindNext(KeyPlacement current, KeyPlacement goal, SlotMap map)
    {
        if (map.AssignedCount < KeySlot.Count)
        {
            return null;
        }

        var journeys = ListSlots(current, goal).Select(key => (key.Prefix, key.Hash, key.To, Way: (map.IndexOfOwner(key.From), map.IndexOfOwner(key.To))))
            .Where(key => key.Way.Item1 != key.Way.Item2).ToList();
        if (journeys.Count == 0)
        {
            return goal;
        }

        HashSet<int> taken = [.. goal.Rules.Select(rule => rule.Slot).OfType<int>()], destinations = [.. journeys.Select(key => key.To)];
        Dictionary<(int From, int To), int> carriers = [];
        foreach (var (from, to) in journeys.Select(key => key.Way).Distinct())
        {
            if (ChooseCarrier(map, from, to, taken, destinations) is not { } carrier)
            {
                return null;
            }

            taken.Add(carriers[(from, to)] = carrier);
        }

        // Every prefix needs a rule of its own, or its keys would follow the carriers of a shorter one.
        var ofPrefix = journeys.ToLookup(key => key.Prefix);
        return new KeyPlacement(ListPrefixes(current, goal).Select(prefix =>
        {
            var rule = goal.FindRuleFor(prefix);
            return rule?.Prefix == prefix && !ofPrefix.Contains(prefix) ? rule : PlacementRule.Of(prefix, rule?.Slot, [.. ofPrefix[prefix]
                .GroupBy(key => carriers[key.Way]).Select(keys => (keys.Key, SlotRange.Join(keys.Select(key => new SlotRange(key.Hash, key.Hash)))))]);
        }));
    }

    /// <summary>The carriers that have yet to move. One whose keys now belong to several shards is left to the next step, which divides them.</summary>
    public static List<(int Carrier, string To)> FindMoves(KeyPlacement current, KeyPlacement goal, SlotMap map)
    {
        var destinations = current.Rules
            .SelectMany(rule => rule.Carriers.SelectMany(one => ListOwners(goal.FindRuleFor(rule.Prefix), one.Hashes).Select(owner => (one.Carrier, owner))))
            .Distinct().GroupBy(one => one.Carrier, one => one.owner);
        return [.. destinations.Where(all => all.ToList() is [{ } only] && only != map.OwnerOf(all.Key)).Select(all => (all.Key, all.First()!))];

        IEnumerable<string?> ListOwners(PlacementRule? rule, List<SlotRange> hashes) =>
            hashes.SelectMany(range => Enumerable.Range(range.First, range.Count)).Select(hash => map.OwnerOf(rule?.SlotFor(hash) ?? hash));
    }

    /// <summary>The slots, under both sets of rules, of the keys whose rules differ or have carriers, and of the other keys of their groups.</summary>
    public static IEnumerable<(int From, int To)> ListChangingKeys(KeyPlacement before, KeyPlacement after) =>
        from prefix in ListChangingPrefixes(before, after)
        let rules = (Before: before.FindRuleFor(prefix), After: after.FindRuleFor(prefix))
        from hash in Enumerable.Range(0, KeySlot.Count)
        select (rules.Before?.SlotFor(hash) ?? hash, rules.After?.SlotFor(hash) ?? hash);

    /// <summary>Rules that are like <paramref name="after"/>, but give each key of <see cref="ListChangingKeys"/> the substitute for its slot.</summary>
    public static KeyPlacement Divert(KeyPlacement before, KeyPlacement after, Func<int, int> substituteOf) =>
        new(ListChangingPrefixes(before, after).Select(prefix =>
        {
            var rule = after.FindRuleFor(prefix);
            var hashes = Enumerable.Range(0, KeySlot.Count).GroupBy(hash => substituteOf(rule?.SlotFor(hash) ?? hash), hash => new SlotRange(hash, hash));
            return PlacementRule.Of(prefix, slot: null, [.. hashes.Select(ranges => (ranges.Key, SlotRange.Join(ranges)))]);
        }).Concat(after.Rules));

    private static IEnumerable<string> ListChangingPrefixes(KeyPlacement before, KeyPlacement after)
    {
        var all = ListPrefixes(before, after).Select(prefix => (Prefix: prefix, From: before.FindRuleFor(prefix), To: after.FindRuleFor(prefix))).ToList();
        var changing = all.FindAll(one => one.From?.Text != one.To?.Text || one.To is { Carriers.Count: > 0 });
        var groups = changing.SelectMany(one => (int?[])[one.From?.Slot, one.To?.Slot]).OfType<int>().ToHashSet();
        return all.Where(one => changing.Contains(one) || (one.To?.Slot is { } slot && groups.Contains(slot))).Select(one => one.Prefix);
    }

    private static IEnumerable<string> ListPrefixes(KeyPlacement one, KeyPlacement other) => one.Prefixes.Union(other.Prefixes).Order(StringComparer.Ordinal);

    /// <summary>A key's slots depend only on its hash and on the longest prefix that it has among both sets of rules, so this covers all keys.</summary>
    private static IEnumerable<(string Prefix, int Hash, int From, int To)> ListSlots(KeyPlacement current, KeyPlacement goal)
    {
        foreach (var prefix in ListPrefixes(current, goal))
        {
            var (from, to) = (current.FindRuleFor(prefix), goal.FindRuleFor(prefix));
            for (var hash = from?.Text == to?.Text ? KeySlot.Count : 0; hash < KeySlot.Count; hash++)
            {
                yield return (prefix, hash, from?.SlotFor(hash) ?? hash, to?.SlotFor(hash) ?? hash);
            }
        }
    }

    private static int? ChooseCarrier(SlotMap map, int from, int to, HashSet<int> taken, HashSet<int> destinations)
    {
        // A carrier that is the final slot of travelling keys would move away from under them. One beside the target's slots keeps the map in few ranges.
        var free = Enumerable.Range(0, KeySlot.Count).Where(slot => map.IndexOfOwner(slot) == from && !taken.Contains(slot)).ToList();
        return free.Count < 2 ? null : free.MinBy(slot => (destinations.Contains(slot) ? 2 : 0) + (IsOfTarget(slot - 1) || IsOfTarget(slot + 1) ? 0 : 1));

        bool IsOfTarget(int slot) => slot is >= 0 and < KeySlot.Count && map.IndexOfOwner(slot) == to;
    }
}
