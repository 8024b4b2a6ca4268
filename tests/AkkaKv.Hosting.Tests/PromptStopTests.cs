using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.Hosting.Tests;

/// <summary>No client keeps an embedded node from stopping.</summary>
public sealed class PromptStopTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("redis.call('SET', 'half', 1)", true)]
    public async Task A_stop_interrupts_an_endless_script_and_saves_none_of_its_writes(string write, bool appendOnly)
    {
        using var directory = new TestDirectory();
        var options = new AkkaKvOptions { DataDirectory = directory.FullName, AppendOnly = appendOnly };
        var server = await AkkaKvServer.StartAsync(options);
        await using (var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString + ",allowAdmin=true"))
        await using (var observer = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString))
        {
            await client.GetDatabase().StringSetAsync("before", "kept");
            await client.GetDatabase().ExecuteAsync("CONFIG", "SET", "busy-reply-threshold", 1);
            client.GetDatabase().Execute("EVAL", [$"{write} while true do end", 0], CommandFlags.FireAndForget);
            await AwaitBusyAsync(observer.GetDatabase()).WaitAsync(Patience);

            await server.DisposeAsync().AsTask().WaitAsync(Patience);
        }

        await using var next = await AkkaKvServer.StartAsync(options);
        await using var reader = await ConnectionMultiplexer.ConnectAsync(next.ConnectionString);
        Assert.Equal(["kept", RedisValue.Null], await reader.GetDatabase().StringGetAsync(["before", "half"]));
    }

    private static async Task AwaitBusyAsync(IDatabase database)
    {
        while (await Record.ExceptionAsync(() => database.StringGetAsync("before")) is not RedisServerException)
        {
            await Task.Yield();
        }
    }
}
