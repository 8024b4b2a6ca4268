using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Proof.Soak.Topology;

namespace AkkaKv.Proof.Soak.Scaling;

/// <summary>
/// Scales a test cluster by starting and stopping data nodes in groups of three, as an operator would. Between these steps it kills processes.
/// </summary>
internal sealed class ScalingEvents(ScalingTopology topology, SoakEventLog timeline, RunClock clock, Random random)
{
    /// <summary>The fewest data nodes per shard that still have a quorum while one is down.</summary>
    public const int Few = 3;

    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(120);

    private readonly List<ConsistencyViolation> _violations = [];

    /// <summary>The violations found: a node that did not leave, or a process that exited by itself.</summary>
    public IReadOnlyList<ConsistencyViolation> Violations => _violations;

    /// <summary>The number of events of each kind.</summary>
    public Dictionary<string, int> Counts { get; } = [];

    private NodeProcess[] Running => [.. topology.DataNodes.Where(node => node.Id != 0)];

    /// <summary>Injects random events (adding or removing data nodes, killing processes) one after another until the test's duration has passed.</summary>
    public async Task RunAsync(TimeSpan duration, CancellationToken stop)
    {
        while (clock.NowUs < duration.TotalMicroseconds && !stop.IsCancellationRequested)
        {
            await WaitAsync(4, 12, stop);
            LookForDead();
            int choice = random.Next(12);
            if (choice < 5)
            {
                await (Running.Length > Few + 1 ? ShrinkAsync() : GrowAsync());
            }
            else if (choice < 8)
            {
                await KillAsync("data nodes killed", [random.GetItems(Running, 1)[0]], stop);
            }
            else if (choice == 8)
            {
                await KillAsync("sentinels killed", [random.GetItems([.. topology.Sentinels], 1)[0]], stop);
            }
            else if (choice == 9)
            {
                await KillAsync("all sentinels killed at once", topology.Sentinels, stop);
            }
            else
            {
                await KillAsync("routers killed", [topology.Router], stop);
            }
        }
    }

    private async Task GrowAsync()
    {
        NodeProcess[] more = [.. topology.DataNodes.Where(node => node.Id == 0)];
        random.Shuffle(more);
        more = more[..Math.Min(Few, more.Length)];
        Note("times grown", $"start {Names(more)}");
        foreach (NodeProcess node in more)
        {
            node.Start();
        }

        await WaitAsync(6, 20, CancellationToken.None);
    }

    private async Task ShrinkAsync()
    {
        NodeProcess[] fewer = Running;
        await Task.WhenAll(fewer.Select(AwaitStartAsync));
        random.Shuffle(fewer);
        fewer = fewer[Few..];
        Note("times shrunk", $"SIGTERM {Names(fewer)}");
        long from = clock.NowUs;
        int?[] codes = await Task.WhenAll(fewer.Select(node => node.StopAsync(LeaveMax)));
        timeline.Note($"{Names(fewer)} ended after {(clock.NowUs - from) / 1000} ms");
        foreach ((NodeProcess node, int? code) in fewer.Zip(codes).Where(pair => pair.Second != 0))
        {
            _violations.Add(new ConsistencyViolation("leaves when asked to", node.Name,
                code is null ? $"not within {LeaveMax.TotalSeconds:0} s at {RunClock.Show(from)}" : $"with exit code {code} at {RunClock.Show(from)}"));
            await node.KillAsync();
        }
    }

    /// <summary>On a busy machine a start takes long. To stop the other nodes meanwhile would shut the cluster down, which the sentinels allow.</summary>
    private async Task AwaitStartAsync(NodeProcess node)
    {
        using var deadline = new CancellationTokenSource(LeaveMax);
        while (!deadline.IsCancellationRequested && !await AnswersAsync(node, deadline.Token))
        {
            await WaitAsync(0.2, 0.2, deadline.Token);
        }
    }

    private static async Task<bool> AnswersAsync(NodeProcess node, CancellationToken deadline)
    {
        try
        {
            using RespClient client = await RespClient.ConnectAsync(SoakHosts.AddressOf(node.Port), null, deadline);
            return !(await client.CallAsync(deadline, "PING")).Text.StartsWith("LOADING", StringComparison.Ordinal);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task KillAsync(string kind, IReadOnlyCollection<NodeProcess> victims, CancellationToken stop)
    {
        Note(kind, $"kill -9 {Names(victims)}");
        await Task.WhenAll(victims.Select(victim => victim.KillAsync()));
        await WaitAsync(0.2, 4, stop);
        foreach (NodeProcess victim in victims)
        {
            victim.Start();
        }

        timeline.Note($"start {Names(victims)}");
    }

    private void LookForDead()
    {
        foreach (NodeProcess node in topology.Nodes.Where(node => node.HasDied))
        {
            timeline.Note($"{node.Name} has ended by itself");
            _violations.Add(new ConsistencyViolation("stays alive", node.Name, $"ended by itself before {RunClock.Show(clock.NowUs)}; its log says why"));
            node.Start();
        }
    }

    private void Note(string kind, string text)
    {
        Counts[kind] = Counts.GetValueOrDefault(kind) + 1;
        timeline.Note($"**{text}**");
    }

    private Task WaitAsync(double fromSeconds, double toSeconds, CancellationToken stop) =>
        Task.Delay(TimeSpan.FromSeconds(fromSeconds + (random.NextDouble() * (toSeconds - fromSeconds))), stop).ContinueWith(_ => { }, TaskScheduler.Default);

    private static string Names(IEnumerable<NodeProcess> nodes) => string.Join(", ", nodes.Select(node => node.Name));
}
