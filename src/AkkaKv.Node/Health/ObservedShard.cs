using AkkaKv.Client;
using AkkaKv.Node.Operations;
using AkkaKv.Slots;

namespace AkkaKv.Node.Health;

/// <summary>A shard (a master and its replicas) as reported by one sentinel, or by one of the shard's data nodes.</summary>
internal sealed class ObservedShard
{
    private readonly AttachedReplica[] _attached;

    public ObservedShard(MasterOutlook seen)
    {
        List<ObservedNode> nodes = [.. seen.Nodes.Select(node => new ObservedNode(node))];
        Outlook = seen;
        Master = nodes.Find(node => node.IsMaster) ?? new ObservedNode(new InstanceOutlook(seen.Address, IsMaster: true, "down", 0));
        _attached = [.. ObservedNode.ReplicasIn(Master.Info)];
        var catchingUp = Master.Info["quorum_catching_up"].Split(' ');
        nodes.ForEach(node => node.IsCatchingUp = catchingUp.Contains(node.MemberName));

        // Prefer the quorum reported by the master, or by a node whose quorum includes the master. A replica that has moved to another shard is briefly still
        // listed under its old shard, but reports its new shard's quorum.
        Members = nodes.Where(node => node.Quorum is not null)
            .MaxBy(node => (node.IsMaster || node.Quorum!.Members.Contains(Master.MemberName), node.Quorum!.Epoch, node.IsMaster))?.Quorum!.Members ?? [];

        // Add the quorum members that the sentinel does not list: those that have never run, and those with replica-announced off.
        var missing = IsWatched ? Members.Except(nodes.SelectMany(node => (string[])[node.MemberName, node.Address])) : [];
        var replicas = nodes.Where(node => node != Master).Concat(missing.Select(name => new ObservedNode(
            new InstanceOutlook(name, IsMaster: false, _attached.Any(replica => replica.Address == name && replica.IsOnline) ? "ok" : "down", 0))));
        Nodes = [Master, .. replicas.OrderBy(node => node.Address, StringComparer.Ordinal)];
    }

    public MasterOutlook Outlook { get; }

    public string Name => Outlook.Name;

    public ObservedNode Master { get; }

    /// <summary>The shard's nodes, the master first.</summary>
    public IReadOnlyList<ObservedNode> Nodes { get; }

    /// <summary>The members of the shard's quorum; empty if it has none.</summary>
    public IReadOnlyList<string> Members { get; }

    public bool HasQuorum => Members.Count > 0;

    public int Majority => (Members.Count / 2) + 1;

    /// <summary>Whether this view of the shard comes from a sentinel, not from the data node itself.</summary>
    public bool IsWatched => Outlook.Sentinels.Length > 0;

    /// <summary>Whether the report on this shard includes its nodes' INFO output. Sentinels of earlier releases do not send it.</summary>
    public bool IsDetailed => Nodes.Any(node => node.Outlook.Info is not null);

    /// <summary>The shard's slots in the newest map; null in a cluster without shards.</summary>
    public int[][]? Slots { get; set; }

    /// <summary>Whether clients depend on the shard. A shard that is joining or leaving has no slots.</summary>
    public bool IsInUse => Slots is not [];

    /// <summary>The number of quorum members that the master is in contact with, including itself; null if the master does not report it.</summary>
    public int? Present => int.TryParse(Master.Info["quorum_nodes_present"].Split('/')[0], out var present) ? present : null;

    /// <summary>Parses space-separated slot ranges.</summary>
    public static int[][] ParseSlots(string text) =>
        [.. text.Split(' ').Select(word => SlotRange.TryParse(word, out var range) ? new[] { range.First, range.Last } : null).OfType<int[]>()];

