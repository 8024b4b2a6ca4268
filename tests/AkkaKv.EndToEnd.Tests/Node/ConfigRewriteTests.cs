using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Tests CONFIG REWRITE: settings changed at run time survive a restart, and the original configuration is not modified.</summary>
public sealed class ConfigRewriteTests
{
    [Fact]
    public async Task Run_time_settings_survive_a_restart_after_CONFIG_REWRITE()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await OkAsync(
            node, "CONFIG", "SET", "maxmemory", "100mb", "notify-keyspace-events", "KEx", "timeout", "77", "client-output-buffer-limit", "replica 64mb 32mb 5");
        await OkAsync(node, "ACL", "SETUSER", "alice", "on", ">secret", "~a:*", "+get");
        await OkAsync(node, "CONFIG", "REWRITE");
        await OkAsync(node, "CONFIG", "SET", "maxmemory-samples", "7");
        var file = Path.Combine(node.Folder, "settings.json");
        Assert.DoesNotContain("secret", await File.ReadAllTextAsync(file));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }

        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal("104857600", await GetAsync(node, "maxmemory"));
        Assert.Equal("xKE", await GetAsync(node, "notify-keyspace-events"));
        Assert.Equal("77", await GetAsync(node, "timeout"));
        Assert.Contains("slave 67108864 33554432 5", await GetAsync(node, "client-output-buffer-limit"));
        Assert.Equal("5", await GetAsync(node, "maxmemory-samples"));
        Assert.Equal("OK", (await node.CallAsync("AUTH", "alice", "secret")).Text);

        // Undo the earlier changes and run CONFIG REWRITE again; the undoing must survive a restart too.
        await OkAsync(node, "CONFIG", "SET", "timeout", "0");
        Assert.Equal("1", (await node.CallAsync("ACL", "DELUSER", "alice")).Text);
        await OkAsync(node, "CONFIG", "REWRITE");
        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal("0", await GetAsync(node, "timeout"));
        Assert.Equal("104857600", await GetAsync(node, "maxmemory"));
        Assert.StartsWith("WRONGPASS", (await node.CallAsync("AUTH", "alice", "secret")).Text);
    }

    [Fact]
    public async Task An_append_only_file_enabled_before_CONFIG_REWRITE_is_loaded_at_the_next_start()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await OkAsync(node, "CONFIG", "SET", "appendonly", "yes", "appendfsync", "always");
        await Eventually.TrueAsync("the append-only file is complete", async () =>
            await RespConnection.InfoHasAsync(node.Port, "persistence", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"));
        await OkAsync(node, "CONFIG", "REWRITE");
        await OkAsync(node, "SET", "a", "1");
        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal("1", (await node.CallAsync("GET", "a")).Text);
    }

    [Fact]
    public async Task The_master_of_a_standalone_replica_is_saved()
    {
        using var master = await DataNode.StartAsync();
        using var node = await DataNode.StartAsync();
        await OkAsync(node, "REPLICAOF", "127.0.0.1", $"{master.Port}");
        await OkAsync(node, "CONFIG", "REWRITE");
        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal($"{master.Port}", await RespConnection.InfoAsync(node.Port, "replication", "master_port"));
    }

    [Fact]
    public async Task CONFIG_SET_changes_the_connection_limits()
    {
        using var node = await DataNode.StartAsync();
        using var first = await node.ConnectAsync();
        Assert.Equal("OK", (await first.CallAsync("CONFIG", "SET", "maxclients", "1")).Text);
        Assert.Equal("ERR max number of clients reached", (await node.CallAsync("PING")).Text);
        Assert.Equal("OK", (await first.CallAsync("CONFIG", "SET", "maxclients", "10", "protected-mode", "no", "tcp-keepalive", "60")).Text);
        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
        Assert.Equal("no", await GetAsync(node, "protected-mode"));
    }

    private static async Task OkAsync(DataNode node, params string[] request) => Assert.Equal("OK", (await node.CallAsync(request)).Text);

    private static async Task<string> GetAsync(DataNode node, string name) => (await node.CallAsync("CONFIG", "GET", name))[1].Text;
}
