using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Dictionaries of almost a megabyte, on links that carry a megabyte a second.</summary>
public sealed class LargeCatalogChangeTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const int WordCount = 9_000;
    private const int DictionaryBytes = WordCount * 97;

    private static readonly NetworkConditions SlowLinks = NetworkConditions.Calm with { MessageByteUs = 1 };

    [Fact]
    [Trait("Suite", "Long")]
    public void A_large_dictionary_on_slow_links_does_not_keep_users_from_being_changed()
    {
        StartWithCatalog(TwoShards with { Sentinels = 5 });
        Order(Router, AddWords("first"), AddWords("second"));
        World.Fabric.Weather = SlowLinks;

        Order(Router, AddWords("third"), "ACL SETUSER late on nopass");
        Assert.Equal(WordCount, Call(Router, "FT.DICTDUMP", "third").Items.Count);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Each_sentinel_and_each_data_node_gets_a_large_change_once()
    {
        StartWithCatalog(TwoShards with { Sentinels = 5 });
        long bytes = 0;
        World.Membership.Sent += (_, message) => bytes += (message as CatalogMessage)?.Body.CalculateSize() ?? 0;

        Order(Router, AddWords("first"));
        World.Run(15_000);
        Assert.Equal(World.SentinelHosts.Count() + World.DataHosts.Count(), bytes / DictionaryBytes);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void New_voters_are_not_sent_a_large_catalog_again_while_it_is_on_its_way()
    {
        Start(RosterWorld.Plain);
        var machines = new MachineOperator(World);
        Array.ForEach([2, 3], number => machines.Join(Node(number)));
        Assert.Null(machines.Await(PatienceMs));
        var router = World.Cli.Connect(Node(1), SimulatedClusterTopology.RouterPort);
        Assert.All((string[])["first", "second", "third"], name => Assert.Equal($"{WordCount}", Ask(router, AddWords(name).Split(' '))));
        World.Fabric.Weather = SlowLinks;
        var handovers = 0;
        World.Membership.Sent += (_, message) => handovers += message is MachineMessage { Body.Handover: not null } ? 1 : 0;

        Array.ForEach([4, 5], number => machines.Join(Node(number)));
        Await("five voters", () => MachineOperator.RosterOf(Node(5))?.Voters.Count == 5);
        Assert.Null(machines.Await(PatienceMs));
        Assert.Equal("OK", Ask(router, "ACL", "SETUSER", "late", "on", "nopass"));

        // Each of five voters sends at most one to each other.
        Assert.InRange(handovers, 1, 5 * 4);
    }

    private static string AddWords(string name) => $"FT.DICTADD {name} {string.Join(' ', Enumerable.Range(0, WordCount).Select(number => $"{number:D90}"))}";
}
