using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Imports configuration files of Redis and Redis Sentinel as AkkaKv settings.</summary>
public sealed class ImportCommandTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Directives_become_settings_in_their_units_and_older_names_are_known()
    {
        var (code, text, notes) = Import("""
            # a comment
            bind 127.0.0.1 -::1
            port 6380
            daemonize yes
            timeout 30
            maxmemory 2gb
            slave-priority 50
            SLAVEOF 127.0.0.1 6379
            save 900 1
            save 300 10
            requirepass "a b"
            notify-keyspace-events Ex
            rename-command FLUSHALL ""
            """);
        Assert.Equal(0, code);
        string[] expected =
        [
            "host = \"127.0.0.1 -::1\"", "port = 6380", "idle-timeout = 30s", "max-memory = 2147483648", "priority = 50", "replicaof = \"127.0.0.1:6379\"",
            "save = \"900 1 300 10\"", "password = \"a b\"", "notify-keyspace-events = xE",
        ];
        Assert.All(expected, setting => Assert.Contains(setting + "  # ", text));
        Assert.Contains("rename-commands = [", text);
        Assert.EndsWith("have no effect in AkkaKv: daemonize\n", notes.ReplaceLineEndings("\n"));
    }

    [Fact]
    public void A_tutorial_sentinel_conf_is_imported_as_a_sentinel()
    {
        var (code, text, notes) = Import("""
            port 26380
            dir "/data/26380"
            sentinel monitor mymaster 127.0.0.1 6380 1
            sentinel down-after-milliseconds mymaster 2000
            sentinel auth-pass mymaster 123456
            sentinel known-slave mymaster 10.0.0.53 6379
            logfile "/data/26380/sentinel.log"
            """);
        Assert.Equal((0, ""), (code, notes.Trim()));
        string[] expected =
            ["roles = [sentinel]", "port = 26380  # ", "data-dir = \"/data/26380\"  # ", "quorum = 1  # ", "down-after = 2000ms  # ", "password = 123456  # ",
                "file = \"/data/26380/sentinel.log\""];
        Assert.All(expected, setting => Assert.Contains(setting, text));
    }

    [Theory]
    [InlineData("port 99999", "redis.conf:1: argument must be between 0 and 65535 inclusive")]
    [InlineData("port \"1", "redis.conf:1: Unbalanced quotes in configuration line")]
    [InlineData("prot 1", "redis.conf:1: Bad directive or wrong number of arguments")]
    [InlineData("timeout", "redis.conf:1: wrong number of arguments")]
    [InlineData("maxmemory 100 mb", "redis.conf:1: wrong number of arguments")]
    [InlineData("requirepass abc # pw", "In this file a comment must be on a line of its own")]
    [InlineData("include missing.conf", "missing.conf")]
    [InlineData("loadmodule redisbloom.so INITIAL_SIZE 0", "redis.conf:1: Invalid argument 'INITIAL_SIZE': argument must be between 1 and")]
    [InlineData("loadmodule redisearch.so DEFAULT_DIALECT 9", "redis.conf:1: Invalid argument 'DEFAULT_DIALECT': argument must be between 1 and 4")]
    [InlineData("loadmodule redisbloom.so ERROR_RATE", "redis.conf:1: Invalid argument 'ERROR_RATE': it needs a value")]
    public void An_error_is_reported_with_its_line(string line, string expected) => Assert.Contains(expected, Import(line).Notes);

    [Theory]
    [InlineData("loadmodule redisearch.so NONSENSE 1", "does not take the argument 'NONSENSE'")]
    [InlineData("loadmodule rediscompat.so\nloadmodule redisearch.so NOGC MT_MODE MT_MODE_FULL MAXEXPANSIONS 9 SEARCH_THREADS 2\nsearch-workers 4\n"
        + "search-workers 2\nsearch-on-timeout return", "rediscompat.so, NOGC, MT_MODE, MAXEXPANSIONS, SEARCH_THREADS, search-workers, search-on-timeout")]
    [InlineData("loadmodule /a.so", "AkkaKv loads no modules")]
    [InlineData("loadmodule /lib/redisbloom.so NONSENSE 1", "does not take the argument 'NONSENSE'")]
    [InlineData("sentinel monitor mymaster 127.0.0.1 6380 1\naclfile /users.acl", "A sentinel has its users in its own file")]
    public void Unsupported_directives_are_reported_and_the_rest_is_translated(string lines, string expected)
    {
        var (code, text, notes) = Import($"port 6385\n{lines}");
        Assert.Equal(0, code);
        Assert.Contains("port = 6385", text);
        Assert.Contains(expected, notes);
    }

    [Theory]
    [InlineData("enable-protected-configs yes", "enable-protected-configs = yes")]
    [InlineData("replicaof db1 0", "replicaof = \"db1:0\"")]
    [InlineData("cluster-enabled yes", "config-file = \"nodes.conf\"")]
    [InlineData("user a.b on nopass +get ~*", "\"a.b\" {")]
    [InlineData("loadmodule ./modules/redisjson/rejson.so\nloadmodule /lib/modules//redisbloom.so\nloadmodule libjson.so\nloadmodule /lib/redisearch.so\n"
        + "port 6385", "port = 6385")]
    [InlineData("loadmodule redisearch.so MAXSEARCHRESULTS 10000 MAXAGGREGATERESULTS -1", "search-max-search-results = 10000")]
    [InlineData("port 7000", "acl-categories = redis")]
    [InlineData("acl-categories akkakv", "acl-categories = akkakv")]
    [InlineData("loadmodule redisbloom.so ERROR_RATE 0.001 initial_size 400", "bf-initial-size = 400")]
    public void A_rare_directive_is_imported(string line, string expected)
    {
        var (code, text, notes) = Import(line);
        Assert.Equal((0, ""), (code, notes));
        Assert.Contains(expected, text);
    }

    [Fact]
    public void A_user_that_is_declared_twice_is_an_error_as_in_Redis()
    {
        var (code, text, notes) = Import("user ann on >a +get ~*\nuser ann on nopass +@all ~*\n");
        Assert.NotEqual(0, code);
        Assert.Contains("redis.conf:2: Error in user declaration 'ann': Duplicate user found", notes);
        Assert.DoesNotContain("nopass", text);
    }

    [RequiresProgram("redis-server")]
    public async Task A_server_loads_the_data_of_the_redis_whose_configuration_was_imported()
    {
        var port = FreePorts.One();
        var folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, "6380"));
        var file = _directory.Write("redis.conf", $"port {port}\nbind 127.0.0.1\ndir {folder.FullName}\nsave 900 1\n");
        using (var redis = TestProcess.Start("redis-server", file))
        {
            await Eventually.TrueAsync("redis answers", async () => (await RespConnection.OnceAsync(port, "SET", "a", "1")).Text == "OK");
            await Assert.ThrowsAsync<EndOfStreamException>(() => RespConnection.OnceAsync(port, "SHUTDOWN"));
            await redis.EndAsync();
        }

        var (code, text, notes) = Import(await File.ReadAllTextAsync(file));
        Assert.Equal((0, ""), (code, notes));
        using var node = TestProcess.AkkaKv("node", _directory.Write("node.conf", text));
        await Eventually.TrueAsync("the node has the data", async () => (await RespConnection.OnceAsync(port, "GET", "a")).Text == "1");
    }

    private (int Code, string Text, string Notes) Import(string text)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = ImportCommand.Run(_directory.Write("redis.conf", text), output, error);
        return (code, output.ToString(), error.ToString());
    }
}
