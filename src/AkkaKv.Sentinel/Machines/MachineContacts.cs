using AkkaKv.Cluster.Machines;

namespace AkkaKv.Sentinel.Machines;

/// <summary>When this machine has heard from each machine, and what those have heard. Time is monotonic milliseconds.</summary>
/// <param name="lostAfterMs">How long a machine must be silent before it loses its vote.</param>
/// <param name="startedAt">When the listening began.</param>
internal sealed class MachineContacts(long lostAfterMs, long startedAt)
{
    /// <summary>A running machine says hello every second.</summary>
    public const long SilenceMaxMs = 3_000;

    /// <summary>How long a machine must have been heard before it gets a vote. A new one first takes its shard.</summary>
    private const long SteadyMs = 2_000;

    private readonly Dictionary<string, (MachineHello Hello, long Since, long At)> _heard = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _silentSince = new(StringComparer.Ordinal);

    /// <summary>Records that a machine was silent before the listening began.</summary>
    public void InheritSilence(string id, long since) => _silentSince[id] = since;

    /// <summary>Takes the machines that a roster has added, which have not been missing until now.</summary>
    public void Expect(IEnumerable<Machine> machines, long now)
    {
        foreach (var machine in machines)
        {
            _silentSince.TryAdd(machine.Id, now);
        }
    }

    /// <summary>How long a machine has not been heard.</summary>
    public long SilentMs(string id, long now) => now - (_heard.TryGetValue(id, out var heard) ? heard.At : _silentSince.GetValueOrDefault(id, startedAt));

    /// <summary>Records a hello.</summary>
    public void Record(MachineHello hello, long now)
    {
        var id = hello.Machine.Id;
        var isUnbroken = IsUp(id, now) && _heard[id].Hello is { RosterVersion: > 0 } last && last.UptimeMs <= hello.UptimeMs;
        _heard[id] = (hello, isUnbroken ? _heard[id].Since : now, now);
    }

    /// <summary>Forgets the silent machines that a roster lacks.</summary>
    public void KeepOnly(Roster roster, long now)
    {
        foreach (var id in _heard.Keys.Where(id => !IsUp(id, now) && roster.Find(id) is null).ToList())
        {
            _heard.Remove(id);
        }
    }

    /// <summary>Whether every running machine has had time to be heard.</summary>
    public bool AreKnown(long now) => now - startedAt >= SilenceMaxMs;

    /// <summary>Whether a machine runs.</summary>
    public bool IsUp(string id, long now) => _heard.TryGetValue(id, out var heard) && now - heard.At < SilenceMaxMs;

    /// <summary>Whether a machine has been running for a while.</summary>
    public bool IsSteady(string id, long now) => IsUp(id, now) && _heard[id].At - _heard[id].Since >= SteadyMs;

    /// <summary>Whether a machine has been running for as long as it would take to lose a vote.</summary>
    public bool IsSettled(string id, long now) => IsSteady(id, now) && _heard[id].At - _heard[id].Since >= lostAfterMs;

    /// <summary>Whether a machine has been silent here for so long that another could vote in its place.</summary>
    public bool IsLost(string id, long now) => !IsUp(id, now) && SilentMs(id, now) >= lostAfterMs;

    /// <summary>
    /// Whether most of the other running machines have lost a machine; null if none reports that. One broken link is no reason to change the voters: its two
    /// ends would take each other's votes, and the rest would give them back.
    /// </summary>
    public bool? IsLostByMost(string id, long now)
    {
        var reports = _heard.Where(other => other.Key != id && IsUp(other.Key, now)).Select(other => other.Value.Hello.Lost).OfType<LostMachines>().ToList();
        return reports.Count == 0 ? null : reports.Count(lost => lost.Ids.Contains(id)) > reports.Count / 2;
    }

    /// <summary>The zone that a machine has last named.</summary>
    public string ZoneOf(Machine machine) => _heard.TryGetValue(machine.Id, out var heard) ? heard.Hello.Machine.Zone : machine.Zone;
}
