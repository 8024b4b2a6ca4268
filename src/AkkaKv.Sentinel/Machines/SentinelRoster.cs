using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Catalog;
using AkkaKv.Sentinel.Host;

namespace AkkaKv.Sentinel.Machines;

/// <summary>A sentinel's work on the roster: it admits and removes machines, and proposes other voters. Used only inside the sentinel actor.</summary>
internal sealed class SentinelRoster
{
    /// <summary>How much longer each voter waits than the one before it, so that they do not compete with the same proposal.</summary>
    private const long StaggerMs = 1_500;

    /// <summary>A machine that has just started, or is busy, can miss a probe.</summary>
    private const int FailedProbesMax = 5;

    private const string CannotPropose = "TRYAGAIN This sentinel does not vote, or has not heard from a majority of the voters since its start";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly VoterSeat _seat;
    private readonly SentinelCatalog? _catalog;
    private readonly SentinelShardCoordinator? _shards;
    private readonly IClusterLinks _links;
    private readonly IActorWorkScheduler _turns;
    private readonly MachineServices _machine;
    private readonly MachineContacts _contacts;
    private readonly long _delayMs;
    private readonly HashSet<string> _probed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _failedProbes = new(StringComparer.Ordinal);
    private long? _dueSince;

    /// <param name="seat">The sentinel's seat.</param>
    /// <param name="catalog">The catalog, which has the roster; null if the sentinel stands by.</param>
    /// <param name="shards">The shards; null if the sentinel stands by.</param>
    /// <param name="links">Reaches the other machines.</param>
    /// <param name="turns">Runs work inside the sentinel actor.</param>
    /// <param name="machine">The clock and the network.</param>
    public SentinelRoster(
        VoterSeat seat, SentinelCatalog? catalog, SentinelShardCoordinator? shards, IClusterLinks links, IActorWorkScheduler turns, MachineServices machine)
    {
        (_seat, _catalog, _shards, _links, _turns, _machine) = (seat, catalog, shards, links, turns, machine);
        _contacts = new MachineContacts((long)seat.Settings.Sentinel.ReplaceAfter.TotalMilliseconds, Now);
        _delayMs = StaggerMs * seat.Settings.Sentinel.Voters.ToList().IndexOf(seat.Settings.Name);
        foreach (var (absent, silentMs) in seat.Absent)
        {
            _contacts.InheritSilence(absent.Id, Now - silentMs);
            shards?.Assignments?.Assigner.InheritSilence(absent.DataAddress(), Now - silentMs);
        }

        if (seat.Roster is { } roster)
        {
            Learn(roster);
        }
    }

    /// <summary>The newest roster; null until this machine is admitted.</summary>
    public Roster? Current { get; private set; }

    private long Now => _machine.Clock.SentinelMs();

    /// <summary>The roster, if this sentinel may propose the next one. The founder's first roster is in no catalog.</summary>
    private Roster? Changeable => _catalog?.Chosen is { } catalog && Current is { } roster && (catalog.Roster?.Version ?? 1) == roster.Version
        && roster.Generation == _seat.Generation && _shards!.Slots.View.Map is not null
        ? roster
        : null;

    /// <summary>Takes a roster that the voters have agreed on.</summary>
    public void Learn(Roster roster)
    {
        if (roster.Version > (Current?.Version ?? 0))
        {
            (Current, _dueSince) = (roster, null);
            _shards?.Assignments?.Assigner.WantOnly(roster.Machines.Where(machine => !machine.IsLeaving).Select(Rosters.DataAddress));
            _shards?.Assignments?.Assigner.MinShards = roster.MinShards;
        }
    }

    /// <summary>Handles a hello of any machine. That of this machine arrives every second too.</summary>
    public void OnHello(MachineHello hello)
    {
        _contacts.Record(hello, Now);
        if (Changeable is not { } roster)
        {
            return;
        }

        _contacts.KeepOnly(roster, Now);
        foreach (var id in _failedProbes.Keys.Where(id => !_contacts.IsUp(id, Now)).ToList())
        {
            _failedProbes.Remove(id);
        }

        if (hello.RosterVersion == 0 && roster.Find(hello.Machine.Id) is null)
        {
            Examine(hello.Machine, roster);
        }

        var next = _contacts.AreKnown(Now) ? RosterPlanner.Next(roster, _contacts, HasData, Now) : null;
        _dueSince = next is null ? null : _dueSince ?? Now;
        if (Now - _dueSince >= _delayMs)
        {
            _catalog!.Propose(next!);
        }
    }

    /// <summary>Describes the machines for the status.</summary>
    public MachineOutlook[] Describe() =>
    [
        .. (Current?.Machines ?? []).Select(machine => new MachineOutlook(
            machine.Name, machine.Host, machine.DataAddress().ToString(), _contacts.ZoneOf(machine), Current!.HasVoter(machine.Id), machine.IsLeaving,
            _contacts.IsUp(machine.Id, Now))),
    ];

    /// <summary>Writes the reply to SENTINEL MACHINES.</summary>
    public void List(ReplyWriter reply)
    {
        reply.Array(Current?.Machines.Count ?? 0);
        foreach (var machine in Current?.Machines ?? [])
        {
            string[] fields =
            [
                "name", machine.Name, "host", AddressOf(machine), "sentinel", machine.SentinelAddress().ToString(),
                "zone", _contacts.ZoneOf(machine), "voter", Current!.HasVoter(machine.Id) ? "yes" : "no", "leaving", machine.IsLeaving ? "yes" : "no",
            ];
            reply.Map(fields.Length / 2);
            Array.ForEach(fields, field => reply.Bulk(field));
        }
    }

