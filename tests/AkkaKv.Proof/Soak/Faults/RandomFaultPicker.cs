using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Soak.Links;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Server.Local;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Faults;

/// <summary>Picks random faults to inject. Half of the faults that target a single process target the master.</summary>
/// <param name="topology">The processes that faults can hit.</param>
/// <param name="random">The source of all random choices.</param>
/// <param name="chosen">The names of the faults to draw from; empty for all that the topology allows.</param>
/// <param name="hasQuorum">Whether the data nodes form a quorum and have append-only files, so that a majority of them can be killed at once.</param>
internal sealed class RandomFaultPicker(SoakTestCluster topology, Random random, IReadOnlyList<string> chosen, bool hasQuorum)
{
    /// <summary>The names of all faults.</summary>
    public static readonly IReadOnlyList<string> Names = ["kill", "kill-master", "pause", "cut", "drop", "drop-one-way", "isolate", "delay", "failover",
        "config", "disk-full", "clock", "kill-data"];

    private static readonly HashSet<string> OfLinks = ["cut", "drop", "drop-one-way", "isolate", "delay"];

    private static readonly (string Name, string[] Values)[] Settings =
    [
        ("hz", ["10", "50", "100"]), ("repl-backlog-size", ["16mb", "1mb", "64mb"]), ("maxmemory-samples", ["5", "10"]),
        ("save", ["", "60 1000"]), ("appendonly", ["yes", "yes", "no"]), ("appendfsync", ["everysec", "always"]), ("activedefrag", ["yes", "no"]),
        ("repl-ping-replica-period", ["1", "10"]),
    ];

    /// <summary>Draws the next random fault.</summary>
    /// <param name="master">The process that is master now.</param>
    public TemporaryInjectedFault Draw(NodeProcess master)
    {
        if (master.Stalls is { } disk)
        {
            (NodeProcess node, TimeSpan hold) = (topology.DataNodes.ElementAt(random.Next(topology.DataNodes.Count())), Seconds(2, 20));
            return new TemporaryInjectedFault(
                $"the disk of {node.Name} stalls for {hold.TotalSeconds:0.0} s", () => Do(() => disk.Stall(node.Name)), hold, () => Do(disk.Repair))
            { SparesMaster = node != master };
        }

        string[] possible = [.. Names.Where(name => (chosen.Count == 0 || chosen.Contains(name)) && IsPossible(name))];
        string kind = possible[random.Next(possible.Length)];
        NodeProcess victim = random.Next(2) == 0 ? master : topology.Nodes[random.Next(topology.Nodes.Count)];
        return kind switch
        {
            "kill" => Kill(victim),
            "kill-master" => Kill(master),
            "kill-data" => KillData(),
            "pause" => Pause(victim),
            "failover" => Failover(),
            "config" => ChangeSettings(),
            "isolate" => Isolate(victim),
            "disk-full" => FillDisk(victim),
            "clock" => SetClock(victim),
            _ => HurtLink(kind, victim),
        };
    }

    private bool IsPossible(string name) => name switch
    {
        "disk-full" => topology.Nodes[0].Disk is not null,
        "clock" => topology.Nodes[0].Clock is not null,
        "kill-data" => hasQuorum,
        _ => topology.ClientOffset > 0 || !OfLinks.Contains(name),
    };

    private TemporaryInjectedFault FillDisk(NodeProcess victim)
    {
        TimeSpan hold = Seconds(0.5, 8);
        return new TemporaryInjectedFault($"the disk of {victim.Name} is full for {hold.TotalSeconds:0.0} s",
            () => Do(victim.Disk!.Fill), hold, () => Do(victim.Disk!.Free));
    }

    private TemporaryInjectedFault SetClock(NodeProcess victim)
    {
        TimeSpan hold = Seconds(2, 8);
        double seconds = (random.Next(2) == 0 ? -1 : 1) * Math.Round(Math.Pow(10, random.NextDouble() * 4), 1);
        return new TemporaryInjectedFault($"the time of {victim.Name} is wrong by {seconds:0.0} s for {hold.TotalSeconds:0.0} s",
            () => Do(() => victim.Clock!.Skew(seconds)), hold, () => Do(() => victim.Clock!.Skew(0)));
    }

    private TemporaryInjectedFault Kill(NodeProcess victim)
    {
        // Choose the downtime so that the killed process often stays down until a failover replaces it, and sometimes restarts before its failure is detected.
        TimeSpan away = Seconds(random.Next(4) == 0 ? 0.1 : 1, 6);
        return new TemporaryInjectedFault($"kill -9 {victim.Name}, started again after {away.TotalSeconds:0.0} s",
            () => topology.KillAsync(victim), away, () => Do(() => topology.Start(victim)));
    }

