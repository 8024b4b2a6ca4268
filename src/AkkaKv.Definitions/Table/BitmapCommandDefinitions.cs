using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the bitmap commands.</summary>
internal static class BitmapCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("bitcount", -2, "2.6.0", ReadOnly)
        {
            Categories = AclCategories.Bitmap,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the bits that are set in a string or a range of it.",
            Syntax = "key.key [index{start.int [end_index{end.int [index_unit(byte!BYTE|bit!BIT)^7.0.0]}]}]",
            Complexity = "O(N)",
        },
        new("bitfield", -2, "3.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Bitmap,
            Keys = [new KeySpec { Flags = "RW access update variable_flags", Begin = new KeyStartAtPosition(1), Find = new KeyArgumentRange(0, 1, 0) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Reads, sets and increments integers of any width at any bit offset.",
            Syntax =
                "key.key [operation(GET=encoding_offset{encoding offset.int}|write{[OVERFLOW=wrap_sat_fail(wrap!WRAP|sat!SAT|fail!FAIL)] "
                    + "write_operation(SET=encoding_offset_value{encoding offset.int value.int}|INCRBY=encoding_offset_increment{encoding offset.int "
                    + "increment.int})})+]",
            Complexity = "O(1)",
        },
        new("bitfield_ro", -2, "6.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bitmap,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Reads integers of any width at any bit offset.",
            Syntax = "key.key [GET=encoding_offset{encoding offset.int}++]",
            Complexity = "O(1)",
        },
        new("bitop", -4, "2.6.0", Write | DenyOom)
        {
            Categories = AclCategories.Bitmap,
            Keys =
            [
                KeySpec.Range("OW update", 2),
                KeySpec.Range("RO access", 3, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Combines strings bit by bit and stores the result.",
            Syntax = "operation destkey.key key.key1+",
            Complexity = "O(N)",
        },
        new("bitpos", -3, "2.8.7", ReadOnly)
        {
            Categories = AclCategories.Bitmap,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds the first bit that is set or clear.",
            Syntax = "key.key bit.int [index{start.int [end_index{end.int [index_unit(byte!BYTE|bit!BIT)^7.0.0]}]}]",
            Complexity = "O(N)",
        },
        new("getbit", 3, "2.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bitmap,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns one bit of a string.",
            Syntax = "key.key offset.int",
            Complexity = "O(1)",
        },
        new("setbit", 4, "2.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Bitmap,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets or clears one bit and returns its old value.",
            Syntax = "key.key offset.int value.int",
            Complexity = "O(1)",
        },
    ];
}
