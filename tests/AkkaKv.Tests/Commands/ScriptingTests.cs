using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

public sealed class ScriptingTests : IDisposable
{
    /// <summary>Redlock's release script: only the lock's holder may remove it.</summary>
    private const string Release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_lock_is_released_by_its_holder_only()
    {
        _node.Do("SET", "lock", "mine");
        Assert.Equal("(integer) 0", _node.Ask("EVAL", Release, "1", "lock", "other"));
        Assert.Equal("(integer) 1", _node.Ask("EVAL", Release, "1", "lock", "mine"));
    }

    [Fact]
    public void Effects_are_propagated_in_a_transaction_and_a_single_one_by_itself()
    {
        _node.Do("EVAL", "redis.call('set', 'a', 1) redis.call('incr', 'b') redis.call('get', 'a')", "0");
        Assert.Equal(["MULTI", "set a 1", "incr b", "EXEC"], _node.Propagated);
        _node.Do("EVAL", "return redis.call('incr', 'b')", "0");
        Assert.Equal(["incr b"], _node.Propagated);
        _node.Do("EVAL", "return redis.call('get', 'b')", "0");
        Assert.Empty(_node.Propagated);
    }

    [Fact]
    public void Writes_of_a_script_before_its_failure_stay_and_are_propagated()
    {
        Assert.StartsWith("ERR user_script:1: boom", _node.Do("EVAL", "redis.call('set', 'a', 1) error('boom')", "0").Text);
        Assert.Equal("1", _node.Do("GET", "a").Text);
        Assert.Equal(["set a 1"], _node.Propagated);
    }

    [Fact]
    public void A_script_inside_a_transaction_is_propagated_as_part_of_that_transaction()
    {
        _node.Do("MULTI");
        _node.Do("EVAL", "redis.call('set', 'a', 1) redis.call('set', 'b', 2)", "0");
        _node.Do("SET", "c", "3");
        _node.Do("EXEC");
        Assert.Equal(["MULTI", "set a 1", "set b 2", "SET c 3", "EXEC"], _node.Propagated);
    }

    [Fact]
    public void Expired_keys_are_removed_from_replicas_even_by_a_script_that_propagates_nothing()
    {
        _node.Line("SET a 1 PX 10");
        _node.Line("HSET h f 1 g 2");
        _node.Line("HPEXPIRE h 10 FIELDS 1 f");
        _ = _node.Propagated;
        _node.NowMs += 11;
        _node.Do("EVAL", "redis.set_repl(redis.REPL_NONE) redis.call('get', 'a') redis.call('hget', 'h', 'f') redis.call('set', 'b', 1)", "0");
        Assert.Equal(["MULTI", "DEL a", "HDEL h f", "EXEC"], _node.Propagated);
    }

    [Fact]
    public void SELECT_in_a_script_does_not_affect_the_calling_client()
    {
        _node.Do("EVAL", "redis.call('select', 3) redis.call('set', 'a', 'three')", "0");
        Assert.Equal(0, _node.Client.Session.DatabaseIndex);
        _node.Do("SELECT", "3");
        Assert.Equal("three", _node.Do("GET", "a").Text);
    }

    [Fact]
    public void A_read_only_replica_lets_scripts_read_and_not_write()
    {
        _node.Replication.IsReplica = true;
        Assert.Equal("(integer) 1", _node.Ask("EVAL", "redis.call('get', 'a') return 1", "0"));
        Assert.StartsWith("READONLY You can't write against a read only replica. script: ", _node.Do("EVAL", "return redis.call('set', 'a', 1)", "0").Text);
        Assert.StartsWith("READONLY", _node.Do("EVAL", "#!lua\nreturn 1", "0").Text);
        Assert.Equal("(integer) 1", _node.Ask("EVAL", "#!lua flags=no-writes\nreturn 1", "0"));
    }

    [Fact]
    public void INFO_counts_scripts_and_functions()
    {
        _node.Do("SCRIPT", "LOAD", "return 1");
        _node.Do("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() end)");
        string info = _node.Do("INFO", "memory").Text;
        Assert.Contains("number_of_cached_scripts:1\r\n", info);
        Assert.Contains("number_of_functions:1\r\n", info);
        _node.Do("SCRIPT", "FLUSH");
        Assert.Contains("number_of_cached_scripts:0\r\n", _node.Do("INFO", "memory").Text);
    }

    [Theory]
    [InlineData("MYERR text", "MYERR")]
    [InlineData("ALONE", "ERR")]
    [InlineData("ABCDEFGHIJKLMNOPQRSTUVWXYZ1234 text", "ABCDEFGHIJKLMNOPQRSTUVWXYZ1234")]
    [InlineData("ABCDEFGHIJKLMNOPQRSTUVWXYZ12345 text", "ERR")]
    [InlineData("LINE\\nused_memory:0 text", "LINE")]
    [InlineData("A:B#C text", "A_B_C")]
    public void INFO_counts_the_errors_of_scripts_by_the_names_that_Redis_gives_them(string error, string name)
    {
        _node.Do("EVAL", $"return {{err='{error}'}}", "0");
        Assert.Equal($"# Errorstats\r\nerrorstat_{name}:count=1\r\n", _node.Do("INFO", "errorstats").Text);
    }

    [Theory]
    [InlineData("return redis.call('nosuch')")]
    [InlineData("return redis.pcall('nosuch')")]
    [InlineData("return redis.pcall('set', 'a')")]
    [InlineData("redis.pcall('set', 'a') return 1")]
    public void INFO_counts_the_error_of_a_script_s_command_once(string script)
    {
        _node.Do("EVAL", script, "0");
        Assert.Equal("# Errorstats\r\nerrorstat_ERR:count=1\r\n", _node.Do("INFO", "errorstats").Text);
        _node.Do("nosuch");
        Assert.Equal("# Errorstats\r\nerrorstat_ERR:count=2\r\n", _node.Do("INFO", "errorstats").Text);
    }

    [Fact]
    public void Functions_are_propagated_and_survive_a_dump()
    {
        _node.Do("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
        Assert.StartsWith("FUNCTION LOAD #!lua name=lib", Assert.Single(_node.Propagated));
        using var other = new TestNode();
        Assert.Null(other.Engine.Definitions.ReplaceFunctionLibraries(_node.Engine.Definitions.GetFunctionLibraries()));
        Assert.Equal("(integer) 7", other.Ask("FCALL", "f", "0"));
    }

    [Fact]
    public void A_zero_byte_in_a_script_is_not_shown_in_the_error() =>
        Assert.Equal("(error) ERR Error compiling script (new function): user_script:1: unexpected symbol", _node.Ask("EVAL", "\0", "0"));

    [Fact]
    public void A_zero_byte_truncates_the_error_and_status_replies_of_a_script()
    {
        Assert.Equal("(error) ERR a", _node.Ask("EVAL", "return {err='ERR a\\0b'}", "0"));
        Assert.Equal("a", _node.Ask("EVAL", "return {ok='a\\0b'}", "0"));
    }

    [Theory]
    [InlineData("tostring(-2 % 2)", "0")]
    [InlineData("'k' .. -7 % 7 .. 5 % 3 * 2 % 3", "k01")]
    [InlineData("tostring(#KEYS % 4 % 3 + 2 ^ 2 % 3)", "1")]
    public void A_modulus_is_never_a_negative_zero(string expression, string expected) =>
        Assert.Equal($"\"{expected}\"", _node.Ask("EVAL", "return " + expression, "0"));
}
