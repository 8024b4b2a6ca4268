using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Machines;

/// <summary>
/// The part of a machine's sentinel in one generation, during which it is an ordinary sentinel with a fixed list of voters. Its id depends on the generation,
/// so no vote of one generation counts in another.
/// </summary>
internal sealed class VoterSeat
{
    private const string VotesFolder = "votes";

    private readonly Dictionary<HostPort, string> _idsByAddress;
    private readonly HashSet<string> _ids;

    /// <param name="node">The node's settings.</param>
    /// <param name="roster">The newest roster that the machine has; null before it is admitted.</param>
    /// <param name="votes">Whether the sentinel votes. If not, it stands by: it watches nothing, and only answers on its port.</param>
    public VoterSeat(NodeSettings node, Roster? roster, bool votes)
    {
        (Roster, Generation) = (roster, votes ? roster!.Generation : 0);
        IReadOnlyList<Machine> voters = votes ? roster!.Voters : [];
        var cluster = $"{node.Cluster.Name}-{Generation}";
        _idsByAddress = voters.ToDictionary(voter => voter.ClusterAddress(), voter => SentinelIds.Of(cluster, voter.Name));
        _ids = [.. _idsByAddress.Values];
        Settings = node with
        {
            StateFolder = votes ? Path.Combine(node.StateFolder, VotesFolder) : node.StateFolder,
            AutoShards = votes ? node.AutoShards : null,
            Cluster = node.Cluster with { Name = cluster, Port = votes ? node.Cluster.Port : 0 },
            Sentinel = node.Sentinel with
            {
                Voters = [.. voters.Select(voter => voter.Name)],
                MasterDefaults = node.Sentinel.MasterDefaults with { Quorum = (voters.Count / 2) + 1 },
            },
        };
    }

    /// <summary>The roster at the sentinel's start; null if the machine is not admitted yet.</summary>
    public Roster? Roster { get; }

    /// <summary>The generation in which the sentinel votes; 0 if it stands by.</summary>
    public long Generation { get; }

    /// <summary>Records the sentinel's grants.</summary>
    public required GrantedLeases Leases { get; init; }

    /// <summary>Whether the sentinel has just taken over from former voters, and so does not start together with its masters.</summary>
    public bool HasTakenOver { get; init; }

    /// <summary>The machines that were silent when the seat was taken, and for how long.</summary>
    public IReadOnlyList<(Machine Machine, long SilentMs)> Absent { get; init; } = [];

    /// <summary>The sentinel's settings.</summary>
    public NodeSettings Settings { get; }

    /// <summary>The sentinel ids of the voters, by cluster address.</summary>
    public IReadOnlyDictionary<HostPort, string> Voters => _idsByAddress;

    /// <summary>The directory of a voter's files.</summary>
    public static string VotesDirectory(NodeSettings node) => Path.Combine(node.StateDirectory, VotesFolder);

    /// <summary>The form in which a voting sentinel gets a message of the node at a cluster address; null if it must not get it.</summary>
    public object? Admit(object message, HostPort node) => message switch
    {
        PeerMessage peer when !_ids.Contains(peer.SenderId) => null,
        ConsensusMessage<SlotMap> vote when !_ids.Contains(vote.SenderId) => null,
        Cluster.Catalog.CatalogMessage { Body.Vote: { } vote } when !_ids.Contains(vote.SenderId) => null,
        NodeAnnouncement announcement => _idsByAddress.TryGetValue(node, out var id)
            ? announcement with { Id = id }
            : announcement with { Roles = announcement.Roles.Remove(RoleNames.Sentinel) },
        _ => message,
    };

    /// <summary>Wraps a master's mailbox so that the grants in it are recorded, and name the generation.</summary>
    public IMailbox ForGrants(IMailbox master) => new GrantMailbox(master, this);

    private sealed class GrantMailbox(IMailbox master, VoterSeat seat) : IMailbox
    {
        public void Post(object message)
        {
            var grant = (LeaseGrant)message;
            seat.Leases.Record(grant);
            master.Post(grant with { Generation = seat.Generation });
        }
    }
}
