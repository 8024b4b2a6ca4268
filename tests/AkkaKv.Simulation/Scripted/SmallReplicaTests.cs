using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A shard in which one replica has less memory than the data need.</summary>
public sealed class SmallReplicaTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public void The_replica_with_room_for_the_data_is_promoted(int smallIndex, bool isKilled)
    {
        StartWithPatientRouter(new());
        var (small, large) = (Replicas[smallIndex], Replicas[1 - smallIndex]);
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru"));
        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "maxmemory", "3mb"));
        Ask(Router, "EVAL", "for n = 1, 300 do redis.call('SETRANGE', n, 20000, 'x') end", "0");
        var keys = Ask(Router, "DBSIZE");
        World.Run(1_500);

        if (isKilled)
        {
            Kill(Master);
        }
        else
        {
            Stop(Master);
        }

        Assert.Equal($"OK {keys}", Send(Connect(Router), "SET probe 2 | DBSIZE"));
        Assert.Equal("master", Info(large, "replication", "role"));
    }
}
