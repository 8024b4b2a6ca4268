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
        new("ft.add", "FT.ADD i h 1 FIELDS t x", ReplyShape.Ok, Create),
        new("ft.config|get", "FT.CONFIG GET MAX*RESULTS", ReplyShape.Map),
        new("ft.config|help", "FT.CONFIG HELP MAX*RESULTS", ReplyShape.Map),
        new("ft.config|set", "FT.CONFIG SET TIMEOUT 100", ReplyShape.Ok),
        new("ft.del", "FT.DEL i h", ReplyShape.Integer, Create, "HSET h t x"),
        new("ft.dictadd", "FT.DICTADD d a", ReplyShape.Integer),
        new("ft.dictdel", "FT.DICTDEL d a", ReplyShape.Integer, "FT.DICTADD d a"),
        new("ft.dictdump", "FT.DICTDUMP d", ReplyShape.Set, "FT.DICTADD d a"),
        new("ft.explain", "FT.EXPLAIN i *", ReplyShape.Bulk, Create),
        new("ft.explaincli", "FT.EXPLAINCLI i *", ReplyShape.Array, Create),
        new("ft.get", "FT.GET i h", ReplyShape.Array, Create, "HSET h t x"),
        new("ft.hybrid", "FT.HYBRID i SEARCH * VSIM @v 1234", ReplyShape.Map, Create + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"),
        new("ft.mget", "FT.MGET i h", ReplyShape.Array, Create, "HSET h t x"),
        new("ft.profile", "FT.PROFILE i SEARCH QUERY *", ReplyShape.Map, Create),
        new("ft.spellcheck", "FT.SPELLCHECK i word", ReplyShape.Map, Create),
        new("ft.sugadd", "FT.SUGADD hints word 1", ReplyShape.Integer),
        new("ft.sugdel", "FT.SUGDEL hints word", ReplyShape.Integer, "FT.SUGADD hints word 1"),
        new("ft.sugget", "FT.SUGGET hints w", ReplyShape.Array, "FT.SUGADD hints word 1"),
        new("ft.suglen", "FT.SUGLEN hints", ReplyShape.Integer, "FT.SUGADD hints word 1"),
        new("ft.synadd", "FT.SYNADD i car auto", ReplyShape.Error, Create),
        new("ft.syndump", "FT.SYNDUMP i", ReplyShape.Map, Create),
        new("ft.synupdate", "FT.SYNUPDATE i g car auto", ReplyShape.Ok, Create),
        new("ft.tagvals", "FT.TAGVALS i t", ReplyShape.Set, Create, "HSET h t x"),
        new("ft._aliasaddifnx", "FT._ALIASADDIFNX a i", ReplyShape.Ok, Create),
        new("ft._aliasdelifx", "FT._ALIASDELIFX a", ReplyShape.Ok, Create, Alias),
        new("ft._alterifnx", "FT._ALTERIFNX i SCHEMA ADD n NUMERIC", ReplyShape.Ok, Create),
        new("ft._createifnx", "FT._CREATEIFNX i SCHEMA t TAG", ReplyShape.Ok),
        new("ft._dropifx", "FT._DROPIFX i", ReplyShape.Ok, Create),
        new("ft._dropindexifx", "FT._DROPINDEXIFX i", ReplyShape.Ok, Create),
        new("ft._restore", "FT._RESTORE *5\r\n$9\r\nFT.CREATE\r\n$1\r\ni\r\n$6\r\nSCHEMA\r\n$1\r\nt\r\n$3\r\nTAG\r\n FLUSH", ReplyShape.Ok),
    ];
}
