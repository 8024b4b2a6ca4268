using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Operators;

/// <summary>An operator's redis-cli: one connection for each command.</summary>
internal sealed class Cli(IClientNetwork network, EventQueue queue, Trace trace)
{
    private const long TimeoutMs = 5_000;
    private const int ShownMax = 300;

    /// <summary>Sends a command to a data node and notes the reply in the trace. A null reply: there was none.</summary>
    public void Order(Host node, string[] command, Action<RespValue?>? done = null) => Order(node, Topology.DataPort, command, done);

    public void Order(Host host, int port, string[] command, Action<RespValue?>? done = null)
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
    public void Ask(Host host, int port, string[] command, Action<RespValue?> done)
    {
        var link = Connect(host, port);
        link.Call(command, TimeoutMs, reply =>
        {
            link.Close();
            done(reply);
        });
    }

    public ClientLink Connect(Host host, int port) => new(network, queue, host.Address, port);
}
