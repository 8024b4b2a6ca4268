using System.Net.Sockets;
using System.Text;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Watching;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Stress;

/// <summary>The further clients of <c>soak --stress</c>: idle ones, and writers that never wait for a reply, so that only the cluster slows them.</summary>
internal sealed class StressLoad(HostPort router, SoakEventLog timeline)
{
    private const int IdleClients = 3_000;
    private const int Writers = 4;

    /// <summary>Room for an empty node, the replication buffer's 256 MB, the queue of a stalled disk and a snapshot. The keys take a few megabytes.</summary>
    private const long ResidentKbMax = 768 * 1024;

    private long _sentBytes;
    private int _disconnected;

    public async Task RunAsync(CancellationToken stop)
    {
        var clients = new List<Task>();
        for (int i = 0; i < IdleClients + Writers && !stop.IsCancellationRequested; i++)
        {
            string value = new('x', i % 2 == 0 ? 100 : 8_000);
            string pipeline = string.Concat(Enumerable.Range(0, i < IdleClients ? 0 : 50).Select(key => $"SET flood:{i}:{key} {value}\r\n"));
            var served = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            clients.Add(RunClientAsync(Encoding.ASCII.GetBytes(pipeline), served, stop));
            await Task.WhenAny(served.Task, clients[^1]);
        }

        await Task.WhenAll(clients);
        timeline.Note($"{clients.Count} idle and flooding clients have sent {_sentBytes >> 20} MB");
    }

    public IEnumerable<ConsistencyViolation> Violations(IEnumerable<ResourceSample> samples)
    {
        if (_disconnected > 0)
        {
            yield return new ConsistencyViolation("clients stay connected", "router", $"{_disconnected} idle or flooding clients were disconnected");
        }

        foreach (ResourceSample peak in samples.GroupBy(sample => sample.Name).Select(process => process.MaxBy(sample => sample.ResidentKb)))
        {
            timeline.Note($"{peak.Name} had at most {peak.ResidentKb / 1024} MB");
            if (peak.ResidentKb > ResidentKbMax)
            {
                yield return new ConsistencyViolation("memory", peak.Name, $"{peak.ResidentKb / 1024} MB at {RunClock.Show(peak.AtUs)}");
            }
        }
    }

    private async Task RunClientAsync(byte[] pipeline, TaskCompletionSource served, CancellationToken stop)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(router.Host, router.Port, stop);
            await client.GetStream().WriteAsync("PING\r\n"u8.ToArray(), stop);
            await client.GetStream().ReadExactlyAsync(new byte[1], stop);
            served.SetResult();
            Task reading = client.GetStream().CopyToAsync(Stream.Null, bufferSize: 4096, stop);
            while (pipeline.Length > 0)
            {
                await client.GetStream().WriteAsync(pipeline, stop).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                Interlocked.Add(ref _sentBytes, pipeline.Length);
            }

            await reading;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or InvalidOperationException)
        {
            // The connection has ended, which is right only at the end of the run.
        }

        Interlocked.Add(ref _disconnected, stop.IsCancellationRequested ? 0 : 1);
    }
}
