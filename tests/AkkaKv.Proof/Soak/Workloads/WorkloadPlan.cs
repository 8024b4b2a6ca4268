using System.Globalization;
using AkkaKv.Proof.Soak.Topology;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>Defines the clients of a soak test run and the keys that they use.</summary>
internal sealed class WorkloadPlan(SoakTestCluster topology, int replicas)
{
    /// <summary>The name of the client route through the router, on which write outages are measured.</summary>
    public const string RouterRoute = "router";

    /// <summary>The prefix of the keys that the soak test's workloads delete.</summary>
    public const string DeletePrefix = "del:";

    /// <summary>The keys of the lists and sets that are allowed to lose acknowledged additions in a failover.</summary>
    public static readonly IReadOnlyList<string> Collections = ["list:router", "list:sentinels", "set:router"];

    /// <summary>The key of the list whose pushes count as acknowledged only once all replicas have them.</summary>
    public const string SafeList = "list:wait";

    /// <summary>The keys of the counters that the workloads increment.</summary>
    public static readonly IReadOnlyList<string> Counters = ["counter:router", "counter:sentinels", BankTransferWorkload.Prefix + "router",
        BankTransferWorkload.Prefix + "sentinels"];

    /// <summary>A list that elements are pushed to at one end and taken from at the other.</summary>
    public const string Queue = "line";

    /// <summary>The keys that the workloads use as read-write registers.</summary>
    public static readonly IReadOnlyList<string> Registers = ["register:0", "register:1"];

    /// <summary>All clients of a run.</summary>
    public IEnumerable<WorkloadClient> Clients(ClientOperationHistory history, SharedTransactionWorkload? transactions, int paceMs, int seed)
    {
        var router = new FixedPortServerLocator(RouterRoute, topology.Router.Port);
        var sentinels = new SentinelMasterLocator(topology);
        var clients = new List<(IServerLocator Route, IWorkload Workload)>
        {
            (router, new UniqueElementAddWorkload("RPUSH", Collections[0], "a", 0)),
            (router, new UniqueElementAddWorkload("RPUSH", Collections[0], "b", 0)),
            (sentinels, new UniqueElementAddWorkload("RPUSH", Collections[1], "c", 0)),
            (router, new UniqueElementAddWorkload("SADD", Collections[2], "d", 0)),
            (router, new UniqueElementAddWorkload("RPUSH", SafeList, "e", replicas)),
            (sentinels, new UniqueElementAddWorkload("RPUSH", SafeList, "f", replicas)),
            (router, new DeleteWorkload(DeletePrefix)),
        };
        foreach (IServerLocator route in (IServerLocator[])[router, sentinels])
        {
            clients.AddRange(OfRoute(route, replicas).Select(workload => (route, workload)));
        }

        clients.AddRange(topology.DataNodes.Select(node =>
            ((IServerLocator)new FixedPortServerLocator(node.Name, node.Port + topology.ClientOffset), (IWorkload)new ReadWorkload(Counters[0]))));
        if (transactions is not null)
        {
            clients.AddRange(Enumerable.Repeat<(IServerLocator, IWorkload)>((router, transactions), SharedTransactionWorkload.Clients));
        }

        return clients.Select((client, i) => new WorkloadClient(client.Route, client.Workload, history, paceMs, new Random((seed * 1000) + i)));
    }

    /// <summary>The soak test workloads that run once for each way of reaching the master: through the router, or by asking the sentinels.</summary>
    /// <param name="route">The route by which the clients reach the master.</param>
    /// <param name="replicas">How many replicas must have a scan workload's elements before the workload scans for them.</param>
    public static IEnumerable<IWorkload> OfRoute(IServerLocator route, int replicas) =>
    [
        new CounterWorkload($"counter:{route.Name}"),
        new CounterWorkload($"counter:{route.Name}"),
        new ScanWorkload(["SCAN"], element => ["SET", element, route.Name], replicas),
        new ScanWorkload(["SSCAN", $"scanned-set:{route.Name}"], element => ["SADD", $"scanned-set:{route.Name}", element], replicas),
        new RestrictedUserWorkload(),
        new BlockingPopWorkload($"queue:{route.Name}"),
        new ScriptWorkload(),
        new BankTransferWorkload(BankTransferWorkload.Prefix + route.Name),
        new QueueWorkload(Queue, $"{route.Name[0]}"),
        .. Registers.Select((key, i) => new RegisterWorkload(key, string.Create(CultureInfo.InvariantCulture, $"{route.Name[0]}{i}"))),
    ];
}
