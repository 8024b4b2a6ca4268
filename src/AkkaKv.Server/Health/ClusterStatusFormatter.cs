using System.Globalization;
using System.Net;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Health;

/// <summary>Formats the cluster status as text: the problems first, then as many shards as fit on the screen, the least healthy first.</summary>
/// <param name="status">The status to show.</param>
/// <param name="showsAll">Whether to show the whole status, without folding or shortening anything.</param>
/// <param name="width">The column at which paragraphs are wrapped.</param>
internal sealed class ClusterStatusFormatter(ClusterStatus status, bool showsAll, int width)
{
    private const int ScreenLines = 40;

    /// <summary>Once the status output has this many lines, further problems are listed without advice on how to fix them.</summary>
    private const int AdviceLines = 20;

    private const int ItemsMax = 3;
    private const int LabelWidth = 11;

    private readonly TerminalTextBuilder _page = new(width);
    /// <summary>A machine keeps its whole name, because the advice has the operator give it to other commands.</summary>
    private readonly List<(string Host, string Label)> _shortNames = showsAll || status.Machines.Length > 0 ? [] : FindShortNames(status);

    /// <summary>Whether the cluster is one of <c>akkakv start</c>. Its machines then stand for its zones, sentinels, spares and data nodes.</summary>
    private bool HasMachines => status.Machines.Length > 0;

    public string Write()
    {
        Paragraph(status.Health.ToString().ToUpperInvariant(), status.Summary);
        _page.Line();
        foreach (var problem in status.Problems)
        {
            WriteProblem(problem);
        }

        if (status.Problems.Length > 0)
        {
            _page.Line();
        }

        WriteOverview();
        if (HasMachines)
        {
            WriteMachines();
        }

        if (status.Shards.Length > 0)
        {
            WriteShards();
        }

        return _page.ToString();
    }

    /// <summary>Shortens each host name to the part before its first dot, unless another host would get the same short name.</summary>
    private static List<(string, string)> FindShortNames(ClusterStatus status) =>
    [
        .. status.Shards.SelectMany(shard => shard.Nodes).Select(node => node.Address).Concat(status.Spares.Select(spare => spare.Address))
            .Concat(status.Sentinels.Select(one => one.Address))
            .Select(address => HostPort.TryParse(address, out var parsed) ? parsed.Host : "")
            .Where(host => host.Length > 0 && !IPAddress.TryParse(host, out _)).Distinct()
            .GroupBy(host => host.Split('.')[0]).Where(like => like.Count() == 1).Select(like => (like.First(), like.Key)),
    ];

    private static string Word(Enum value) => value.ToString().ToLowerInvariant();

    private static string Word(ProcessState state, bool hasDiskError) => hasDiskError ? "disk error" : Word(state);

    private static string Number(long? number) => number?.ToString("N0", CultureInfo.InvariantCulture) ?? "?";

    private static string Count(long? count, string noun) => $"{Number(count)} {noun}{(count == 1 ? "" : "s")}";

    private static string Size(long? bytes) => bytes is { } known ? ByteSizeFormatter.Format(known) : "?";

    private static string Memory(SizeAndLoadFigures figures) =>
        figures.MaxMemoryBytes > 0 ? $"{Size(figures.MemoryBytes)} ({100 * figures.MemoryBytes / figures.MaxMemoryBytes}%)" : Size(figures.MemoryBytes);

    private static int CountSlots(int[][] ranges) => ranges.Sum(range => range[1] - range[0] + 1);

    private static string Ago(long ms) => ms switch
    {
        < 120_000 => $"{ms / 1_000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        _ => $"{ms / 3_600_000} h",
    };

    private static string Describe(SentinelStatus sentinel) => $"{(sentinel.Address.Length > 0 ? sentinel.Address : sentinel.Name)} {Word(sentinel.State)}";

    private static string Describe(ZoneStatus zone) =>
        $"{zone.Name}: {Count(zone.Nodes, "node")}{(zone.NodesDown > 0 ? $" ({zone.NodesDown} down)" : "")}, {Count(zone.Masters, "master")}, "
            + $"{Count(zone.Sentinels, "sentinel")}";

    private string Describe(FailoverStatus failover)
    {
        var target = HasMachines && HostPort.TryParse(failover.To ?? "", out var node) ? node.Host : failover.To;
        return failover.Outcome == "switched"
            ? $"{failover.Shard} to {target}{(failover.Manual ? " (planned)" : "")}, {Ago(failover.AgoMs)} ago"
            : $"{failover.Shard} {Count(failover.Count, "failed attempt")}, {Ago(failover.AgoMs)} ago";
    }

    private void WriteProblem(HealthProblem problem)
    {
        var hasRoom = showsAll || _page.LineCount < AdviceLines;
        Paragraph(Word(problem.Severity), hasRoom ? problem.Text : $"{problem.Text} Advice: --all.");
        if (!hasRoom)
        {
            return;
        }

        Paragraph("", problem.Advice);

        // Suggested shell commands are neither wrapped nor shortened, so that the operator can paste them.
        var commands = problem.Command?.Split('\n') ?? [];
        var shown = showsAll || commands.Length <= ItemsMax ? commands.Length : 1;
        foreach (var command in commands[..shown])
        {
            _page.Line($"{"",LabelWidth}$ {command}");
        }

        if (shown < commands.Length)
        {
            Paragraph("", $"and {commands.Length - shown} more like it (--all)");
        }
    }

