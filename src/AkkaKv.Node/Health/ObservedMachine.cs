using AkkaKv.Node.Operations;

namespace AkkaKv.Node.Health;

/// <summary>A machine of <c>akkakv start</c>, put together from what the voters know of its data node and its sentinel.</summary>
internal sealed class ObservedMachine
{
    private readonly ObservedNode? _node;
    private readonly bool _isSpare;

    public ObservedMachine(MachineOutlook machine, ObservedCluster cluster)
    {
        Outlook = machine;

        // A node that has moved is briefly listed in its former shard too.
        (Shard, _node) = cluster.Shards
            .SelectMany(shard => shard.Nodes.Where(node => node.Address == machine.DataAddress).Select(node => (Shard: shard, Node: node)))
            .OrderByDescending(place => place.Shard.IsMember(place.Node)).FirstOrDefault();
        _isSpare = cluster.Newest!.Spares.Any(spare => spare.Address == machine.DataAddress);

        // Silence takes seconds to show. A voter that answers neither the status request nor for its data needs no such proof.
        var isHeard = cluster.Views.Any(view => view.Roster.Any(seen => seen.Name == machine.Name && seen.IsHeard)) && !(machine.IsVoter && _node is not null);
        var answers = _node is { IsResponding: true } or { Outlook.RefusesLogin: true } || cluster.Views.Any(view => view.Self.Name == machine.Name);
        IsDown = !(answers || isHeard || _isSpare);
    }

    public MachineOutlook Outlook { get; }

    /// <summary>The shard that lists the machine's data node; null if none does.</summary>
    public ObservedShard? Shard { get; }

    /// <summary>Whether the machine counts in the quorum of its shard.</summary>
    public bool IsMember => _node is not null && (_node.IsMaster || Shard!.IsMember(_node));

    /// <summary>Whether no part of the machine answers.</summary>
    public bool IsDown { get; }

    /// <summary>Whether a finding is about the machine's data node or its sentinel.</summary>
    public bool Has(HealthFinding finding) => finding.Process == Outlook.DataAddress || finding.Process == Outlook.Name;

    public MachineStatus Describe()
    {
        var node = IsMember || _node is { IsResponding: true } ? _node : null;
        var state = IsDown ? ProcessState.Down : node is null ? ProcessState.Ok : _isSpare ? ProcessState.Syncing : node.State;
        return new MachineStatus(
            Outlook.Host, Outlook.Zone, state, node is null ? "spare" : node.IsMaster ? "master" : "replica", node is null ? null : Shard!.Name,
            Outlook.IsVoter, Outlook.IsLeaving, node is null ? null : Shard!.LagOf(node), node?.Info.Integer("used_memory"),
            node?.Info.Integer("disk_size_bytes"), node?.Info.Integer("disk_free_bytes"));
    }
}
