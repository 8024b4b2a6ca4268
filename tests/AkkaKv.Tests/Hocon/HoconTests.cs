using AkkaKv.Hocon;

namespace AkkaKv.Tests.Hocon;

public class HoconTests
{
    private static HoconValue Parse(string text) => HoconParser.Parse(text).Value;

    [Fact]
    public void Outer_braces_are_optional()
    {
        Assert.Equal(1, Parse("a = 1").Find("a")!.GetInt());
        Assert.Equal(1, Parse(" { \"a\" : 1 } ").Find("a")!.GetInt());
    }

    [Fact]
    public void Dotted_keys_are_nested_objects()
    {
        var config = Parse("a.b.c = 1\na { b { d = 2 } }");
        Assert.Equal(1, config.Find("a.b.c")!.GetInt());
        Assert.Equal(2, config.Find("a.b.d")!.GetInt());
    }

    [Fact]
    public void A_quoted_key_may_contain_dots()
    {
        var config = Parse("deployment { \"/user/a.b\" { dispatcher = x } }");
        Assert.Equal("x", config.Find("deployment.\"/user/a.b\".dispatcher")!.GetString());
    }

    [Fact]
    public void A_later_object_merges_and_a_later_text_replaces()
    {
        var config = Parse("a { x = 1, y = 1 }\na { y = 2 }\nb { x = 1 }\nb = gone");
        Assert.Equal(1, config.Find("a.x")!.GetInt());
        Assert.Equal(2, config.Find("a.y")!.GetInt());
        Assert.Equal("gone", config.Find("b")!.GetString());
        Assert.Null(config.Find("b.x"));
    }

    [Fact]
    public void Comments_start_with_a_hash_or_two_slashes()
    {
        var config = Parse("# one\na = 1 // two\nb = \"# no // comment\" # three\n");
        Assert.Equal(1, config.Find("a")!.GetInt());
        Assert.Equal("# no // comment", config.Find("b")!.GetString());
    }

    [Fact]
    public void Texts_on_one_line_are_joined_with_the_blanks_between_them()
    {
        Assert.Equal("the quick  fox", Parse("a = the quick  fox  \n").Find("a")!.GetString());
        Assert.Equal("x y z", Parse("a = x \"y\" z").Find("a")!.GetString());
    }

    [Fact]
    public void Triple_quotes_keep_everything_between_them()
    {
        Assert.Equal("line \"1\"\n\\n ${x}", Parse("a = \"\"\"line \"1\"\n\\n ${x}\"\"\"").Find("a")!.GetString());
        Assert.Equal("ends with a quote\"", Parse("a = \"\"\"ends with a quote\"\"\"\"").Find("a")!.GetString());
    }

    [Fact]
    public void Escapes_are_those_of_JSON() => Assert.Equal("\t\"\\ä\n", Parse("a = \"\\t\\\"\\\\\\u00e4\\n\"").Find("a")!.GetString());

    [Fact]
    public void Arrays_take_commas_or_new_lines()
    {
        var config = Parse("a = [1, 2, 3]\nb = [\n x\n \"y z\"\n ]\nc = [{ n = 1 }, { n = 2 },]\nd = []");
        Assert.Equal([1, 2, 3], config.Find("a")!.GetIntList());
        Assert.Equal(["x", "y z"], config.Find("b")!.GetStringList());
        Assert.Equal([1, 2], config.Find("c")!.GetArray().Select(v => v.GetObject()!.GetKey("n")!.GetInt()));
        Assert.Empty(config.Find("d")!.GetStringList());
    }

    [Fact]
    public void Arrays_next_to_each_other_are_appended() => Assert.Equal([1, 2, 3], Parse("a = [1] [2, 3]").Find("a")!.GetIntList());

    [Fact]
    public void Objects_next_to_each_other_merge()
    {
        var config = Parse("a = { x = 1, y = 1 } { y = 2 }");
        Assert.Equal(1, config.Find("a.x")!.GetInt());
        Assert.Equal(2, config.Find("a.y")!.GetInt());
    }

    [Fact]
    public void A_substitution_stands_for_the_final_value_of_its_path()
    {
        var config = Parse("a = ${b.c}\nb.c = 1\nb.c = 2\nurl = \"http://\"${host}\":\"${b.c}\nhost = h");
        Assert.Equal(2, config.Find("a")!.GetInt());
        Assert.Equal("http://h:2", config.Find("url")!.GetString());
    }

    [Fact]
    public void A_substitution_may_be_an_object_that_is_extended()
    {
        var config = Parse("base { x = 1, y = 1 }\na = ${base} { y = 2 }\nc = ${base}\nc.z = 3");
        Assert.Equal(1, config.Find("a.x")!.GetInt());
        Assert.Equal(2, config.Find("a.y")!.GetInt());
        Assert.Equal(1, config.Find("c.x")!.GetInt());
        Assert.Equal(3, config.Find("c.z")!.GetInt());
        Assert.Equal(1, config.Find("base.y")!.GetInt());
    }

