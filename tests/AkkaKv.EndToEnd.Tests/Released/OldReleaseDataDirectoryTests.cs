using System.Text.Json;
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
}
