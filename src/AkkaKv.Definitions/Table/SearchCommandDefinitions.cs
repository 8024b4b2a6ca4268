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
        new("ft.add", -7, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RW update", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Writes a document as a hash.",
            Syntax = "index key.key score.double [option+] fields!FIELDS data{field value}+",
            Complexity = "O(N) for N fields",
            Deprecated = ("2.0.0", "HSET"),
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
        new("ft.config", -2, "1.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Commands on the search settings, by their older names.",
            Subcommands =
            [
                new("get", 3, "1.0.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Returns search settings.",
                    Syntax = "option",
                    Complexity = "O(1)",
                    Deprecated = ("8.0.0", "CONFIG GET"),
                },
                new("help", 3, "1.0.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Returns search settings with the names that they have in CONFIG.",
                    Syntax = "option",
                    Complexity = "O(1)",
                },
                new("set", 4, "1.0.0", Admin | NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Search,
                    Routing = RoutingRules.ChangeCatalog,
                    ChangesCatalog = true,
                    Summary = "Changes a search setting.",
                    Syntax = "option value",
                    Complexity = "O(1)",
                    Deprecated = ("8.0.0", "CONFIG SET"),
                },
            ],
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
        new("ft.del", -3, "1.0.0", Write)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RM delete", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Deletes a document.",
            Syntax = "index key.key [dd!DD]",
            Complexity = "O(1)",
            Deprecated = ("2.0.0", "DEL"),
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
        new("ft.explain", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.First),
            Summary = "Shows how a query is understood.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for a query of N bytes",
        },
        new("ft.explaincli", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.First),
            Summary = "Shows how a query is understood, as an array of lines.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for a query of N bytes",
        },
        new("ft.get", 3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RO access", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the fields of an indexed hash.",
            Syntax = "index key.key",
            Complexity = "O(N) for N fields",
            Deprecated = ("2.0.0", "HGETALL"),
        },
        new("ft.hybrid", -7, "8.4.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Combines the best results of a text search and of a vector search.",
            Syntax = "index SEARCH=query option+",
            Complexity = "O(N) for N matching documents",
        },
        new("ft.info", 2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Owners(ReplyMergeMode.IndexInfo),
            Summary = "Returns the definition, size and progress of an index.",
            Syntax = "index",
            Complexity = "O(1)",
        },
        new("ft.mget", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Keys = [KeySpec.Range("RO access", 2, -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Values),
            Summary = "Returns the fields of several indexed hashes.",
            Syntax = "index key.key+",
            Complexity = "O(N) for N fields",
            Deprecated = ("2.0.0", "HGETALL"),
        },
        new("ft.profile", -5, "2.2.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Runs a query, and also returns how long it took.",
            Syntax = "index querytype(search!SEARCH|aggregate!AGGREGATE|hybrid!HYBRID) [limited!LIMITED] QUERY=query [option+]",
            Complexity = "O(N) for N matching documents",
        },
        new("ft.search", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Returns the documents that match a query.",
            Syntax = "index query [option+]",
            Complexity = "O(N) for N matching documents",
        },
        new("ft.tagvals", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Search,
            Routing = RoutingRules.Query,
            Summary = "Returns the different values of a tag field.",
            Syntax = "index field_name",
            Complexity = "O(N) for N values",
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
