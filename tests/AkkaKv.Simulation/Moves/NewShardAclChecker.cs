using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks that a new shard serves no client before it has the cluster's ACL users. An operator creates a user through a router, and a client probes each new
/// node from its start. Below the feature level of the catalog an exit of a data node can lose the user, so a probe counts only until the next exit.
/// </summary>
internal sealed class NewShardAclChecker
{
    private const string User = "application";
    private const long DeployPeriodMs = 1_000;
    private const long ProbePeriodMs = 100;
    private const long TimeoutMs = 1_000;
    private const int ProbesMax = 30;

    private readonly ClusterSimulation _world;
    private readonly HashSet<SimulatedHost> _unstarted;
    private int _ends;

    /// <summary>
    /// The number of data node exits that had happened when the test's ACL user was last seen on all data nodes. If the current number is higher, a node may
    /// have lost that user.
    /// </summary>
    private int? _endsWhenEverywhere;

    private NewShardAclChecker(ClusterSimulation world) =>
        (_world, _unstarted) = (world, [.. world.Hosts.Where(host => host is { HasData: true, Plan.IsSpare: true })]);

    private bool IsEverywhere => _endsWhenEverywhere == _ends;

    public static void Start(ClusterSimulation world)
    {
        if (!world.Options.HasShards)
        {
            return;
        }

        var checker = new NewShardAclChecker(world);
        world.Ended += host => checker._ends += host.HasData ? 1 : 0;
        world.Logged += (host, _) => checker.OnLogged(host);
        checker.Deploy();
    }

    private void Deploy()
    {
        if (_unstarted.Count == 0)
        {
            return;
        }

        _world.Queue.AfterMs(DeployPeriodMs, Deploy);
        if (IsEverywhere)
        {
            return;
        }

        _world.Cli.Ask(
            _world.Hosts.First(host => host.HasRouter), SimulatedClusterTopology.RouterPort, ["ACL", "SETUSER", User, "on", ">secret", "~*", "+@read"], reply =>
        {
            if (reply is { IsError: false })
            {
                _world.Queue.AfterMs(ProbePeriodMs, AskAll);
            }
        });
    }

    private void AskAll()
    {
        var nodes = _world.Hosts.Where(host => host.HasData && !_unstarted.Contains(host)).ToList();
        var (ends, missing) = (_ends, nodes.Count);
        nodes.ForEach(node => _world.Cli.Ask(node, SimulatedClusterTopology.DataPort, ["ACL", "GETUSER", User], reply =>
        {
            if (reply is { Items.Count: > 0 } && --missing == 0)
            {
                _endsWhenEverywhere = ends;
            }
        }));
    }

    private void OnLogged(SimulatedHost host)
    {
        if (_unstarted.Remove(host) && IsEverywhere)
        {
            _world.Queue.After(0, () => Probe(host, _world.Cli.Connect(host, SimulatedClusterTopology.DataPort), _ends, ProbesMax));
        }
    }

    /// <summary>
    /// Checks that a new master does not serve PUBLISH, a command that needs no slots, before it has the test's ACL user. Replicas are not checked, because
    /// after a while a replica assumes that replication has brought it all settings.
    /// </summary>
    private void Probe(SimulatedHost node, SimulatedRespClient link, int ends, int probesLeft) =>
        link.Send([["ROLE"], ["PUBLISH", "news", "hello"], ["ACL", "GETUSER", User]], TimeoutMs, (replies, _) =>
    {
        if (replies is [{ Items: [{ Text: "master" }, ..] }, { IsError: false }, { IsNull: true }] && _ends == ends)
        {
            _world.Fail(
                "users", $"the new node {node} has served PUBLISH, but does not have the user '{User}', which all other data nodes had before it started");
        }

        if (replies[^1] is not { Items.Count: > 0 } && probesLeft > 0)
        {
            _world.Queue.AfterMs(ProbePeriodMs, () => Probe(node, link, ends, probesLeft - 1));
        }
        else
        {
            link.Close();
        }
    });
}
