using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>
/// A simulated client that sends commands which are hard to replay on a cluster with a different shard layout: flushes, SWAPDB and cross-slot writes. It uses
/// two databases that no other client uses.
/// </summary>
/// <remarks>The client's replies are not checked, since the target cluster only has to end up like the source.</remarks>
internal sealed class FlushAndSwapClient(ClusterSimulation source, SimulationRandom random)
{
    private const long TimeoutMs = 1_000;

    private readonly SimulatedRespClient _link = source.Cli.Connect(source.Hosts.First(host => host.HasRouter), SimulatedClusterTopology.RouterPort);

    public bool IsStopped { get; set; }

    private string Database => random.Pick("2", "3");

    private string Value => $"{random.Between(0, 1_000_000)}";

    /// <summary>
    /// Wait for the reply to SELECT before sending the next command. If SELECT had been refused, a FLUSHDB would delete other clients' keys in the default
    /// database.
    /// </summary>
    public void Start() => source.Queue.AfterMs(random.Between(0, 150), () => _link.Call(["SELECT", Database], TimeoutMs, reply =>
    {
        if (IsStopped)
        {
            _link.Close();
        }
        else if (reply is { IsError: false } && _link.IsOpen)
        {
            _link.Call(Draw(), TimeoutMs, _ => Start());
        }
        else
        {
            Start();
        }
    }));

    private string Key(string type) => $"scratch:{type}:{random.Between(0, 7)}";

    private string[] Draw() => random.Chance(0.01) ? random.Pick<string[]>(["FLUSHDB"], ["SWAPDB", "2", "3"]) : random.Between(0, 13) switch
    {
        0 => ["MSET", Key("text"), Value, Key("text"), Value],
        1 => ["DEL", Key("text"), Key("set")],
        2 => ["RENAME", Key("text"), Key("text")],
        3 => ["COPY", Key("list"), Key("list"), "DB", Database, "REPLACE"],
        4 => ["MOVE", Key("text"), Database],
        5 => ["LMOVE", Key("list"), Key("list"), "LEFT", "RIGHT"],
        6 => ["SUNIONSTORE", Key("set"), Key("set"), Key("set")],
        7 or 8 => ["SADD", Key("set"), Value],
        9 or 10 => ["RPUSH", Key("list"), Value],
        _ => ["APPEND", Key("text"), Value],
    };
}
