using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A scripted test whose requests are answered only after a stalled disk is repaired.</summary>
public abstract class StalledDiskTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected static ClusterOptions OneServer { get; } = new() { NodesPerShard = 1, Sentinels = 1, Routers = 0, HasQuorum = false, AppendFsync = null };

    /// <summary>Sends commands on a new connection, and lets half a second pass after each. The list gets the replies whenever they come.</summary>
    private protected List<string> Send(SimulatedHost host, params string[] commands)
    {
        List<string> answers = [];
        var link = Connect(host);
        foreach (var command in commands)
        {
            link.Call(command.Split(' '), PatienceMs, reply => answers.Add(reply?.Text ?? NoAnswer));
            World.Run(500);
        }

        return answers;
    }

    private protected void Repair(params SimulatedHost[] hosts)
    {
        Array.ForEach(hosts, host => host.Hardware.IsDiskStalled = false);
        World.Run(100);
    }
}
