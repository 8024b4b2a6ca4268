using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Decides when a machine that has started is ready, so that a service manager may go on to the next one. Time is monotonic milliseconds.</summary>
/// <remarks>
/// A machine is ready when it is back in its quorum and votes again. While its shard serves without it, it waits for its data without limit. Any other wait
/// ends, because in a start of the whole cluster the machines that it waits for are started only after it.
/// </remarks>
internal sealed class MachineReadiness(Machine self, MachineContacts contacts, GrantedLeases leases)
{
    /// <summary>The other sentinels need this long to connect to the data node again, and to see it as a successor of the master.</summary>
    private const long SteadyMs = 1_500;

    /// <summary>How long the machine listens for a majority before it concludes that none runs.</summary>
    private const long MajorityWaitMs = 8_000;

    /// <summary>How long it waits while a majority runs. After a kill, that includes the removal of the former process from the membership.</summary>
    private const long ServiceWaitMs = 25_000;

    private readonly Dictionary<string, NodeReport> _reports = new(StringComparer.Ordinal);
    private long? _backSince;
    private long? _stuckSince;

    /// <summary>What the machine still lacked at the last <see cref="Check"/>; null if nothing.</summary>
    public string? Missing { get; private set; }

    /// <summary>Records the status of any machine's data node, also of this one's.</summary>
    public void Record(DataNodeStatus status, long now)
    {
        var address = new HostPort(status.Host, status.Port).ToString();
        _reports[address] = new NodeReport(address, status, QuorumReport.TryRead(status.Quorum), now)
        {
            CheckedOffset = _reports.GetValueOrDefault(address)?.CheckedOffset,
        };
    }

    /// <summary>Returns whether the machine is ready. Call it every second until then.</summary>
    public bool Check(Roster? roster, long now)
    {
        List<NodeReport> running = [.. _reports.Values.Where(report => now - report.At < MachineContacts.SilenceMaxMs)];
        var copies = running.FindAll(report => CopyPorts.MachineOf(report.Address) == self.DataAddress().ToString());
        if (!_reports.ContainsKey(self.DataAddress().ToString()) || copies.Exists(copy => copy.Quorum is { IsLoading: true }))
        {
            (Missing, _backSince, _stuckSince) = ("it is loading its data", null, null);
            return false;
        }

        var masters = running.FindAll(report => Serves(report, running));
        var shards = copies.Union([_reports[self.DataAddress().ToString()]])
            .Select(own => (Own: own, Master: masters.Find(one => one.Quorum!.Members.Contains(own.Address) || one.Address == own.Upstream))).ToList();
        var hasMajority = roster is not null && shards.TrueForAll(shard => HasMajority(roster, (shard.Master ?? shard.Own).Quorum, now));
        var isBehind = shards.Exists(shard => shard.Master is { } master && master != shard.Own && !HasCaughtUp(shard.Own, master));
        Missing = roster is null ? "it is not part of a cluster"
            : !hasMajority ? "too few of the other machines run"
            : isBehind ? "it is catching up with its master"
            : shards.Exists(shard => shard.Master is null && (shard.Own.Quorum is not null || masters.Count == 0)) ? "it knows of no master that serves"
            : roster.HasVoter(self.Id) && !masters.TrueForAll(one => leases.WasGrantedTo(one.Status.RunId)) ? "its sentinel does not vote yet"
            : null;
        running.ForEach(report => report.CheckedOffset = report.Status.Offset);

        _backSince = Missing is null ? _backSince ?? now : null;
        _stuckSince = isBehind && hasMajority ? null : _stuckSince ?? now;
        return Missing is null
            ? roster!.Machines.Count == 1 || now - _backSince >= SteadyMs
            : now - _stuckSince >= (hasMajority ? ServiceWaitMs : MajorityWaitMs);
    }

    private static bool Serves(NodeReport master, List<NodeReport> running) => master is { Status.IsMaster: true, Quorum: { IsWhole: true } quorum }
        && running.Count(node => quorum.Members.Contains(node.Address) && node.Quorum is { IsWhole: true } && (node == master || node.Follows(master)))
            >= quorum.Majority;

    /// <summary>A busy master is always a little ahead, so it is enough to have what it had at the previous check.</summary>
    private static bool HasCaughtUp(NodeReport own, NodeReport master) => own.Follows(master) && own.Status.Offset >= master.CheckedOffset
        && (own.Quorum is { IsWhole: true } || !master.Quorum!.Members.Contains(own.Address));

    private static bool HasMember(QuorumReport quorum, Machine machine) =>
        quorum.Members.Select(CopyPorts.MachineOf).Contains(machine.DataAddress().ToString());

    private bool HasMajority(Roster roster, QuorumReport? quorum, long now)
    {
        List<Machine> up = [.. roster.Machines.Where(machine => contacts.IsUp(machine.Id, now))];
        return up.Count(machine => roster.HasVoter(machine.Id)) > roster.Voters.Count / 2
            && (quorum is null || up.Count(machine => HasMember(quorum, machine)) >= quorum.Majority);
    }

    private sealed record NodeReport(string Address, DataNodeStatus Status, QuorumReport? Quorum, long At)
    {
        /// <summary>The node's offset at the previous check.</summary>
        public long? CheckedOffset { get; set; }

        public string Upstream => new HostPort(Status.MasterHost, Status.MasterPort).ToString();

        public bool Follows(NodeReport master) => Status.LinkUp && Upstream == master.Address;
    }
}
