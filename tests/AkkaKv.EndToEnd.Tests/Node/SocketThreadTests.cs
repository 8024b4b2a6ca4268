using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Tests a node whose socket threads send the replies that another thread has written.</summary>
public sealed class SocketThreadTests
{
    private const int Clients = 12;

    [LinuxFact]
    public async Task The_setting_io_threads_gives_the_number_of_socket_threads()
    {
        using DataNode node = await StartAsync();
        Assert.Equal("5", (await node.CallAsync("CONFIG", "GET", "io-threads"))[1].Text);
        string[] threads = Directory.GetDirectories($"/proc/{node.Process.Id}/task");
        Assert.Equal(5, threads.Count(thread => File.ReadAllText(Path.Combine(thread, "comm")).StartsWith("akkakv sockets", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Clients_that_end_their_input_or_quit_at_once_get_every_reply()
    {
        using DataNode node = await StartAsync();
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(client => Task.Run(async () =>
        {
            for (int round = 1; round <= 100; round++)
            {
                using RespConnection connection = await node.ConnectAsync();
                await connection.SendRawAsync($"INCR counter:{client}\r\n{(round % 2 == 0 ? "QUIT\r\n" : "")}");
                connection.CloseSending();
                Assert.Equal($"{round}", (await connection.ReceiveAsync()).Text);
            }
        })));
    }

    [Fact]
    public async Task Replies_keep_their_order_when_requests_arrive_while_earlier_ones_are_answered()
    {
        const int Requests = 3_000;
        using DataNode node = await StartAsync();
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async client =>
        {
            using RespConnection connection = await node.ConnectAsync();
            Task sending = Task.Run(async () =>
            {
                for (int request = 0; request < Requests; request++)
                {
                    await connection.SendRawAsync($"INCR counter:{client}\r\n");
                }
            });
            for (int request = 1; request <= Requests; request++)
            {
                Assert.Equal($"{request}", (await connection.ReceiveAsync()).Text);
            }

            await sending;
        }));
    }

    private static Task<DataNode> StartAsync() => DataNode.StartAsync("akkakv.gateway.io-threads=5", "akkakv.persistence.save=");
}
