using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Persistence;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Tests that data directories written by released versions can still be opened. Each test folder holds a directory and its expected content. The directory was
/// written by a process named <c>node</c>, or by an unnamed one, which used its address as its name.
/// </summary>
public sealed class OldReleaseDataDirectoryTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("3b82a03", "rdb", "node", "akkakv.name=node")]
    [InlineData("3b82a03", "aof", "node", "akkakv.name=node")]
    [InlineData("3b82a03", "rdb", "10.1.0.7-6379", "akkakv.gateway.announce-host=10.1.0.9")]
    [InlineData("3b82a03", "aof", "10.1.0.7-6379", "akkakv.gateway.announce-host=10.1.0.9")]
    [InlineData("3b82a03", "rdb", "10.1.0.7-6379", "akkakv.gateway.announce-host=127.0.0.1")]
    [InlineData("ab3639c", "rdb", "node", "akkakv.name=node")]
    [InlineData("ab3639c", "aof", "node", "akkakv.name=node")]
    [InlineData("f12ec17", "rdb", "node", "akkakv.name=node")]
    [InlineData("f12ec17", "aof", "node", "akkakv.name=node")]
    [InlineData("e796840", "rdb", "node", "akkakv.name=node")]
    [InlineData("e796840", "aof", "node", "akkakv.name=node")]
    public async Task A_data_directory_of_a_released_version_opens_whole(string version, string kind, string folder, string identity)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(version, kind, "node"), Path.Combine(_directory.FullName, folder));
        using var expected = JsonDocument.Parse(await File.ReadAllBytesAsync(PastReleaseDataFiles.PathOf(version, "expected.json")));
        var facts = expected.RootElement.GetProperty(kind);
        string[] settings = [.. facts.GetProperty("settings").EnumerateArray().Select(setting => setting.GetString()!)];
        using var node = await DataNode.StartAsync([$"akkakv.data-dir={_directory.FullName}", identity, .. settings]);
        Assert.Equal(facts.GetProperty("digest").GetString(), await AofFolder.DigestAsync(node.Port));
        Assert.Equal(facts.GetProperty("dbsize").GetInt64(), (await node.CallAsync("DBSIZE")).Integer);
        Assert.Equal(facts.GetProperty("maxmemory").GetString(), (await node.CallAsync("CONFIG", "GET", "maxmemory")).Items[1].Text);
        Assert.Equal(facts.GetProperty("double").GetInt64(), (await node.CallAsync("FCALL", "double", "0", "21")).Integer);
    }

    [Fact]
    public async Task A_sentinel_of_the_first_release_keeps_its_id_its_master_and_its_epoch()
    {
        // The files name the ports from 7000 on, which another program may use.
        var basePort = FreePorts.Block(60);
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf("3b82a03", "sentinel"), _directory.FullName);
        foreach (var file in Directory.GetFiles(_directory.FullName, "*", SearchOption.AllDirectories))
        {
            var text = await File.ReadAllTextAsync(file);
            await File.WriteAllTextAsync(file, Regex.Replace(text, @"(?<=[ :])70(\d\d)\b", port => $"{basePort + int.Parse(port.Groups[1].Value, null)}"));
        }

        using var sentinel = TestProcess.AkkaKv(
            "node", Path.Combine(_directory.FullName, "sentinel-7011.conf"), "--set", $"akkakv.data-dir={_directory.FullName}");
        var reply = await Eventually.ResultAsync("the sentinel", async () =>
            await RespConnection.OnceAsync(basePort + 11, "SENTINEL", "MASTER", "mymaster") is { IsError: false } found ? found : null);

        var master = reply.Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text);
        Assert.Equal(($"{basePort + 2}", "5", "2", "2"), (master["port"], master["config-epoch"], master["num-slaves"], master["num-other-sentinels"]));
        Assert.Equal("f0bfc51701b2c48ba481bcb54f0c5e904e8f34e4", (await RespConnection.OnceAsync(basePort + 11, "SENTINEL", "MYID")).Text);
    }
}
