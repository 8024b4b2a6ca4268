using System.Runtime.CompilerServices;
using AkkaKv.Cluster;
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

    private readonly Dictionary<string, string> _runIds = [];
    private readonly Dictionary<(string RunId, string Sentinel), long> _grantEndsMs = [];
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
            _runIds[sender.Host] = request.RunId;
        }
        else if (message is LeaseGrant { LengthMs: > 0 } grant)
        {
            _grantEndsMs[(grant.RunId, sender.Host)] = world.Queue.NowMs + grant.LengthMs;
        }
    }

    private void OnBytes(SimulatedTcpEndpoint end, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IndexOf("+OK quorum-epoch "u8) < 0 || !_runIds.TryGetValue(end.Host, out var runId) || !_openedMs.TryGetValue(end, out var openedMs))
        {
            return;
        }

        // The grants of a sentinel in the master's own process do not cross the network, and a founder needs no others.
        if (world.Options.HasRoster && _grantEndsMs.Count == 0)
        {
            return;
        }

        var grants = world.SentinelHosts.Count(
            sentinel => sentinel.Address == end.Host || _grantEndsMs.GetValueOrDefault((runId, sentinel.Address)) + MarginMs > openedMs.Value);
        if (2 * grants <= world.Options.Sentinels)
        {
            world.Fail("links", $"{end.Host} admits the member {end.Peer.Host}, which has connected after the end of its lease");
        }
    }
}
