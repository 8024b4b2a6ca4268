using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>
/// Kills nodes while clients write. Acknowledged writes must survive under every <c>appendfsync</c> policy. <c>AOF_KILLS</c> sets the number of kills; the
/// default is a few.
/// </summary>
public sealed class AofKillTests
{
    private const int Clients = 4;

    private static readonly int Kills =
        int.TryParse(Environment.GetEnvironmentVariable("AOF_KILLS"), NumberStyles.None, CultureInfo.InvariantCulture, out var kills) ? kills : 4;

    [Theory]
    [InlineData("always")]
    [InlineData("everysec")]
    [InlineData("no")]
    public async Task An_acknowledged_write_outlives_the_process(string fsync)
    {
        using var node = await StartAsync(fsync);
        var random = new Random(13);
        var acknowledged = new long[Clients];
        for (var kill = 0; kill < Kills; kill++)
        {
            // Half of the clients send one request at a time, and the other half send pipelines of 16.
            var clients = Enumerable.Range(0, Clients)
                .Select(client => CountAsync(node.Port, $"client:{client}", acknowledged[client], client % 2 == 0 ? 1 : 16)).ToArray();
            if (kill % 3 == 1)
            {
                await node.CallAsync("BGREWRITEAOF");
            }

            await Task.Delay(random.Next(20, kill % 4 == 3 ? 1500 : 250));
            node.Process.Kill();
            acknowledged = await Task.WhenAll(clients);
            await node.RestartAsync();
            for (var client = 0; client < Clients; client++)
            {
                var found = await ValueAsync(node, $"client:{client}");
                Assert.True(found >= acknowledged[client], $"kill {kill}: {found} of client {client}, who was told {acknowledged[client]}");
                acknowledged[client] = found;
            }
        }
    }

    [Fact]
    public async Task An_element_that_a_waiting_client_was_given_does_not_come_back()
    {
        using var node = await StartAsync("everysec");
        for (var kill = 0; kill < Kills; kill++)
        {
            await node.CallAsync("DEL", "queue");
            var producer = PushAsync(node.Port);
            var consumer = PopAsync(node.Port);
            await Task.Delay(100 + (kill * 37 % 200));
            node.Process.Kill();
            await producer;
            var last = await consumer;
            await node.RestartAsync();
            var first = (await node.CallAsync("LINDEX", "queue", "0")) is { IsNull: false } value
                ? long.Parse(value.Text, CultureInfo.InvariantCulture)
                : long.MaxValue;
            Assert.True(first > last, $"kill {kill}: {first} is in the queue, and {last} was given to a client");
        }
    }

    private static Task<DataNode> StartAsync(string fsync) =>
        DataNode.StartAsync("akkakv.persistence.appendonly=on", $"akkakv.persistence.appendfsync={fsync}", "akkakv.persistence.save=");

    /// <summary>Increments a counter in pipelines of <paramref name="atOnce"/> until the connection breaks; returns the last acknowledged value.</summary>
    private static async Task<long> CountAsync(int port, string key, long from, int atOnce)
    {
        var last = from;
        await UntilBrokenAsync(port, async connection =>
        {
            await connection.SendRawAsync(string.Concat(Enumerable.Repeat($"INCR {key}\r\n", atOnce)));
            for (var reply = 0; reply < atOnce; reply++)
            {
                var value = await connection.ReceiveAsync();
                Assert.False(value.IsError, value.Text);
                Assert.Equal(last + 1, value.Integer);
                last = value.Integer;
            }
        });
        return last;
    }

    private static Task PushAsync(int port)
    {
        var number = 0;
        return UntilBrokenAsync(port, connection => connection.CallAsync("RPUSH", "queue", $"{++number}"));
    }

    private static async Task<long> PopAsync(int port)
    {
        long last = 0;
        await UntilBrokenAsync(
            port, async connection => last = long.Parse((await connection.CallAsync("BLPOP", "queue", "0")).Items[1].Text, CultureInfo.InvariantCulture));
        return last;
    }

    private static async Task UntilBrokenAsync(int port, Func<RespConnection, Task> request)
    {
        try
        {
            using var connection = await RespConnection.OpenAsync(port);
            while (true)
            {
                await request(connection);
            }
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            // The connection is expected to break, because the test kills the node.
        }
    }

    private static async Task<long> ValueAsync(DataNode node, string key) =>
        (await node.CallAsync("GET", key)) is { IsNull: false } value ? long.Parse(value.Text, CultureInfo.InvariantCulture) : 0;
}
