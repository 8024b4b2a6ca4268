using System.Text.Json;

namespace AkkaKv.Tests.Search.Recorded;

public sealed class RecordedReplyComparisonTests
{
    [Theory]
    [InlineData("FT.SEARCH i *", "[2,'a',['x','1','y','2'],'b',[]]", "[2,'b',[],'a',['y','2','x','1']]", null)]
    [InlineData("FT.SEARCH i *", "[1,'a',[]]", "[2,'a',[]]", "AkkaKv finds more documents")]
    [InlineData("FT.SEARCH i *", "[1,'a',[]]", "[1,'b',[]]", "a key or sort key differs")]
    [InlineData("FT.SEARCH i *", "[1,'a',['x','1']]", "[1,'a',['x','1.0000001']]", "the fields of a row differ")]
    [InlineData("FT.SEARCH i *", "[1,'a',['__v_score','1']]", "[1,'a',['__v_score','1.0000001']]", null)]
    [InlineData("FT.SEARCH i *", "[1,'a',['__v_score','1']]", "[1,'a',['__v_score','1.001']]", "the fields of a row differ")]
    [InlineData("FT.SEARCH i * SORTBY x", "[2,'a',['x','1'],'b',['x','2']]", "[2,'b',['x','2'],'a',['x','1']]", "the order of rows differs")]
    [InlineData("FT.SEARCH i * SORTBY x", "[2,'a',['x','1'],'b',['x','1']]", "[2,'b',['x','1'],'a',['x','1']]", null)]
    [InlineData("FT.AGGREGATE i *", "[1,['x',['1','2']],['x','3']]", "[2,['x','3'],['x',['2','1']]]", null)]
    [InlineData("FT.AGGREGATE i *", "[1,['x','1'],['x','1']]", "[1,['x','1'],['x','2']]", "a row differs")]
    [InlineData("FT.AGGREGATE i *", "[1,['x','1']]", "[1]", "the number of rows differs")]
    public void Only_differences_in_what_Redis_promises_count(string command, string expected, string actual, string? difference) =>
        Assert.Equal(difference, RecordedReplyComparison.FindDifference(command.Split(' '), Parse(expected), Parse(actual), _ => Parse(actual)));

    private static RecordedReply Parse(string reply) => RecordedReply.Of(JsonElement.Parse(reply.Replace('\'', '"')));
}
