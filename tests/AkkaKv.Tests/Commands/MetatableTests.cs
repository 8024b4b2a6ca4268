using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests that metatables in scripts follow the rules of Lua 5.1. The expected replies are those of redis-server 7.0.15.</summary>
public sealed class MetatableTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("return #setmetatable({1,2}, {__len = function() return 7 end})", "(integer) 2")]
    [InlineData("local t = setmetatable({1,2,3}, {__len = function() return 1 end}) return {table.remove(t), #t, table.getn(t)}",
        "[(integer) 3, (integer) 2, (integer) 2]")]
    [InlineData("local x; return {#x, '__len'}", "(error) ERR user_script:1: attempt to get length of local 'x' (a nil value) script: ")]
    public void The_length_of_a_table_ignores_the_len_metamethod(string script, string expected) => Answers(expected, script);

    [Theory]
    [InlineData(
        "local n = 0 for i in ipairs(setmetatable({}, {__index = function(t, i) if i < 4 then return i end end})) do n = n + 1 end return n", "(integer) 0")]
    [InlineData("return {unpack(setmetatable({}, {__index = function(t, i) return i end}), 1, 3)}", "[]")]
    [InlineData("return table.concat(setmetatable({1, 2}, {__index = function() return 'x' end}), ',')", "\"1,2\"")]
    [InlineData("local t = setmetatable({}, {__newindex = function() end}) table.insert(t, 5) table.insert(t, 1, 4) return t", "[(integer) 4, (integer) 5]")]
    [InlineData("local t = setmetatable({3, 2, 1}, {__newindex = function() end}) table.sort(t) return t", "[(integer) 1, (integer) 2, (integer) 3]")]
    public void Library_functions_use_raw_table_access_and_ignore_metamethods(string script, string expected) => Answers(expected, script);

    [Theory]
    [InlineData("a <= b", "\"true\"")]
    [InlineData("a >= b", "\"false\"")]
    [InlineData("b <= a", "\"false\"")]
    [InlineData("a < b", "\"true\"")]
    [InlineData("1 + 1 <= 2 and a <= b", "\"true\"")]
    [InlineData("a <= {}", "(error) ERR user_script:1: attempt to compare two table values script: ")]
    [InlineData("a <= 1", "(error) ERR user_script:1: attempt to compare table with number script: ")]
    public void Without_a_le_metamethod_less_or_equal_means_not_greater(string comparison, string expected) => Answers(
        expected,
        $"local m = {{__lt = function(a, b) return a.v < b.v end}} local a, b = setmetatable({{v = 1}}, m), setmetatable({{v = 2}}, "
            + $"m) return tostring({comparison})");

    [Fact]
    public void The_eq_metamethod_applies_only_if_both_tables_have_the_same_one()
    {
        const string tables = "local f = function() return true end local g = function() return true end "
            + "local a, b, c = setmetatable({}, {__eq = f}), setmetatable({}, {__eq = f}), setmetatable({}, {__eq = g}) ";
        Answers("[\"true\", \"false\", \"false\", \"true\"]", tables + "return {tostring(a == b), tostring(a ~= b), tostring(a == c), tostring(a ~= {})}");
    }

    [Theory]
    [InlineData("tostring(setmetatable({}, {__name = 'X'})):sub(1, 9)", "\"table: 0x\"")]
    [InlineData("tostring(setmetatable({}, {__tostring = function() return 12 end}))", "(integer) 12")]
    [InlineData("tostring(cjson.decode('nan'))", "\"nan\"")]
    [InlineData("tostring(tonumber('-0'))", "\"-0\"")]
    public void Values_are_written_as_5_1_writes_them(string expression, string expected) => Answers(expected, "return " + expression);

    [Theory]
    [InlineData("x%", "\"ax\0c\"")]
    [InlineData("%%%", "\"a%\0c\"")]
    [InlineData("100%%", "\"a100%c\"")]
    public void A_percent_sign_at_the_end_of_a_replacement_stands_for_the_zero_byte_behind_it(string replacement, string expected) =>
        Answers(expected, $"return (string.gsub('abc', 'b', '{replacement}'))");

    [Theory]
    [InlineData("+1", "(integer) 1")]
    [InlineData("[+1,-1]", "[(integer) 1, (integer) -1]")]
    [InlineData("+-1", "(error) ERR user_script:1: Expected value but found invalid number at character 1 script: ")]
    public void Numbers_in_JSON_may_have_a_plus_sign(string json, string expected) => Answers(expected, $"return cjson.decode('{json}')");

    private void Answers(string expected, string script) => Assert.StartsWith(expected, _node.Ask("EVAL", script, "0"));
}
