using AkkaKv.DataNode.Durability;
using AkkaKv.Replication;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// Tracks which nodes may have lost writes that they confirmed. As long as each shard has at most one such node at a time, it must recover by itself. Beyond
/// that it may wait for an operator, but must still lose nothing until the operator accepts the loss.
/// </summary>
internal sealed class DataLossBudget
{
    private readonly ClusterSimulation _world;
    private readonly Dictionary<SimulatedHost, long> _suspectUntilMs = [];
    private readonly Dictionary<SimulatedHost, IReadOnlyList<string>> _members = [];
    private readonly HashSet<SimulatedHost> _admitted = [];
    private SimulatedHost? _forgetfulSentinel;
    private bool _isReckless;

    /// <param name="world">The simulated cluster whose nodes are tracked.</param>
    /// <param name="isReckless">Whether faults may hit several nodes of a shard at once.</param>
    public DataLossBudget(ClusterSimulation world, bool isReckless)
    {
        (_world, _isReckless) = (world, isReckless);
        world.Monitoring.Heard += OnHeard;
        world.Ended += OnEnded;
        world.Starting += OnStarting;
    }

    /// <summary>Whether faults may hit several nodes of a shard at once.</summary>
    public bool IsReckless => _isReckless;

    /// <summary>Whether several nodes of a shard may have lost writes at the same time, so that recovery may need an operator.</summary>
    public bool MayNeedOperator { get; private set; }

    /// <summary>Whether a node may have lost writes and has not reported complete data since.</summary>
    public bool IsSuspect(SimulatedHost node) => _suspectUntilMs.ContainsKey(node);

    /// <summary>
    /// Returns whether a fault may make one more node lose writes now. If so, the node counts as having lost writes until it is seen with complete data again.
    /// </summary>
    /// <param name="node">The node that a fault is about to hit.</param>
    /// <param name="durationMs">For how long the fault can go on causing losses.</param>
    public bool TrySpend(SimulatedHost node, long durationMs = 0)
    {
        if (!node.HasData || !_world.Options.HasQuorum)
        {
            return true;
        }

        if (!_isReckless && HasSuspectPeer(node))
        {
            return false;
        }

        Suspect(node, durationMs);
        return true;
    }

    /// <summary>
    /// Returns whether the simulation may wipe the disks of a majority of the sentinels now. If so, only one data node at a time may lose data from then on: if
    /// a majority of a shard lost its data too, the cluster would look newly created, which AkkaKv does not promise to survive.
    /// </summary>
    public bool TryLoseSentinelMajority()
    {
        if (MayNeedOperator || _suspectUntilMs.Count > 0 || !_world.Options.HasQuorum)
        {
            return false;
        }

        _isReckless = false;
        return true;
    }

    /// <summary>
    /// Returns whether the simulation may wipe this sentinel's disk now. Only one sentinel may lose its disk until the cluster has recovered.
    /// </summary>
    public bool TryLoseSentinel(SimulatedHost sentinel) => (_forgetfulSentinel ??= sentinel) == sentinel;

    /// <summary>
    /// Records that data nodes are being removed permanently. Recovery may then need an operator if a fault is still destroying data, because the sentinels can
    /// account only for data that is already lost.
    /// </summary>
    public void NoteRemoval() => MayNeedOperator |= _suspectUntilMs.Any(suspect => suspect.Value > _world.Queue.NowMs && LacksMember(suspect.Key));

    /// <summary>Records a loss of power that happens whatever the budget allows.</summary>
    public void NotePowerCut(SimulatedHost node)
    {
        if (_world.Options.AppendFsync != "always")
        {
            Suspect(node, 0);
        }
    }

    /// <summary>Records that the cluster has recovered, with an operator's help if it needed any.</summary>
    public void Settle()
    {
        (MayNeedOperator, _forgetfulSentinel) = (false, null);
        _suspectUntilMs.Clear();
    }

    private bool HasSuspectPeer(SimulatedHost node) =>
        _suspectUntilMs.Keys.Any(other => other != node && other.Plan.Shard == node.Plan.Shard) || LacksMember(node) || AwaitsMember(node)
            || IsLending(MembersAround(node)) || (_world.Options.HasRoster && MembersAround(node).Count is 1 or 2) || HasWeakQuorum(node);

    /// <summary>Where machines have several copies: whether a shard has a member on another machine that may not have its data, or too few.</summary>
    private bool HasWeakQuorum(SimulatedHost node) => _world.Options.SplitsOnNeed && _world.DataHosts.SelectMany(host => host.Copies)
        .Select(copy => _world.Monitoring.InfoAt(copy)?.Quorum).OfType<Cluster.QuorumReport>().Any(quorum => quorum.Members.Count != 3 || quorum.Members.Any(
            member => Protocol.CopyPorts.MachineOf(member) != node.Plan.DataAddress && _world.Monitoring.InfoAt(member)?.Quorum is not { IsWhole: true }));

