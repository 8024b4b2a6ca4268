using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Soak;
using AkkaKv.Proof.Soak.Links;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Server.Local;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Tests;

/// <summary>The master's host is silently partitioned from all others. The master keeps running, with the clients on its side.</summary>
[Trait("Suite", "Slow")]
public sealed class CutOffMasterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_partitioned_master_takes_no_write_once_its_successor_does_and_rejoins_as_a_caught_up_replica()
    {
        string directory = Directory.CreateTempSubdirectory("akkakv-cut-").FullName;
        var options = new SoakOptions(TimeSpan.Zero, 0, Replicas: 2, Sentinels: 3, Links: true, [], 0, 0, "", directory);
        using (var topology = new SoakTestCluster(options, directory))
        {
            foreach (NodeProcess node in topology.Nodes)
            {
                topology.Start(node);
            }

            NodeProcess old = topology.Nodes.Single(node => node.Plan.Role == LocalProcessRole.Master);
            await UntilAsync("both replicas", async () => (await AskAsync(old, "INFO", "replication")).Split("state=online").Length == 3);

            using var end = new CancellationTokenSource();
            var beside = new ListAppender(old.Port, "beside");
            var across = new ListAppender(topology.Router.Port, "across");
            Task writing = Task.WhenAll(Task.Run(() => beside.RunAsync(end.Token)), Task.Run(() => across.RunAsync(end.Token)));
            await UntilAsync("writes on both sides", () => Task.FromResult(beside.Acknowledged.Length > 50 && across.Acknowledged.Length > 50));

            topology.Isolate(old);
            // Clients on the isolated master's side connect to it directly, not through a proxy.
            topology.Links.InjectFault(NetworkLinkFaults.Anybody, old.Name, new LinkFaultState(IsHeld: true, 0));
            topology.Links.InjectFault(old.Name, NetworkLinkFaults.Anybody, new LinkFaultState(IsHeld: true, 0));
            long cutAt = Stopwatch.GetTimestamp();
            await UntilAsync("writes at a successor", () => Task.FromResult(across.Acknowledged.Count(write => write.SentAt > cutAt) > 50));
            await UntilAsync("a refusal by the old master",
                () => Task.FromResult(beside.LastError.StartsWith("READONLY This master has no lease", StringComparison.Ordinal)));
            AcknowledgedWrite last = beside.Acknowledged[^1];
            AcknowledgedWrite first = across.Acknowledged.First(write => write.SentAt > cutAt);
            Assert.True(
                last.SentAt < first.AnsweredAt,
                $"the old master took a write {Stopwatch.GetElapsedTime(first.AnsweredAt, last.SentAt).TotalMilliseconds:F1} ms after its successor had "
                    + $"taken one");

            topology.Links.HealAll();
            await UntilAsync("the old master as a replica", async () =>
                await AskAsync(old, "INFO", "replication") is var info && info.Contains("role:slave", StringComparison.Ordinal)
                    && info.Contains("master_link_status:up", StringComparison.Ordinal));
            await end.CancelAsync();
            await writing;

            string[] acknowledged = [.. across.Acknowledged.Where(write => write.SentAt > cutAt).Select(write => write.Value)];
            foreach (NodeProcess node in topology.DataNodes)
            {
                await UntilAsync($"all that was acknowledged at {node.Name}", async () =>
                {
                    using RespClient client = await ConnectAsync(node.Port, CancellationToken.None);
                    RespValue list = await client.CallAsync(CancellationToken.None, "LRANGE", "across", "0", "-1");
                    return !acknowledged.Except(list.Items.Select(item => item.Text)).Any();
                });
            }
        }

        Directory.Delete(directory, recursive: true);
    }

    private static async Task<string> AskAsync(NodeProcess node, params string[] request)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        using RespClient client = await ConnectAsync(node.Port, deadline.Token);
        return (await client.CallAsync(deadline.Token, request)).Text;
    }

    private static Task<RespClient> ConnectAsync(int port, CancellationToken cancel) => RespClient.ConnectAsync(new HostPort("127.0.0.1", port), null, cancel);

    private static async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                if (await condition())
                {
                    return;
                }
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
            {
                // Ignore the connection error and retry: the server is not serving yet.
            }
            Assert.True(Stopwatch.GetElapsedTime(started) < Patience, $"{what}: not within {Patience.TotalSeconds} s");
            await Task.Delay(20);
        }
    }

    /// <summary>An acknowledged write, with the earliest and latest time at which it can have been executed.</summary>
    private sealed record AcknowledgedWrite(string Value, long SentAt, long AnsweredAt);

    /// <summary>A client that appends consecutive numbers to a list through one server port.</summary>
    private sealed class ListAppender(int port, string list)
    {
        private const int PaceMs = 5;

        private readonly Lock _gate = new();
        private readonly List<AcknowledgedWrite> _acknowledged = [];

        /// <summary>The writes acknowledged so far, oldest first.</summary>
        public AcknowledgedWrite[] Acknowledged
        {
            get
            {
                lock (_gate)
                {
                    return [.. _acknowledged];
                }
            }
        }

        /// <summary>The text of the most recent error reply.</summary>
        public string LastError { get; private set; } = "";

        public async Task RunAsync(CancellationToken end)
        {
            int number = 0;
            while (!end.IsCancellationRequested)
            {
                try
                {
                    using RespClient client = await ConnectAsync(port, end);
                    while (true)
                    {
                        string value = $"{++number}";
                        long sentAt = Stopwatch.GetTimestamp();
                        RespValue reply = await client.CallAsync(end, "RPUSH", list, value);
                        long answeredAt = Stopwatch.GetTimestamp();
                        if (reply.Kind == RespKind.Error)
                        {
                            LastError = reply.Text;
                        }
                        else
                        {
                            Keep(new AcknowledgedWrite(value, sentAt, answeredAt));
                        }

                        await Task.Delay(PaceMs, end);
                    }
                }
                catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
                {
                    // Either the connection broke, which leaves one write's outcome unknown, or the test is over.
                    await Task.Delay(10 * PaceMs, CancellationToken.None);
                }
            }
        }

        private void Keep(AcknowledgedWrite write)
        {
            lock (_gate)
            {
                _acknowledged.Add(write);
            }
        }
    }
}
