using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Json;

public sealed class JsonWriteTests : JsonCommandTestBase
{
    [Theory]
    [InlineData("{`a`:1}", "JSON.SET j . [2]", "OK", "[2]")]
    [InlineData("{`a`:1}", "JSON.SET j $.b 2 NX", "OK", "{`a`:1,`b`:2}")]
    [InlineData("{`a`:1,`b`:2}", "JSON.SET j a {} XX", "OK", "{`a`:{},`b`:2}")]
    [InlineData("{}", "JSON.SET j $['x\\'y'] 2", "OK", "{`x'y`:2}")]
    [InlineData("{`a`:{`a`:1},`b`:{`a`:2}}", "JSON.SET j $..a 0", "OK", "{`a`:0,`b`:{`a`:0}}")]
    [InlineData("{`a`:1,`b`:{`c`:1,`d`:2}}", "JSON.MERGE j $ {`a`:{`x`:null,`y`:[null]},`b`:{`c`:null,`e`:3},`f`:{`g`:{`h`:null}},`i`:null}", "OK",
        "{`a`:{`y`:[null]},`b`:{`d`:2,`e`:3},`f`:{`g`:{}}}")]
    [InlineData("{`a`:1}", "JSON.MERGE j $.a null", "OK", "{`a`:null}")]
    [InlineData("{`a`:1}", "JSON.MERGE j $.b {`c`:null}", "OK", "{`a`:1,`b`:{`c`:null}}")]
    [InlineData("{`a`:{`x`:1,`a`:{`x`:2}}}", "JSON.MERGE j $..a {`x`:null,`y`:3}", "OK", "{`a`:{`a`:{`y`:3},`y`:3}}")]
    [InlineData("{`a`:1}", "JSON.MSET j $.a 2 j $.b 3", "OK", "{`a`:2,`b`:3}")]
    [InlineData("{`a`:1,`b`:2}", "JSON.MSET j $ {`c`:0,`b`:0} j $.* 5", "OK", "{`c`:0,`b`:5}")]
    [InlineData("[[1],[1,2,3]]", "JSON.DEL j $..[0]", "(integer) 2", "[[2,3]]")]
    [InlineData("[0,1,2,3]", "JSON.FORGET j $[2,0,2]", "(integer) 2", "[1,3]")]
    [InlineData("[[[1]],{`a`:1},2.5,0,`s`,[],true]", "JSON.CLEAR j $..*", "(integer) 3", "[[],{},0,0,`s`,[],true]")]
    [InlineData("[1]", "JSON.CLEAR j", "(integer) 1", "[]")]
    [InlineData("[true,1,false]", "JSON.TOGGLE j $.*", "[(integer) 0, (nil), (integer) 1]", "[false,1,true]")]
    [InlineData("true", "JSON.TOGGLE j .", "`false`", "false")]
    [InlineData("[1,`x`,1.5]", "JSON.NUMINCRBY j $.* 2", "`[3,null,3.5]`", "[3,`x`,3.5]")]
    [InlineData("[1]", "JSON.NUMINCRBY j $[0,0] 2", "`[3,5]`", "[5]")]
    [InlineData("[1,2,null]", "JSON.NUMINCRBY j .* 1.0", "`3.0`", "[2.0,3.0,null]")]
    [InlineData("9007199254740993", "JSON.NUMINCRBY j . 2", "`9007199254740995`", "9007199254740995")]
    [InlineData("[3,0.5]", "JSON.NUMMULTBY j $.* -2", "`[-6,-1.0]`", "[-6,-1.0]")]
    [InlineData("[3,0.5]", "JSON.NUMPOWBY j $.* 3", "`[27,0.125]`", "[27,0.125]")]
    [InlineData("2", "JSON.NUMPOWBY j . -1", "`0.5`", "0.5")]
    [InlineData("[`a`,1]", "JSON.STRAPPEND j $.* `\\nb`", "[(integer) 3, (nil)]", "[`a\\nb`,1]")]
    [InlineData("`a`", "JSON.STRAPPEND j `b`", "(integer) 2", "`ab`")]
    [InlineData("[[[]],1]", "JSON.ARRAPPEND j $..* 7 {}", "[(integer) 3, (nil), (integer) 2]", "[[[7,{}],7,{}],1]")]
    [InlineData("[[[1]]]", "JSON.ARRINSERT j $..* 0 7", "[(integer) 2, (integer) 2, (nil)]", "[[7,[7,1]]]")]
    [InlineData("[1,2]", "JSON.ARRINSERT j . -1 7 8", "(integer) 4", "[1,7,8,2]")]
    [InlineData("[1,2,3]", "JSON.ARRPOP j", "`3`", "[1,2]")]
    [InlineData("[1,2,3]", "JSON.ARRPOP j . -9", "`1`", "[2,3]")]
    [InlineData("[[[1,2]],[],3]", "JSON.ARRPOP j $..* 9", "[`[1]`, (nil), (nil), `2`, (nil), (nil)]", "[[],[],3]")]
    [InlineData("[0,1,2,3]", "JSON.ARRTRIM j . 1 -2", "(integer) 2", "[1,2]")]
    [InlineData("[0,1,2,3]", "JSON.ARRTRIM j $ -1 99", "[(integer) 1]", "[3]")]
    [InlineData("[0,1,2,3]", "JSON.ARRTRIM j . 4 9", "(integer) 0", "[]")]
    [InlineData("[0,1,2,3]", "JSON.ARRTRIM j . 0 -9223372036854775808", "(integer) 1", "[0]")]
    public void A_write_changes_the_document_and_is_propagated_and_announced(string before, string request, string reply, string after)
    {
        Given(before);
        Node.Line("EXPIRE j 100");
        Node.Line("CONFIG SET notify-keyspace-events Ed");
        TestClient listener = Node.Connect();
        listener.DoMany("PSUBSCRIBE", "*");
        Node.Replication.DropPropagated();

        Assert.Equal(reply, Line(request));

        Assert.Equal(after, Document);
        Assert.Equal("(integer) 100", Line("TTL j"));
        Assert.Equal([request.Replace('`', '"')], Node.Propagated);
        string name = request.Split(' ')[0].ToLowerInvariant().Replace("forget", "del", StringComparison.Ordinal);
        Assert.Equal(["__keyevent@0__:" + name], listener.Received().Select(message => message.Items[2].Text).Distinct());
    }

