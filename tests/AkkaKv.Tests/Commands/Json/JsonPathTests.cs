namespace AkkaKv.Tests.Commands.Json;

public sealed class JsonPathTests : JsonCommandTestBase
{
    private const string Shop = "{`limit`:9,`n`:[0,1,2,3,4],`a b`:1,`q'\\``:2,`x-y:1`:3,`$d`:4,`books`:["
        + "{`id`:1,`price`:8.5,`title`:`Moby Dick`,`tags`:[`sea`,`old`],`sold`:true},"
        + "{`id`:2,`price`:9,`title`:`moon\\n`,`tags`:[`sky`],`sold`:false,`isbn`:null},"
        + "{`id`:3,`price`:18446744073709551615,`title`:`A1`,`tags`:[`sky`],`pattern`:`^A`}]}";

    [Theory]
    [InlineData("$.limit", "[9]")]
    [InlineData("$['a b']", "[1]")]
    [InlineData("$[`q'\\``]", "[2]")]
    [InlineData("$['q\\'`']", "[2]")]
    [InlineData("$.x-y:1", "[3]")]
    [InlineData("$.['limit', 'none', `a b`]", "[9,1]")]
    [InlineData("$.n[-1]", "[4]")]
    [InlineData("$.n[5]", "[]")]
    [InlineData("$.n[-99]", "[0]")]
    [InlineData("$.n[99999999999999999999]", "[]")]
    [InlineData("$.n.0", "[]")]
    [InlineData("$.n[3,0,3]", "[3,0,3]")]
    [InlineData("$.n[1:3]", "[1,2]")]
    [InlineData("$.n[-2:]", "[3,4]")]
    [InlineData("$.n[:-3:]", "[0,1]")]
    [InlineData("$.n[::2]", "[0,2,4]")]
    [InlineData("$.n[1::99999999999]", "[1]")]
    [InlineData("$.n[3:1]", "[]")]
    [InlineData("$.n.*", "[0,1,2,3,4]")]
    [InlineData("$. n [ 1 , 2 ] ", "[1,2]")]
    [InlineData("$..id", "[1,2,3]")]
    [InlineData("$..tags..[0]", "[`sea`,`sky`,`sky`]")]
    [InlineData("$.limit.*", "[]")]
    [InlineData("limit", "9")]
    [InlineData(".books[1].id", "2")]
    [InlineData("['a b']", "1")]
    [InlineData("$d", "4")]
    [InlineData("..id", "1")]
    [InlineData(".none", "ERR Path does not exist")]
    public void Steps_select_as_in_RedisJSON(string path, string expected)
    {
        Given(Shop);
        Assert.Equal(expected, Get(path));
    }

    [Theory]
    [InlineData("(@.price<9)", "[1]")]
    [InlineData("@.price <= $.limit", "[1,2]")]
    [InlineData("@.price==9.0", "[2]")]
    [InlineData("9 < @.price", "[3]")]
    [InlineData("@.price>=-1.5", "[1,2,3]")]
    [InlineData("@.price>'1'", "[]")]
    [InlineData("@.title>'Z'", "[2]")]
    [InlineData("@.isbn", "[2]")]
    [InlineData("@.sold", "[1,2]")]
    [InlineData("@.isbn==null", "[2]")]
    [InlineData("@.sold!=true", "[2,3]")]
    [InlineData("@.none==@.none", "[]")]
    [InlineData("@.id==1 || @.id==2 && @.sold==true", "[1]")]
    [InlineData("(@.id==1 || @.id==2) && @.sold==false", "[2]")]
    [InlineData("@.tags[*]=='old'", "[1]")]
    [InlineData("@.tags.*!='old'", "[2,3]")]
    [InlineData("@.tags==$.books[2].tags", "[2,3]")]
    [InlineData("@.tags[?@=='sky']", "[2,3]")]
    [InlineData("@.id[?@==1]", "[]")]
    [InlineData("@.title=~'(?i)^mo'", "[1,2]")]
    [InlineData("@.title=~'moon$'", "[]")]
    [InlineData("@.title=~'(?m)moon$'", "[2]")]
    [InlineData("@.title=~'^(?P<x>[[:upper:]])\\\\d{1,2}$'", "[3]")]
    [InlineData("@.title=~@.pattern", "[3]")]
    [InlineData("@.id=~'1'", "[]")]
    [InlineData("@.title=~'('", "[]")]
    [InlineData("@.title=~'(o)\\\\1'", "[]")]
    public void Filters_choose_as_in_RedisJSON(string condition, string ids)
    {
        Given(Shop);
        Assert.Equal(ids, Get($"$.books[?{condition}].id"));
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("$.", 2)]
    [InlineData("$..", 3)]
    [InlineData("$...a", 3)]
    [InlineData("a b", 4)]
    [InlineData("$[01]", 3)]
    [InlineData("$[1,'a']", 4)]
    [InlineData("$['a',1]", 6)]
    [InlineData("$[1:2:0]", 6)]
    [InlineData("$[::-1]", 4)]
    [InlineData("$['a", 4)]
    [InlineData("$['\\n']", 4)]
    [InlineData("$['\u00ff']", 3)]
    [InlineData("$[?(@.a==)]", 9)]
    [InlineData("$[?(@.a]", 7)]
    [InlineData("$[?@.a=1]", 6)]
    [InlineData("$.a\0", 3)]
    public void A_bad_path_is_refused_with_its_position(string path, int position)
    {
        Given("{}");
        AssertRefused($"Error occurred on position {position}, ", "JSON.SET", "j", path, "1");
    }

    [Fact]
    public void An_error_points_into_the_path()
    {
        Given("{}");
        Assert.Equal("Error occurred on position 4, `$.a[ ---->>>> $]`, expected one of the following: '<string>[,<string>,...]', '<number>', "
            + "['start:end:steps'], '*'.", Get("$.a[$]"));
        Assert.Equal("Error occurred on position 4, `$.a. <<<<----`, expected one of the following: <string>, '*'.", Get("a."));
    }
}
