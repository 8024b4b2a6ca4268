using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>A machine of <c>akkakv start</c>, put together from what the voters know of its shard copies and its sentinel.</summary>
internal sealed class ObservedMachine
{
    private readonly List<(ObservedShard Shard, ObservedNode Node)> _copies;
    private readonly bool _isSpare;
    private readonly bool _cannotWriteVotes;

    public ObservedMachine(MachineOutlook machine, ObservedCluster cluster)
    {
        Outlook = machine;

        // A node that has moved is briefly listed in its former shard too.
        _copies = [.. cluster.Shards.SelectMany(shard => shard.Nodes.Where(node => Has(node.Address)).Select(node => (Shard: shard, Node: node)))
            .OrderByDescending(copy => copy.Shard.IsMember(copy.Node)).DistinctBy(copy => copy.Node.Address)];
        _isSpare = cluster.Newest!.Spares.Any(spare => spare.Address == machine.DataAddress);
        _cannotWriteVotes = cluster.Views.Any(view => view.Self.Name == machine.Name && view.CannotWrite);

        // Silence takes seconds to show. A voter that answers neither the status request nor for its data needs no such proof.
        var isHeard = cluster.Views.Any(view => view.Roster.Any(seen => seen.Name == machine.Name && seen.IsHeard)) && !(machine.IsVoter && _copies.Count > 0);
        var answers = _copies.Exists(copy => copy.Node is { IsResponding: true } or { Outlook.RefusesLogin: true })
            || cluster.Views.Any(view => view.Self.Name == machine.Name);
        IsDown = !(answers || isHeard || _isSpare);
    }

    public MachineOutlook Outlook { get; }

    /// <summary>Whether the machine counts in the quorum of a shard.</summary>
    public bool IsMember => _copies.Exists(Counts);

    /// <summary>Whether no part of the machine answers.</summary>
    public bool IsDown { get; }

    /// <summary>Whether the machine counts in the quorum of this shard.</summary>
    public bool IsMemberOf(string? shardName) => _copies.Exists(copy => copy.Shard.Name == shardName && Counts(copy));

    /// <summary>Whether a finding is about one of the machine's copies or its sentinel.</summary>
    public bool Has(HealthFinding finding) => finding.Process is { } process && (Has(process) || process == Outlook.Name);

    /// <summary>A machine with several copies is a master if one of them is, and has their worst state, their largest lag and their memory together.</summary>
    public MachineStatus Describe()
    {
        var copies = _copies.FindAll(copy => Counts(copy) || copy.Node.IsResponding);
        var nodes = copies.ConvertAll(copy => copy.Node);
        var state = IsDown ? ProcessState.Down
            : nodes.Count == 0 ? ProcessState.Ok
            : _isSpare ? ProcessState.Syncing
            : copies.Find(copy => copy.Shard.IsInUse && copy.Node.State != ProcessState.Ok).Node?.State ?? ProcessState.Ok;
        var memory = nodes.Select(node => node.Info.Integer("used_memory")).OfType<long>().ToList();
        return new MachineStatus(
            Outlook.Host, Outlook.Zone, state, nodes.Count == 0 ? "spare" : nodes.Exists(node => node.IsMaster) ? "master" : "replica",
            nodes.Count == 0 ? null : string.Join(',', copies.Select(copy => copy.Shard.Name)), Outlook.IsVoter, Outlook.IsLeaving,
            copies.Max(copy => copy.Shard.LagOf(copy.Node)), memory.Count == 0 ? null : memory.Sum(),
            nodes.Max(node => node.Info.Integer("disk_size_bytes")), nodes.Min(node => node.Info.Integer("disk_free_bytes")))
        {
            Leads = [.. copies.Where(copy => copy.Node.IsMaster).Select(copy => copy.Shard.Name)],
            DiskError = _cannotWriteVotes || nodes.Exists(node => node.HasDiskError),
        };
    }

    private static bool Counts((ObservedShard Shard, ObservedNode Node) copy) => copy.Node.IsMaster || copy.Shard.IsMember(copy.Node);

    private bool Has(string address) => CopyPorts.MachineOf(address) == Outlook.DataAddress;
}
