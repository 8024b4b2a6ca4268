using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests the sentinel setting <c>awaits-restore</c>, which the Helm chart uses to tell a new cluster, still to be restored from a backup, from one whose keys
/// were deleted.
/// </summary>
public sealed class ClusterAwaitingRestoreTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string AwaitsRestore = "sentinel.awaits-restore=on";

    private static readonly ClusterOptions Small = new()
    {
        Layout = DataNodeLayout.DeclaredShards,
        Shards = 2,
        NodesPerShard = 1,
        Sentinels = 1,
        HasQuorum = false,
    };

    private readonly List<string> _settings = [];

    [Fact]
    public void A_new_cluster_awaits_its_restore_until_the_flag_is_cleared_and_it_stays_cleared()
    {
        _settings.Add(AwaitsRestore);
        Start(Small with { SentinelTuning = _settings });
        RestartWith();
        Assert.Equal("yes", Option("awaits-restore"));

        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "CONFIG", "SET", "awaits-restore", "no"));
        RestartWith(AwaitsRestore, "sentinel.balance=off");

        Assert.Equal(("no", "no"), (Option("awaits-restore"), Option("balance")));
    }

    [Fact]
    public void A_cluster_that_has_served_cannot_be_made_to_await_a_restore()
    {
        Start(Small with { SentinelTuning = _settings });

        RestartWith(AwaitsRestore);

        Assert.StartsWith("ERR Invalid value", Ask(Sentinel, "SENTINEL", "CONFIG", "SET", "awaits-restore", "yes"), StringComparison.Ordinal);
        Assert.Equal("no", Option("awaits-restore"));
    }

    private string Option(string name) => Call(Sentinel, "SENTINEL", "CONFIG", "GET", name)[1].Text;

    private void RestartWith(params string[] settings)
    {
        Kill(Sentinel);
        _settings.Clear();
        _settings.AddRange(settings);
        Restart(Sentinel);
        AwaitReply("PONG", Sentinel, "PING");
    }
}
