using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Soak.Reporting;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>The clients that record one history at members of <c>akkakv start</c>. They use database 0, which must not have their keys yet.</summary>
internal sealed class MemberClients : IDisposable
{
    private const int Replicas = 2;

    private readonly CancellationTokenSource _endOfLoad = new();
    private readonly FixedPortServerLocator _route;
    private readonly SharedTransactionWorkload _transactions;
    private readonly Task _load;
    private readonly int _seed;

    /// <summary>Starts the clients at the port of a <see cref="LoadBalancer"/> that logs them in.</summary>
    public MemberClients(int port, RunClock clock, int paceMs, int seed)
    {
        History = new ClientOperationHistory(clock);
        _seed = seed;
        _route = new FixedPortServerLocator(WorkloadPlan.RouterRoute, port);
        _transactions = new SharedTransactionWorkload(clock, seed);
        _load = Task.WhenAll(Workloads(_route, _transactions).Select(async (workload, index) =>
        {
            using var client = new WorkloadClient(_route, workload, History, paceMs, new Random((seed * 1000) + index));
            await client.RunAsync(_endOfLoad.Token);
        }));
    }

    /// <summary>What the clients have seen.</summary>
    public ClientOperationHistory History { get; }

    /// <summary>The number of acknowledged requests with several keys.</summary>
    public int Transactions => _transactions.Committed;

    /// <summary>Lets each client finish its operation, and disconnects it.</summary>
    public async Task StopAsync()
    {
        await _endOfLoad.CancelAsync();
        await _load;
    }

    /// <summary>Checks the history and the transactions against the final values, after <see cref="StopAsync"/>.</summary>
    public async Task<HistoryCheckResult> CheckAsync(StartedCluster cluster)
    {
        using RespConnection connection = await cluster.ConnectAsync();
        using var reader = new WorkloadClient(_route, _transactions, History, paceMs: 0, new Random(_seed));
        var examination = HistoryCheckResult.Of(History.Operations(), await FinalNodeKeyValues.ReadAsync(connection.CallAsync), replaced: []);
        return examination with { Violations = [.. examination.Violations, .. await _transactions.CheckAsync(reader)] };
    }

    /// <inheritdoc/>
    public void Dispose() => _endOfLoad.Cancel();

    private static IEnumerable<IWorkload> Workloads(IServerLocator route, SharedTransactionWorkload transactions) =>
    [
        .. WorkloadPlan.OfRoute(route, Replicas),
        .. WorkloadPlan.Registers.Select((key, index) => new RegisterWorkload(key, $"m{index}")),
        .. Enumerable.Repeat(transactions, SharedTransactionWorkload.Clients),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.Collections[0], "a", 0),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.Collections[0], "b", 0),
        new UniqueElementAddWorkload("SADD", WorkloadPlan.Collections[2], "c", 0),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.SafeList, "d", Replicas),
        new QueueWorkload(WorkloadPlan.Queue, "m"),
        new ReadWorkload(WorkloadPlan.Counters[0]),
        new DeleteWorkload(WorkloadPlan.DeletePrefix),
    ];
}
