using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;
using AkkaKv.Settings;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Tests the <c>redis-version</c> setting, and configuration files that use the parameters and values of Redis 8 and Valkey.</summary>
public sealed class Redis8ParameterTests : IDisposable
{
    private const string Monitor = "sentinel monitor m 127.0.0.1 1 1\n";

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("8.8", RedisVersion.Redis88)]
    [InlineData("7.0", RedisVersion.Redis70)]
    public void The_version_can_be_given_in_every_way(string text, RedisVersion version)
    {
        LoadedConfiguration[] ways =
        [
            ConfigurationLoader.Load(SystemDisk.Instance, [_directory.Write("bare.conf", $"akkakv {{ redis-version = {text} }}")], [], new Hashtable()),
            ConfigurationLoader.Load(SystemDisk.Instance, [_directory.Write("quoted.conf", $"akkakv.redis-version = \"{text}\"")], [], new Hashtable()),
            ConfigurationLoader.Load(SystemDisk.Instance, [], [$"akkakv.redis-version={text}"], new Hashtable()),
            ConfigurationLoader.Load(SystemDisk.Instance, [], [], new Hashtable { ["AKKAKV_REDIS_VERSION"] = text }),
            Load(Translate($"redis-version {text}")),
            Load(Translate($"{Monitor}redis-version {text}", isSentinel: true)),
        ];
        Assert.All(ways, loaded => Assert.Empty(loaded.Problems));
        Assert.All(ways, loaded => Assert.Equal(version, loaded.Settings!.Get(Setting.ReportedVersion)));
    }

    [Theory]
    [InlineData("rdma-port 6379", false)]
    [InlineData("tls-auto-reload-interval 60", false)]
    [InlineData("tls-auto-reload-interval 60", true)]
    public void A_directive_for_a_missing_non_security_feature_gets_one_note(string line, bool isSentinel)
    {
        TranslatedSettings translated = Translate(line, isSentinel);
        Assert.Empty(translated.Errors);
        Assert.Contains(line.Split(' ')[0], Assert.Single(translated.Notes));
    }

    [Fact]
    public void A_node_with_only_an_RDMA_port_does_not_start() =>
        Assert.Contains("not listen anywhere", Assert.Single(Translate("port 0\nrdma-port 6379").Errors).Message);

    [Fact]
    public void Supported_directives_are_applied_and_ignored_ones_are_listed_once()
    {
        TranslatedSettings translated = Translate(
            "loglevel nothing\nlog-format json\nprimaryuser ann\nmaxmemory-policy allkeys-lrm\nset-max-listpack-entries 5\nshutdown-on-sigterm failover safe\n"
            + "lookahead 4\nlookahead 8\nrepl-diskless-load flush-before-load\nserver-cpulist 0-1");
        Assert.Empty(translated.Errors);
        Assert.Equal("left out, because they have no effect in AkkaKv: lookahead, repl-diskless-load, server-cpulist", Assert.Single(translated.Notes));
        NodeSettings settings = Load(translated).Settings!;
        Assert.Equal((LogThreshold.Nothing, LogFormat.Json), (settings.Log.Level, settings.Log.Format));
        Assert.Equal(("ann", "allkeys-lrm"), (settings.Get(Setting.MasterUser), settings.Get(Setting.MaxMemoryPolicy).Name));
        Assert.Contains(("set-max-listpack-entries", "5"), settings.Parameters);
        Assert.Contains(("shutdown-on-sigterm", "safe failover"), settings.Parameters);
    }

    [Fact]
    public void A_later_cluster_enabled_no_overrides_an_earlier_yes()
    {
        TranslatedSettings translated = Translate("cluster-enabled yes\ncluster-enabled no");
        Assert.Empty(translated.Errors);
        LoadedConfiguration loaded = Load(translated);
        Assert.Empty(loaded.Problems);
        Assert.Null(loaded.Settings!.AwaitedCluster);
    }

    [Theory]
    [InlineData("master")]
    [InlineData("primary")]
    public void The_reboot_down_after_period_may_be_zero_and_its_line_is_rewritten(string word)
    {
        string line = $"sentinel {word}-reboot-down-after-period m";
        TranslatedSettings translated = Translate($"{Monitor}{line} 0", isSentinel: true);
        Assert.Empty(translated.Errors);
        Assert.Empty(Load(translated).Problems);
        Assert.EndsWith("negative time parameter.", Assert.Single(Translate($"{Monitor}{line} -1", isSentinel: true).Errors).Message);
        Assert.Equal(
            "sentinel master-reboot-down-after-period m 5\n"u8.ToArray(),
            RedisConfRewriter.Rewrite(System.Text.Encoding.ASCII.GetBytes($"{line} 9"), [new("sentinel master-reboot-down-after-period", [new("m 5")])]));
    }

    [Fact]
    public async Task Loglevel_nothing_silences_the_log_and_an_ignored_parameter_is_logged_once()
    {
        int port = FreePorts.One();
        using TestProcess node = TestProcess.AkkaKv(
            "valkey-server", "--port", $"{port}", "--bind", "127.0.0.1", "--dir", _directory.FullName, "--loglevel", "nothing");
        await Eventually.TrueAsync("it serves", async () => (await RespConnection.OnceAsync(port, "CONFIG", "GET", "loglevel")).Items[1].Text == "nothing");
        using RespConnection client = await RespConnection.OpenAsync(port);
        await LogAsync("first");
        await client.CallAsync("CONFIG", "SET", "loglevel", "notice");
        await client.CallAsync("CONFIG", "SET", "lookahead", "4");
        await client.CallAsync("CONFIG", "SET", "lookahead", "8");
        await client.CallAsync("CONFIG", "SET", "loglevel", "nothing");
        await LogAsync("second");
        await client.CallAsync("CONFIG", "SET", "loglevel", "warning");
        await LogAsync("third");
        await node.LineAsync("third");
        Assert.Single(node.Output.Split('\n'), line => line.Contains("lookahead", StringComparison.Ordinal));
        Assert.DoesNotContain("first", node.Output);
        Assert.DoesNotContain("second", node.Output);

        Task LogAsync(string text) => client.CallAsync("EVAL", "redis.log(redis.LOG_WARNING, ARGV[1])", "0", text);
    }

    private static LoadedConfiguration Load(TranslatedSettings translated) =>
        ConfigurationLoader.Load(SystemDisk.Instance, translated.Defaults, translated.Layer, new Hashtable());

    private TranslatedSettings Translate(string text, bool isSentinel = false) =>
        RedisConfTranslator.Translate(RedisConfReader.ReadFile(_directory.Write("redis.conf", text + "\n")), isSentinel, isForThisProcess: true);
}
