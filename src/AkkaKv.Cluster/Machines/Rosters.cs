using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Machines;

/// <summary>A message between machines; <c>roster.proto</c> lists the kinds. Its body must not be changed once it is sent.</summary>
public sealed record MachineMessage(MachineEnvelope Body) : NodeMessage
{
    /// <summary>Leaves out the body, which may hold secrets.</summary>
    public override string ToString() => $"{nameof(MachineMessage)} {Body.ContentCase}";
}

/// <summary>Questions about the types of <c>roster.proto</c>.</summary>
public static class Rosters
{
    /// <summary>The limit of a roster's machines, each of which talks to all others every second.</summary>
    public const int MachinesMax = 48;

    /// <summary>The most shards that those machines can form.</summary>
    public const int ShardsMax = MachinesMax / 3;

    /// <summary>The machine with this id; null if the roster lacks it.</summary>
    public static Machine? Find(this Roster roster, string id) => roster.Machines.FirstOrDefault(machine => machine.Id == id);

    /// <summary>Whether the machine with this id is a voter.</summary>
    public static bool HasVoter(this Roster roster, string id) => roster.Voters.Any(voter => voter.Id == id);

    /// <summary>The address of a machine's cluster port.</summary>
    public static HostPort ClusterAddress(this Machine machine) => new(machine.Host, machine.ClusterPort);

    /// <summary>The address of a machine's data node.</summary>
    public static HostPort DataAddress(this Machine machine) => new(machine.Host, machine.DataPort);

    /// <summary>The address of a machine's sentinel port.</summary>
    public static HostPort SentinelAddress(this Machine machine) => new(machine.Host, machine.SentinelPort);
}
