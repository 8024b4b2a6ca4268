using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A cluster that has its catalog.</summary>
public abstract class CatalogTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected const string Setting = "lfu-log-factor", SettingPath = "keyspace.eviction.lfu-log-factor";

    private protected static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, Routers = 2 };

    private protected void StartWithCatalog(ClusterOptions options)
    {
        // After a power cut of all nodes, only a quorum that syncs every write serves without an operator.
        Start(options with { AppendFsync = options.AppendFsync is null ? null : "always" });
        AwaitFeatureLevel();
        World.Run(2_000);
    }

    private protected void Order(SimulatedHost host, params string[] commands) =>
        Assert.All(commands, command => Assert.Null(Call(host, command.Split(' ')) is { IsError: true } reply ? reply.Text : null));

    private protected string ValueAt(SimulatedHost node, string name = Setting) => Call(node, "CONFIG", "GET", name)[1].Text;

    private protected bool Accepts(SimulatedHost host, string user, string password) => Ask(host, "AUTH", user, password) == "OK";

    private protected static string Library(string name, int result) => $"#!lua name={name}\nredis.register_function('{name}', function() return {result} end)";

    private protected void RestartAll()
    {
        SimulatedHost[] all = [.. World.Hosts.Where(host => host.Process is not null)];
        Array.ForEach(all, host => host.HoldDown());
        Array.ForEach(all, host => host.CutPower());
        Restart(all);
        AwaitOrder();
    }

    private protected void StartAgain(SimulatedHost node)
    {
        Stop(node);
        Restart(node);
        AwaitOrder();
    }

    /// <summary>Drops all packets between a host and the given others, until the returned rules are removed.</summary>
    private protected FirewallRule[] Cut(SimulatedHost host, IEnumerable<SimulatedHost> others, int? port = null)
    {
        FirewallRule[] rules =
        [
            .. others.SelectMany(other => (FirewallRule[])
                [new(host.Address, other.Address, port, PacketDeliveryOutcome.Dropped), new(other.Address, host.Address, port, PacketDeliveryOutcome.Dropped)]),
        ];
        World.Fabric.Add(rules);
        return rules;
    }
}
