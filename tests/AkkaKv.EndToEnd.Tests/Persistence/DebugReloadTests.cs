using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>DEBUG RELOAD with its options.</summary>
public sealed class DebugReloadTests
{
    [Fact]
    public async Task The_file_replaces_the_data_or_is_merged_with_them()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await node.CallAsync("MSET", "both", "file", "file", "file");
        await node.CallAsync("PEXPIREAT", "file", "1900000000123");
        Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
        await node.CallAsync("DEL", "file");
        await node.CallAsync("MSET", "both", "memory", "memory", "memory");
        await node.CallAsync("RPUSH", "list", "a", "b");
        await node.CallAsync("PEXPIREAT", "list", "1900000000456");

        Assert.StartsWith("ERR Error trying to load the RDB dump", (await node.CallAsync("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH")).Text);
        Assert.Equal("memory", (await node.CallAsync("GET", "both")).Text);

        Assert.Equal("OK", (await node.CallAsync("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH", "MERGE")).Text);
        Assert.Equal("[\"file\", \"file\", \"memory\"]", (await node.CallAsync("MGET", "both", "file", "memory")).ToString());
        Assert.Equal("[\"a\", \"b\"]", (await node.CallAsync("LRANGE", "list", "0", "-1")).ToString());
        Assert.Equal(1_900_000_000_456, (await node.CallAsync("PEXPIRETIME", "list")).Integer);
        Assert.Equal(1_900_000_000_123, (await node.CallAsync("PEXPIRETIME", "file")).Integer);

        Assert.Equal("OK", (await node.CallAsync("DEBUG", "RELOAD", "NOSAVE")).Text);
        Assert.Equal(2, (await node.CallAsync("DBSIZE")).Integer);
    }

    [Fact]
    public async Task Function_libraries_are_also_reloaded_from_the_file()
    {
        static string Library(string name, int value) => $"#!lua name={name}\nredis.register_function('{name}', function() return {value} end)";
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await node.CallAsync("FUNCTION", "LOAD", Library("both", 1));
        Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
        await node.CallAsync("FUNCTION", "LOAD", "REPLACE", Library("both", 2));
        await node.CallAsync("FUNCTION", "LOAD", Library("later", 3));

        Assert.Equal("OK", (await node.CallAsync("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH", "MERGE")).Text);
        Assert.Equal(1, (await node.CallAsync("FCALL", "both", "0")).Integer);
        Assert.Equal(3, (await node.CallAsync("FCALL", "later", "0")).Integer);

        Assert.Equal("OK", (await node.CallAsync("DEBUG", "RELOAD", "NOSAVE")).Text);
        Assert.Equal("ERR Function not found", (await node.CallAsync("FCALL", "later", "0")).Text);
        Assert.Equal(1, (await node.CallAsync("FCALL", "both", "0")).Integer);
    }
}
