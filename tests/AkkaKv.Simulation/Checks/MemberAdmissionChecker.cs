using System.Runtime.CompilerServices;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks, from the bytes and messages on the network, that a master admits a member's link only under a lease. A member that connects later may have reported
/// to a successor. That costs a write only if the member then returns to the successor, which is too rare to wait for.
/// </summary>
internal sealed class MemberAdmissionChecker(ClusterSimulation world)
{
    /// <summary>A busy process may be ahead of the simulation's time.</summary>
    private const long MarginMs = 1_000;

    /// <summary>Longer than any lease that a sentinel has granted before its successors were chosen.</summary>
    private const long SuccessionMs = 5_000;

    private readonly Dictionary<(string Host, int Port), string> _runIds = [];
    private readonly Dictionary<(string RunId, string Sentinel, long Generation), long> _grantEndsMs = [];
    private readonly Dictionary<long, (string[] Voters, long SinceMs)> _generations = [];
    private readonly ConditionalWeakTable<SimulatedTcpEndpoint, StrongBox<long>> _openedMs = [];

    public static void Watch(ClusterSimulation world)
    {
        var checker = new MemberAdmissionChecker(world);
        world.Membership.Sent += checker.OnMessage;
        world.Fabric.Opened += client => checker._openedMs.Add(client.Peer, new StrongBox<long>(world.Queue.NowMs));
        world.Fabric.Sent += checker.OnBytes;
    }

    private void OnMessage(SimulatedMember sender, object message)
    {
        if (message is LeaseRequest request)
        {
            _runIds[(sender.Host, request.Address.Port)] = request.RunId;
        }
        else if (message is LeaseGrant { LengthMs: > 0 } grant)
        {
            _grantEndsMs[(grant.RunId, sender.Host, grant.Generation)] = world.Queue.NowMs + grant.LengthMs;
        }
        else if (message is MachineMessage { Body.Roster: { } roster })
        {
            _generations.TryAdd(roster.Generation, ([.. roster.Voters.Select(voter => voter.Host)], world.Queue.NowMs));
        }
    }

    private void OnBytes(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IndexOf("+OK quorum-epoch "u8) < 0 || !_runIds.TryGetValue((end.Host, end.Port), out var runId)
            || !_openedMs.TryGetValue(end, out var openedMs))
        {
            return;
        }

        var hasLease = world.Options.HasRoster
            ? _generations.Any(generation => HasMajority(generation.Key, generation.Value.Voters, generation.Value.Voters.Length))
            : HasMajority(0, world.SentinelHosts.Select(sentinel => sentinel.Address), world.Options.Sentinels);
        if (!hasLease)
        {
            world.Fail("links", $"{end.Host} admits the member {end.Peer.Host}, which has connected after the end of its lease");
        }

        bool HasMajority(long generation, IEnumerable<string> voters, int count) => 2 * voters.Count(voter => HasGranted(voter, generation)) > count;

        // The grants of a sentinel in the master's own process do not cross the network, so they are assumed until its generation is replaced.
        bool HasGranted(string voter, long generation) => voter == end.Host
            ? !_generations.TryGetValue(generation + 1, out var next) || next.SinceMs + SuccessionMs > openedMs.Value
            : _grantEndsMs.GetValueOrDefault((runId, voter, generation)) + MarginMs > openedMs.Value;
    }
}
