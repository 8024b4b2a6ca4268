using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Regression tests: short client sessions in which the router used to behave differently from a standalone server.</summary>
public sealed class RouterSessionRegressionTests(ITestOutputHelper output) : SessionComparisonTestBase(output)
{
    [Fact]
    public void A_subscriber_is_refused_commands_in_the_words_of_a_single_server() => Play(
        Shards, "0: ACL SETUSER bob on nopass ~* &news +@all -incr | AUTH bob any | MULTI | EXEC", "0: SUBSCRIBE news | MULTI | GET {a}n0 | INCR {b}n0 | EXEC");

    [Fact]
    public void A_script_is_unknown_immediately_after_SCRIPT_FLUSH() =>
        Play(OneMaster, "0: SCRIPT LOAD return(1)", "0: SCRIPT FLUSH | EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 0");

    [Fact]
    public void A_split_write_before_the_login_gets_NOAUTH() => Play(
        Shards with { HasPassword = true }, $"0: AUTH {SimulatedClusterTopology.Password} | ACL SETUSER bob on nopass ~{{a}}* +@all", "1: PING",
        "1: MSET {a}n0 1 {b}n0 2 {c}n0 3 {a}n1 4");

    [Fact]
    public void A_message_that_a_transaction_causes_for_its_own_client_follows_the_reply() =>
        Play(Shards, "0: HELLO 3 | SUBSCRIBE news", "0: MULTI | PUBLISH news first | INCR {a}n0 | EXEC | GET {b}n0 | GET {a}n0");

    [Fact]
    public void A_move_invalidates_no_single_keys() => PlayAgainAndAgain(
        Shards, ClusterDisturbance.Moves, upheavals => upheavals.Repeat(50, upheavals.MoveSlot), "0: MSET {a}n0 1 {b}n0 1 {c}n0 1",
        "1: HELLO 3 | CLIENT TRACKING ON BCAST", "1: PING", "0: PING");

    [Fact]
    public void A_handover_disconnects_no_subscriber_and_HELLO_never_reports_a_replica() => PlayAgainAndAgain(
        OneMaster, ClusterDisturbance.Handovers, upheavals => upheavals.Repeat(100, upheavals.HandOver),
        "0: SUBSCRIBE news", "1: HELLO 3", "0: INCR n | INCR n | CLIENT GETNAME");

    private void Play(ClusterOptions cluster, params string[] turns) =>
        Compare(cluster, ClusterDisturbance.None, _ => { }, [1], (_, _) => SessionStep.Parse(turns));

    /// <summary>
    /// Runs a test session and then repeats its last two pipelines many times, so that a slot move or another cluster disruption eventually happens between the
    /// two.
    /// </summary>
    private void PlayAgainAndAgain(ClusterOptions cluster, ClusterDisturbance disturbance, Action<SessionFaultInjector> begin, params string[] turns) =>
        Compare(cluster, disturbance, begin, [1], (_, _) => SessionStep.Parse([.. turns, .. Enumerable.Repeat(turns[^2..], 600).SelectMany(last => last)]));
}
