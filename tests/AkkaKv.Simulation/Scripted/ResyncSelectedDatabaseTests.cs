using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A replica that resumes in the middle of the replication stream must know which database the stream last selected.</summary>
public sealed class ResyncSelectedDatabaseTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_replica_whose_promotion_is_taken_back_continues_in_the_database_of_the_stream()
    {
        Start(new ClusterOptions { HasQuorum = false, NodesPerShard = 2, AppendFsync = null });
        var (master, replica) = (Master, Replicas[0]);
        var (writer, reader) = (Connect(master), Connect(replica));
        Assert.Equal("OK", Ask(writer, "SELECT", "1"));
        Assert.Equal("OK", Ask(reader, "SELECT", "1"));
        Assert.Equal("OK", Ask(writer, "SET", "key", "before"));
        Await("the first write at the replica", () => Ask(reader, "GET", "key") == "before");

        Assert.Equal("OK", Ask(replica, "REPLICAOF", "NO", "ONE"));
        Assert.Equal("OK", Ask(writer, "SET", "key", "after"));
        Assert.Equal("OK", Ask(replica, "REPLICAOF", master.Address, $"{SimulatedClusterTopology.DataPort}"));
        AwaitOrder();

        Assert.Equal("1", Info(master, "stats", "sync_partial_ok"));
        Assert.Equal(Ask(master, "DEBUG", "DIGEST"), Ask(replica, "DEBUG", "DIGEST"));
    }
}
