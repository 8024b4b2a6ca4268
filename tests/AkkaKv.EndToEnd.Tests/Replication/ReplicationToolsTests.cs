using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Tests the redis-cli modes that act as a replica, with an AkkaKv node as the master.</summary>
public sealed class ReplicationToolsTests
{
    private const string Library = "#!lua name=mine\nredis.register_function{function_name='answer', callback=function() return 42 end, flags={'no-writes'}}";

    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_shows_the_stream_as_a_replica()
    {
        await using var ours = await InProcessNode.StartAsync();
        await ours.WriteAsync(1, 100);
        using var cli = TestProcess.Start("redis-cli", "-p", $"{ours.Port}", "--replica");
        await Eventually.TrueAsync("it is attached", async () =>
            (await ours.InfoAsync("replication", "slave0"))?.Contains("state=online", StringComparison.Ordinal) == true);
        Assert.Equal("OK", await ours.CallAsync("SET", "seen", "by the replica"));
        await Eventually.TrueAsync("the write", () => Task.FromResult(cli.Output.Contains("\"SET\",\"seen\",\"by the replica\"", StringComparison.Ordinal)));
    }

    [RequiresProgram("redis-cli", "redis-check-rdb", "redis-server")]
    public async Task Redis_cli_fetches_an_RDB_with_only_the_functions()
    {
        await using var ours = await InProcessNode.StartAsync();
        await ours.WriteAsync(1, 100);
        Assert.Equal("mine", await ours.CallAsync("FUNCTION", "LOAD", Library));
        using var folder = new TestDirectory();
        var file = Path.Combine(folder.FullName, "functions.rdb");
        var (code, output) = await TestProcess.RunAsync("redis-cli", "-p", $"{ours.Port}", "--functions-rdb", file);
        Assert.True(code == 0, output);
        (code, output) = await TestProcess.RunAsync("redis-check-rdb", file);
        Assert.True(code == 0, output);
        using var redis = await RedisReplicationServer.StartAsync("--dir", folder.FullName, "--dbfilename", "functions.rdb");
        Assert.Equal("0", await redis.CallAsync("DBSIZE"));
        Assert.Equal("42", await redis.CallAsync("FCALL_RO", "answer", "0"));
    }
}
