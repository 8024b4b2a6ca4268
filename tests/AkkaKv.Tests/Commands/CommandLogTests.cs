using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests what SLOWLOG, COMMANDLOG and the command statistics record about a command.</summary>
public sealed class CommandLogTests
{
    [Theory]
    [InlineData(RedisVersion.Redis70)]
    [InlineData(RedisVersion.Redis88)]
    public void A_command_that_waited_is_recorded_once_with_the_time_of_both_parts(RedisVersion version)
    {
        using TestNode node = LoggingEverything(version);
        node.Server.NanosecondsPerLook = 1000;
        node.Connect().DoMany("BLPOP", "k", "0");
        Assert.Empty(Entries(node, "SLOW", "BLPOP"));
        Assert.Equal(version == RedisVersion.Redis70, node.Line("INFO commandstats").Contains("cmdstat_blpop", StringComparison.Ordinal));

        node.Line("RPUSH k a");

        Assert.Equal(2, Assert.Single(Entries(node, "SLOW", "BLPOP"))[2].Integer);
        Assert.Contains("cmdstat_blpop:calls=1,usec=2,", node.Line("INFO commandstats"), StringComparison.Ordinal);
        Assert.Equal(1, node.Do("LATENCY", "HISTOGRAM", "blpop")[1][1].Integer);
    }

    [Theory]
    [InlineData(RedisVersion.Redis70, 0)]
    [InlineData(RedisVersion.Redis88, 2)]
    public void A_wait_that_ends_without_data_is_counted_once_and_logged_as_in_the_selected_Redis_version(RedisVersion version, int entries)
    {
        using TestNode node = LoggingEverything(version);
        TestClient waiting = node.Connect();
        waiting.DoMany("BLPOP", "k", "1");
        node.Advance(1000);
        waiting.DoMany("BLPOP", "k", "0");
        node.Line($"CLIENT UNBLOCK {waiting.Session.Id} ERROR");

        Assert.Equal(entries, Entries(node, "SLOW", "BLPOP").Length);
        Assert.Contains("cmdstat_blpop:calls=2,", node.Line("INFO commandstats"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_monitor_sees_a_command_that_waits_once()
    {
        using var node = new TestNode();
        TestClient monitor = node.Connect();
        monitor.Line("MONITOR");
        node.Connect().DoMany("BLPOP", "k", "0");
        node.Line("RPUSH k a");

        Assert.Single(monitor.ReceivedText(), line => line.Contains("BLPOP", StringComparison.Ordinal));
    }

    [Fact]
    public void The_reply_of_a_command_that_waited_is_measured()
    {
        using var node = new TestNode();
        node.Line("CONFIG SET commandlog-reply-larger-than 100");
        node.Connect().DoMany("BLPOP", "k", "0");
        node.Do("RPUSH", "k", new string('x', 100));

        Assert.Equal(119, Assert.Single(Entries(node, "LARGE-REPLY", "BLPOP"))[2].Integer);
    }

    [Fact]
    public void A_large_request_hides_its_passwords()
    {
        using var node = new TestNode();
        node.Line("CONFIG SET commandlog-request-larger-than 0");
        node.Line("ACL SETUSER u >secret");

        Assert.DoesNotContain("secret", node.Line("COMMANDLOG GET -1 LARGE-REQUEST"), StringComparison.Ordinal);
        Assert.Single(Entries(node, "LARGE-REQUEST", "ACL"));
    }

    [Fact]
    public void Entries_are_shortened_as_the_settings_say()
    {
        using TestNode node = LoggingEverything(RedisVersion.Redis70);
        node.Line("CONFIG SET slowlog-entry-max-argc 3 slowlog-entry-max-string-len 4");
        node.Line("MSET abcdef 1 b 2");

        Assert.Equal(["MSET", "abcd... (2 more bytes)", "... (3 more arguments)"], Entries(node, "SLOW", "MSET")[0][3].Items.Select(item => item.Text));
    }

    private static TestNode LoggingEverything(RedisVersion version) => new(new ServerSettings { RedisVersion = version, SlowLogSlowerThanMicroseconds = 0 });

    private static RespValue[] Entries(TestNode node, string log, string command) =>
        [.. node.Do("COMMANDLOG", "GET", "-1", log).Items.Where(entry => entry[3][0].Text == command)];
}
