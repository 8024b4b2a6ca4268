namespace AkkaKv.Slots;

/// <summary>Finds the prefixes that sampled scripts and transactions use together.</summary>
/// <remarks>
/// A key's <em>stem</em> is its longest beginning that many requests share: all of <c>bull:mail:wait</c>, but only <c>bull:mail:</c> of a job's key. So no
/// naming scheme is assumed, except that a stem ends after a character that is no letter or digit, before a final number, or with the key.
/// </remarks>
public static class KeyGroupFinder
{
    /// <summary>How many requests must have a stem. One job's key is in fewer.</summary>
    private const int StemUsesMin = 8;

    /// <summary>How many requests must join two stems. A rare script must not tie two busy groups together.</summary>
    private const int PairUsesMin = 4;

    /// <summary>Returns the groups, the busiest first. A group comes with few short prefixes, and then with its stems.</summary>
    /// <param name="requests">For each request, one key of each of its slots. Keys with a hash tag are left out.</param>
    /// <param name="rules">The present rules. The stem of a key that one matches is that rule's prefix.</param>
    public static List<KeyGroup> Find(IReadOnlyList<string[]> requests, KeyPlacement rules)
    {
        var uses = requests.SelectMany(keys => keys.SelectMany(ListBeginnings).Distinct()).CountBy(text => text).ToDictionary();
        var pairs = requests.Select(keys => keys.Select(FindStem).OfType<string>().ToList())
            .SelectMany(stems => stems.Skip(1).Distinct().Select(stem => (First: stems[0], Other: stem))).CountBy(pair => pair);
        List<(HashSet<string> Stems, int Uses)> groups = [];
        foreach (var ((first, other), count) in pairs.Where(pair => pair.Value >= PairUsesMin))
        {
            var joined = groups.FindAll(group => group.Stems.Contains(first) || group.Stems.Contains(other));
            groups.RemoveAll(joined.Contains);
            groups.Add(([first, other, .. joined.SelectMany(group => group.Stems)], joined.Select(group => group.Uses).Append(count).Max()));
        }

        var ofChangingKeys = requests.SelectMany(keys => keys).Where(key => uses.GetValueOrDefault(key) < StemUsesMin).Select(FindStem).ToHashSet();
        return [.. groups.OrderByDescending(group => group.Uses).SelectMany(group => ListWays(group.Stems)).DistinctBy(way => string.Join(' ', way.Prefixes))];

        IEnumerable<KeyGroup> ListWays(HashSet<string> stems) =>
            new[] { Shorten(stems, rules), Outermost(stems, rules) }.Select(prefixes => new KeyGroup(prefixes, ofChangingKeys.Overlaps(stems)));

        string? FindStem(string key) => rules.FindRuleFor(key)?.Prefix ?? ListBeginnings(key).LastOrDefault(text => uses[text] >= StemUsesMin);
    }

    /// <summary>The rules that put a group into one slot, as far as an operator's rules allow.</summary>
    /// <remarks>Learned groups are only ever joined, and none leaves the slot of an operator's rule. So learning comes to an end.</remarks>
    public static KeyPlacement Join(KeyPlacement rules, string[] prefixes)
    {
        HashSet<int?> fixedSlots = [.. rules.Rules.Where(rule => !rule.IsLearned).Select(rule => rule.Slot)];
        List<int?> slots = [.. prefixes.Select(rules.FindRuleFor).OfType<PlacementRule>().Select(rule => rule.Slot)];
        var slot = slots.Find(fixedSlots.Contains) ?? slots.FirstOrDefault() ?? PlacementRule.Parse(prefixes[0]).Slot;
        return new KeyPlacement(rules.Rules
            .Select(rule => slots.Contains(rule.Slot) && !fixedSlots.Contains(rule.Slot) ? PlacementRule.Of(rule.Prefix, slot) : rule)
            .Concat(prefixes.Where(prefix => rules.FindRuleFor(prefix) is null).Select(prefix => PlacementRule.Of(prefix, slot))));
    }

    private static IEnumerable<string> ListBeginnings(string key)
    {
        var numberAt = key.AsSpan().LastIndexOfAnyExceptInRange('0', '9') + 1;
        return Enumerable.Range(1, Math.Min(key.Length, KeyPlacement.PrefixLengthMax))
            .Where(end => end == key.Length || end == numberAt || !char.IsAsciiLetterOrDigit(key[end - 1])).Select(end => key[..end])
            .TakeWhile(KeyPlacement.IsValidPrefix);
    }

    /// <summary>Replaces the stems that begin alike by what they have in common, which also covers the keys that the sample has missed.</summary>
    private static string[] Shorten(HashSet<string> stems, KeyPlacement rules)
    {
        var common = stems.Except(rules.Prefixes).GroupBy(stem => ListBeginnings(stem).First())
            .Select(alike => ListBeginnings(alike.First()).Last(text => alike.All(stem => stem.StartsWith(text, StringComparison.Ordinal))));
        return Outermost([.. common, .. stems.Intersect(rules.Prefixes)], rules);
    }

    /// <summary>Leaves out the stems that a shorter one covers. It does not cover one that has a rule.</summary>
    private static string[] Outermost(HashSet<string> stems, KeyPlacement rules) =>
    [
        .. stems.Where(stem => rules.Prefixes.Contains(stem) || !stems.Any(other => other != stem && stem.StartsWith(other, StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal),
    ];
}
