using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Tests the settings that a container orchestrator passes to a node: a zone, a memory limit and secret files.</summary>
public sealed class ContainerSettingsTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("AKKAKV_ZONE")]
    [InlineData("AKKAKV_PARAMETERS_AVAILABILITY_ZONE")]
    public void The_zone_setting_is_accepted_under_its_current_and_its_former_name(string variable) =>
        Assert.Equal("north", Load(variable, "north").Settings!.Zone);

    [Fact]
    public void A_zone_saved_by_an_earlier_release_applies_until_one_is_configured()
    {
        var state = Directory.CreateDirectory(Load("AKKAKV_ZONE", "").Settings!.StateDirectory).FullName;
        new ConfigRewriteFile(SystemDisk.Instance, state).Write([new("akkakv.parameters.availability-zone", "north", "")]);
        Assert.Equal("north", Load("AKKAKV_ZONE", "").Settings!.Zone);
        Assert.Equal("south", Load("AKKAKV_ZONE", "south").Settings!.Zone);
    }

    [Theory]
    [InlineData("100%", 1)]
    [InlineData("12.5 %", 8)]
    public void A_percentage_is_relative_to_the_memory_limit(string text, int divisor) =>
        Assert.Equal(ContainerMemory.ReadLimitBytes(SystemDisk.Instance) / divisor, Load("AKKAKV_KEYSPACE_MAX_MEMORY", text).Settings!.Get(Setting.MaxMemory));

    [Theory]
    [InlineData("0%")]
    [InlineData("0.7%")]
    [InlineData("101%")]
    [InlineData("%")]
    public void A_percentage_out_of_range_is_an_error(string text) =>
        Assert.Contains("from 1% to 100%", Assert.Single(Load("AKKAKV_KEYSPACE_MAX_MEMORY", text).Problems));

    [Fact]
    public async Task A_rewritten_redis_conf_freezes_neither_a_percentage_nor_a_secret_file_and_a_lost_file_shows_in_the_metrics()
    {
        var port = FreePorts.Block(2);
        var secret = _directory.Write("secret", "hunter2");
        var file = _directory.Write("redis.conf", $"bind 127.0.0.1\nport {port}\ndir '{_directory.FullName}'\n");
        var environment = new Dictionary<string, string>
        {
            ["AKKAKV_KEYSPACE_MAX_MEMORY"] = "50%",
            ["AKKAKV_REPLICATION_MASTER_PASSWORD_FILE"] = secret,
            ["AKKAKV_HTTP_PORT"] = $"{port + 1}",
        };
        using var node = TestProcess.AkkaKv(environment, "redis-server", file);
        await node.LineAsync("Ready to accept connections");
        Assert.Equal($"{ContainerMemory.ReadLimitBytes(SystemDisk.Instance) / 2}", await RespConnection.InfoAsync(port, "memory", "maxmemory"));
        Assert.Contains("must be a memory value", (await RespConnection.OnceAsync(port, "CONFIG", "SET", "maxmemory", "60%")).Text);
        Assert.DoesNotMatch("maxmemory |hunter2", await RewriteAsync());
        await RespConnection.OnceAsync(port, "CONFIG", "SET", "maxmemory", "100mb");
        Assert.Contains("maxmemory 100mb", await RewriteAsync());

        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port + 1}") };
        Assert.Contains("akkakv_secret_reload_failed 0", await http.GetStringAsync("/metrics"));
        File.Delete(secret);
        await node.LineAsync("Cannot reload akkakv.replication.master-password");
        Assert.Contains("akkakv_secret_reload_failed 1", await http.GetStringAsync("/metrics"));

        async Task<string> RewriteAsync()
        {
            Assert.Equal("OK", (await RespConnection.OnceAsync(port, "CONFIG", "REWRITE")).Text);
            return await File.ReadAllTextAsync(file);
        }
    }

    private LoadedConfiguration Load(string variable, string value) =>
        ConfigurationLoader.Load(SystemDisk.Instance, [], [$"akkakv.data-dir={_directory.FullName}"], new Hashtable { [variable] = value });
}
