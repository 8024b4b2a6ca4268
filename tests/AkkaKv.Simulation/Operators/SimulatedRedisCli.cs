using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Operators;

/// <summary>An operator's redis-cli: one connection for each command.</summary>
internal sealed class SimulatedRedisCli(IClientNetwork network, EventQueue queue, SimulationTrace trace)
{
    private const long TimeoutMs = 5_000;
    private const int ShownMax = 300;

    /// <summary>Sends a command to a data node and notes the reply in the trace. A null reply: there was none.</summary>
    public void Order(SimulatedHost node, string[] command, Action<RespValue?>? done = null) => Order(node, SimulatedClusterTopology.DataPort, command, done);

    public void Order(SimulatedHost host, int port, string[] command, Action<RespValue?>? done = null)
    {
        trace.Note("operator", $"sends {host.Name}: {string.Join(' ', command)}");
        Ask(host, port, command, reply =>
        {
            var text = reply?.ToString() ?? "no answer";
            trace.Note("operator", $"gets from {host.Name}: {text[..Math.Min(text.Length, ShownMax)]}");
            done?.Invoke(reply);
        });
    }

    /// <summary>Sends a query without adding it to the trace.</summary>
    public void Ask(SimulatedHost host, int port, string[] command, Action<RespValue?> done)
    {
        var link = Connect(host, port);
        link.Call(command, TimeoutMs, reply =>
        {
            link.Close();
            done(reply);
        });
    }

    public SimulatedRespClient Connect(SimulatedHost host, int port) => new(network, queue, host.Address, port);
}
