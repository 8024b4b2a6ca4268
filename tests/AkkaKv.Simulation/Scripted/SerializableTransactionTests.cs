using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

public sealed class SerializableTransactionTests(ITestOutputHelper output) : TransactionTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, Routers = 2 };

    [Fact]
    public void Transactions_stay_serializable_through_moves_and_the_deaths_of_masters_and_a_router()
    {
        StartWithTransactions(TwoShards);

        foreach (var (from, to) in new[] { ("shard1", "shard2"), ("shard2", "shard1") })
        {
            var (source, target) = (MasterOf(from), MasterOf(to));
            AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "6000", "NODE", Ask(target, "CLUSTER", "MYID"));

            // The key "hello" is in slot 866.
            AwaitReply("MOVED", source, "EXISTS", "hello");
            foreach (var victim in (SimulatedHost[])[target, Router])
            {
                Kill(victim);
                AwaitTransactions();
                Restart(victim);
                AwaitOrder();
            }
        }

        CheckTransactions();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_router_that_has_just_started_splits_nothing_and_its_death_leaves_prefixes()
    {
        StartWithTransactions(TwoShards with { Routers = 1 }, clients: 8, meanPauseMs: 5, checksPrefixes: true);

        for (var round = 0; round < 10; round++)
        {
            Kill(Router);
            Restart(Router);
            AwaitTransactions(30);
        }

        CheckTransactions();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Transactions_on_three_shards_survive_the_death_of_each_master_and_of_all_nodes()
    {
        StartWithTransactions(TwoShards with { Shards = 3, AppendFsync = "always" }, clients: 6);

        foreach (var shard in (string[])["shard1", "shard2", "shard3", "all"])
        {
            SimulatedHost[] victims = shard == "all" ? [.. World.DataHosts] : [MasterOf(shard)];
            Kill(victims);
            Restart(victims);
            AwaitTransactions();
            AwaitOrder();
        }

        CheckTransactions();
    }

    [Fact]
    public void The_check_notices_keys_that_vanish()
    {
        StartWithTransactions(TwoShards);

        Assert.Equal("OK", Ask(Router, "FLUSHALL"));

        Assert.Equal("serializability", Assert.Throws<InvariantViolation>(CheckTransactions).Checker);
    }
}
