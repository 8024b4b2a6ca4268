using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Reporting;
using AkkaKv.Proof.Soak.Watching;
using AkkaKv.Proof.Soak.Workloads;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>
/// Records and checks one history after another. Each is forgotten with its keys after its check, so neither the checker nor the data grow. Each leaves one
/// mark, which must survive all later faults.
/// </summary>
internal sealed class HistoryRounds(StartedCluster cluster, int port, RunClock clock, MachineStallDetector standstills)
{
    public const int MarksDatabase = 3;

    private const int PaceMs = 1_000;
    private const int PauseMaxMs = 15_000;

    private readonly HashSet<string> _keptPromises = [];
    private int _rounds;
    private int _operations;
    private int _transactions;
    private int _undecided;
    private long _longestPauseMs;

    /// <summary>The longest time without an acknowledged write in the last history.</summary>
    public long LastPauseMs { get; private set; }

    /// <summary>Records a history while <paramref name="events"/> runs, and returns its violations.</summary>
    public async Task<IReadOnlyList<ConsistencyViolation>> RunOneAsync(int seed, Func<Task> events)
    {
        using var clients = new MemberClients(port, clock, PaceMs, seed);
        await events();
        long endUs = clock.NowUs;
        await clients.StopAsync();
        HistoryCheckResult examination = await clients.CheckAsync(cluster);
        List<ConsistencyViolation> violations = [.. examination.Violations, .. clients.History.Violations];
        LastPauseMs = SoakRun.CheckOutages(PauseMaxMs, clients.History, endUs, standstills, violations).Select(gap => gap.Ms).FirstOrDefault();

        _longestPauseMs = Math.Max(_longestPauseMs, LastPauseMs);
        _operations += clients.History.Operations().Count;
        _transactions += clients.Transactions;
        _undecided += examination.Undecided;
        _keptPromises.UnionWith(clients.History.Kept.Keys);

        using RespConnection connection = await cluster.ConnectAsync();
        await DeleteKeysAsync(connection);
        Assert.Equal("OK", (await connection.CallAsync("SELECT", $"{MarksDatabase}")).Text);
        Assert.Equal("OK", (await connection.CallAsync("SET", $"round:{++_rounds}", "done")).Text);
        long marks = (await connection.CallAsync(["EXISTS", .. Enumerable.Range(1, _rounds).Select(round => $"round:{round}")])).Integer;
        if (marks != _rounds)
        {
            violations.Add(new ConsistencyViolation("old keys stay", "round:*", $"{marks} of {_rounds} are left"));
        }

        return violations;
    }

    /// <summary>A violation for each promise that no client of any history got to try.</summary>
    public IEnumerable<ConsistencyViolation> UntriedPromises() => SoakRun.UntriedPromises(_keptPromises);

    public override string ToString() => $"{_rounds}, each with a fault; {_operations} operations and {_transactions} transactions; "
        + $"{_undecided} searches for a linearization undecided; longest pause of writes {_longestPauseMs} ms";

    /// <summary>After FLUSHDB a member would keep its old append-only files, whose size would then decide its disk use.</summary>
    private static async Task DeleteKeysAsync(RespConnection connection)
    {
        foreach (string[] keys in (await connection.CallAsync("KEYS", "*")).Items.Select(key => key.Text).Chunk(200))
        {
            Assert.Equal(keys.Length, (await connection.CallAsync(["DEL", .. keys])).Integer);
        }

        Assert.Equal(0, (await connection.CallAsync("DBSIZE")).Integer);
    }
}
