using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>The simulated cluster that the backup tool restores or copies into. It has its own injected faults and no other clients.</summary>
internal sealed class TargetCluster
{
    private static readonly string[] UsualFaults = ["kill", "failover", "move-slots", "keep-moving-slots"];

    private static readonly string[] OtherFaults =
    [
        .. ProcessFaults.All.Concat(NetworkFaults.All).Concat(MoveFaults.All).Select(fault => fault.Name),
        "sentinel-failover", "forced-failover", "fall-behind", "rewrite", "wipe", "full-disk", "drain", "grow",
    ];

    private readonly FaultSchedule _faults;
    private readonly RecoveryCheck _recovery;
    private int _aimedStrikesLeft;

    /// <summary>Starts the cluster, and runs until it is healthy.</summary>
    public TargetCluster(ClusterSimulation source, ClusterOptions options, SimulationRandom random)
    {
        World = source.AddSite(options, random);
        World.MoveChecker.ExpectsFlushes = true;
        _faults = new FaultSchedule(World, random.Fork(), [.. UsualFaults, .. OtherFaults.Where(_ => random.Chance(0.15))]);
        _recovery = new RecoveryCheck(World, _faults.Budget);
        World.Fabric.Sent += OnSent;
        World.Start();
        _recovery.Await();
    }

    public ClusterSimulation World { get; }

    public void BeginFaults()
    {
        _aimedStrikesLeft = 2;
        _faults.Begin();
    }

    public void Heal() => _faults.Heal();

    public void Recover()
    {
        _recovery.Await();
        World.MoveChecker.AwaitEnd();
    }

    /// <summary>A node left in import-mode would not expire keys as a master. A shard that owns no hash slots leaves import-mode once it gets some.</summary>
    public void ExpectRelease(string what)
    {
        if (World.DataHosts.FirstOrDefault(node => ClusterContentsReader.TrySend(node, ["CONFIG", "GET", "import-mode"]) is [{ Items: [_, { Text: "yes" }] }]
            && ServesSlots(node)) is { } importing)
        {
            throw new InvariantViolation("release", $"after {what}, {importing} is still in import-mode");
        }
    }

    /// <summary>
    /// Fails if a restore sends what would disturb live clients: an append to one of the ledger's lists, which shows them a state in between, or a command that
    /// stops expiry and eviction.
    /// </summary>
    public void ExpectOnlyFinalValues() => World.Fabric.Sent += (end, bytes) =>
    {
        if (BackupToolMachine.HasAddress(end.Host) && (bytes.IndexOf("RPUSH\r\n$8\r\nledger:"u8) >= 0 || bytes.IndexOf("import-mode\r\n$3\r\nyes"u8) >= 0))
        {
            World.Fail("final values", $"a restore replays a list's history or turns on import-mode at {end.Peer.Host}");
        }
    };

    private static bool ServesSlots(SimulatedHost node) =>
        ClusterContentsReader.TrySend(node, ["CLUSTER", "MYID"], ["CLUSTER", "SLOTS"]) is not [var id, var ranges]
            || ranges.Items.Any(range => range.Items.Skip(2).Any(server => server[2].Text == id.Text));

    /// <summary>Trigger faults when the backup tool sends data, because a restore finishes so quickly that faults at random times would miss it.</summary>
    private void OnSent(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (_aimedStrikesLeft == 0 || !BackupToolMachine.HasAddress(end.Host) || !World.Random.Chance(bytes.Length > 500 ? 0.2 : 0.02))
        {
            return;
        }

        _aimedStrikesLeft--;
        World.Queue.After(
            World.Random.Between(0, 4 * World.Options.Weather.DelayMaxUs), () => _faults.Strike(World.Hosts.Single(host => host.Address == end.Peer.Host)));
    }
}
