using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Schema;

namespace AkkaKv.Tests.Search.Language;

public sealed class IndexInfoReplyTests
{
    private static readonly IndexDefinition Index = TestSearchRequestBuilder.Define(
        "PREFIX 1 doc: NOFREQS SCHEMA t AS title TEXT NOSTEM SORTABLE tag TAG v VECTOR HNSW 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE");

    private static readonly IndexStatistics Figures = new()
    {
        Documents = 7,
        VectorBytes = 512 * 1024,
        Failures = 2,
        LastError = "bad",
        LastErrorKey = "doc:\r\n",
        Fields = [default, default, new(2, "bad", "doc:\r\n")],
    };

    [Fact]
    public void In_RESP2_the_definition_is_where_clients_look_for_it()
    {
        RespValue info = Info(respVersion: 2, builtShare: 1);

        Assert.Equal(
            "index_name idx index_options [NOFREQS] index_definition [key_type HASH prefixes [doc:] default_score 1 indexes_all false] attributes ["
            + "[identifier t attribute title type TEXT WEIGHT 1 SORTABLE NOSTEM] [identifier tag attribute tag type TAG SEPARATOR ,] "
            + "[identifier v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim 3 distance_metric COSINE M 16 ef_construction 200 ef_runtime 10]"
            + "] num_docs 7",
            string.Join(' ', info.Items.Take(10).Select(Print)));
        Assert.Equal(("0", "1"), (Print(Find(info, "indexing")), Print(Find(info, "percent_indexed"))));
        Assert.Equal("0.5", Print(Find(info, "vector_index_sz_mb")));
    }

    [Fact]
    public void In_RESP3_the_reply_has_maps_and_doubles_and_flags_are_a_list()
    {
        RespValue info = Info(respVersion: 3, builtShare: 0.25);

        Assert.Equal((RespKind.Map, RespKind.Map), (info.Kind, Find(info, "attributes")[0].Kind));
        Assert.Equal("[SORTABLE NOSTEM]", Print(Find(Find(info, "attributes")[0], "flags")));
        Assert.Equal((1, 0.25), (Find(info, "indexing").Integer, Find(info, "percent_indexed").Double));
    }

    [Fact]
    public void A_failure_is_shown_for_the_index_and_its_field_even_if_the_key_has_a_line_break()
    {
        RespValue info = Info(respVersion: 2, builtShare: 1);

        Assert.Equal("doc:\r\n", Find(Find(info, "Index Errors"), "last indexing error key").Text);
        Assert.Equal([0, 0, 2], Find(info, "field statistics").Items.Select(field => Find(Find(field, "Index Errors"), "indexing failures").Integer));
    }

    [Fact]
    public void Every_additive_figure_is_in_the_reply() =>
        Assert.All(ShardQueryProtocol.AdditiveInfoFields, name => Assert.Contains($"{name} ", Print(Info(respVersion: 2, builtShare: 1))));

    private static RespValue Info(int respVersion, double builtShare)
    {
        var output = new OutputBuffer();
        IndexInfoReply.Write(new ReplyWriter(output) { RespVersion = respVersion }, Index, Figures, builtShare);
        int position = 0;
        new ReplyReader().Read(output.ToArray(), ref position, out RespValue info);
        Assert.Equal(output.Length, position);
        return info;
    }

    private static RespValue Find(RespValue map, string name) => map.Items.Chunk(2).Single(entry => entry[0].Text == name)[1];

    private static string Print(RespValue value) => value.Kind == RespKind.Array ? $"[{string.Join(' ', value.Items.Select(Print))}]" : value.Text;
}