    [Theory]
    [InlineData("JSON.SET j $ 1 NX", "(nil)")]
    [InlineData("JSON.SET j $.n 1 NX", "(nil)")]
    [InlineData("JSON.SET j $.a[0] 1 NX", "(nil)")]
    [InlineData("JSON.SET j $.x 1 XX", "(nil)")]
    [InlineData("JSON.SET j $.x.y 1", "(nil)")]
    [InlineData("JSON.SET j $.n.y 1", "(nil)")]
    [InlineData("JSON.SET none $ 1 XX", "(nil)")]
    [InlineData("JSON.SET none $.a 1", "(error) ERR new objects must be created at the root")]
    [InlineData("JSON.SET j $..x 1", "(error) Err wrong static path")]
    [InlineData("JSON.SET j $.a[2] 1", "(error) ERR array index out of range")]
    [InlineData("JSON.SET j $ 1 NX XX", "(error) ERR syntax error")]
    [InlineData("JSON.SET j $ 1 FPHA FP8", "(error) ERR invalid FPHA type")]
    [InlineData("JSON.SET j $.n [1,x]", "(error) expected value at line 1 column 4")]
    [InlineData("JSON.MERGE none $.a 1", "(error) ERR new objects must be created at the root")]
    [InlineData("JSON.MERGE j $.x.y 1", "(nil)")]
    [InlineData("JSON.MSET j $.n 5 none $ 1 j $.n x", "(error) expected value at line 1 column 1")]
    [InlineData("JSON.MSET j $.n 5 none $.a 1", "(error) ERR new objects must be created at the root")]
    [InlineData("JSON.MSET none $ 5 text $ 1", "(error) Existing key has wrong Redis type")]
    [InlineData("JSON.MSET j $.n 5 none", "(error) ERR wrong number of arguments for 'json.mset' command")]
    [InlineData("JSON.DEL j $.x", "(integer) 0")]
    [InlineData("JSON.DEL none", "(integer) 0")]
    [InlineData("JSON.CLEAR j $.e", "(integer) 0")]
    [InlineData("JSON.CLEAR none", "(error) ERR could not perform this operation on a key that doesn't exist")]
    [InlineData("JSON.TOGGLE j .n", "(error) ERR Path does not exist or not a bool")]
    [InlineData("JSON.TOGGLE j $.n", "[(nil)]")]
    [InlineData("JSON.NUMMULTBY j $.a.* 1e10", "(error) result is not a number")]
    [InlineData("JSON.NUMINCRBY j $.n true", "(error) bad input number")]
    [InlineData("JSON.NUMINCRBY j .a 1", "(error) ERR Path does not exist or does not contains a number")]
    [InlineData("JSON.NUMINCRBY j $.x 1", "`[]`")]
    [InlineData("JSON.STRAPPEND j $.s 1", "(error) WRONGTYPE wrong type of path value - expected string")]
    [InlineData("JSON.STRAPPEND j .n `x`", "(error) ERR Path does not exist or not a string")]
    [InlineData("JSON.ARRAPPEND j .n 1", "(error) ERR Path does not exist or not an array")]
    [InlineData("JSON.ARRAPPEND j .a 1 x", "(error) expected value at line 1 column 1")]
    [InlineData("JSON.ARRINSERT j $['a','e'] 1 0", "(error) ERR index out of bounds")]
    [InlineData("JSON.ARRINSERT j $.a -3 0", "(error) ERR index out of bounds")]
    [InlineData("JSON.ARRTRIM j $.a x 0", "(error) Couldn't parse as integer")]
    [InlineData("JSON.ARRPOP j $.e", "[(nil)]")]
    public void A_write_that_does_not_apply_changes_nothing(string request, string reply)
    {
        const string Before = "{`n`:1,`e`:[],`a`:[1,1e300],`s`:`x`}";
        Node.Line("SET text x");
        Given(Before);
        string stored = Document;

        Assert.Equal(reply, Line(request));

        Assert.Equal(stored, Document);
        Assert.Equal("(integer) 0", Line("EXISTS none"));
        Assert.Empty(Node.Propagated);
    }