    private void WriteOverview()
    {
        if (status.Totals is { MemoryBytes: not null } totals)
        {
            Paragraph("Total",
                $"{Count(totals.Keys, "key")}, {Memory(totals)} of memory, {Number(totals.RequestsPerSecond)} requests/s, {Count(totals.Clients, "client")}");
        }

        List("Room", status.Room is { } room ? [room] : []);
        List("Protected", status.Protected is { } rules ? [$"from eviction: {rules}"] : []);
        List("Feeds", status.Feeds is { } feeds ? [feeds] : []);
        if (!HasMachines)
        {
            List("Zones", [.. status.Zones.OrderByDescending(zone => zone.NodesDown).Select(Describe)]);
            List("Sentinels", [.. status.Sentinels.OrderByDescending(one => one.State).Select(Describe)]);
            List("Spares", [.. status.Spares.Select(spare => $"{spare.Address} in {spare.Zone}")]);
        }

        List("Features", status.FeatureLevel is { } level ? [$"level {level}", .. new[] { status.FeatureLevelObstacle }.OfType<string>()] : []);
        List("Role", StandbyStatusText.Describe(status.Standby));
        List("Backup", BackupStatusText.Describe(status.Backup));
        List("Moves", [.. status.Moves.Select(move => $"{Count(CountSlots(move.Slots), "slot")} from {move.From} to {move.To}")]);
        List("Failovers", [.. status.Failovers.Select(Describe)]);
        _page.Line();
    }

    private void WriteMachines()
    {
        var room = showsAll ? int.MaxValue : Math.Max(ItemsMax, ScreenLines - _page.LineCount - status.Shards.Length - 4);
        var machines = status.Machines.Length <= room ? status.Machines : [.. status.Machines.OrderByDescending(one => (one.State, one.DiskError))];
        List<string[]> rows = [["MACHINE", "STATE", "ROLE", "SHARD", "LEADS", "VOTES", "ZONE", "LAG", "MEMORY", "DISK FREE"]];

        // While each machine has one copy, its role says which shard it leads.
        var showsLeads = Array.Exists(machines, machine => machine.Shard?.Contains(',', StringComparison.Ordinal) == true);
        foreach (var machine in machines.Take(room))
        {
            var hasData = machine.Shard is not null;
            rows.Add([Shorten(machine.Address), Word(machine.State, machine.DiskError) + (machine.Leaving ? ", leaving" : ""), machine.Role,
                machine.Shard ?? "", showsLeads ? string.Join(',', machine.Leads) : "", machine.Voter ? "yes" : "no", machine.Zone,
                machine.Role == "replica" ? Size(machine.LagBytes) : "", hasData ? Size(machine.MemoryBytes) : "", hasData ? Size(machine.DiskFreeBytes) : ""]);
        }

        WriteFilledColumns(rows);
        if (machines.Length > room)
        {
            _page.Line($"and {Count(machines.Length - room, "more machine")} (--all)");
        }

        _page.Line();
    }

    private void WriteFilledColumns(List<string[]> rows) =>
        _page.Table(rows.ConvertAll(row => row.Where((_, column) => !HasMachines || rows.Skip(1).Any(other => other[column].Length > 0)).ToArray()));

    private void WriteShards()
    {
        List<string[]> rows = [["SHARD", "STATE", "ROLE", "ZONE", "LAG", "MEMORY", "SLOTS", "KEYS", "REQ/S"]];
        var room = showsAll ? int.MaxValue : ScreenLines - _page.LineCount - 1;
        var fitsAll = status.Shards.Sum(shard => 1 + shard.Nodes.Length) < room;
        var left = new Queue<ShardStatus>(status.Shards.OrderByDescending(shard => shard.Health));
        while (left.TryPeek(out var shard))
        {
            var nodes = !HasMachines && (fitsAll || shard.Health != HealthLevel.Healthy) ? shard.Nodes : [];
            if (rows.Count > 1 && rows.Count + 1 + nodes.Length > room)
            {
                break;
            }

            left.Dequeue();
            var lag = nodes.Length == 0 && !HasMachines ? Size(shard.Nodes.Max(node => node.LagBytes)) : "";
            rows.Add([shard.Name, Word(shard.Health), "", "", lag, Memory(shard), shard.Slots.Length == 0 ? "-" : Number(CountSlots(shard.Slots)),
                Number(shard.Keys), Number(shard.RequestsPerSecond)]);
            foreach (var node in nodes)
            {
                rows.Add([$"  {Shorten(node.Address)}", Word(node.State, node.DiskError), node.Role, Shorten(node.Zone),
                    node.Role == "master" ? "" : Size(node.LagBytes), Size(node.MemoryBytes), "", "", ""]);
            }
        }

        WriteFilledColumns(rows);
        if (left.Count > 0)
        {
            _page.Line($"and {Count(left.Count, "more shard")}: "
                + $"{string.Join(", ", left.CountBy(shard => shard.Health).Select(like => $"{like.Value} {Word(like.Key)}"))} (--all)");
        }
    }

    private void List(string label, string[] items)
    {
        if (items.Length > 0)
        {
            Paragraph(label, showsAll || items.Length <= ItemsMax
                ? string.Join("; ", items)
                : $"{string.Join("; ", items[..ItemsMax])}; and {items.Length - ItemsMax} more");
        }
    }

    private void Paragraph(string label, string text) => _page.Paragraph(label.PadRight(LabelWidth), Shorten(text));

    private string Shorten(string text) => _shortNames.Aggregate(text, (shorter, name) => shorter.Replace(name.Host, name.Label, StringComparison.Ordinal));
}
