using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests COMMANDLOG, HOTKEYS, CLIENT's filters and related commands through a router with three shards.</summary>
public sealed class RoutedDiagnosticCommandTests() : RouterTestBase(shards: 3)
{
    [Fact]
    public void The_command_logs_of_all_shards_are_merged()
    {
        World.Configure("CONFIG SET commandlog-request-larger-than 500");
        var value = new string('v', 500);
        Client.Ask($"SET a {value}|SET b {value}|SET c {value}");

        Assert.Equal("3", Client.Ask("COMMANDLOG LEN large-request"));
        Assert.Equal(2, Client.Ask("COMMANDLOG GET 2 large-request").Split("[SET").Length - 1);
        Assert.Equal("OK|0", Client.Ask("COMMANDLOG RESET large-request|COMMANDLOG LEN large-request"));
    }

    [Fact]
    public void Hot_keys_come_as_one_report_for_each_shard()
    {
        Assert.Equal("nil|OK|OK|OK", Client.Ask("HOTKEYS GET|HOTKEYS START METRICS 1 NET|MSET a 1 b 2 c 3|HOTKEYS STOP"));

        var reports = Client.Ask("HOTKEYS GET");
        Assert.All("abc", key => Assert.Contains($"by-net-bytes [{key} ", reports, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    [InlineData("c")]
    public void Filters_find_a_client_once_at_whichever_shard_it_waits(string key)
    {
        var waiting = World.Connect();
        waiting.Ask("CLIENT SETNAME worker");
        waiting.Send($"BLPOP {key} 0");

        Assert.Equal(1, Client.Ask("CLIENT LIST NAME worker").Split("name=worker").Length - 1);
        Assert.DoesNotContain("name=worker", Client.Ask("CLIENT LIST NOT-NAME worker"), StringComparison.Ordinal);
        Assert.Equal("1", Client.Ask("CLIENT KILL FLAGS b"));
        Assert.DoesNotContain("name=worker", Client.Ask("CLIENT LIST"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_that_one_shard_knows_is_shown() =>
        Assert.Equal("1|return 1", Client.Ask("EVAL 'return 1' 1 b|SCRIPT SHOW e0e1f9fabfc9d4800c877a703b823ac0578ff8db"));

    [Fact]
    public void Only_the_import_source_sees_expired_keys()
    {
        World.Configure("CONFIG SET import-mode yes");
        Client.Ask("MSET a 1 b 2 c 3|CLIENT IMPORT-SOURCE ON|PEXPIREAT a 1|PEXPIREAT b 1|PEXPIREAT c 1");

        Assert.Equal("1|2|3", Client.Ask("GET a|GET b|GET c"));
        Assert.Equal("nil|nil|nil", World.Connect().Ask("GET a|GET b|GET c"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void The_logs_name_the_applications_client_at_any_shard(string key)
    {
        World.Configure("CONFIG SET slowlog-log-slower-than 0");
        World.Configure("ACL SETUSER reader on >pw ~* +get +client");
        var monitor = World.Connect();
        monitor.Ask("MONITOR");

        Assert.Equal("OK|OK|nil|-NOPERM", World.Connect().Ask($"AUTH reader pw|CLIENT SETNAME worker|GET {key}|DEL {key}"));

        var shown = monitor.Read();
        Assert.Contains($"[0 10.0.0.7:40000] \"GET\" \"{key}\"", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("ROUTED", shown, StringComparison.Ordinal);
        Assert.Contains($"[GET {key}] 10.0.0.7:40000 worker", Client.Ask("SLOWLOG GET 100"), StringComparison.Ordinal);
        Assert.Matches("addr=10.0.0.7:40000 .* name=worker", Client.Ask("ACL LOG"));
        Assert.DoesNotContain("routed", Client.Ask("INFO commandstats"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_counts_only_the_clients_of_the_application()
    {
        World = new RouterSimulation(shards: 1);

        Assert.Contains("connected_clients:1\r\n", Client.Ask("EVAL \"return redis.call('INFO', 'clients')\" 0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET b", "get", 0)]
    [InlineData("HELLO 2", "hello", 0)]
    [InlineData("GET b|DEL a", "del", 1_000)]
    public void The_list_of_clients_shows_their_last_command(string requests, string command, long afterMs)
    {
        World.Connect().Ask($"CLIENT SETNAME worker|{requests}");
        World.Pass(afterMs);

        Assert.Contains($" cmd={command} ", Client.Ask("CLIENT LIST NAME worker"), StringComparison.Ordinal);
    }
}
