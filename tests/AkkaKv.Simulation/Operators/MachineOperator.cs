using System.Collections;
using AkkaKv.Cluster.Machines;
using AkkaKv.Configuration;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Moves;

namespace AkkaKv.Simulation.Operators;

/// <summary>Does what an operator does with <c>akkakv start</c> and <c>akkakv cluster remove</c>.</summary>
internal sealed class MachineOperator(ClusterSimulation world)
{
    private const long RepeatMs = 700;

    private readonly HashSet<SimulatedHost> _removing = [];
    private readonly ConvergenceChecker _convergence = new(world);
    private int _minShards = 1;

    /// <summary>The machines that are to be in the cluster.</summary>
    public List<SimulatedHost> Machines => [.. world.Hosts.Where(host => host.IsWanted && !_removing.Contains(host))];

    /// <summary>Whether a machine's removal has yet to end.</summary>
    public bool IsRemoving => _removing.Count > 0;

    /// <summary>The roster on a machine's disk; null if it has none.</summary>
    public static Roster? RosterOf(SimulatedHost host) =>
        host.Disk.Snapshot().Files.FirstOrDefault(file => file.Path == $"{host.Directory}/{RosterFile.Name}") is { } found
            ? RosterFile.Decode(found.Bytes)?.Roster
            : null;

    /// <summary>Prepares the directory of a new cluster's first machine.</summary>
    public static void Found(SimulatedHost host)
    {
        MachineSecrets.PrepareDirectory(host);
        var disk = host.Disk.Mount();
        var settings = ConfigurationLoader.Load(disk, [], host.World.Topology.SettingsOf(host), new Hashtable()).Settings!;
        MachineDirectory.Found(disk, settings, new SeededRandomSource(host.World.Random.Fork()));
        host.Disk.Unmount();
    }

    /// <summary>Starts a stopped machine with an empty directory, and has it join through a random one.</summary>
    public void Join(SimulatedHost host)
    {
        var member = world.Random.Pick([.. Machines.Where(other => other != host && RosterOf(other) is not null)]);
        world.Trace.Note("operator", $"joins {host.Name} through {member.Name}");
        world.Count("join");
        host.Wipe();
        TellAddresses(host, member);
        (host.Seed, host.IsWanted, host.MayLeave) = (member.Address, true, false);
        world.UpdateRouters();
        host.Start();
    }

