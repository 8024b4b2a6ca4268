using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the HyperLogLog commands.</summary>
internal static class HyperLogLogCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("pfadd", -2, "2.8.9", Write | DenyOom | Fast)
        {
            Categories = AclCategories.HyperLogLog,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds elements to a HyperLogLog.",
            Syntax = "key.key [element+]",
            Complexity = "O(1)",
        },
        new("pfcount", -2, "2.8.9", ReadOnly | MayReplicate)
        {
            Categories = AclCategories.HyperLogLog,
            Keys = [new KeySpec { Flags = "RW access", Begin = new KeyStartAtPosition(1), Find = new KeyArgumentRange(-1, 1, 0) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates how many different elements were added.",
            Syntax = "key.key+",
            Complexity = "O(1)",
        },
        new("pfdebug", 3, "2.8.9", Write | DenyOom | Admin)
        {
            Categories = AclCategories.HyperLogLog,
            Keys = [KeySpec.Range("RW access", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Inspects a HyperLogLog.",
            Syntax = "subcommand key.key",
            IsInternal = true,
        },
        new("pfmerge", -2, "2.8.9", Write | DenyOom)
        {
            Categories = AclCategories.HyperLogLog,
            Keys =
            [
                KeySpec.Range("RW access insert", 1),
                KeySpec.Range("RO access", 2, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Merges HyperLogLogs into one.",
            Syntax = "destkey.key sourcekey.key1+",
            Complexity = "O(N)",
        },
        new("pfselftest", 1, "2.8.9", Admin)
        {
            Categories = AclCategories.HyperLogLog,
            Routing = RoutingRules.AnyShard,
            Summary = "Tests the HyperLogLog implementation.",
            IsInternal = true,
        },
    ];
}
