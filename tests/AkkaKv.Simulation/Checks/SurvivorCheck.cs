using AkkaKv.Replication;
using AkkaKv.Simulation.Backups;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Ends a cluster in the middle of faults and changes, and recovers it from all machines but one. A majority of each shard then survives, so no key from before
/// the faults may be missing, and none that was deleted may come back.
/// </summary>
internal sealed class SurvivorCheck(ClusterSimulation world)
{
    private const int KeyCount = 200;
    private const long ReplyMaxMs = 30_000;

    /// <summary>Longer than any machine needs to fsync, because a fault may cut its power.</summary>
    private const long SettleMs = 5_000;

    private static IEnumerable<int> Numbers => Enumerable.Range(0, KeyCount);

    /// <summary>Writes the keys, and deletes every fourth.</summary>
    public void Prepare(SimulatedHost machine)
    {
        string[][] commands =
        [
            .. Numbers.Select(number => new[] { "SET", KeyOf(number), $"{number}" }),
            .. Numbers.Where(IsDeleted).Select(number => new[] { "DEL", KeyOf(number) }),
        ];
        var link = world.Cli.Connect(machine, SimulatedClusterTopology.RouterPort);
        bool? isWritten = null;
        link.Send(commands, ReplyMaxMs, (replies, _) => isWritten = Array.TrueForAll(replies, reply => reply is { IsError: false }));
        world.RunUntil(() => isWritten is not null, 2 * ReplyMaxMs);
        link.Close();
        if (isWritten != true)
        {
            throw new InvariantViolation("recover", "a healthy cluster has not taken the keys");
        }

        world.Run(SettleMs);
    }

    /// <summary>Kills all machines for good, recovers, and compares.</summary>
    public void Check()
    {
        var machines = world.Hosts.Where(host => host.IsWanted && MachineOperator.RosterOf(host) is not null).ToList();
        foreach (var host in world.Hosts)
        {
            host.HoldDown();
            host.Kill();
        }

        if (machines.Count > 3)
        {
            machines.Remove(world.Random.Pick([.. machines.Where(host => !IsAloneInItsShard(host))]));
        }

        var recovery = new SurvivorRecovery(world);
        var founder = recovery.Recover([.. machines.Select(host => recovery.Copy(host))]);
        var values = ClusterContentsReader.Insist(
            founder.World, () => ClusterContentsReader.TrySend(founder, [.. Numbers.Select(number => new[] { "GET", KeyOf(number) })]));
        if (Numbers.Where(number => IsDeleted(number) ? !values[number].IsNull : values[number].Text != $"{number}").ToList() is [var first, ..] wrong)
        {
            throw new InvariantViolation("recover", $"{wrong.Count} keys are wrong after the recovery, such as {KeyOf(first)}");
        }
    }

    /// <summary>Faults may have kept the machines that have just joined from getting a copy. No majority would then survive without this one.</summary>
    private static bool IsAloneInItsShard(SimulatedHost host) => new QuorumFile(host.Disk.Mount(), host.Directory).Read() is { Members.Count: 1 };

    private static string KeyOf(int number) => $"survivor:{number}";

    private static bool IsDeleted(int number) => number % 4 == 0;
}
