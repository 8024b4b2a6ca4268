using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Shards;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Tests the modes of the real redis-cli that analyse a whole server (such as --bigkeys and --hotkeys) or run scripts.</summary>
public abstract class RedisCliModesTests(ISingleEndpointFixture server)
{
    [RequiresProgram("redis-cli")]
    public async Task Bigkeys_and_memkeys_find_the_largest_value_of_each_type()
    {
        await server.CallAsync("FLUSHALL");
        foreach (string[] command in (string[][])[
            ["SET", "cli:string", new string('x', 5000)], ["RPUSH", "cli:list", "a", "b", "c"], ["SADD", "cli:set", "a", "b"], ["HSET", "cli:hash", "f", "v"],
            ["ZADD", "cli:zset", "1", "a"], ["XADD", "cli:stream", "*", "f", "v"]])
        {
            await server.CallAsync(command);
        }

        string big = await CliAsync("--bigkeys");
        foreach (string found in (string[])["string found \"cli:string\" has 5000 bytes", "list found \"cli:list\" has 3 items",
            "set found \"cli:set\" has 2 members", "hash found \"cli:hash\" has 1 fields",
            "zset found \"cli:zset\" has 1 members", "stream found \"cli:stream\" has 1 entries"])
        {
            Assert.Contains(found,
                big.Replace("'", "", StringComparison.Ordinal).Replace("   ", " ", StringComparison.Ordinal).Replace("  ", " ", StringComparison.Ordinal));
        }

        string memory = await CliAsync("--memkeys");
        Assert.Contains("Sampled 6 keys in the keyspace!", memory);
        Assert.Matches("string.*\"cli:string\".* has 5\\d\\d\\d bytes", memory);
    }

    [RequiresProgram("redis-cli")]
    public async Task Hotkeys_finds_the_most_used_keys()
    {
        await server.CallAsync("FLUSHALL");
        await server.CallAsync("CONFIG", "SET", "maxmemory-policy", "allkeys-lfu");
        try
        {
            await server.CallAsync("MSET", "cli:hot", "1", "cli:cold", "1");
            for (int i = 0; i < 300; i++)
            {
                await server.CallAsync("GET", "cli:hot");
            }

            string output = await CliAsync("--hotkeys");
            Assert.Matches("hot key found with counter: \\d+.*cli:hot", output);
        }
        finally
        {
            await server.CallAsync("CONFIG", "SET", "maxmemory-policy", "noeviction");
        }
    }

    [RequiresProgram("redis-cli")]
    public async Task Eval_runs_a_script_from_a_file()
    {
        using var directory = new TestDirectory();
        string file = Path.Combine(directory.FullName, "script.lua");
        await File.WriteAllTextAsync(file, "redis.call('SET', KEYS[1], ARGV[1])\nreturn {KEYS[1], redis.call('GET', KEYS[1])}\n");
        Assert.Equal("cli:eval\nhello", await CliAsync("--eval", file, "cli:eval", ",", "hello"));
    }

    [RequiresProgram("redis-cli")]
    public async Task Cluster_check_says_that_this_is_no_cluster()
    {
        (int code, string output) = await TestProcess.RunAsync("redis-cli", ["--cluster", "check", $"127.0.0.1:{server.Port}"]);
        Assert.Equal(1, code);
        Assert.Contains($"Node 127.0.0.1:{server.Port} is not configured as a cluster node", output);
    }

    private async Task<string> CliAsync(params string[] arguments) =>
        (await TestProcess.RunAsync("redis-cli", ["-h", "127.0.0.1", "-p", $"{server.Port}", .. arguments])).Output.Replace("\r\n", "\n",
            StringComparison.Ordinal);

    [Collection(SharedDataNodeFixture.Collection)]
    public sealed class SingleNodeRedisCliModesTests(SharedDataNodeFixture node) : RedisCliModesTests(node);

    [Collection(ShardedClusterFixture.Collection)]
    public sealed class ShardedRedisCliModesTests(ShardedClusterFixture shards) : RedisCliModesTests(shards);
}
