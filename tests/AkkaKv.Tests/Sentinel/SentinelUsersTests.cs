using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Requests;

namespace AkkaKv.Tests.Sentinel;

/// <summary>ACL at a sentinel's port. Expected bytes are those that redis-sentinel 7.0.15 sent for the same requests.</summary>
public class SentinelUsersTests
{
    private const string Hash = "#30c952fab122c3f9759f02a6d95c3758b246b4fee239957b2d4fee46e26170c4";

    private readonly LocalCommandAccessControl _access = new(
        SentinelPortCommandTable.Value, "", "user ann on >pw +@all -shutdown\nuser bob on >pw +ping +sentinel|masters\n", SystemRandom.Instance);
    private readonly OutputBuffer _output = new();

    [Theory]
    [InlineData("acl whoami", "$7\r\ndefault\r\n")]
    [InlineData("acl users", "*3\r\n$3\r\nann\r\n$3\r\nbob\r\n$7\r\ndefault\r\n")]
    [InlineData("acl getuser nobody", "$-1\r\n")]
    [InlineData("acl cat foo", "-ERR Unknown category 'foo'\r\n")]
    [InlineData("acl setuser x +get", "-ERR Error in ACL SETUSER modifier '+get': Unknown command or category name in ACL\r\n")]
    [InlineData("acl setuser x +sentinel|foo", "-ERR Error in ACL SETUSER modifier '+sentinel|foo': Unknown command or category name in ACL\r\n")]
    [InlineData("acl dryrun bob sentinel masters", "+OK\r\n")]
    [InlineData("acl dryrun bob sentinel master x", "$65\r\nThis user has no permissions to run the 'sentinel|master' command\r\n")]
    [InlineData("acl dryrun bob get x", "-ERR Command 'get' not found\r\n")]
    [InlineData("acl deluser x nobody", ":0\r\n")]
    [InlineData("acl deluser default", "-ERR The 'default' user cannot be removed\r\n")]
    [InlineData("acl log", "*0\r\n")]
    [InlineData("acl foo", "-ERR unknown subcommand 'foo'. Try ACL HELP.\r\n")]
    [InlineData("acl whoami x", "-ERR wrong number of arguments for 'acl|whoami' command\r\n")]
    public void A_request_gets_the_reply_of_redis(string request, string expected) => Assert.Equal(expected, Type(Session(), request));

    [Theory]
    [InlineData($"user ann on {Hash} resetchannels +@all -shutdown")]
    [InlineData($"user bob on {Hash} resetchannels -@all +ping +sentinel|masters")]
    public void Users_are_listed_as_redis_lists_them(string line) =>
        Assert.Contains($"\r\n{line}\r\n", Type(Session(), "acl list"), StringComparison.Ordinal);

    [Fact]
    public void A_user_may_do_what_its_rules_allow_and_refusals_are_in_the_log()
    {
        var session = Session();
        Assert.Equal("+OK\r\n", Type(session, "AUTH bob pw"));
        Assert.Equal("+PONG\r\n", Type(session, "PING"));
        Assert.Equal(SentinelRequestOutcome.Forward, session.Execute(new SentinelArguments("SENTINEL", "MASTERS"), 0));
        Assert.Equal("-NOPERM this user has no permissions to run the 'acl|whoami' command\r\n", Type(session, "ACL WHOAMI"));
        Assert.Equal("-NOPERM this user has no permissions to run the 'sentinel|myid' command\r\n", Type(session, "SENTINEL MYID"));
        Assert.Equal("-NOPERM this user has no permissions to run the 'sentinel|failover' command\r\n", Type(session, "SENTINEL FAILOVER m COORDINATED"));
        Assert.Equal("-NOPERM this user has no permissions to run the 'info' command\r\n", Type(session, "INFO"));
        Assert.Equal("-WRONGPASS invalid username-password pair or user is disabled.\r\n", Type(session, "AUTH bob wrong"));

        var log = Type(Session(), "acl log 1");
        Assert.StartsWith("*1\r\n*14\r\n$5\r\ncount\r\n:1\r\n$6\r\nreason\r\n$4\r\nauth\r\n$7\r\ncontext\r\n$8\r\ntoplevel\r\n$6\r\nobject\r\n$4\r\nAUTH\r\n",
            log, StringComparison.Ordinal);
        Assert.Contains(" cmd=auth user=bob ", log, StringComparison.Ordinal);
        Assert.StartsWith("*5\r\n", Type(Session(), "acl log"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", Type(Session(), "acl log reset"));
        Assert.Equal("*0\r\n", Type(Session(), "acl log"));
    }

    [Fact]
    public void With_the_default_user_disabled_a_client_must_log_in_as_another_user()
    {
        Assert.Equal("+OK\r\n", Type(Session(), "acl setuser default off"));
        var session = Session();
        Assert.Equal("-NOAUTH Authentication required.\r\n", Type(session, "PING"));
        Assert.StartsWith("%6\r\n", Type(session, "HELLO 3 AUTH ann pw"), StringComparison.Ordinal);
        Assert.Equal("$3\r\nann\r\n", Type(session, "ACL WHOAMI"));
    }

    [Fact]
    public void Clients_whose_user_was_removed_or_may_no_longer_subscribe_are_disconnected()
    {
        var (admin, ann, bob) = (Session(), Session(), Session());
        Type(admin, "acl setuser ann &+switch-master &+s*");
        Type(ann, "AUTH ann pw");
        Type(bob, "AUTH bob pw");
        Assert.StartsWith("-NOPERM this user has no permissions to access one of the channels", Type(ann, "SUBSCRIBE +odown"), StringComparison.Ordinal);
        Assert.Equal("*3\r\n$9\r\nsubscribe\r\n$6\r\n+sdown\r\n:1\r\n", Type(ann, "SUBSCRIBE +sdown"));
        Assert.True(ann.MayStay);

        Type(admin, "acl setuser ann resetchannels &+switch-master");
        Assert.Equal(":1\r\n", Type(admin, "acl deluser bob"));
        Assert.False(ann.MayStay);
        Assert.False(bob.MayStay);
        Assert.True(admin.MayStay);
    }

    [Fact]
    public void Every_subcommand_that_a_sentinel_serves_can_be_named_in_rules()
    {
        Assert.All(SentinelSubcommand.All, row => Assert.Equal("+OK\r\n", Type(Session(), $"acl setuser x +sentinel|{row.Name}")));
        Assert.All(SentinelPortCommandTable.Value.Rows, row => Assert.Equal("+OK\r\n", Type(Session(), $"acl setuser x +{row.Name}")));
    }

    private SentinelSession Session() => new(7, "127.0.0.1:5", "127.0.0.1:26379", 0, _access, _output);

    private string Type(SentinelSession session, string request)
    {
        session.Execute(new SentinelArguments(request.Split(' ')), 0);
        var text = Encoding.UTF8.GetString(_output.ToArray());
        _output.Clear();
        return text;
    }
}
