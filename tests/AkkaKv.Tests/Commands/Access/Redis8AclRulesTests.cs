using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Access;

/// <summary>The ACL rules and replies of Redis 8 and Valkey.</summary>
public sealed class Redis8AclRulesTests : IDisposable
{
    private const string Refused = "(error) NOPERM No permissions to access database";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("ACL SETUSER u ~a %R~b &c &d -get", "~a %R~b resetchannels &c &d ")]
    [InlineData("ACL SETUSER u on", "user u on ")]
    [InlineData("CONFIG SET requirepass x", "#2d711642")]
    public void The_list_of_users_shows_a_change_that_follows_an_earlier_list(string change, string shown)
    {
        _node.Line("ACL SETUSER u");
        Assert.DoesNotContain(shown, _node.Line("ACL LIST"));
        _node.Line(change);
        Assert.Contains(shown, _node.Line("ACL LIST"));
    }

    [Theory]
    [InlineData("MOVE a 1")]
    [InlineData("COPY a b DB 1")]
    [InlineData("COPY a b")]
    [InlineData("SWAPDB 1 0")]
    [InlineData("FLUSHALL")]
    public void Nothing_is_taken_out_of_a_forbidden_database(string request)
    {
        _node.Line("SET a 1");
        Assert.Equal(Refused, LogIn("+@all db=1").Line(request));
        Assert.Contains("acl_access_denied_db:1\r\n", _node.Do("INFO", "stats").Text);
        Assert.Contains("\"reason\", \"database\"", _node.Line("ACL LOG"));
    }

    [Theory]
    [InlineData("COPY a b DB 0")]
    [InlineData("COPY a b DB 1 REPLACE db 0")]
    [InlineData("MOVE a 0")]
    public void Nothing_is_put_into_a_forbidden_database(string request)
    {
        TestClient client = LogIn("+@all db=1");
        Assert.Equal("OK", client.Line("SELECT 1"));
        Assert.Equal(Refused, client.Line(request));
    }

    [Fact]
    public void A_script_is_checked_in_the_database_that_it_has_selected()
    {
        TestClient client = LogIn("+@all db=0 (db=1 ~* +select +get)");
        Assert.Contains("No permissions to access database", client.Ask("EVAL", "redis.call('select', 2)", "0"));
        Assert.Equal("(nil)", client.Ask("EVAL", "redis.call('select', 1) return redis.call('get', 'a')", "0"));
        Assert.Contains("can't run this command", client.Ask("EVAL", "redis.call('select', 1) return redis.call('set', 'a', 1)", "0"));
        Assert.Equal("(nil)", client.Ask("EVAL", "redis.call('select', 1) return redis.acl_check_cmd('set', 'a', '1')", "0"));
    }

    [Fact]
    public void A_transaction_is_checked_again_when_it_runs()
    {
        TestClient client = LogIn("+@all db=0,1");
        foreach (string request in (string[])["MULTI", "SELECT 1", "SET a 1"])
        {
            client.Line(request);
        }

        _node.Line("ACL SETUSER u db=2");
        Assert.All(client.Do("EXEC").Items, reply => Assert.StartsWith("NOPERM", reply.Text));
    }

    [Fact]
    public void Rules_on_arrays_and_modules_are_kept_in_their_order_and_allow_no_other_commands()
    {
        TestClient client = LogIn("+@TIMESERIES +ts.get -@write +arset +ARGET -ft.config|set +@array alldbs");
        Assert.EndsWith("~* resetchannels -@all +@timeseries +ts.get -@write +arset +arget -ft.config|set +@array\n", _node.Engine.Definitions.GetUserLines());
        Assert.StartsWith("(error) NOPERM", client.Line("GET a"));
        Assert.Equal(18, _node.Do("ACL", "CAT", "array").Items.Count);
        Assert.Contains("Unknown command", _node.Line("ACL SETUSER u +nosuch.get"));
    }

    [Fact]
    public void Files_and_other_nodes_get_no_newer_command_that_the_rules_did_not_name()
    {
        TestClient routed = _node.Connect();
        routed.Session.IsRouted = true;
        routed.Line("ACL SETUSER u +@hash -@write");
        Assert.Contains("-hexpire", _node.Line("ACL LIST"));
        Assert.EndsWith("user u off resetchannels -@all +@hash -@write\n", _node.Engine.Definitions.GetUserLines());
        Assert.Equal(
            "ACL SETUSER u reset off resetchannels -@all +@hash -@write",
            string.Join(' ', Assert.Single(_node.Engine.ShardSettings.GetRequests()).Select(Encoding.ASCII.GetString)));
    }

    [Fact]
    public void At_version_8_the_log_numbers_and_dates_its_entries_and_arrays_are_a_category()
    {
        using TestNode node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });
        long first = node.NowMs;
        node.Line("AUTH ann x");
        node.Line("AUTH bob x");
        node.Advance(50);
        node.Line("AUTH ann x");
        Assert.Equal([0, first, first + 50], node.Do("ACL", "LOG").Items[0].Items.Chunk(2).TakeLast(3).Select(pair => pair[1].Integer));
        Assert.Contains("\"string\", \"array\", \"bitmap\"", node.Line("ACL CAT"));
        Assert.DoesNotContain("array", _node.Line("ACL CAT"));
    }

    private TestClient LogIn(string rules)
    {
        Assert.Equal("OK", _node.Line($"ACL SETUSER u on nopass ~* {rules}"));
        TestClient client = _node.Connect();
        Assert.Equal("OK", client.Line("AUTH u any"));
        return client;
    }
}