    /// <summary>
    /// Whether a shard is one node short because the sentinels are moving replicas to spread each shard across zones. The shard then needs all its remaining
    /// members.
    /// </summary>
    private bool IsLending(IReadOnlyList<string> members) =>
        _world.Options is { Layout: DataNodeLayout.FoundShards, Zones.Length: > 0 } && members.Count == _world.Options.NodesPerShard - 1;

    /// <summary>
    /// Whether the node's shard is declared in the configuration and has another node that has never been admitted to the quorum. Like a node that has lost its
    /// files, that other node does not count towards the majority.
    /// </summary>
    private bool AwaitsMember(SimulatedHost node) =>
        _world.Options.Layout == DataNodeLayout.DeclaredShards
            && _world.DataHosts.Any(other => other != node && other.Plan.Shard == node.Plan.Shard && !_admitted.Contains(other));

    /// <summary>Whether a node's quorum still includes a member that was removed, or that has lost its files and waits for its shard assignment.</summary>
    private bool LacksMember(SimulatedHost node) =>
        _world.Options.Layout == DataNodeLayout.FoundShards && MembersAround(node) is var members
        && _world.Hosts.Any(other => other != node && members.Contains(other.Plan.DataAddress)
        && (!other.IsWanted || !_members.GetValueOrDefault(other, []).Contains(node.Plan.DataAddress)));

    /// <summary>
    /// A node that was killed during its removal keeps its shard assignment, but has not reported it since. The assignment is therefore read from the node's
    /// peers.
    /// </summary>
    private IReadOnlyList<string> MembersAround(SimulatedHost node) =>
        _members.GetValueOrDefault(node)
            ?? _world.Hosts.Select(peer => _members.GetValueOrDefault(peer, [])).FirstOrDefault(members => members.Contains(node.Plan.DataAddress), []);

    /// <summary>On such a disk, a node reports complete data long before its files have them. A kill in between leaves it with the old ones.</summary>
    private bool HasSlowDisk(SimulatedHost node) => node.Hardware.IsDiskStalled || node.Hardware.BackgroundDelayMaxUs > _world.Options.BackgroundDelayMaxUs;

    private void Suspect(SimulatedHost node, long durationMs)
    {
        MayNeedOperator |= HasSuspectPeer(node);
        _suspectUntilMs[node] = Math.Max(_suspectUntilMs.GetValueOrDefault(node), _world.Queue.NowMs + durationMs);
    }

    /// <summary>
    /// Records a possible data loss if the process that ended had no append-only file. That includes a node that has not yet written its new base file after a
    /// full resynchronisation.
    /// </summary>
    private void OnEnded(SimulatedHost host)
    {
        if (!host.HasData || !_world.Options.HasQuorum)
        {
            return;
        }

        // Forget the quorum members of a node that is being removed from the cluster, because it has no shard assignment if it is started again.
        if (!host.IsWanted)
        {
            _members.Remove(host);
        }

        var copies = _world.Options.SplitsOnNeed ? Settings.CopyDirectories.List(host.Disk.Mount(), host.Directory) : [];
        if (_world.Options.AppendFsync is null || copies.Select(copy => Settings.CopyDirectories.PathOf(host.Directory, copy)).Prepend(host.Directory)
            .Any(directory => new QuorumFile(host.Disk.Mount(), directory).Read() is { KeptBy: DurabilityLevel.Memory, EndedAt: null }))
        {
            Suspect(host, 0);
        }
    }

    /// <summary>A machine with a new disk is no member any more. A fault may come before the monitoring has heard that from it.</summary>
    private void OnStarting(SimulatedHost host)
    {
        if (_world.Options.HasRoster && MachineOperator.RosterOf(host) is null)
        {
            _members[host] = [];
        }
    }

    private void OnHeard(SimulatedHost node, DataNodeInfoReply info)
    {
        // A data node does not know the members of its quorum until it has loaded its files.
        if (info.Quorum is not { IsLoading: true })
        {
            _members[node] = info.Quorum is { Epoch: > 0 } quorum ? quorum.Members : [];
        }

        if (info.Quorum?.Members is { } members && (IsLending(members) || (_world.Options.HasRoster && members.Count < 3)))
        {
            MayNeedOperator |= _suspectUntilMs.Keys.Any(suspect => members.Contains(suspect.Plan.DataAddress));
        }

        if (info.Quorum is { IsWhole: true })
        {
            _admitted.Add(node);
        }

        if (_suspectUntilMs.TryGetValue(node, out var untilMs) && info.AskedAtMs > untilMs && info is { IsAtWork: true, Quorum: { IsWhole: true, Epoch: > 0 } }
            && info["quorum_problem"] == "" && !HasSlowDisk(node)
            && node.Copies.Skip(1).All(copy => _world.Monitoring.InfoAt(copy) is { IsAtWork: true, Quorum.IsWhole: true } other && other.AskedAtMs > untilMs))
        {
            _suspectUntilMs.Remove(node);
        }
    }
}
