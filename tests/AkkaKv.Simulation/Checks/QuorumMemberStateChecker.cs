using System.Buffers.Text;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.DataNode.Durability;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a quorum member reports its state truthfully. A member that reports no data loss must have every write that it confirmed, undamaged. A member
/// may report its files as unreliable only if an injected fault has affected them.
/// </summary>
/// <remarks>
/// A false state report causes lost writes or a stopped shard only if other nodes fail at the same time, which is rare. This checker therefore inspects the
/// reports themselves, in logs and in network traffic.
/// </remarks>
internal sealed partial class QuorumMemberStateChecker
{
    /// <summary>The maximum length of a network message that the checker inspects. It is larger than a replica's handshake.</summary>
    private const int MessageLengthMax = 1024;

    private readonly ClusterSimulation _world;
    private readonly DataLossBudget _budget;
    private readonly Dictionary<(string Host, int Copy), TrackedQuorumMember> _byAddress;

    private QuorumMemberStateChecker(ClusterSimulation world, DataLossBudget budget)
    {
        (_world, _budget) = (world, budget);
        _byAddress = world.Hosts.Where(host => host.HasData).SelectMany(host => CopyNumbers.Select(copy => (Host: host, Copy: copy)))
            .ToDictionary(one => (one.Host.Address, one.Copy), one => new TrackedQuorumMember(one.Copy == 0 ? one.Host.Name : $"{one.Host.Name}/{one.Copy}"));
    }

    private IEnumerable<int> CopyNumbers => Enumerable.Range(0, _world.Options.SplitsOnNeed ? CopyPorts.CopiesMax : 1);

    public static void Watch(ClusterSimulation world, DataLossBudget budget)
    {
        if (!world.Options.HasQuorum)
        {
            return;
        }

        var checker = new QuorumMemberStateChecker(world, budget);
        world.Starting += checker.OnStarting;
        world.Damaged += host => checker._byAddress[(host.Address, 0)].DamagedInMount = host.Disk.MountId;
        world.RolledBack += host => checker._byAddress[(host.Address, 0)].Confirmed = 0;
        world.Logged += checker.OnLogged;
        world.Fabric.Sent += checker.OnSent;
    }

    private void OnStarting(SimulatedHost host)
    {
        foreach (var copy in host.HasData ? CopyNumbers : [])
        {
            var (member, directory) = (_byAddress[(host.Address, copy)], copy == 0 ? host.Directory : CopyDirectories.PathOf(host.Directory, copy));
            member.ConfirmedBeforeStart = member.Confirmed;
            member.HasItsLastFiles = !_budget.IsSuspect(host) && new QuorumFile(host.Disk.Mount(), directory).Read() is { IsWhole: true } record
                && (record.KeptBy == DurabilityLevel.Disk || (record.KeptBy == DurabilityLevel.System && record.Mount == host.Disk.MountId));
        }
    }

    private void OnLogged(SimulatedHost host, string line)
    {
        if (StartLine().Match(line) is not { Success: true, Groups: var start }
            || !_byAddress.TryGetValue((host.Address, int.Parse($"0{start["copy"].Value}", CultureInfo.InvariantCulture)), out var member))
        {
            return;
        }

        if (start["offset"].Success)
        {
            var offset = long.Parse(start["offset"].Value, CultureInfo.InvariantCulture);
            if (member.DamagedInMount == host.Disk.MountId)
            {
                _world.Fail("standing", $"{member.Name} has loaded a damaged file, and says that it has lost nothing");
            }

            Vouches(member, "its log", offset, member.ConfirmedBeforeStart);
            member.Confirmed = Math.Max(member.Confirmed, offset);
        }
        else
        {
            if (member.HasItsLastFiles && start["otherFiles"].Success)
            {
                _world.Fail("standing", $"{member.Name} doubts its data files, although nothing has happened to them");
            }

            member.Confirmed = 0;
        }

        (member.ConfirmedBeforeStart, member.HasItsLastFiles, member.DamagedInMount) = (0, false, null);
    }

    private void OnSent(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (CopyPorts.MachinePortOf(end.Port) == SimulatedClusterTopology.DataPort)
        {
            // Reset the replica's confirmed offset at a full resynchronisation, because the new master's snapshot may end at a lower offset than the replica
            // had confirmed to the previous master.
            if (bytes.TrimStart((byte)'\n').StartsWith("+FULLRESYNC"u8) && _byAddress.TryGetValue((end.Peer.Host, end.Peer.Copy), out var replica))
            {
                replica.Confirmed = 0;
            }
        }
        else if (CopyPorts.MachinePortOf(end.Peer.Port) == SimulatedClusterTopology.DataPort && bytes.Length <= MessageLengthMax
            && _byAddress.TryGetValue((end.Host, end.Copy), out var member))
        {
            OnSentToMaster(member, bytes);
        }
    }

    private void OnSentToMaster(TrackedQuorumMember member, ReadOnlySpan<byte> bytes)
    {
        var acknowledgement = "REPLCONF\r\n$3\r\nACK\r\n$"u8;
        if (bytes.LastIndexOf(acknowledgement) is >= 0 and var at)
        {
            var argument = bytes[(at + acknowledgement.Length)..];
            if (Utf8Parser.TryParse(argument[(argument.IndexOf((byte)'\n') + 1)..], out long offset, out _))
            {
                member.Confirmed = Math.Max(member.Confirmed, offset);
            }
        }
        else if (bytes.IndexOf("quorum-member:"u8) is >= 0 and var start && QuorumMemberHello.TryRead(bytes[start..]) is { IsWhole: true } statement)
        {
            Vouches(member, "its master", statement.Position.Offset, member.Confirmed);
        }
    }

    private void Vouches(TrackedQuorumMember member, string listener, long offset, long confirmed)
    {
        if (offset < confirmed)
        {
            _world.Fail(
                "standing", $"{member.Name} tells {listener} that it has lost nothing and is at offset {offset}, but it has confirmed offset {confirmed}");
        }
    }

    [GeneratedRegex(
        @"^(Copy (?<copy>\d+): )?This node (has every write that it ever confirmed \(epoch \d+, offset (?<offset>\d+)|starts without data|has data but|"
            + @"may not have every write(?<otherFiles>.*are not the last ones)?)")]
    private static partial Regex StartLine();

    private sealed class TrackedQuorumMember(string name)
    {
        public string Name => name;

        /// <summary>
        /// The highest replication offset that the quorum member has confirmed to a master, or has reported as intact at startup, for the data set that it now
        /// holds.
        /// </summary>
        public long Confirmed { get; set; }

        /// <summary>
        /// The replication offset that the quorum member had confirmed before its last restart. The member's startup log line is checked against this value
        /// instead of the current one, because log lines arrive late.
        /// </summary>
        public long ConfirmedBeforeStart { get; set; }

        /// <summary>
        /// Whether the quorum member recorded before its last exit that its data files are complete, and no injected fault has affected them since.
        /// </summary>
        public bool HasItsLastFiles { get; set; }

        /// <summary>
        /// The mount id of the quorum member's volume when an injected fault damaged its files; null if they are undamaged. The id is recorded because a power
        /// cut can undo the damage.
        /// </summary>
        public string? DamagedInMount { get; set; }
    }
}
