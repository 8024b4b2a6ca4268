using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Changing the log level at run time with CONFIG SET loglevel.</summary>
public sealed class LogLevelTests
{
    [Fact]
    public async Task The_log_level_changes_at_run_time()
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        await LogAsync(node, "LOG_DEBUG", "first");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "loglevel", "debug")).Text);
        await LogAsync(node, "LOG_DEBUG", "second");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "loglevel", "warning")).Text);
        await LogAsync(node, "LOG_NOTICE", "third");
        await LogAsync(node, "LOG_WARNING", "fourth");
        await Eventually.TrueAsync("the last line", () => Task.FromResult(node.Process.Output.Contains("fourth", StringComparison.Ordinal)));
        Assert.Contains("second", node.Process.Output);
        Assert.DoesNotContain("first", node.Process.Output);
        Assert.DoesNotContain("third", node.Process.Output);
    }

    private static Task LogAsync(DataNode node, string level, string text) => node.CallAsync("EVAL", $"redis.log(redis.{level}, ARGV[1])", "0", text);
}
