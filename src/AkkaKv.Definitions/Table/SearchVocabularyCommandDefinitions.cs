using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of suggestions, synonyms, dictionaries and spell checking.</summary>
internal static class SearchVocabularyCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("ft.dictadd", -3, "1.4.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Adds words to a dictionary for FT.SPELLCHECK.",
            Syntax = "dict term+",
            Complexity = "O(N) for N words",
        },
        new("ft.dictdel", -3, "1.4.0", Write)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Removes words from a dictionary.",
            Syntax = "dict term+",
            Complexity = "O(N) for N words",
        },
        new("ft.dictdump", 2, "1.4.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.First),
            Summary = "Returns the words of a dictionary.",
            Syntax = "dict",
            Complexity = "O(N)",
        },
        new("ft.spellcheck", -3, "1.4.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Proposes corrections for the words of a query that an index lacks.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for N words in the index",
        },
        new("ft.sugadd", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a suggestion, or changes its score.",
            Syntax = "key.key string score.double [incr!INCR] [PAYLOAD=payload]",
            Complexity = "O(log N)",
        },
        new("ft.sugdel", 3, "1.0.0", Write)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes a suggestion.",
            Syntax = "key.key string",
            Complexity = "O(log N)",
        },
        new("ft.sugget", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the best suggestions that begin with a prefix.",
            Syntax = "key.key prefix [fuzzy!FUZZY] [withscores!WITHSCORES] [withpayloads!WITHPAYLOADS] [trim!TRIM] [MAX=max.int]",
            Complexity = "O(N) for N suggestions with the prefix",
        },
        new("ft.suglen", 2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the number of suggestions.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("ft.synadd", -3, "1.2.0", None)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.AnyShard,
            Summary = "Answers with an error that names its successor.",
            Syntax = "index term+",
            Complexity = "O(1)",
            Deprecated = ("2.0.0", "FT.SYNUPDATE"),
        },
        new("ft.syndump", 2, "1.2.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.First),
            Summary = "Returns the synonyms of an index, each with its groups.",
            Syntax = "index",
            Complexity = "O(N)",
        },
        new("ft.synupdate", -4, "1.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Adds words to a group of synonyms.",
            Syntax = "index synonym_group_id [skipinitialscan!SKIPINITIALSCAN] term+",
            Complexity = "O(N) for N words",
        },
    ];
}
