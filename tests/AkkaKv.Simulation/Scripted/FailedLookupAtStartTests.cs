using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A process whose disk cannot say whether a file exists does not start as if the file were absent.</summary>
public sealed class FailedLookupAtStartTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData("quorum.json", true)]
    [InlineData("quorum.json", false)]
    [InlineData("dump.rdb", false)]
    [InlineData("appendonlydir", true)]
    [InlineData("appendonly.aof.manifest", true)]
    [InlineData("settings.json", true)]
    public void A_data_node_exits_with_the_error_whichever_lookup_fails(string name, bool hasQuorum)
    {
        Start(new() { HasQuorum = hasQuorum });
        AwaitReply("OK", Router, "SET", "key", "value");
        var node = Replicas[0];
        Assert.Equal("OK", Ask(node, "SAVE"));

        FailEachLookupOnwards(node, name);

        AwaitReply("value", node, "GET", "key");
    }

    [Theory]
    [InlineData("sentinel.json")]
    [InlineData("cluster.json")]
    public void A_sentinel_does_not_start_without_its_state(string name)
    {
        Start(new());
        var sentinel = Sentinel;
        Stop(sentinel);
        sentinel.Disk.FailLookups = path => Path.GetFileName(path) == name;

        Restart(sentinel);

        Await("the refusal to start", () => sentinel.FailedStarts > 0);
        Assert.Contains($"Input/output error : '{PathOf(sentinel, name)}'", sentinel.StartError);
    }

    /// <summary>Starts the process with a disk that fails from the first lookup of the file on, then from the second, until a start needs no more.</summary>
    private void FailEachLookupOnwards(SimulatedHost host, string name)
    {
        Stop(host);
        for (var working = 0; ; working++)
        {
            var (lookups, limit) = (0, working);
            host.Disk.FailLookups = path => Path.GetFileName(path) == name && ++lookups > limit;
            host.NoteRepair();
            Restart(host);
            Await($"the end of start {working}", () => host.FailedStarts > 0 || host.Process is { IsServing: true });
            if (lookups <= limit)
            {
                Assert.NotEqual(0, working);
                break;
            }

            Assert.True(host.FailedStarts > 0, $"the process serves although lookup {working + 1} has failed");
            Assert.Contains("Input/output error", host.StartError);
            Assert.Contains(name, host.StartError);
            Kill(host);
        }

        host.Disk.FailLookups = null;
        AwaitOrder();
    }
}