    /// <summary>A fault that kills a majority of the data nodes, or all of them, at the same moment.</summary>
    private TemporaryInjectedFault KillData()
    {
        NodeProcess[] nodes = [.. topology.DataNodes];
        random.Shuffle(nodes);
        NodeProcess[] victims = nodes[..random.Next((nodes.Length / 2) + 1, nodes.Length + 1)];
        TimeSpan away = Seconds(0.1, 3);
        return new TemporaryInjectedFault(
            $"kill -9 {string.Join(", ", victims.Select(victim => victim.Name))} at once, started again after {away.TotalSeconds:0.0} s",
            () => Task.WhenAll(victims.Select(topology.KillAsync)), away, () => Do(() => Array.ForEach(victims, topology.Start)));
    }

    private TemporaryInjectedFault Pause(NodeProcess victim)
    {
        TimeSpan paused = Seconds(0.1, 6);
        return new TemporaryInjectedFault($"SIGSTOP {victim.Name}, SIGCONT after {paused.TotalSeconds:0.0} s",
            () => Do(() => victim.Signal("STOP")), paused, () => Do(() => victim.Signal("CONT")));
    }

    private TemporaryInjectedFault Isolate(NodeProcess victim)
    {
        TimeSpan hold = Seconds(0.5, 8);
        return new TemporaryInjectedFault($"{victim.Name} cut off from all other processes for {hold.TotalSeconds:0.0} s",
            () => Do(() => topology.Isolate(victim)), hold, () => Do(topology.Links.HealAll));
    }

    private TemporaryInjectedFault HurtLink(string kind, NodeProcess one)
    {
        NodeProcess[] others = [.. topology.Nodes.Where(node => node != one)];
        NodeProcess other = others[random.Next(others.Length)];
        TimeSpan hold = Seconds(0.5, 8);
        (string what, bool both, LinkFaultState state) = kind switch
        {
            "cut" => ("connections broken and nothing passes between", true, new LinkFaultState(IsHeld: true, 0)),
            "drop" => ("nothing passes between", true, new LinkFaultState(IsHeld: true, 0)),
            "drop-one-way" => ("nothing passes from first to second of", false, new LinkFaultState(IsHeld: true, 0)),
            _ => ("delay between", true, new LinkFaultState(IsHeld: false, random.Next(5, 300))),
        };
        string delay = state.DelayMs > 0 ? $" ({state.DelayMs} ms)" : "";
        return new TemporaryInjectedFault($"{what} {one.Name} and {other.Name}{delay} for {hold.TotalSeconds:0.0} s",
            () => Do(() =>
            {
                Hurt(one.Name, other.Name, both, state);
                if (kind == "cut")
                {
                    topology.Links.Break(one.Name, other.Name);
                }
            }), hold, () => Do(topology.Links.HealAll));
    }

    private TemporaryInjectedFault Failover()
    {
        NodeProcess[] sentinels = [.. topology.Sentinels];
        NodeProcess sentinel = sentinels[random.Next(sentinels.Length)];
        return new TemporaryInjectedFault($"SENTINEL FAILOVER at {sentinel.Name}",
            () => AskAsync(sentinel, "SENTINEL", "FAILOVER", LocalTopologyPlan.MasterName), Seconds(0.5, 2), () => Task.CompletedTask);
    }

    private TemporaryInjectedFault ChangeSettings()
    {
        NodeProcess[] nodes = [.. topology.DataNodes];
        NodeProcess node = nodes[random.Next(nodes.Length)];
        (string name, string[] values) = Settings[random.Next(Settings.Length)];
        string value = values[random.Next(values.Length)];
        if (hasQuorum && name == "appendonly")
        {
            value = "yes";
        }

        return new TemporaryInjectedFault(
            $"CONFIG SET {name} '{value}' at {node.Name}", () => AskAsync(node, "CONFIG", "SET", name, value), Seconds(0.1, 0.5), () => Task.CompletedTask);
    }

    private void Hurt(string from, string to, bool both, LinkFaultState state)
    {
        topology.Links.InjectFault(from, to, state);
        if (both)
        {
            topology.Links.InjectFault(to, from, state);
        }
    }

    private TimeSpan Seconds(double from, double to) => TimeSpan.FromSeconds(from + (random.NextDouble() * (to - from)));

    private static async Task AskAsync(NodeProcess node, params string[] request)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        try
        {
            using RespClient client = await RespClient.ConnectAsync(SoakHosts.AddressOf(node.Port), null, deadline.Token);
            await client.CallAsync(deadline.Token, request);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // Ignore the failure: a simulated operator's request may get no reply while faults are being injected.
        }
    }

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }
}
