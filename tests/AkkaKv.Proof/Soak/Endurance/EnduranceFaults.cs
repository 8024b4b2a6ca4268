using AkkaKv.Benchmarks.Conditions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>The faults of the long soak, one at a time. Each kind comes once before any is repeated.</summary>
/// <remarks>
/// A restart would hide a leak, so the first two members keep their processes. One of them, <see cref="Anchor"/>, also stays reachable. The other is frozen
/// and cut off, but for less than the 30 seconds after which it would lose its copies. The cluster spreads its masters, so most faults hit one.
/// </remarks>
internal sealed class EnduranceFaults(StartedCluster cluster, StallingDisk disk, SoakEventLog timeline, Random random)
{
    public const int Kinds = 6;

    /// <summary>HAProxy, as the manual configures it, marks a server down after three checks that are a second apart.</summary>
    private static readonly TimeSpan MarkDownDelay = TimeSpan.FromSeconds(3);

    /// <summary>Longer than the 30 seconds after which a machine loses its vote and its copies.</summary>
    private static readonly TimeSpan OutageLength = TimeSpan.FromSeconds(45);

    private readonly Queue<FaultKind> _coming = new();

    private enum FaultKind
    {
        Kill,
        Outage,
        Restart,
        Freeze,
        Cut,
        Stall,
    }

    /// <summary>The member whose only fault is a stalled disk, so its clients never lose their connections.</summary>
    public ClusterMember Anchor => cluster.Members[0];

    /// <summary>The number of faults so far.</summary>
    public int Count { get; private set; }

    /// <summary>Causes a fault, and waits for the recovery. Returns the member whose clients may have been disconnected, if any.</summary>
    /// <param name="markDown">Tells the load balancers that a member is silent.</param>
    /// <exception cref="TimeoutException">The cluster does not recover.</exception>
    public async Task<ClusterMember?> CauseOneAsync(Action<ClusterMember> markDown)
    {
        FaultKind kind = DrawKind();
        ClusterStatus status = await cluster.StatusAsync();
        ClusterMember victim = DrawVictim(kind, status);

        // Some faults end before a failover, and some outlast the ten seconds after which a router closes its port or a master gives up on its disk.
        TimeSpan length = kind == FaultKind.Outage ? OutageLength : TimeSpan.FromMilliseconds(random.Next(1_000, 15_000));
        Count++;
        string duration = kind == FaultKind.Restart ? "" : $", for {length.TotalSeconds:0.0} s";
        timeline.Note($"fault {Count}: {kind} {victim}, {MemberRole.Of(status, victim)}{duration}");
        switch (kind)
        {
            case FaultKind.Kill or FaultKind.Outage:
                await victim.KillAsync();
                await Task.Delay(length);
                await victim.RestartAsync();
                break;
            case FaultKind.Restart:
                await victim.RestartAsync();
                break;
            case FaultKind.Freeze:
                victim.Freeze();
                await StaySilentAsync();
                victim.Resume();
                break;
            case FaultKind.Cut:
                await victim.CutOffAsync();
                await StaySilentAsync();
                await victim.ReconnectAsync();
                break;
            case FaultKind.Stall:
                disk.Stall(victim.Host);
                await Task.Delay(length);
                disk.Repair();
                break;
        }

        await cluster.AwaitHealthyAsync();
        return kind == FaultKind.Stall ? null : victim;

        async Task StaySilentAsync()
        {
            Task end = Task.Delay(length);
            if (length > MarkDownDelay)
            {
                await Task.Delay(MarkDownDelay);
                markDown(victim);
            }

            await end;
        }
    }

    private FaultKind DrawKind()
    {
        if (_coming.Count == 0)
        {
            FaultKind[] kinds = Enum.GetValues<FaultKind>();
            random.Shuffle(kinds);
            Array.ForEach(kinds, _coming.Enqueue);
        }

        return _coming.Dequeue();
    }

    private ClusterMember DrawVictim(FaultKind kind, ClusterStatus status)
    {
        IEnumerable<ClusterMember> allowed = kind switch
        {
            FaultKind.Stall => cluster.Members,
            FaultKind.Freeze or FaultKind.Cut => cluster.Members.Skip(1),
            _ => cluster.Members.Skip(2),
        };
        ClusterMember[] candidates = [.. allowed.Where(member => MemberRole.Of(status, member).Copies > 0)];
        return candidates[random.Next(candidates.Length)];
    }
}
