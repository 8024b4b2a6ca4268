using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>Nodes that are asked to stop while their data cannot be saved.</summary>
public sealed class StopWithoutSavingTests
{
    [Theory]
    [InlineData("TERM")]
    [InlineData("INT")]
    public async Task A_node_whose_data_cannot_be_saved_goes_on_serving_and_says_why_until_a_second_signal(string signal)
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=3600 1");
        Assert.Equal("OK", (await node.CallAsync("SET", "key", "value")).Text);
        ReplaceWithFile(node.Folder);
        node.Process.Signal(signal);
        await node.Process.LineAsync("does not stop, because the data cannot be saved");
        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
        Assert.Equal("OK", (await node.CallAsync("SET", "key", "other")).Text);

        node.Process.Signal(signal);
        Assert.Equal(1, await node.Process.EndAsync());
    }

    [Fact]
    public async Task The_second_signal_saves_the_data_if_saving_works_again()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=3600 1");
        await node.CallAsync("SET", "key", "value");
        Directory.Move(node.Folder, node.Folder + ".away");
        node.Process.Signal("TERM");
        await node.Process.LineAsync("does not stop");
        Directory.Move(node.Folder + ".away", node.Folder);
        node.Process.Signal("TERM");
        Assert.Equal(0, await node.Process.EndAsync());
        await node.RestartAsync();
        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
    }

    [SmallDiskFact]
    public async Task An_append_only_file_on_a_full_disk_keeps_the_node_from_stopping()
    {
        using var disk = TinyInMemoryFileSystem.Mount(sizeKilobytes: 1024);
        using var node = await DataNode.StartAsync($"akkakv.data-dir={disk.Path}", "akkakv.persistence.appendonly=on", "akkakv.persistence.save=");
        await Eventually.TrueAsync("a full disk", async () => (await node.CallAsync("SETRANGE", "key", "0", new string('x', 100_000))).IsError);
        node.Process.Signal("TERM");
        await node.Process.LineAsync("does not stop, because the append-only file lacks the latest writes: No space left on device");
        Assert.Equal(100_000, (await node.CallAsync("STRLEN", "key")).Integer);
        node.Process.Signal("TERM");
        Assert.Equal(1, await node.Process.EndAsync());
    }

    /// <summary>Replaces the directory with a file, so that nothing can be written into it.</summary>
    private static void ReplaceWithFile(string directory)
    {
        Directory.Delete(directory, recursive: true);
        File.WriteAllText(directory, "");
    }
}
