using System.Collections.Concurrent;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Clients that increment counters in many hash slots through a router. They never retry a request, and record every reply that is not the counter's expected
/// next value.
/// </summary>
/// <param name="prefix">Begins the names of the counters.</param>
internal sealed class CounterIncrementClients(string prefix = "counter") : IAsyncDisposable
{
    private const int ClientCount = 4;
    private const int KeysPerClient = 16;

    private readonly long[] _counts = new long[ClientCount * KeysPerClient];
    private readonly ConcurrentQueue<string> _problems = new();
    private readonly Task[] _clients = [.. Enumerable.Repeat(Task.CompletedTask, ClientCount)];
    private volatile bool _isStopping;

    /// <summary>Switches all clients to another router, after each has received its last reply from the previous one.</summary>
    public Task UseAsync(int routerPort) => UseAsync(() => RespConnection.OpenAsync(routerPort));

    /// <inheritdoc cref="UseAsync(int)"/>
    public async Task UseAsync(Func<Task<RespConnection>> connect)
    {
        await StopAsync();
        _isStopping = false;
        for (var client = 0; client < ClientCount; client++)
        {
            _clients[client] = CountAsync(client, connect);
        }
    }

    /// <summary>Waits until every counter has been incremented again, and fails if a client has seen a problem.</summary>
    public async Task AssertProgressAsync(string after)
    {
        long[] before = [.. _counts];
        await Eventually.TrueAsync($"increments of all counters after {after}", () =>
        {
            Assert.True(_problems.IsEmpty, $"After {after}:\n{string.Join('\n', _problems)}");
            return Task.FromResult(before.Select((count, key) => Volatile.Read(ref _counts[key]) > count).All(hasGrown => hasGrown));
        });
    }

    /// <summary>Stops counting, and compares each counter with the increments that were acknowledged.</summary>
    public async Task AssertNothingLostAsync(int routerPort)
    {
        await StopAsync();
        Assert.Empty(_problems);
        var values = await Eventually.ResultAsync("the counters", async () =>
            await RespConnection.OnceAsync(routerPort, ["MGET", .. _counts.Select((_, key) => Name(key))]) is { Kind: RespKind.Array } reply
                ? reply.Items.Select(value => value.Text).ToList()
                : null);
        Assert.Equal(_counts.Select(count => $"{count}"), values);
    }

    /// <summary>Stops the clients after each has received its outstanding reply.</summary>
    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_clients);
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private string Name(int key) => $"{prefix}:{key}";

    private async Task CountAsync(int client, Func<Task<RespConnection>> connect)
    {
        try
        {
            using var connection = await connect();
            for (var round = 0; !_isStopping; round++)
            {
                var key = (client * KeysPerClient) + (round % KeysPerClient);
                var reply = await connection.CallAsync("INCR", Name(key));
                if (reply.Kind != RespKind.Integer || reply.Integer != _counts[key] + 1)
                {
                    throw new InvalidDataException($"{Name(key)} was {_counts[key]}, and INCR answered {reply}");
                }

                Volatile.Write(ref _counts[key], reply.Integer);
            }
        }
        catch (Exception problem) when (problem is IOException or InvalidDataException or OperationCanceledException or System.Net.Sockets.SocketException)
        {
            _problems.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} client {client}: {problem.Message}");
        }
    }
}
