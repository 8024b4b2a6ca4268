using System.Buffers;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>
/// Clients that send pipelines of writes without a pause, in RESP2 and RESP3. Each knows what every reply must be, and fails on an error, a disconnect, or a
/// write that was lost or ran twice.
/// </summary>
internal sealed class CheckedWriteLoad : IDisposable
{
    private const string Script = "redis.call('RPUSH', KEYS[2], 'x') return redis.call('INCR', KEYS[1])";

    private readonly CancellationTokenSource _end = new();
    private readonly int _port;
    private readonly string _jobs;
    private readonly long[] _rounds;
    private readonly Task[] _work;

    /// <param name="port">The router's port.</param>
    /// <param name="tag">The hash tag of the keys.</param>
    /// <param name="otherTag">The hash tag of one more key. If another shard has it, the router splits two of the requests.</param>
    public CheckedWriteLoad(int port, string tag = "a", string otherTag = "b")
    {
        string Key(string name) => $"{{{tag}}}{name}";
        (_port, _jobs) = (port, Key("jobs"));
        (string list, string inTransaction, string here, string there) = (Key("list"), Key("in transaction"), Key("here"), $"{{{otherTag}}}from {tag}");

        // For each client: its pipeline in round n, and the reply that each command must get. The producer and the consumer of the jobs come last.
        Func<long, (string[] Command, string? Reply)[]>[] clients =
        [
            n => [.. Enumerable.Range(1, 16).Select(i => ((string[])["INCR", Key("counter")], (string?)$"{(16 * (n - 1)) + i}"))],
            n => [(["RPUSH", list, $"{n}"], "1"), (["LLEN", list], "1"), (["LPOP", list], $"{n}")],
            n => [(["MULTI"], "OK"), (["INCR", inTransaction], "QUEUED"), (["INCR", inTransaction], "QUEUED"), (["EXEC"], $"{2 * n}")],
            n => [(["EVAL", Script, "2", Key("in script"), Key("calls")], $"{n}")],
            n => [(["MSET", here, $"{n}", there, $"{n}"], "OK"), (["DEL", here, there], "2")],
            n => [(["LPUSH", _jobs, $"{n}"], null)],
            n => [(["BRPOP", _jobs, "0"], $"{n}")],
        ];
        _rounds = new long[clients.Length];
        _work = [.. clients.Select(WorkAsync)];
    }

    /// <summary>How many pipelines have been answered.</summary>
    public long Rounds => _rounds.Sum();

    /// <summary>Waits until each client has had ten more pipelines answered.</summary>
    public Task AwaitProgressAsync()
    {
        long[] before = [.. _rounds];
        return Eventually.TrueAsync("ten more rounds of each client", () =>
        {
            Assert.All(_work, client => Assert.False(client.IsCompleted, client.Exception?.Message));
            return Task.FromResult(_rounds.Zip(before).All(rounds => rounds.First >= rounds.Second + 10));
        });
    }

    /// <summary>Ends the clients, and checks that exactly the jobs that were not popped are left.</summary>
    public async Task StopAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_work[..^1]);

        // The consumer may be waiting for one more job.
        await RespConnection.OnceAsync(_port, "LPUSH", _jobs, $"{_rounds[^2] + 1}");
        await _work[^1];
        Assert.Equal(_rounds[^2] + 1 - _rounds[^1], (await RespConnection.OnceAsync(_port, "LLEN", _jobs)).Integer);
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
    }

    private async Task WorkAsync(Func<long, (string[] Command, string? Reply)[]> pipelineOf, int client)
    {
        using RespConnection connection = await RespConnection.OpenAsync(_port);
        await connection.CallAsync("HELLO", $"{2 + (client % 2)}");
        while (!_end.IsCancellationRequested)
        {
            var (pipeline, bytes) = (pipelineOf(_rounds[client] + 1), new ArrayBufferWriter<byte>());
            Array.ForEach(pipeline, step => RequestWriter.Write(bytes, step.Command));
            await connection.SendRawAsync(bytes.WrittenMemory);
            foreach ((string[] command, string? expected) in pipeline)
            {
                RespValue reply = await connection.ReceiveAsync();
                string text = reply.Items is [.., var last] ? last.Text : reply.Text;
                Assert.True(!reply.IsError && text == (expected ?? text), $"{string.Join(' ', command)} got {reply} instead of {expected}");
            }

            _rounds[client]++;
        }
    }
}
