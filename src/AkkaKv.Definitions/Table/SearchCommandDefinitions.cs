using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the search commands.</summary>
internal static class SearchCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("ft._list", 1, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.CommonElements),
            Summary = "Returns the names of all indexes.",
            Complexity = "O(N)",
        },
        new("ft.aggregate", -3, "1.1.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Groups, computes and sorts over the documents that match a query.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for N matching documents",
        },
        new("ft.aliasadd", 3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Gives an index another name.",
            Syntax = "alias index",
            Complexity = "O(1)",
        },
        new("ft.aliasdel", 2, "1.0.0", Write)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Removes an alias.",
            Syntax = "alias",
            Complexity = "O(1)",
        },
        new("ft.aliasupdate", 3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Adds an alias, or points it at another index.",
            Syntax = "alias index",
            Complexity = "O(1)",
        },
        new("ft.alter", -5, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Adds fields to an index, and builds it again.",
            Syntax = "index [skipinitialscan!SKIPINITIALSCAN] schema!SCHEMA add!ADD field+",
            Complexity = "O(N) in the background, for N keys",
        },
        new("ft.create", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Creates an index of hashes or JSON documents.",
            Syntax = "index [option+] schema!SCHEMA field+",
            Complexity = "O(N) in the background, for N keys",
        },
        new("ft.cursor", -2, "1.1.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Commands on the cursors of FT.AGGREGATE.",
            Subcommands =
            [
                new("del", 4, "1.1.0", ReadOnly)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.ByQueryCursor,
                    Summary = "Closes a cursor.",
                    Syntax = "index cursor_id.int",
                    Complexity = "O(1)",
                },
                new("help", 2, "1.1.0", Loading | Stale)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("read", -4, "1.1.0", ReadOnly)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.ByQueryCursor,
                    Summary = "Returns the next rows of a cursor.",
                    Syntax = "index cursor_id.int [COUNT=read_size.int]",
                    Complexity = "O(N) for N rows",
                },
            ],
        },
        new("ft.drop", -2, "1.0.0", Write)
        {
            Categories = AclCategories.Search | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Removes an index and its documents.",
            Syntax = "index [keepdocs!KEEPDOCS]",
            Complexity = "O(N) for N documents",
            Deprecated = ("2.0.0", "FT.DROPINDEX"),
        },
        new("ft.dropindex", -2, "2.0.0", Write)
        {
            Categories = AclCategories.Search | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Removes an index, and with DD its documents.",
            Syntax = "index [dd!DD]",
            Complexity = "O(1), or O(N) with DD",
        },
        new("ft.info", 2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.IndexInfo),
            Summary = "Returns the definition, size and progress of an index.",
            Syntax = "index",
            Complexity = "O(1)",
        },
        new("ft.search", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Returns the documents that match a query.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for N matching documents",
        },
        new("ft._aliasaddifnx", 3, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.ALIASADD, as Redis replicates it.",
            Syntax = "alias index",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("ft._aliasdelifx", 2, "2.0.0", Write)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.ALIASDEL, as Redis replicates it.",
            Syntax = "alias",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("ft._alterifnx", -5, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.ALTER, as Redis replicates it.",
            Syntax = "index schema!SCHEMA add!ADD field+",
            Complexity = "O(N) in the background, for N keys",
            IsInternal = true,
        },
        new("ft._createifnx", -4, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.CREATE, as Redis replicates it.",
            Syntax = "index [option+] schema!SCHEMA field+",
            Complexity = "O(N) in the background, for N keys",
            IsInternal = true,
        },
        new("ft._dropifx", -2, "2.0.0", Write)
        {
            Categories = AclCategories.Search | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.DROP, as Redis replicates it.",
            Syntax = "index [option+]",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("ft._dropindexifx", -2, "2.0.0", Write)
        {
            Categories = AclCategories.Search | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "FT.DROPINDEX, as Redis replicates it.",
            Syntax = "index [option+]",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("ft._restore", 3, "8.8.0", Write | DenyOom | NoScript)
        {
            Categories = AclCategories.Search | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeIndexes,
            ChangesCatalog = true,
            Summary = "Sets the definitions of all indexes, for a restore, a copy or a slot move.",
            Syntax = "definitions policy(flush!FLUSH|replace!REPLACE|released!RELEASED)",
            Complexity = "O(N) in the background, for N keys",
            IsInternal = true,
        },
    ];
}
