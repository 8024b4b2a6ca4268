namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Sample requests for the search (FT.*) commands, each with the expected shape of its reply.</summary>
internal static class SearchCommandSamples
{
    private const string Create = "FT.CREATE i SCHEMA t TAG";
    private const string Alias = "FT.ALIASADD a i";

    public static readonly CommandSample[] All =
    [
        new("ft._list", "FT._LIST", ReplyShape.Set, Create),
        new("ft.aggregate", "FT.AGGREGATE i * WITHCURSOR", ReplyShape.Array, Create),
        new("ft.aliasadd", Alias, ReplyShape.Ok, Create),
        new("ft.aliasdel", "FT.ALIASDEL a", ReplyShape.Ok, Create, Alias),
        new("ft.aliasupdate", "FT.ALIASUPDATE a i", ReplyShape.Ok, Create),
        new("ft.alter", "FT.ALTER i SCHEMA ADD n NUMERIC", ReplyShape.Ok, Create),
        new("ft.create", Create, ReplyShape.Ok),
        new("ft.cursor|del", "FT.CURSOR DEL i 1", ReplyShape.Error, Create),
        new("ft.cursor|help", "FT.CURSOR HELP", ReplyShape.Array),
        new("ft.cursor|read", "FT.CURSOR READ i 1", ReplyShape.Error, Create),
        new("ft.drop", "FT.DROP i", ReplyShape.Ok, Create),
        new("ft.dropindex", "FT.DROPINDEX i", ReplyShape.Ok, Create),
        new("ft.info", "FT.INFO i", ReplyShape.Map, Create),
        new("ft.search", "FT.SEARCH i * NOCONTENT", ReplyShape.Map, Create, "HSET h t x"),
        new("ft._aliasaddifnx", "FT._ALIASADDIFNX a i", ReplyShape.Ok, Create),
        new("ft._aliasdelifx", "FT._ALIASDELIFX a", ReplyShape.Ok, Create, Alias),
        new("ft._alterifnx", "FT._ALTERIFNX i SCHEMA ADD n NUMERIC", ReplyShape.Ok, Create),
        new("ft._createifnx", "FT._CREATEIFNX i SCHEMA t TAG", ReplyShape.Ok),
        new("ft._dropifx", "FT._DROPIFX i", ReplyShape.Ok, Create),
        new("ft._dropindexifx", "FT._DROPINDEXIFX i", ReplyShape.Ok, Create),
        new("ft._restore", "FT._RESTORE *5\r\n$9\r\nFT.CREATE\r\n$1\r\ni\r\n$6\r\nSCHEMA\r\n$1\r\nt\r\n$3\r\nTAG\r\n FLUSH", ReplyShape.Ok),
    ];
}