    /// <summary>Describes a shard from the INFO output of one of its data nodes, which names that node's master or its replicas.</summary>
    public static ObservedShard FromNodeInfo(string name, string address, string infoText)
    {
        var info = new ParsedInfoReply(infoText);
        var isMaster = info["role"] != "slave";
        var master = isMaster ? address : info.Address("master_host", "master_port").ToString();
        List<InstanceOutlook> nodes = [new(address, isMaster, "ok", 0) { Info = infoText, IsConnected = true }];
        if (!isMaster)
        {
            nodes.Add(new(master, IsMaster: true, info["master_link_status"] == "up" || info["master_sync_in_progress"] == "1" ? "ok" : "down", 0));
        }

        nodes.AddRange(ObservedNode.ReplicasIn(info)
            .Select(replica => new InstanceOutlook(replica.Address, IsMaster: false, replica.IsOnline ? "ok" : "behind", replica.Offset)));
        return new ObservedShard(new MasterOutlook(name, null, "ok", master, 0, 0, "", 0, [.. nodes], [], []));
    }

    public bool IsMember(ObservedNode node) => !HasQuorum || Members.Contains(node.MemberName);

    public AttachedReplica? FindAttached(ObservedNode node) => Array.Find(_attached, replica => replica.Address == node.Address);

    /// <summary>Whether the healthy data nodes could keep the shard serving without those that <paramref name="isLost"/> selects.</summary>
    public bool Survives(Func<ObservedNode, bool> isLost)
    {
        var left = Nodes.Where(node => node.State == ProcessState.Ok && IsMember(node) && !isLost(node));
        return HasQuorum
            ? left.Where(node => !node.CannotWrite).DistinctBy(node => node.MemberName).Count() >= Majority
            : left.Any(node => node.IsMaster || node.Outlook.IsPromotable);
    }

    /// <summary>Whether the shard could lose any one data node. A master that cannot write needs its replicas more than they need it.</summary>
    public bool SurvivesAnyOne() => Master.CannotWrite ? Nodes.All(lost => Survives(node => node == lost)) : Survives(node => node.IsMaster);

    /// <summary>Whether <c>min-replicas-to-write</c> is still met after losing the selected nodes, whichever node is master then.</summary>
    public bool KeepsMinReplicas(Func<ObservedNode, bool> isLost)
    {
        var left = Nodes.Where(node => node.State == ProcessState.Ok && !isLost(node)).ToList();
        return left.Where(node => left.Contains(Master) ? node.IsMaster : HasQuorum ? IsMember(node) : node.Outlook.IsPromotable)
            .All(master => master.MinReplicas < left.Count);
    }

    public bool KeepsMinReplicasWithoutAnyOne() => Nodes.All(lost => KeepsMinReplicas(node => node == lost));

    public ShardStatus Describe(HealthLevel health, ZoneHealthCheck zones)
    {
        var (keys, memory, maxMemory, requests, latency, clients) = ObservedNode.FiguresOf(Master.Info);
        NodeSummary[] nodes =
            [.. Nodes.Select(node => new NodeSummary(
                node.Address, zones.Of(node), node.IsMaster ? "master" : "replica", node.State, LagOf(node), node.Info.Integer("used_memory"))
            {
                DiskError = node.HasDiskError,
            })];
        return new ShardStatus(
            Name, health, Slots ?? [], HasQuorum ? Members.Count : Outlook.DataNodesCounting, IsWatched ? Outlook.Epoch : null,
            IsWatched ? Outlook.Quorum : null, nodes,
            keys, memory, maxMemory, requests, latency, clients);
    }

    /// <summary>
    /// Returns a replica's lag in bytes, from its master's INFO, which gives both nodes' offsets at the same instant. The offset in the replica's own INFO is
    /// used if it is larger, because without a quorum a replica reports its offset to the master only once a second.
    /// </summary>
    public long? LagOf(ObservedNode node) =>
        node.State == ProcessState.Down ? null
        : node.IsMaster ? 0
        : FindAttached(node) is { IsOnline: true } attached && Master.Info.Integer("master_repl_offset") is { } offset
            ? Math.Max(0, offset - Math.Max(attached.Offset, node.Info.Integer("slave_repl_offset") ?? 0))
            : null;
}
