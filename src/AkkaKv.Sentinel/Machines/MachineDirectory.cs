using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Prepares and reads the directory of a node with <c>akkakv.cluster.roster</c>. The methods throw what the disk throws.</summary>
public static class MachineDirectory
{
    /// <summary>The name of a new cluster's shard.</summary>
    private const string FirstShard = "shard1";

    private const int IdDigits = 32;

    /// <summary>Makes an empty directory that of a new cluster's only machine, which is its voter and its shard.</summary>
    public static void Found(IDisk disk, NodeSettings settings, IRandomSource random, int minShards = 0)
    {
        var self = Describe(settings, random.NextHex(IdDigits));
        new SentinelStateFile(disk, VoterSeat.VotesDirectory(settings)).Write(SentinelState.New(""));
        new ShardAssignmentFile(disk, settings.StateDirectory).Change(new DeclaredShard(FirstShard, [self.DataAddress()]), settings.Values);
        var roster = new Roster { Version = 1, Generation = 1, Machines = { self }, Voters = { self }, MinShards = minShards };
        new RosterFile(disk, settings.StateDirectory).Write(new MachineRecord { Id = self.Id, Roster = roster, VotingGeneration = 1 });
    }

    /// <summary>Gives a new machine its id, and checks that a voter has its votes.</summary>
    /// <exception cref="FormatException">A file is missing or damaged.</exception>
    public static void Open(IDisk disk, NodeSettings settings, IRandomSource random)
    {
        var (file, votes) = (new RosterFile(disk, settings.StateDirectory), new SentinelStateFile(disk, VoterSeat.VotesDirectory(settings)));
        var record = file.Read() ?? new MachineRecord { Id = random.NextHex(IdDigits) };

        // The last process may have been killed before its fsyncs, and this one is about to rely on what it has read.
        file.Write(record);
        if (record.VotingGeneration == record.Roster?.Generation)
        {
            votes.Write(votes.Read(StateFile.JoinAgainRemedy) ?? throw new FormatException($"{votes.FilePath} is missing: {StateFile.JoinAgainRemedy}"));
        }
    }

    /// <summary>Adds to the settings what follows from the stored roster, so that a later start depends on no particular machine.</summary>
    /// <exception cref="FormatException">The roster is damaged, lacks this machine, or has other addresses for it.</exception>
    public static NodeSettings Complete(IDisk disk, NodeSettings settings)
    {
        var book = new AddressBookFile(disk, settings.StateDirectory).Read();
        settings = settings with { Cluster = settings.Cluster with { Addresses = book } };
        if (settings.Router.AdvertisedAddress is { } router && router.Host == settings.Cluster.ReachableHost)
        {
            settings = settings with { Router = settings.Router with { AdvertisedAddress = book.Resolve(router) } };
        }

        if (new RosterFile(disk, settings.StateDirectory).Read() is not { Roster: { } roster } record)
        {
            return settings;
        }

        var self = roster.Find(record.Id)
            ?? throw new FormatException("This machine was removed from its cluster. To use it again, move its whole directory away, and join.");
        var now = Describe(settings, record.Id);
        if ((self.DataAddress(), self.ClusterPort, self.SentinelPort) != (now.DataAddress(), now.ClusterPort, now.SentinelPort))
        {
            throw new FormatException(
                $"The cluster knows this machine as {self.Host} with the ports {self.DataPort}, {self.ClusterPort} and {self.SentinelPort}, "
                    + "which cannot be changed in the configuration. For a new address, give akkakv start --advertise.");
        }

        // The first seed begins a membership if no other answers. Any voter may do so, since the others may be gone for good.
        var rank = roster.Voters.Select(voter => voter.Id).ToList().IndexOf(self.Id);
        IEnumerable<Machine> seeds = rank >= 0 ? [self, .. roster.Machines] : [.. roster.Voters, .. roster.Machines];
        List<HostPort> addresses = [.. seeds.Select(Rosters.ClusterAddress).Distinct()];
        return settings with
        {
            Cluster = settings.Cluster with { Seeds = addresses, SeedRank = Math.Max(0, rank), IsFounder = roster.Version == 1 },
        };
    }

    internal static Machine Describe(NodeSettings settings, string id) => new()
    {
        Id = id,
        Name = settings.Name,
        Host = settings.Cluster.ReachableHost,
        DataPort = settings.Gateway.ReachablePort,
        ClusterPort = settings.Cluster.ReachablePort,
        SentinelPort = settings.Sentinel.ReachablePort,
        Zone = settings.Zone,
    };
}
