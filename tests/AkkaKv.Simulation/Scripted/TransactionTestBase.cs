using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads.Scenarios;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A scripted test whose steps happen while the clients of <see cref="TransactionWorkload"/> work.</summary>
public abstract class TransactionTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private TransactionWorkload? _transactions;

    /// <summary>Starts a cluster and the clients, and waits for their first transactions.</summary>
    private protected void StartWithTransactions(ClusterOptions options, int clients = 4, long meanPauseMs = 10, bool checksPrefixes = false)
    {
        Start(options);
        AwaitFeatureLevel();
        _transactions = World.Workload.StartTransactions(clients, meanPauseMs);
        _transactions.ChecksPrefixes = checksPrefixes;
        AwaitTransactions();
    }

    /// <summary>Lets time pass until so many more requests with several keys have been acknowledged.</summary>
    private protected void AwaitTransactions(int count = 100)
    {
        var expected = _transactions!.Committed + count;
        Await($"{count} transactions", () => _transactions.Committed >= expected);
    }

    /// <summary>Stops the clients, reads all their keys, and fails unless the history is strictly serializable.</summary>
    private protected void CheckTransactions()
    {
        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the final check", () => isVerified);
    }
}
