using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>How the server reports its built-in modules, and how their commands work with core features.</summary>
public sealed class BuiltInModuleTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void MODULE_LIST_and_INFO_name_the_modules_as_Redis_8_does()
    {
        Assert.Equal(
            """[["name", "ReJSON", "ver", (integer) 80800, "path", "", "args", []], ["name", "bf", "ver", (integer) 80800, "path", "", "args", []], """
                + """["name", "vectorset", "ver", (integer) 1, "path", "", "args", []], ["name", "search", "ver", (integer) 80800, "path", "", "args", []], """
                + """["name", "timeseries", "ver", (integer) 80800, "path", "", "args", []]]""",
            _node.Line("MODULE LIST"));
        Assert.Equal(
            "# Modules\r\nmodule:name=ReJSON,ver=80800,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]\r\n"
                + "module:name=bf,ver=80800,api=1,filters=0,usedby=[],using=[],options=[]\r\n"
                + "module:name=vectorset,ver=1,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors|handle-repl-async-load]\r\n"
                + "module:name=search,ver=80800,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]\r\n"
                + "module:name=timeseries,ver=80800,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]\r\n",
            _node.Do("INFO", "modules").Text);
        Assert.Equal(RespKind.Map, _node.Do("HELLO", "3")[13][0].Kind);
    }

    [Fact]
    public void COMMAND_names_the_module_of_a_command()
    {
        Assert.Equal(["write", "denyoom", "module"], _node.Do("COMMAND", "INFO", "JSON.SET")[0][2].Items.Select(flag => flag.Text));
        Assert.Contains(["module", "bf"], _node.Do("COMMAND", "DOCS", "cms.query")[1].Items.Chunk(2).Select(pair => new[] { pair[0].Text, pair[1].Text }));
        Assert.Equal(["json"], Families("rejson"));
        Assert.Equal(["bf", "cf", "cms", "tdigest", "topk"], Families("bf"));
        Assert.Equal(["ft"], Families("search"));
        Assert.Equal(["ts"], Families("timeseries"));
        Assert.Empty(Families("graph"));

        IEnumerable<string> Families(string module) =>
            _node.Do("COMMAND", "LIST", "FILTERBY", "MODULE", module).Items.Select(name => name.Text.Split('.')[0]).Distinct();
    }

    [Fact]
    public void The_command_used_to_probe_a_replica_for_a_module_belongs_to_that_module() =>
        Assert.All(BuiltInModule.All, module => Assert.Same(module, CommandTable.Default.Find(Encoding.ASCII.GetBytes(module.NewestCommand))?.Module));

    [Theory]
    [InlineData("json", "json")]
    [InlineData("bloom", "bf")]
    [InlineData("cuckoo", "cf")]
    [InlineData("cms", "cms")]
    [InlineData("topk", "topk")]
    [InlineData("tdigest", "tdigest")]
    [InlineData("search", "ft")]
    [InlineData("timeseries", "ts")]
    public void An_ACL_category_has_exactly_the_commands_of_its_family(string category, string family)
    {
        Assert.Contains($"\"{category}\"", _node.Line("ACL CAT"));
        Assert.Equal(
            CommandTable.Default.RowsAndSubcommands.Where(row => row.IsRunnable && row.FullName.Split('.')[0] == family).Select(row => row.FullName),
            _node.Do("ACL", "CAT", category).Items.Select(name => name.Text));
    }

    [Theory]
    [InlineData("-@all +@json -json.set", true, false)]
    [InlineData("-@all +json.set +json.nosuch", false, true)]
    [InlineData("+@all -@json", false, false)]
    [InlineData("-@all +@read", true, false)]
    [InlineData("+@all -@write", true, false)]
    public void Rules_that_earlier_releases_stored_take_effect_and_keep_their_text(string rules, bool mayRead, bool mayWrite)
    {
        Assert.Equal("OK", _node.Line($"ACL SETUSER u ~* {rules}"));
        Assert.Equal((mayRead, mayWrite), (_node.Line("ACL DRYRUN u JSON.GET k") == "OK", _node.Line("ACL DRYRUN u JSON.SET k $ 1") == "OK"));
        Assert.EndsWith($"resetchannels {rules}\"]", _node.Line("ACL LIST"));
        Assert.EndsWith($"resetchannels {rules}\n", _node.Engine.Definitions.GetUserLines());
    }

    [Fact]
    public void Files_get_no_command_of_a_module_that_the_rules_did_not_name()
    {
        _node.Line("ACL SETUSER u +@read -@hash -@string -@fast");
        Assert.Contains("+json.get", _node.Line("ACL LIST"));
        Assert.EndsWith("resetchannels -@all +@read -@hash -@string -@fast\n", _node.Engine.Definitions.GetUserLines());
    }

    [Fact]
    public void Scripts_get_the_reply_types_of_the_protocol_that_they_have_chosen()
    {
        _node.Line("TDIGEST.CREATE t");
        _node.Line("TDIGEST.ADD t 1.5");
        const string Types = "return { type(redis.call('bf.add', 'b', 'x')), type(redis.call('tdigest.max', 't')) }";
        Assert.Equal("""["number", "string"]""", _node.Ask("EVAL", Types, "0"));
        Assert.Equal("""["boolean", "table"]""", _node.Ask("EVAL", "redis.setresp(3) " + Types, "0"));
    }

    [Theory]
    [InlineData("JSON.SET k $ []", "JSON.GET k", "JSON.ARRAPPEND k $ 1")]
    [InlineData("JSON.SET k $ []", "JSON.MGET other k $", "JSON.MSET other $ 1 k $ 2")]
    [InlineData("BF.ADD k a", "BF.EXISTS k b", "BF.ADD k b")]
    [InlineData("CF.ADD k a", "CF.EXISTS k a", "CF.DEL k a")]
    [InlineData("CMS.INITBYDIM k 10 2", "CMS.QUERY k a", "CMS.INCRBY k a 1")]
    [InlineData("TOPK.RESERVE k 2", "TOPK.LIST k", "TOPK.ADD k a")]
    [InlineData("TDIGEST.CREATE k", "TDIGEST.MAX k", "TDIGEST.ADD k 1")]
    [InlineData("TS.CREATE k", "TS.GET k", "TS.ADD k 1 1")]
    [InlineData("VADD k VALUES 2 1 0 a", "VSIM k ELE a", "VADD k VALUES 2 0 1 a")]
    [InlineData("VADD k VALUES 2 1 0 a", "VGETATTR k a", "VSETATTR k a {}")]
    [InlineData("VADD k VALUES 2 1 0 a", "VCARD k", "VREM k a")]
    public void A_write_invalidates_caches_and_aborts_transactions(string create, string read, string write)
    {
        _node.Line(create);
        var (caching, watching) = (_node.Connect(), _node.Connect());
        Array.ForEach(["HELLO 3", "CLIENT TRACKING ON", read], line => caching.Line(line));
        Array.ForEach(["WATCH k", "MULTI", write], line => watching.Line(line));

        Assert.False(_node.Do(write.Split(' ')).IsError);

        Assert.True(watching.Do("EXEC").IsNull);
        Assert.Contains(caching.DoMany("PING"), reply => reply.Kind == RespKind.Push && reply[1][0].Text == "k");
    }
}
