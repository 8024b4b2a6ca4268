using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class EmptyShardTests(ITestOutputHelper output) : BackupTestBase(output)
{
    [Theory]
    [InlineData("no")]
    [InlineData("yes")]
    public void A_shard_takes_the_import_mode_of_the_source_of_its_first_slots(string mode)
    {
        Start(Sharded(2));
        var (source, empty) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.All(World.SentinelHosts, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "CONFIG", "SET", "balance", "no")));
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "import-mode", "yes"));
        Move(empty, source);

        // Setting import-mode directly on the source node simulates the effect of restarting it, because a setting changed that way is not replicated.
        Assert.Equal("OK", Ask(mode == "no" ? source : Router, "CONFIG", "SET", "import-mode", mode));
        Move(source, empty);

        World.Run(500);
        Assert.All([Node(4), Node(5), Node(6)], node => Assert.Equal(mode, Call(node, "CONFIG", "GET", "import-mode")[1].Text));
    }

    private void Move(SimulatedHost from, SimulatedHost to)
    {
        AwaitReply("OK", from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "8192", "16383", "NODE", Ask(to, "CLUSTER", "MYID"));
        AwaitReply("OK", to, "SET", "a", "1");
    }
}