    [Fact]
    public void An_optional_substitution_that_finds_nothing_adds_nothing()
    {
        var config = Parse("a = x${?nowhere.at.all}y\nb = [1] ${?nowhere.at.all}");
        Assert.Equal("xy", config.Find("a")!.GetString());
        Assert.Equal([1], config.Find("b")!.GetIntList());
    }

    [Fact]
    public void A_substitution_falls_back_to_the_environment()
    {
        Environment.SetEnvironmentVariable("AKKAKV_TEST_VARIABLE", "from outside");
        Assert.Equal("from outside", Parse("a = ${AKKAKV_TEST_VARIABLE}").Find("a")!.GetString());
        Assert.Equal("inside", Parse("AKKAKV_TEST_VARIABLE = inside\na = ${?AKKAKV_TEST_VARIABLE}").Find("a")!.GetString());
    }

    [Fact]
    public void Plus_equals_appends_to_the_array()
    {
        Assert.Equal([1, 2, 3], Parse("a = [1]\na += 2\na += 3").Find("a")!.GetIntList());
        Assert.Equal(["x"], Parse("new.list += x").Find("new.list")!.GetStringList());
    }

    [Fact]
    public void A_reference_to_itself_means_the_earlier_value()
    {
        Assert.Equal("/bin:/usr/bin", Parse("path = /bin\npath = ${path}\":/usr/bin\"").Find("path")!.GetString());
        Assert.Equal([1, 2], Parse("a.b = [1]\na.b = ${a.b} [2]").Find("a.b")!.GetIntList());
    }

    /// <summary>Regression test: the time to parse each of these HOCON inputs once doubled with every additional line.</summary>
    [Fact]
    public void A_value_may_be_built_in_many_steps()
    {
        var steps = Enumerable.Range(0, 200);
        Assert.Equal(steps, Parse(string.Join('\n', steps.Select(step => $"a += {step}"))).Find("a")!.GetIntList());
        Assert.Equal(string.Join(' ', steps), Parse("a = 0\n" + string.Join('\n', steps.Skip(1).Select(step => $"a = ${{a}} {step}"))).Find("a")!.GetString());
        Assert.Equal(200, Parse("a {}\n" + string.Join('\n', steps.Select(step => $"a = ${{a}} {{ b{step} = 1 }}"))).Find("a")!.GetObject()!.Items.Count);
        Assert.Equal(7, Parse("a200 = 7\n" + string.Join('\n', steps.Select(step => $"a{step} = ${{a{step + 1}}}"))).Find("a0")!.GetInt());
    }

    [Fact]
    public void Includes_come_from_the_callback_and_can_be_overridden()
    {
        var config = HoconParser.Parse(
            "common { include \"limits\"\n memory = 2 }\ninclude \"absent\"",
            name => name == "limits" ? HoconParser.Parse("memory = 1, clients = 10, twice = ${memory}") : null).Value;
        Assert.Equal(2, config.Find("common.memory")!.GetInt());
        Assert.Equal(10, config.Find("common.clients")!.GetInt());
        Assert.Equal(2, config.Find("common.twice")!.GetInt());
    }

    [Fact]
    public void Numbers_keep_their_text() =>
        Assert.Equal(["-5", "1.25", "9000000000", "1e3"], Parse("a = [-5, 1.25, 9000000000, 1e3]").Find("a")!.GetStringList());

    [Fact]
    public void A_rendered_configuration_can_be_parsed_again()
    {
        var config = Parse("a { \"x.y\" = \"line\\n\", n = 1.5, l = [1, two words, { z = on }] }, e = \"\"");
        var again = Parse(config.ToString());
        Assert.Equal("line\n", again.Find("a.\"x.y\"")!.GetString());
        Assert.Equal("two words", again.Find("a.l")!.GetArray()[1].GetString());
        Assert.Equal("", again.Find("e")!.GetString());
        Assert.Equal(config.ToString(), again.ToString());
    }

    [Fact]
    public void An_optional_substitution_that_finds_nothing_leaves_the_field_as_it_was()
    {
        var config = Parse("""
            define.secret = "the default"
            define.secret = ${?NO_SUCH_VARIABLE_IS_SET}
            cluster { secret = ${define.secret}, other = ${?define.nowhere} }
            """);
        Assert.Equal("the default", config.Find("define.secret")!.GetString());
        Assert.Equal("the default", config.Find("cluster.secret")!.GetString());
        Assert.Null(config.Find("cluster.other"));
    }

    [Fact]
    public void A_field_set_by_an_unresolved_optional_substitution_is_undefined_for_other_substitutions()
    {
        Assert.Null(Parse("a = ${?NO_SUCH_VARIABLE_IS_SET}, b = ${?a}").Find("b"));
        Assert.Throws<HoconException>(() => Parse("a = ${?NO_SUCH_VARIABLE_IS_SET}, b = ${a}"));
    }
}
