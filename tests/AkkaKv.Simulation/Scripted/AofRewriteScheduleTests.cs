using System.Globalization;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests when a quorum member rewrites its append-only files by itself.</summary>
public sealed class AofRewriteScheduleTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const int MinSize = 100_000;

    [Fact]
    public void The_files_of_a_node_that_restarts_before_they_have_doubled_stay_small()
    {
        Start(new() { DataTuning = [$"persistence.auto-aof-rewrite-min-size={MinSize}b"] });
        var replica = Replicas[0];
        var value = new string('x', MinSize / 5);

        for (var restarts = 0; restarts < 12; restarts++)
        {
            AwaitReply("OK", Router, "SET", "key", value);
            AwaitOrder();
            Stop(replica);
            Restart(replica);
            AwaitOrder();
        }

        Assert.InRange(long.Parse(Info(replica, "persistence", "aof_current_size"), CultureInfo.InvariantCulture), 1, MinSize + value.Length);
    }
}
