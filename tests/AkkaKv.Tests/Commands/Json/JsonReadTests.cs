namespace AkkaKv.Tests.Commands.Json;

public sealed class JsonReadTests : JsonCommandTestBase
{
    private const string Sample = "{`a`:[1,2.5,`x`,[1],1],`o`:{`a`:true,`n`:null},`s`:`h\u00c3\u00a9`}";

    [Theory]
    [InlineData("JSON.GET j $..a", "`[[1,2.5,`x`,[1],1],true]`")]
    [InlineData("JSON.GET j NOESCAPE .o.a", "`true`")]
    [InlineData("JSON.GET j .o.a o.n .o.a", "`{`.o.a`:true,`o.n`:null}`")]
    [InlineData("JSON.GET j .o.a $.none", "`{`.o.a`:[true],`$.none`:[]}`")]
    [InlineData("JSON.GET j .o.a .none", "(error) ERR Path does not exist")]
    [InlineData("JSON.GET j INDENT > NEWLINE / SPACE _ .o", "`{/>`a`:_true,/>`n`:_null/}`")]
    [InlineData("JSON.GET j $.a[3] indent > newline /", "`[/>[/>>1/>]/]`")]
    [InlineData("JSON.GET j INDENT > NEWLINE / SPACE _ $.o.* $[`x`]", "`{/>`$.o.*`:_[/>>true,/>>null/>],/>`$[\\`x\\`]`:_[]/}`")]
    [InlineData("JSON.GET j INDENT", "(error) ERR wrong number of arguments for 'json.get' command")]
    [InlineData("JSON.GET j FORMAT EXPAND $", "(error) ERR FORMAT argument is not supported on RESP2")]
    [InlineData("JSON.GET none $", "(nil)")]
    [InlineData("JSON.GET text", "(error) Existing key has wrong Redis type")]
    [InlineData("JSON.MGET j none text j $.o.a", "[`[true]`, (nil), (nil), `[true]`]")]
    [InlineData("JSON.MGET j .none", "[(nil)]")]
    [InlineData("JSON.TYPE j $.a.*", "[`integer`, `number`, `string`, `array`, `integer`]")]
    [InlineData("JSON.TYPE j $.o.*", "[`boolean`, `null`]")]
    [InlineData("JSON.TYPE j", "`object`")]
    [InlineData("JSON.TYPE j .none", "(nil)")]
    [InlineData("JSON.TYPE none $", "(nil)")]
    [InlineData("JSON.STRLEN j $.*", "[(nil), (nil), (integer) 3]")]
    [InlineData("JSON.STRLEN j .a", "(error) WRONGTYPE wrong type of path value - expected string")]
    [InlineData("JSON.STRLEN j .none", "(error) ERR Path does not exist")]
    [InlineData("JSON.STRLEN none", "(nil)")]
    [InlineData("JSON.STRLEN none $", "(error) ERR could not perform this operation on a key that doesn't exist")]
    [InlineData("JSON.ARRLEN j $..a", "[(integer) 5, (nil)]")]
    [InlineData("JSON.ARRLEN j", "(error) ERR Path does not exist or not an array")]
    [InlineData("JSON.OBJLEN j", "(integer) 3")]
    [InlineData("JSON.OBJLEN j .none", "(nil)")]
    [InlineData("JSON.OBJLEN j .a", "(error) WRONGTYPE wrong type of path value - expected object")]
    [InlineData("JSON.OBJLEN none $", "(error) ERR Path does not exist or not an object")]
    [InlineData("JSON.OBJKEYS j", "[`a`, `o`, `s`]")]
    [InlineData("JSON.OBJKEYS j $.*", "[(nil), [`a`, `n`], (nil)]")]
    [InlineData("JSON.OBJKEYS j .none", "(nil)")]
    [InlineData("JSON.OBJKEYS j .a", "(error) ERR Path does not exist or not an object")]
    [InlineData("JSON.ARRINDEX j $..a [1]", "[(integer) 3, (nil)]")]
    [InlineData("JSON.ARRINDEX j .a 1 1", "(integer) 4")]
    [InlineData("JSON.ARRINDEX j .a 1 1 -1", "(integer) -1")]
    [InlineData("JSON.ARRINDEX j .a 1 99", "(integer) 4")]
    [InlineData("JSON.ARRINDEX j .a 1.0", "(integer) -1")]
    [InlineData("JSON.ARRINDEX j .o 1", "(error) WRONGTYPE wrong type of path value - expected array")]
    [InlineData("JSON.ARRINDEX none $ 1", "(error) ERR Path does not exist")]
    [InlineData("JSON.RESP j .a", "[[, (integer) 1, `2.5`, `x`, [[, (integer) 1], (integer) 1]")]
    [InlineData("JSON.RESP j $.o", "[[{, `a`, true, `n`, (nil)]]")]
    [InlineData("JSON.RESP none", "(nil)")]
    [InlineData("JSON.DEBUG MEMORY none", "(integer) 0")]
    [InlineData("JSON.DEBUG MEMORY none $", "[]")]
    public void Reads_answer_as_in_RedisJSON(string request, string reply)
    {
        Node.Line("SET text x");
        Given(Sample);
        Assert.Equal(reply, Line(request));
        Assert.Empty(Node.Propagated);
    }

    [Theory]
    [InlineData("JSON.GET j $.o.a", "`[true]`")]
    [InlineData("JSON.GET j FORMAT EXPAND $.o .a[1]", "[[{`a`, (true), `n`, (nil)}], [(double) 2.5]]")]
    [InlineData("JSON.GET j FORMAT EXPAND1 $.a.*", "[[(integer) 1, (double) 2.5, ``x``, `[1]`, (integer) 1]]")]
    [InlineData("JSON.GET j FORMAT STRINGS", "(error) ERR wrong reply format")]
    [InlineData("JSON.TYPE j $..a", "[[`array`, `boolean`]]")]
    [InlineData("JSON.TYPE j", "[`object`]")]
    [InlineData("JSON.TYPE none", "[(nil)]")]
    [InlineData("JSON.NUMINCRBY j $.a[:3] 1", "[(integer) 2, (double) 3.5, (nil)]")]
    [InlineData("JSON.NUMMULTBY j .s 2", "[(nil)]")]
    [InlineData("JSON.ARRPOP j FORMAT EXPAND $..a 3", "[[(integer) 1], (nil)]")]
    [InlineData("JSON.ARRPOP j FORMAT EXPAND .a", "(error) Legacy paths are supported only with FORMAT STRINGS")]
    public void RESP3_has_its_own_reply_formats(string request, string reply)
    {
        Node.Line("HELLO 3");
        Given(Sample);
        Assert.Equal(reply, Line(request));
    }

    [Fact]
    public void The_memory_of_a_value_grows_with_it()
    {
        Given($"{{`small`:1,`large`:`{new string('x', 5000)}`}}");
        long[] bytes = [.. Node.Do("JSON.DEBUG", "MEMORY", "j", "$.*").Items.Select(item => item.Integer)];
        Assert.InRange(bytes[0], 1, 64);
        Assert.InRange(bytes[1], 5000, 10_000);
    }
}
