using AkkaKv.Engine;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests the shebang line of scripts and libraries, its effects, and when functions may be registered. The expected replies are from redis-server 7.0.15.
/// </summary>
public sealed class ScriptHeaderTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("#!lua flags=no-writes", "(integer) 1")]
    [InlineData("#!lua \"flags=no-writes\"", "(integer) 1")]
    [InlineData("#!lua flags=\"no-writes,allow-oom\"", "(integer) 1")]
    [InlineData("#!lua flags='no-writes'", "(integer) 1")]
    [InlineData("#!lua flags=\"no\\x2dwrites\"", "(integer) 1")]
    [InlineData("#!\"lua\"", "(integer) 1")]
    [InlineData("#!lua flags=", "(integer) 1")]
    [InlineData("#!lua flags=\"no-writes", "(error) ERR Invalid engine in script shebang")]
    [InlineData("#!lua flags=\"no-writes\"x", "(error) ERR Invalid engine in script shebang")]
    [InlineData("#!lua flags=no-writes,", "(error) ERR Unexpected flag in script shebang: ")]
    [InlineData("#!lua \"\"", "(error) ERR Unknown lua shebang option: ")]
    [InlineData("#!lua\0 x", "(error) ERR Invalid script shebang")]
    public void The_first_line_of_a_script_is_split_as_Redis_splits_it(string line, string expected) =>
        Assert.Equal(expected, _node.Ask("EVAL", line + "\nreturn 1", "0"));

    [Theory]
    [InlineData("#!lua name=\"foo\"", "\"foo\"")]
    [InlineData("#!lua 'name=foo'", "\"foo\"")]
    [InlineData("#!\"lua\" name=foo", "\"foo\"")]
    [InlineData("#!lua name=\"foo", "(error) ERR Invalid library metadata")]
    [InlineData("#!lua name=\"\"", "(error) ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long")]
    public void The_first_line_of_a_library_is_split_as_Redis_splits_it(string line, string expected) =>
        Assert.Equal(expected, _node.Ask("FUNCTION", "LOAD", line + "\nredis.register_function('f', function() return 1 end)"));

    [Fact]
    public void A_function_that_runs_cannot_register_another_one()
    {
        _node.Ask(
            "FUNCTION", "LOAD",
            "#!lua name=lib\nlocal r = redis\nredis.register_function('f', function() r.register_function('g', function() return 3 end) end)");
        Assert.Equal(
            "(error) ERR redis.register_function can only be called on FUNCTION LOAD command script: f, on @user_function:3.", _node.Line("FCALL f 0"));
        Assert.Equal("(error) ERR Function not found", _node.Line("FCALL g 0"));
        Assert.Single(_node.Do("FUNCTION", "LIST")[0][5].Items);
    }

    [Fact]
    public void EXEC_of_scripts_that_only_read_goes_on_while_writes_are_paused()
    {
        TestClient reader = _node.Connect();
        _node.Line("CLIENT PAUSE 100000 WRITE");
        reader.Line("MULTI");
        Assert.Equal("QUEUED", reader.Ask("EVAL", "#!lua flags=no-writes\nreturn redis.call('get', 'a')", "0"));
        Assert.Equal("[(nil)]", reader.Line("EXEC"));

        reader.Line("MULTI");
        Assert.Empty(reader.DoMany("EVAL", "return 1", "0"));
        Assert.Equal(ExecutionResult.Blocked, reader.LastResult);
    }

    [Fact]
    public void EXEC_of_scripts_that_only_read_is_allowed_on_a_replica()
    {
        _node.Line("MULTI");
        _node.Ask("EVAL", "#!lua flags=no-writes\nreturn 1", "0");
        _node.Replication.IsReplica = true;
        Assert.Equal("[(integer) 1]", _node.Line("EXEC"));
    }

    [Theory]
    [InlineData(@"XY\r\nz", "ERR XY  z")]
    [InlineData(@"-XY\r\nz foo", "XY  z foo")]
    [InlineData(@"XY z\r\n", "XY z")]
    [InlineData(@"-A \r\nb\n\n", "A b")]
    [InlineData(@"\r\n a b\r\n", "   a b")]
    [InlineData(@"-XY", "ERR XY")]
    [InlineData(@"foo\0bar baz", "ERR foo")]
    [InlineData("", "ERR ")]
    public void The_error_code_in_a_script_error_reply_ends_at_a_space(string text, string expected) =>
        Assert.Equal(expected, _node.Do("EVAL", $"return redis.error_reply('{text}')", "0").Text);
}
