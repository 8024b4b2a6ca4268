using System.Collections.Concurrent;
using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// A client library in cluster mode that increments counters in all shards. Each reply shows whether an earlier increment was lost or doubled.
/// </summary>
public sealed class ClusterCounterClient : IAsyncDisposable
{
    private const int KeyCount = 24;

    private readonly ConcurrentQueue<(string Text, bool IsLoss)> _incidents = new();
    private readonly Action _end;
    private readonly Task _counting;
    private volatile bool _isEnding;
    private int _answeredInARow;

    private ClusterCounterClient(string name, Func<string, Task<string>> increment, Action end)
    {
        (Name, _end) = (name, end);
        _counting = CountAsync(increment);
    }

    /// <summary>The client library's name.</summary>
    public string Name { get; }

    /// <summary>Starts one of <see cref="ClientLibrary.OfClusters"/>.</summary>
    public static ClusterCounterClient Start(ClientLibrary library, IEnumerable<int> ports)
    {
        var process = Process.Start(new ProcessStartInfo(library.Program, [library.ScriptPath, library.Name, .. ports.Select(port => $"{port}")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        return new ClusterCounterClient(library.Name, IncrementAsync, process.Kill);

        async Task<string> IncrementAsync(string key)
        {
            await process.StandardInput.WriteLineAsync(key);
            return await process.StandardOutput.ReadLineAsync() ?? throw new IOException("its process has ended");
        }
    }

    /// <summary>Starts incrementing counters with StackExchange.Redis.</summary>
    public static async Task<ClusterCounterClient> StartStackExchangeAsync(IEnumerable<int> ports)
    {
        ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"{string.Join(',', ports.Select(port => $"127.0.0.1:{port}"))},abortConnect=false");
        return new ClusterCounterClient("StackExchange.Redis", async key => $"{await connection.GetDatabase().StringIncrementAsync(key)}", connection.Dispose);
    }

    /// <summary>
    /// Waits until the client has successfully incremented every counter again. Returns the errors and the unexpected counter values seen since the last call.
    /// </summary>
    public async Task<List<(string Text, bool IsLoss)>> GoesOnAsync(TimeSpan patience)
    {
        Interlocked.Exchange(ref _answeredInARow, 0);
        await Eventually.TrueAsync(
            $"{Name} counts on all keys",
            () => Volatile.Read(ref _answeredInARow) > KeyCount ? Task.FromResult(true) : throw new IOException(_incidents.LastOrDefault().Text ?? "no answer"),
            patience);
        List<(string, bool)> incidents = [];
        while (_incidents.TryDequeue(out (string, bool) incident))
        {
            incidents.Add(incident);
        }

        return incidents;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _isEnding = true;
        _end();
        await _counting;
    }

    private async Task CountAsync(Func<string, Task<string>> increment)
    {
        long[] counts = new long[KeyCount];
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (int key = 0; !_isEnding && await pace.WaitForNextTickAsync(); key = (key + 1) % KeyCount)
        {
            string reply;
            try
            {
                reply = await increment($"counter:{Name}:{key}");
            }
            catch (Exception e) when (e is RedisException or TimeoutException or IOException or ObjectDisposedException)
            {
                reply = e.Message;
            }

            if (!long.TryParse(reply, out long count))
            {
                _incidents.Enqueue((reply, false));
                Interlocked.Exchange(ref _answeredInARow, 0);
                continue;
            }

            if (count != counts[key] + 1)
            {
                _incidents.Enqueue(($"{count} came after {counts[key]}", count <= counts[key]));
            }

            counts[key] = count;
            Interlocked.Increment(ref _answeredInARow);
        }
    }
}
