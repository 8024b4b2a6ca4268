using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Builds a <see cref="CopyLayout"/> from the reports of the data nodes.</summary>
internal sealed class CopyLayoutReader(NodeRoster roster, ShardLoads loads, IShardAssignerHost effects)
{
    /// <summary>Stands for the machine of a copy that a shard lacks.</summary>
    private static readonly MachineSize Vacancy = new("vacancy", MaxMemory: 0) { IsAway = true };

    /// <summary>Describes the machine of a shard copy. One that is silent counts as having no limit, so that nothing is planned for its sake.</summary>
    public CopyMachine MachineOf(HostPort copy)
    {
        var first = new ShardNode(copy.WithCopy(0));
        var condition = roster.ConditionOf(first);
        return new CopyMachine(first.Address, roster.Locate(first).Zone, condition?.MaxMemory ?? 0, condition?.SocketThreads ?? 0)
        {
            IsAway = condition is null || roster.IsUnwanted(first),
        };
    }

    /// <summary>The machines of a shard, for planning slot moves. One whose machine was removed counts as having a machine that is away.</summary>
    public IReadOnlyList<MachineSize> FindMachinesWithVacancy(string shardName, long now)
    {
        var machines = FindMachinesOf(shardName, now);
        return machines.Count < roster.NodesPerShard ? [.. machines, Vacancy] : machines;
    }

    /// <summary>The layout with every copy that takes memory.</summary>
    public CopyLayout Read(ClusterView view, long now) => Create(
        view.Shards.Where(shard => effects.IsWatched(shard.Name))
            .Select(shard => Place(shard.Name, FindMachinesOf(shard.Name, now).Prepend(MachineOf(shard.Master.Address)))),
        now);

    /// <summary>The layout of the members alone, as it will be when the other copies are released.</summary>
    public CopyLayout ReadMembers(ZoneLayout members, long now) =>
        Create(members.Shards.Select(shard => Place(shard.Name, shard.Members.Select(member => MachineOf(member.Node.Address)))), now);

    /// <summary>The members of a shard's quorum, as far as they are known.</summary>
    public IEnumerable<HostPort> MembersOf(string shardName) => roster.QuorumMembers.GetValueOrDefault(shardName, [])
        .Select(member => HostPort.TryParse(member, out var address) ? address : (HostPort?)null).OfType<HostPort>();

    /// <summary>The machines that take memory for a shard or soon will again: those of its members, and of any other copy that runs.</summary>
    private List<CopyMachine> FindMachinesOf(string shardName, long now) =>
        [.. MembersOf(shardName).Concat(roster.PresentIn(shardName, now).Select(node => node.Address)).Select(MachineOf).Distinct()];

    private PlacedShard Place(string name, IEnumerable<CopyMachine> machines) =>
        new(loads.Find(name) ?? new ShardLoad(name, Bytes: 0, CommandsPerSecond: 0), [.. machines.Distinct()]);

    private CopyLayout Create(IEnumerable<PlacedShard> shards, long now)
    {
        var machines = roster.Nodes
            .Where(node => CopyPorts.CopyOf(node.Key.Port) == 0 && node.Value.IsAlive(now) && !roster.IsLeaving(node.Key, now)
                && roster.ConditionOf(node.Key) is not null)
            .Select(node => MachineOf(node.Key.Address)).OrderBy(machine => machine.Name, StringComparer.Ordinal);
        return new CopyLayout(
            [.. machines], [.. shards.OrderBy(shard => shard.Name.Length).ThenBy(shard => shard.Name, StringComparer.Ordinal)], roster.NodesPerShard);
    }
}