    /// <summary>Answers SENTINEL REMOVE-MACHINE. The change is only proposed, so the caller repeats it until the machine is listed as leaving.</summary>
    public void Remove(string host, bool isDryRun, ReplyWriter reply)
    {
        if (Changeable is not { } roster || !_contacts.AreKnown(Now) || !_shards!.Assignments!.Assigner.IsWarm(Now))
        {
            reply.Error(CannotPropose);
        }
        else if (Find(roster, host) is not { } leaver)
        {
            reply.Bulk("The cluster has no such machine.");
        }
        else if (!leaver.IsLeaving && FindObstacleToRemoving(leaver, roster) is { } obstacle)
        {
            reply.Error($"ERR {obstacle}");
        }
        else
        {
            reply.Bulk(_contacts.IsUp(leaver.Id, Now)
                ? $"{AddressOf(leaver)} hands its data and its vote to the other machines, and then stops."
                : $"{AddressOf(leaver)} does not answer, and is forgotten. The other machines have every acknowledged write.");
            if (!isDryRun && !leaver.IsLeaving)
            {
                _catalog!.Propose(RosterPlanner.Dismiss(roster, leaver));
            }
        }
    }

    /// <summary>Answers SENTINEL MIN-SHARDS with the agreed number. A change is only proposed, so the caller repeats it until it gets its own.</summary>
    public void SetMinShards(long count, ReplyWriter reply)
    {
        if (count is < 1 or > Rosters.ShardsMax)
        {
            reply.Error($"ERR Expected a number of shards from 1 to {Rosters.ShardsMax}");
        }
        else if (Changeable is not { } roster)
        {
            reply.Error(CannotPropose);
        }
        else if (!_seat.Settings.Sentinel.SplitsOnNeed || _catalog!.Chosen!.FeatureLevel < FeatureLevels.RoomOffers)
        {
            reply.Error($"ERR This cluster has a shard for every three machines. It needs feature level {FeatureLevels.RoomOffers} and sentinel.split-on-need");
        }
        else
        {
            var agreed = Math.Max(1, roster.MinShards);
            reply.Integer(agreed);
            if (agreed != count)
            {
                _catalog.Propose(RosterPlanner.WithMinShards(roster, (int)count));
            }
        }
    }

    private string AddressOf(Machine machine) => _seat.Settings.Cluster.Addresses.Resolve(machine.Host);

    /// <summary>A machine's name may have become another's address.</summary>
    private Machine? Find(Roster roster, string host) =>
        roster.Machines.FirstOrDefault(machine => AddressOf(machine) == host) ?? roster.Machines.FirstOrDefault(machine => machine.Name == host);

    private bool HasData(Machine machine) => _shards!.Assignments!.Assigner.MayDependOn(machine.DataAddress(), _shards.Slots.View, Now);

    private string? FindObstacleToRemoving(Machine leaver, Roster roster)
    {
        var running = roster.Machines.Where(machine => machine.Id != leaver.Id && _contacts.IsUp(machine.Id, Now)).ToList();
        var isUp = _contacts.IsUp(leaver.Id, Now);
        if (isUp && running.Find(machine => machine.IsLeaving) is { } earlier)
        {
            return $"{AddressOf(earlier)} is still leaving. Remove one machine at a time";
        }

        if (isUp && running.Count < RosterPlanner.RedundantMin && (roster.HasVoter(leaver.Id) || HasData(leaver)))
        {
            return $"Fewer than {RosterPlanner.RedundantMin} running machines would be left. Join another machine first";
        }

        return roster.Voters.Count(voter => _contacts.IsUp(voter.Id, Now)) <= roster.Voters.Count / 2
            ? "No majority of the voters runs. Start the missing machines with their directories"
            : _shards!.Assignments!.Assigner.FindObstacleToRemoving(leaver.DataAddress(), isUp, _shards.Slots.View, Now);
    }

    /// <summary>Admits a machine once this one has reached its ports. Its own connections prove nothing about a firewall in front of it.</summary>
    private void Examine(Machine newcomer, Roster roster)
    {
        if (RosterPlanner.FindObstacle(roster, newcomer) is { } obstacle)
        {
            Refuse(newcomer, obstacle);
        }
        else if (_probed.Add(newcomer.Id))
        {
            Probe(newcomer, newcomer.DataAddress(), () => Admit(newcomer));
        }
    }

    private void Probe(Machine newcomer, HostPort address, Action reached) =>
        _machine.Network.Connect(new ConnectRequest(address.Host, address.Port) { Timeout = ProbeTimeout }, result =>
        {
            result.Socket?.Dispose();
            _turns.Post(() =>
            {
                _probed.Remove(newcomer.Id);
                _failedProbes.Remove(newcomer.Id, out var failures);
                if (result.IsConnected)
                {
                    reached();
                }
                else if (failures + 1 < FailedProbesMax)
                {
                    _failedProbes[newcomer.Id] = failures + 1;
                }
                else
                {
                    Refuse(newcomer, $"{_seat.Settings.Name} cannot connect to this machine at {address}. Check --advertise and the firewall.");
                }
            });
        });

    private void Admit(Machine newcomer)
    {
        if (Changeable is { } roster && roster.Find(newcomer.Id) is null && RosterPlanner.FindObstacle(roster, newcomer) is null
            && _contacts.IsUp(newcomer.Id, Now))
        {
            _catalog!.Propose(RosterPlanner.Admit(roster, newcomer));
        }
    }

    private void Refuse(Machine newcomer, string reason) => _links.At(newcomer.ClusterAddress(), ActorNames.Sentinel)
        .Post(new MachineMessage(new MachineEnvelope { ClusterId = _catalog!.Chosen!.ClusterId, Roster = Current, Refusal = reason }));
}