    /// <summary>Asks the machines in turn to remove one, until its removal has begun. A refused request is repeated too.</summary>
    public void Remove(SimulatedHost host)
    {
        world.Trace.Note("operator", $"removes {host.Name}");
        world.Count(host.IsWanted ? "remove" : "remove-dead");
        _removing.Add(host);
        host.MayLeave = true;
        world.Moves.Entered += MakeRoom;
        Repeat();

        void MakeRoom(ObservedSlotMove move) => NodeRemoval.MakeRoomFor(move, world);

        void Repeat()
        {
            if (Machines.TrueForAll(other => RosterOf(other)?.Machines.All(machine => machine.Name != host.Name) != false)
                && Machines.Exists(other => RosterOf(other) is not null))
            {
                host.IsWanted = false;
                _removing.Remove(host);
                world.Moves.Entered -= MakeRoom;
                world.UpdateRouters();
                return;
            }

            var asked = world.Random.Pick([.. Machines]);
            world.Cli.Ask(
                asked, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "REMOVE-MACHINE", world.Fabric.AddressOf(host.Address)],
                _ => world.Queue.AfterMs(RepeatMs, Repeat));
        }
    }

    /// <summary>
    /// Kills machines, and starts each at another address: a new one, or the one that the next of them had. If more than one moves, the others are given the
    /// first with <c>--join</c>.
    /// </summary>
    public void Move(IReadOnlyList<SimulatedHost> hosts, bool rotates)
    {
        world.Count(hosts.Count == 1 ? "address changes" : "address changes together");
        string[] former = [.. hosts.Select(host => world.Fabric.AddressOf(host.Address))];
        foreach (var (index, host) in hosts.Index())
        {
            var address = rotates ? former[(index + 1) % hosts.Count] : $"10.9.{world.Random.Between(0, 250)}.{world.Hosts.ToList().IndexOf(host) + 1}";
            world.Trace.Note("operator", $"moves {host.Name} to {address}");
            host.Kill();
            world.Fabric.Move(host.Address, address);
            TellAddresses(host, index > 0 ? hosts[0] : null);
        }
    }

    /// <summary>Asks the machines in turn for a least number of shards, until the voters have agreed on it or another number is asked for.</summary>
    public void SetMinShards(int count)
    {
        world.Trace.Note("operator", $"asks for {count} shards");
        world.Count("changes of min-shards");
        _minShards = count;
        Repeat();

        void Repeat() => world.Cli.Ask(world.Random.Pick([.. Machines]), SimulatedClusterTopology.SentinelPort, ["SENTINEL", "MIN-SHARDS", $"{count}"], reply =>
        {
            if (reply?.Text != $"{count}" && _minShards == count)
            {
                world.Queue.AfterMs(RepeatMs, Repeat);
            }
        });
    }

    /// <summary>Ends a machine for good.</summary>
    public void Destroy(SimulatedHost host)
    {
        host.IsWanted = false;
        world.UpdateRouters();
        host.CutPower();
    }

    /// <summary>Runs until the rosters, the voters and the quorums are what the machines allow. Returns what is missing at the timeout, or null.</summary>
    public string? Await(long timeoutMs)
    {
        world.RunUntil(() => FindMissing() is null, timeoutMs);
        return FindMissing() ?? _convergence.Await(timeoutMs) ?? (world.RunUntil(() => FindMissing() is null, timeoutMs) ? null : FindMissing());
    }

    private static AddressBook AddressesOf(SimulatedHost host) => AddressBook.Parse(System.Text.Encoding.ASCII.GetString(
        host.Disk.Snapshot().Files.FirstOrDefault(file => file.Path == $"{host.Directory}/addresses")?.Bytes ?? []))!;

    /// <summary>Writes what <c>akkakv start</c> learns from <c>--advertise</c> and <c>--join</c> into a stopped machine's directory.</summary>
    private void TellAddresses(SimulatedHost host, SimulatedHost? join)
    {
        var book = AddressesOf(host);
        book.Merge(join is null ? book : AddressesOf(join), ownName: null);
        if (book.Resolve(host.Address) != world.Fabric.AddressOf(host.Address))
        {
            book.Move(host.Address, world.Fabric.AddressOf(host.Address), world.Queue.NowMs);
        }

        if (!book.IsEmpty)
        {
            var disk = host.Disk.Mount();
            Platform.DurableFiles.CreateDirectory(disk, host.Directory);
            new AddressBookFile(disk, host.Directory).Write(book.Text);
            host.Disk.Unmount();
        }
    }

    private string? FindMissingCopies(List<SimulatedHost> machines)
    {
        var masters = world.Monitoring.MasterCopies.ToList();
        foreach (var quorum in masters.Select(master => world.Monitoring.InfoAt(master)!.Quorum))
        {
            if (quorum?.Members is not { Count: 3 } members || !members.All(member => world.Monitoring.InfoAt(member)?.Quorum is { IsWhole: true }
                && machines.Exists(other => other.Plan.DataAddress == CopyPorts.MachineOf(member))))
            {
                return $"a quorum is not complete: {quorum}";
            }
        }

        var shards = Math.Max(1, RosterOf(machines[0])?.MinShards ?? 0);
        return masters.Count < shards ? $"the cluster has fewer than {shards} shards" : null;
    }

    private string? FindMissing()
    {
        if (_removing.Count > 0)
        {
            return $"{string.Join(' ', _removing)} is not removed";
        }

        var machines = Machines;
        foreach (var host in machines)
        {
            if (world.Monitoring.InfoOf(host) is not { } info)
            {
                return $"{host} does not answer";
            }

            if (machines.Count % 3 == 0 && !world.Options.SplitsOnNeed
                && (info.Quorum?.Members is not { Count: 3 } members || !members.Contains(host.Plan.DataAddress)
                || !members.All(member => machines.Exists(other => other.Plan.DataAddress == member))))
            {
                return $"{host} is in no complete quorum: {info.Quorum}";
            }
        }

        if (world.Options.SplitsOnNeed && machines.Count >= 3 && FindMissingCopies(machines) is { } missing)
        {
            return missing;
        }

        var expected = machines.Select(host => host.Name).Order();
        foreach (var host in machines)
        {
            if (RosterOf(host) is not { } roster || !roster.Machines.Select(machine => machine.Name).Order().SequenceEqual(expected)
                || !roster.Voters.All(voter => roster.Find(voter.Id) is not null) || (machines.Count >= 3 && roster.Voters.Count < 3))
            {
                return $"{host} has the roster {RosterOf(host)}";
            }
        }

        return null;
    }
}
