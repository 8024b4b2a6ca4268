using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Simulates an operator who rolls one replica back to an older copy of its disk but, contrary to the manual, keeps <c>quorum.json</c>. Nothing else fails
/// meanwhile, so no write may be lost. The master must warn that the replica has returned with less data than it had confirmed.
/// </summary>
internal sealed partial class ReplicaDiskRollbackCheck(ClusterSimulation world, SimulatedHost master, SimulatedHost replica)
{
    private const long ReturnMaxMs = 20_000;

    /// <summary>
    /// How long the replica stays down. This gives the other quorum members time to receive any writes that only the master and the stopped replica had.
    /// </summary>
    private const long DowntimeMs = 2_000;

    private long? _vouchedOffset;
    private bool _isWarned;

    /// <summary>
    /// Rolls one replica back to an older copy of its disk and checks the outcome. Call it on a healthy cluster; it runs the simulation until the replica has
    /// caught up.
    /// </summary>
    public static void Check(FaultContext scene)
    {
        var world = scene.World;
        if (scene.Pick(world.Monitoring.Masters) is not { } master || world.Monitoring.InfoOf(master)!.Quorum is not { } quorum)
        {
            return;
        }

        var members = world.DataHosts.Where(node => quorum.Members.Contains(node.Plan.DataAddress)).ToList();
        if (members.Count == quorum.Members.Count && scene.Pick(members.Where(node => node != master && !node.HasSentinel)) is { } replica
            && scene.Budget.TrySpend(replica))
        {
            new ReplicaDiskRollbackCheck(world, master, replica).Run(scene.Random.Between(500, 3_000));
        }
    }

    private void Run(long ageMs)
    {
        var term = TermOf(world.Monitoring.InfoOf(master));
        replica.Kill();
        var copy = replica.Disk.Snapshot();
        if (!AwaitReturn())
        {
            return;
        }

        world.Run(ageMs);
        if (world.Monitoring.InfoOf(master) is not { } before || TermOf(before) != term || ConfirmedOffsetIn(before) is not { } confirmed)
        {
            return;
        }

        replica.HoldDown();
        replica.Kill();
        world.Run(DowntimeMs);
        world.Count("careless rollbacks");
        world.Trace.Note(replica.Name, "goes back to an older copy of its disk, with quorum.json");
        replica.Disk.Restore(copy);
        world.OnRolledBack(replica);
        world.Logged += OnLogged;
        replica.Release();
        var hasReturned = AwaitReturn();
        world.Logged -= OnLogged;

        // A master remembers the offsets that its replicas acknowledged only during its current term as master.
        if (hasReturned && TermOf(world.Monitoring.InfoOf(master)) == term && _vouchedOffset < confirmed && !_isWarned)
        {
            throw new InvariantViolation(
                "advice", $"{replica} had confirmed offset {confirmed} and has returned with {_vouchedOffset}, but {master} has logged no warning");
        }
    }

    private static string? TermOf(DataNodeInfoReply? info) =>
        info is { IsMaster: true, Quorum: { } quorum } ? $"{quorum.Epoch} {string.Join(' ', quorum.Members)}" : null;

    private long? ConfirmedOffsetIn(DataNodeInfoReply info) =>
        Regex.Match(info.ToString(), $@"ip={Regex.Escape(replica.Address)},\S*state=online,offset=(\d+)") is { Success: true } listed
            ? long.Parse(listed.Groups[1].Value, CultureInfo.InvariantCulture)
            : null;

    /// <summary>Waits until the replica follows the master again, and then until the master's INFO has been polled once more.</summary>
    private bool AwaitReturn()
    {
        if (!world.RunUntil(() => world.Monitoring.InfoOf(replica) is { IsAtWork: true } info && info.MasterHost == master.Address, ReturnMaxMs))
        {
            return false;
        }

        var sinceMs = world.Queue.NowMs;
        return world.RunUntil(() => world.Monitoring.InfoOf(master)?.AskedAtMs > sinceMs, ReturnMaxMs);
    }

    private void OnLogged(SimulatedHost host, string line)
    {
        _isWarned |= host == master && line.StartsWith($"{replica.Plan.DataAddress} had confirmed offset", StringComparison.Ordinal);
        if (host == replica && Vouching().Match(line) is { Success: true } vouching)
        {
            _vouchedOffset = long.Parse(vouching.Groups[1].Value, CultureInfo.InvariantCulture);
        }
    }

    [GeneratedRegex(@"^This node has every write that it ever confirmed \(epoch \d+, offset (\d+)")]
    private static partial Regex Vouching();
}