    [Theory]
    [InlineData("JSON.DEL j", "(integer) 1")]
    [InlineData("JSON.DEL j $.*", "(integer) 2")]
    public void A_document_is_removed_with_its_root_or_its_last_child(string request, string reply)
    {
        Given("{`a`:1,`b`:2}");
        Assert.Equal(reply, Line(request));
        Assert.Equal("(integer) 0", Line("EXISTS j"));
    }

    [Fact]
    public void Several_documents_are_created_and_changed_at_once()
    {
        Assert.Equal("OK", Line("JSON.MERGE j $ {`a`:null}"));
        Assert.Equal("OK", Line("JSON.MSET k $ [1] j $.b 2 k . [3]"));
        Assert.Equal("[`{`a`:null,`b`:2}`, `[3]`]", Line("JSON.MGET j k ."));
    }

    [Fact]
    public void A_pop_is_propagated_without_the_format_of_its_reply()
    {
        Given("[1,2]");
        Line("HELLO 3");
        Assert.Equal("[(integer) 2]", Line("JSON.ARRPOP j FORMAT EXPAND1 $"));
        Assert.Equal(["JSON.ARRPOP j $ -1"], Node.Propagated);
    }

    [Fact]
    public void A_write_aborts_the_transaction_that_watches_the_document()
    {
        Given("[1]");
        TestClient watcher = Node.Connect();
        watcher.Line("WATCH j");
        Line("JSON.NUMINCRBY j $[0] 1");
        watcher.Line("MULTI");
        Assert.Equal("(nil)", watcher.Line("EXEC"));
    }
}
