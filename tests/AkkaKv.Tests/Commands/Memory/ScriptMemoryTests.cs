using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands.Memory;

public sealed class ScriptMemoryTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(RedisVersion.Redis88, 501, 101)]
    [InlineData(default(RedisVersion), 602, 0)]
    public void Without_memory_pressure_only_Redis_8_evicts_the_least_recently_used_scripts_of_EVAL(RedisVersion version, int cached, int evicted)
    {
        (_node.Settings.RedisVersion, _node.Settings.MaxMemory) = (version, 100 << 20);
        _node.Do("EVAL", "return 'loaded'", "0");
        _node.Do("SCRIPT", "LOAD", "return 'loaded'");
        _node.Do("EVAL", "return 'used'", "0");

        for (int i = 0; i < 600; i++)
        {
            _node.Do("EVAL", $"return {i}", "0");
            Assert.Equal("used", _node.Do("EVALSHA", DigestOf("return 'used'"), "0").Text);
        }

        Assert.Equal("loaded", _node.Do("EVALSHA", DigestOf("return 'loaded'"), "0").Text);
        Assert.Equal(cached, _node.Engine.Scripts.Cache.Count);
        Assert.Contains($"evicted_scripts:{evicted}\r", _node.Do("INFO", "stats").Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("noeviction")]
    public void Scripts_make_way_for_keys(string policy)
    {
        _node.Line($"CONFIG SET maxmemory 2mb maxmemory-policy {policy}");
        string value = new('x', 4_000);
        for (int i = 0; i < 600; i++)
        {
            _node.Do("EVAL", $"return '{i}{value}'", "0");
        }

        Assert.All(Enumerable.Range(0, 420), i => Assert.Equal("OK", _node.Ask("SET", $"key:{i}", value)));
        Assert.Equal(420, _node.Store[0].Count);
    }

    [Fact]
    public void A_full_cache_of_keys_keeps_a_few_scripts()
    {
        _node.Line("CONFIG SET maxmemory 1mb maxmemory-policy allkeys-lru");
        for (int i = 0; i < 600; i++)
        {
            _node.Do("EVAL", $"return {i % 10}", "0");
            _node.Do("SET", $"key:{i}", new string('x', 4_000));
        }

        Assert.Equal(0, _node.Engine.Statistics.EvictedScripts);
    }

    [Fact]
    public void A_replica_evicts_the_scripts_that_its_master_may_evict()
    {
        using var replica = new TestNode();
        replica.Settings.RedisVersion = RedisVersion.Redis88;
        TestClient master = replica.Follow();
        _node.Line("CLIENT ROUTED 1099511627776");
        _node.Do("EVAL", "return 'loaded'", "0");
        _node.Do("SCRIPT", "LOAD", "return 'loaded'");
        for (int i = 0; i < 600; i++)
        {
            _node.Do("EVAL", $"return {i}", "0");
        }

        var (stream, commands) = (_node.Replication.TakeStream(), new RequestBatch());
        new RequestParser().Parse(stream, 0, stream.Length, commands, out _);
        for (int i = 0; i < commands.Count; i++)
        {
            replica.Engine.Execute(master.Session, commands[i], replica.NowMs);
        }

        Assert.Equal(501, replica.Engine.Scripts.Cache.Count);
        Assert.Equal("loaded", replica.Do("EVALSHA", DigestOf("return 'loaded'"), "0").Text);
    }

    [Fact]
    public void The_garbage_and_arguments_of_the_last_script_and_function_are_freed()
    {
        string large = new('x', 6_000_000);
        _node.Do("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function(keys, args) return #(args[1] .. 'x') end)");
        Assert.Equal(6_000_001, _node.Do("FCALL", "f", "0", large).Integer);
        Assert.Equal(6_000_001, _node.Do("EVAL", "return #(ARGV[1] .. 'x')", "0", large).Integer);

        _node.Advance(1_000);

        Assert.InRange(_node.Engine.Scripts.Cache.LuaMemory + _node.Engine.Scripts.Functions.LuaMemory, 1, 1_000_000);
        Assert.Equal("again", _node.Do("EVAL", "return ARGV[1]", "0", "again").Text);
    }

    private static string DigestOf(string source) => ScriptDigest.Of(Encoding.ASCII.GetBytes(source)).ToString();
}
