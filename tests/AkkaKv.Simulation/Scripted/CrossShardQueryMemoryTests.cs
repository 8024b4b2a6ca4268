using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Keys with the tag <c>{b}</c> are on the first of two shards, and those with <c>{a}</c> on the last. Queries have 16 MB.</summary>
public sealed class CrossShardQueryMemoryTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    [Theory]
    [InlineData("{a}s", "GET {b}k")]
    [InlineData("{b}s", "GET {a}k")]
    [InlineData("{a}s", "SET {b}k 1")]
    [InlineData("{b}s", "SET {a}k 1")]
    public void The_ranges_of_a_transaction_share_the_memory_for_queries(string key, string other)
    {
        StartWithPatientRouter(new ClusterOptions { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        string range = $"TS.RANGE {key} - + AGGREGATION last 1 EMPTY";
        Send(client, $"CONFIG SET maxmemory 64mb | TS.ADD {key} 0 1 | TS.ADD {key} 345000 1");
        for (int round = 0; round < 2; round++)
        {
            Send(client, $"MULTI | {other} | {range} COUNT 30000 | {range}");
            (int Rows, string? Error)? result = null;
            client.Call(["EXEC"], PatienceMs, reply => result = (reply![1].Items.Count, reply[2].IsError ? reply[2].Text : null));
            Await("the reply", () => result is not null);

            Assert.Equal(30_000, result!.Value.Rows);
            Assert.StartsWith("OOM TSDB: EMPTY", result.Value.Error);
        }
    }
}
