using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>An operator moves slots, and adds or removes shards.</summary>
internal static class ShardActions
{
    public static readonly Fault[] All =
    [
        new("move-slots", MoveSlots) { Fits = options => options.HasShards, ChanceMin = 0.8 },
        new("move-slots-again", MoveSlots) { Fits = options => options.HasShards, ChanceMin = 0.5 },
        new("cancel-moves", (scene, host) => Send(scene, host, "CLUSTER", "CANCELSLOTMIGRATIONS")) { Fits = options => options.HasShards },
        new("drain", Drain) { Fits = options => options.HasShards },
        new("grow", (scene, _) => Grow(scene)) { Fits = options => options.HasShards, ChanceMin = 0.3 },
        new("shrink", Shrink) { Fits = options => options.Layout == Layout.FoundShards, ChanceMin = 0.4 },
    ];

    private static bool Send(FaultScene scene, Host host, params string[] command)
    {
        if (host.HasData)
            scene.World.Cli.Order(host, command);
        return host.HasData;
    }

    /// <summary>The order goes to whichever node lists itself as a master with slots, so also to one that has been replaced.</summary>
    private static bool MoveSlots(FaultScene scene, Host host)
    {
        var monitoring = scene.World.Monitoring;
        if ((monitoring.InfoOf(host) is { IsMaster: true } ? host : scene.Pick(monitoring.Masters)) is not { } source)
            return false;
        scene.World.Cli.Ask(source, Topology.DataPort, ["CLUSTER", "NODES"], reply =>
        {
            var masters = (reply is { IsError: false } ? reply.Text : "").Split('\n').Select(line => line.Trim().Split(' ')).Where(words => words.Length > 2 && words[2].Contains("master")).ToList();
            var ranges = masters.Find(words => words[2].Contains("myself"))?.Skip(8).Where(range => char.IsDigit(range[0])) ?? [];
            if (scene.Pick(ranges) is not { } range || scene.Pick(masters.Where(words => !words[2].Contains("myself"))) is not { } target)
                return;
            var bounds = range.Split('-').Select(number => int.Parse(number, CultureInfo.InvariantCulture)).ToList();
            var length = Math.Max(1, (bounds[^1] - bounds[0] + 1) / scene.Random.Pick(1, 1, 2, 4));
            var first = scene.Random.Chance(0.5) ? bounds[0] : bounds[^1] - length + 1;
            scene.World.Cli.Order(source, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{first}", $"{first + length - 1}", "NODE", target[0]]);
        });
        return true;
    }

    private static bool Drain(FaultScene scene, Host host)
    {
        if (!Send(scene, host, "CLUSTER", "LEAVE", "ON"))
            return false;
        scene.RepairAfter(scene.DrawDurationMs(), () => Send(scene, host, "CLUSTER", "LEAVE", "OFF"));
        return true;
    }

    private static bool Grow(FaultScene scene)
    {
        var world = scene.World;
        var added = world.Hosts.Where(host => host is { HasData: true, IsWanted: false, Process: null }).ToList();
        if (added.Count == 0)
            return false;
        world.Topology.DeclaredShards = world.Options.Shards + 1;
        foreach (var host in added)
        {
            host.IsWanted = true;
            world.Queue.AfterMs(scene.Random.Between(0, 1_000), host.Start);
        }
        return true;
    }

    /// <summary>Stops some nodes for good, as scaling down does.</summary>
    private static bool Shrink(FaultScene scene, Host host)
    {
        var world = scene.World;
        var perShard = world.Options.NodesPerShard;
        var candidates = world.DataHosts.Where(node => node is { HasSentinel: false, IsServing: true }).ToList();
        var leaving = (scene.Random.Chance(0.5) ? scene.GroupOf(host).Intersect(candidates) : candidates.OrderBy(_ => scene.Random.Next())).Take(perShard).ToList();
        if (leaving.Count == 0 || world.DataHosts.Count() - leaving.Count < perShard)
            return false;
        leaving.ForEach(node => NodeRemoval.Begin(world, node));
        scene.Budget.NoteRemoval();
        return true;
    }
}
