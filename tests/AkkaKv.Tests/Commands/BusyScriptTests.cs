using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>The replies that other clients get during a long script.</summary>
public sealed class BusyScriptTests : IDisposable
{
    private const string Busy = "(error) BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_user_may_end_a_script_only_if_its_rules_allow_that()
    {
        _node.Line("ACL SETUSER low on >p ~a* +@all -script|kill -function|kill -shutdown");
        TestClient low = _node.Connect();
        low.Line("AUTH low p");
        WhileBusy(() =>
        {
            Assert.Equal(["(error) NOPERM this user has no permissions to run the 'script|kill' command"], low.LineWhileBusy("SCRIPT KILL"));
            Assert.Equal(["(error) NOPERM this user has no permissions to run the 'function|kill' command"], low.LineWhileBusy("FUNCTION KILL"));
            Assert.Equal(["(error) NOPERM this user has no permissions to run the 'shutdown' command"], low.LineWhileBusy("SHUTDOWN NOSAVE"));
            Assert.Equal(["(error) NOPERM this user has no permissions to access one of the keys used as arguments"], low.LineWhileBusy("GET b"));
            Assert.Equal([Busy], low.LineWhileBusy("GET a"));
        });
        Assert.Null(_node.Server.ShutdownRequested);
    }

    [Fact]
    public void An_unauthenticated_client_cannot_kill_a_script()
    {
        _node.Line("ACL SETUSER default >p");
        TestClient stranger = _node.Connect();
        WhileBusy(() =>
        {
            Assert.Equal(["(error) NOAUTH Authentication required."], stranger.LineWhileBusy("SCRIPT KILL"));
            Assert.Equal(["(error) NOAUTH Authentication required."], stranger.LineWhileBusy("SHUTDOWN NOSAVE"));
        });
    }

    [Fact]
    public void CLIENT_REPLY_SKIP_suppresses_exactly_one_reply()
    {
        TestClient client = _node.Connect();
        client.DoMany("CLIENT", "REPLY", "SKIP");
        WhileBusy(() =>
        {
            Assert.Empty(client.LineWhileBusy("GET a"));
            Assert.Equal([Busy], client.LineWhileBusy("GET a"));
        });
        Assert.Equal("(nil)", client.Line("GET a"));
    }

    [Fact]
    public void An_unknown_command_gets_its_usual_error_during_a_busy_script()
    {
        TestClient client = _node.Connect();
        WhileBusy(() =>
        {
            Assert.Equal(["(error) ERR unknown subcommand 'FOO'. Try SCRIPT HELP."], client.LineWhileBusy("SCRIPT FOO"));
            Assert.Equal(["(error) ERR unknown command 'FOO', with args beginning with: "], client.LineWhileBusy("FOO"));
            Assert.Equal(["(error) ERR wrong number of arguments for 'get' command"], client.LineWhileBusy("GET"));
            Assert.Equal([Busy], client.LineWhileBusy("FUNCTION STATS"));
        });
    }

    [Fact]
    public void In_a_transaction_even_SCRIPT_KILL_is_queued()
    {
        TestClient client = _node.Connect();
        WhileBusy(() =>
        {
            Assert.Equal(["OK"], client.LineWhileBusy("MULTI"));
            Assert.Equal(["QUEUED"], client.LineWhileBusy("SCRIPT KILL"));
        });
        Assert.Equal("[(error) NOTBUSY No scripts in execution right now.]", client.Line("EXEC"));
    }

    [Theory]
    [InlineData("local i = 0 while i < 300000 do i = i + 1 end")]
    [InlineData("local i = 0 repeat i = i + 1 until i == 300000")]
    [InlineData("local function down(n) if n > 0 then return down(n - 1) end end down(300000)")]
    [InlineData("loadstring('for i = 1, 300000 do end')()")]
    [InlineData("string.gsub(string.rep('a', 100000), 'a', tostring)")]
    public void Other_clients_are_answered_whatever_keeps_the_script_busy(string work) =>
        WhileBusy(() => Assert.Equal([Busy], _node.Connect().LineWhileBusy("GET a")), work);

    /// <summary>Runs a script, and runs the action once while the script is busy. The action must not end the script.</summary>
    private void WhileBusy(Action action, string work = "for i = 1, 300000 do end")
    {
        int times = 0;
        Exception? failure = null;
        _node.Server.NanosecondsPerLook = 10_000_000_000;
        _node.Server.WhileBusy = () => failure ??= times++ == 0 ? Record.Exception(action) : null;
        Assert.Equal("(integer) 7", _node.Ask("EVAL", work + " return 7", "0"));
        Assert.Null(failure);
        Assert.NotEqual(0, times);
    }
}
