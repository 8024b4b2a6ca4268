using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Runs the differential tests' random client sessions through a router while the cluster keeps changing. <c>DIFFERENTIAL_SESSIONS</c> sets the number of
/// sessions and <c>DIFFERENTIAL_FIRST_SESSION</c> the first session's seed; the same two values reproduce a run.
/// </summary>
/// <remarks>
/// <para>Slots move, the cluster grows and is drained, and masters hand over or are killed meanwhile. A single simulated node gets the same sessions, and
/// replies, pushes and closed connections must be the same. A session ends early at a difference that docs/reference/router.md documents. Clients take turns,
/// so these tests find no races between clients.</para>
/// </remarks>
public sealed class RouterSessionTests(ITestOutputHelper output) : SessionComparisonTestBase(output)
{
    private const int SessionsDefault = 12;

    [Fact]
    [Trait("Suite", "Long")]
    public void Clients_notice_nothing_of_slots_that_move() =>
        Compare(Shards, ClusterDisturbance.Moves, upheavals => upheavals.Repeat(100, upheavals.MoveSlot));

    [Fact]
    [Trait("Suite", "Long")]
    public void Clients_notice_nothing_of_a_cluster_that_grows_and_is_drained() => Compare(Shards, ClusterDisturbance.Moves, upheavals =>
    {
        upheavals.Repeat(300, upheavals.Grow);
        upheavals.Repeat(1_500, upheavals.DrainOrRefill);
    });

    [Fact]
    [Trait("Suite", "Long")]
    public void Clients_notice_nothing_of_a_single_master_that_hands_over() =>
        Compare(OneMaster with { HasPassword = true }, ClusterDisturbance.Handovers, upheavals => upheavals.Repeat(400, upheavals.HandOver));

    [Fact]
    public void Clients_notice_nothing_of_masters_that_hand_over_while_slots_move() => Compare(Shards, ClusterDisturbance.Handovers, upheavals =>
    {
        upheavals.Repeat(400, upheavals.HandOver);
        upheavals.Repeat(200, upheavals.MoveSlot);
    });

    [Fact]
    [Trait("Suite", "Long")]
    public void Clients_get_only_documented_errors_when_masters_are_killed() =>
        Compare(Shards with { DownAfterMs = 500 }, ClusterDisturbance.Crashes, upheavals => upheavals.Repeat(500, upheavals.KillMaster));

    private static int Setting(string variable, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out var wanted) ? wanted : otherwise;

    private void Compare(ClusterOptions cluster, ClusterDisturbance disturbance, Action<SessionFaultInjector> begin) => Compare(
        cluster, disturbance, begin, Enumerable.Range(Setting("DIFFERENTIAL_FIRST_SESSION", 1), Setting("DIFFERENTIAL_SESSIONS", SessionsDefault)),
        SessionGenerator.Draw);
}
