using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Routers;

/// <summary>Chooses the router that a machine's sentinel names to clients, from the hellos of all machines. Time is monotonic milliseconds.</summary>
/// <remarks>
/// Every machine names the router that has served longest. So they agree without a vote, which matters to clients that ask several sentinels, and a router
/// that returns takes no clients back. Any router can serve any client, so a disagreement does no harm.
/// </remarks>
/// <param name="selfId">The id of this machine.</param>
internal sealed class RouterChoice(string selfId)
{
    /// <summary>A running machine says hello every second.</summary>
    private const long SilenceMaxMs = 2_500;

    private const int UsualPort = 6379;

    private readonly Dictionary<string, (RouterState? Router, long At)> _heard = new(StringComparer.Ordinal);

    /// <summary>The machines that have fallen silent while a majority was heard. Without one, this machine may be cut off or paused.</summary>
    private readonly HashSet<string> _silent = new(StringComparer.Ordinal);
    private string? _chosenId;

    /// <summary>The latest moment since which a majority of the voters has been heard.</summary>
    private long? _majorityAt;

    /// <summary>Since when a majority has been heard without a break.</summary>
    private long _majoritySince;

    /// <summary>Where clients find the sentinels of machines that have moved.</summary>
    public AddressBook Addresses { get; init; } = new();

    /// <summary>Records a hello of any machine, also of this one.</summary>
    public void Record(MachineHello hello, long now)
    {
        _heard[hello.Machine.Id] = (hello.Router, now);
        _silent.Remove(hello.Machine.Id);
    }

    /// <summary>Chooses again. Returns null while no router is known.</summary>
    public NamedRouter? Choose(Roster roster, long now)
    {
        foreach (var id in _heard.Keys.Where(id => id != _chosenId && roster.Find(id) is null).ToList())
        {
            _heard.Remove(id);
            _silent.Remove(id);
        }

        NoteMajority(roster);
        _silent.UnionWith(_heard.Keys.Where(id => _majorityAt - Math.Max(_heard[id].At, _majoritySince) >= SilenceMaxMs));
        var serving = roster.Machines.Select(machine => machine.Id).Where(Serves).ToList();
        var former = _chosenId;
        _chosenId = serving.OrderBy(id => _heard[id].Router!.ServingSinceUnixMs).ThenBy(id => id, StringComparer.Ordinal).FirstOrDefault()
            ?? (former is not null && AddressOf(former) is not null ? former : selfId);
        if (AddressOf(_chosenId) is not { } address)
        {
            return null;
        }

        List<NamedSentinel> others =
        [
            .. roster.Machines.Where(machine => machine.Id != selfId)
                .Select(machine => new NamedSentinel(Addresses.Resolve(machine.SentinelAddress()), IsDown: !IsHeard(machine.Id, now))),
        ];

        // The clients of a router that still serves need not move.
        return new NamedRouter(address, others)
        {
            Replaced = former is null || former == _chosenId || serving.Contains(former) ? null : AddressOf(former),
            DataNode = _chosenId == selfId ? null : roster.Find(_chosenId)?.DataAddress(),
        };
    }

    /// <inheritdoc cref="RouterCheck.MayOthersServe"/>
    public bool MayOthersServe(Roster roster, long now) => roster.Voters.Count(voter => IsHeard(voter.Id, now)) <= roster.Voters.Count / 2
        || _heard.Any(other => other.Key != selfId && other.Value.Router is { ReachesShard: true } && IsHeard(other.Key, now));

    /// <summary>What this machine's router is told at each check. A router that was never heard of is taken to have the same port.</summary>
    public RouterCheck CreateCheck(Roster roster, long now) => new(MayOthersServe(roster, now))
    {
        Machines =
        [
            .. roster.Machines.OrderBy(machine => machine.Id != selfId).Select(machine => new MachineAddresses(
                machine.DataAddress(), machine.SentinelAddress(),
                AddressOf(machine.Id) ?? new HostPort(Addresses.Resolve(machine.Host), AddressOf(selfId)?.Port ?? UsualPort))),
        ],
    };

    private bool IsHeard(string id, long now) => _heard.TryGetValue(id, out var heard) && now - heard.At < SilenceMaxMs;

    private HostPort? AddressOf(string id) => _heard.GetValueOrDefault(id).Router is { } router ? new HostPort(router.Host, router.Port) : null;

    private bool Serves(string id) => _heard.GetValueOrDefault(id).Router is { ServingSinceUnixMs: > 0 } && !_silent.Contains(id);

    private void NoteMajority(Roster roster)
    {
        var times = roster.Voters.Where(voter => _heard.ContainsKey(voter.Id)).Select(voter => _heard[voter.Id].At).OrderDescending().ToList();
        if (times.Count <= roster.Voters.Count / 2)
        {
            return;
        }

        var at = times[roster.Voters.Count / 2];
        _majoritySince = at - _majorityAt < SilenceMaxMs ? _majoritySince : at;
        _majorityAt = at;
    }
}
