using System.Diagnostics;
using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Proof.Checkers;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>Measures the members' processes and directories from outside.</summary>
internal sealed class UsageMeter(StartedCluster cluster, SoakEventLog timeline)
{
    private const double Megabyte = 1 << 20;
    private const int Windows = 4;

    /// <summary>The shipped <c>auto-aof-rewrite-min-size</c>.</summary>
    private const long RewriteBytesMin = 64 << 20;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(20);

    /// <summary>Long enough for the runtime to end its idle threads and to return memory.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, (TimeSpan Age, TimeSpan ProcessorTime)> _lastLooks = [];

    /// <summary>Waits until the cluster has moved its slots and spread its masters.</summary>
    public Task<ClusterStatus> AwaitSettledAsync() => cluster.AwaitStatusAsync("a cluster whose masters are spread", status =>
    {
        int[] masters = [.. cluster.Members.Select(member => MemberRole.Of(status, member)).Where(role => role.Copies > 0).Select(role => role.Masters)];
        return status is { Health: HealthLevel.Healthy, Moves: [] } && masters.Max() - masters.Min() <= 1;
    });

    /// <summary>The present use of each member.</summary>
    public MemberUsage[] Look(ClusterStatus status) => [.. cluster.Members.Select(member => Look(member, MemberRole.Of(status, member)))];

    /// <summary>Measures a cluster without clients, in a state that does not depend on the last fault or on the time of the last rewrite.</summary>
    /// <remarks>Each figure is the lowest of several windows. Other work on the machine raises some of them, and a leak raises all.</remarks>
    public async Task<MemberUsage[]> MeasureAtRestAsync()
    {
        await Task.Delay(CacheClients.ShortExpiryMax);
        ClusterStatus status = await AwaitSettledAsync();
        await Task.WhenAll(Copies(status).Select(copy => RewriteAsync(copy.Member, copy.Port)));
        await Task.Delay(Settling);
        status = await cluster.StatusAsync();
        Look(status);
        List<MemberUsage> looks = [];
        for (int window = 0; window < Windows; window++)
        {
            await Task.Delay(Window);
            MemberUsage[] usages = Look(status);
            timeline.Note($"at rest: {string.Join(" | ", usages.AsEnumerable())}");
            looks.AddRange(usages);
        }

        return
        [
            .. looks.GroupBy(look => look.Member).Select(own => own.Last() with
            {
                ResidentMb = own.Min(look => look.ResidentMb),
                Threads = own.Min(look => look.Threads),
                Descriptors = own.Min(look => look.Descriptors),
                DiskMb = own.Min(look => look.DiskMb),
                ProcessorMsPerSecond = own.Min(look => look.ProcessorMsPerSecond),
            }),
        ];
    }

    /// <summary>The rewrite before a measurement would hide files that are never rewritten by themselves. This finds them while the load runs.</summary>
    public async Task<List<ConsistencyViolation>> CheckAppendOnlyFilesAsync(ClusterStatus status)
    {
        List<ConsistencyViolation> violations = [];
        foreach ((ClusterMember member, int port) in Copies(status))
        {
            // A rewritten file is no larger than the data in memory, whatever the node takes for its size.
            long baseBytes = Math.Min(
                await PersistenceFigureAsync(member, port, "aof_base_size"), await FigureAsync(member, port, "memory", "used_memory_peak"));
            long dueBytes = Math.Max(RewriteBytesMin, 2 * baseBytes);
            long bytes = await PersistenceFigureAsync(member, port, "aof_current_size");
            if (bytes > UsageComparison.GrowthMax * dueBytes)
            {
                violations.Add(new("append-only files are rewritten", $"{member}:{port}", $"they have {bytes >> 20} MB, and were due at {dueBytes >> 20} MB"));
            }
        }

        return violations;
    }

    private static Task<long> PersistenceFigureAsync(ClusterMember member, int port, string field) => FigureAsync(member, port, "persistence", field);

    private static async Task<long> FigureAsync(ClusterMember member, int port, string section, string field) =>
        long.Parse(await member.InfoAsync(section, field, port) ?? throw new IOException($"{member} has no {field}"), CultureInfo.InvariantCulture);

    private static async Task RewriteAsync(ClusterMember member, int port)
    {
        await Eventually.TrueAsync($"a rewrite at {member}", async () => !(await member.CallAsync(port, "BGREWRITEAOF")).IsError);
        await Eventually.ResultAsync($"the end of the rewrite at {member}", async () =>
        {
            string info = (await member.CallAsync(port, "INFO", "persistence")).Text;
            string[] wanted = ["aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0", "aof_last_bgrewrite_status:ok"];
            return wanted.Except(info.Split("\r\n")).Any() ? null : info;
        }, StartedCluster.Patience, interval: TimeSpan.FromSeconds(1));
    }

    /// <summary>Includes files that are deleted but still open, because they keep their space.</summary>
    private static long DiskBytes(ClusterMember member)
    {
        IEnumerable<string> deleted = Directory.GetFiles($"/proc/{member.Process.Id}/fd").Where(link => IsDeletedFile(link, member.Directory));
        string[] files = [.. Directory.GetFiles(member.Directory, "*", SearchOption.AllDirectories), .. deleted];

        // FileInfo does not follow the links in /proc. A file that has gone meanwhile gives no line.
        var start = new ProcessStartInfo("stat", ["--dereference", "--format=%s", .. files]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using Process stat = Process.Start(start)!;
        return stat.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Sum(size => long.Parse(size, CultureInfo.InvariantCulture));
    }

    private static bool IsDeletedFile(string link, string directory) => new FileInfo(link).LinkTarget is { } target
        && target.StartsWith(directory, StringComparison.Ordinal) && target.EndsWith(" (deleted)", StringComparison.Ordinal);

    private IEnumerable<(ClusterMember Member, int Port)> Copies(ClusterStatus status) =>
        cluster.Members.SelectMany(member => member.PortsIn(status.Shards).Select(port => (member, port)));

    private MemberUsage Look(ClusterMember member, MemberRole role)
    {
        using var process = Process.GetProcessById(member.Process.Id);
        (TimeSpan Age, TimeSpan ProcessorTime) last = _lastLooks.GetValueOrDefault(process.Id);
        (TimeSpan age, TimeSpan processorTime) = _lastLooks[process.Id] = (DateTime.Now - process.StartTime, process.TotalProcessorTime);
        return new MemberUsage(
            member.Host, process.Id, age, role, process.WorkingSet64 / Megabyte, process.Threads.Count, process.HandleCount,
            (int)Math.Ceiling(DiskBytes(member) / Megabyte), (processorTime - last.ProcessorTime).TotalMilliseconds / (age - last.Age).TotalSeconds);
    }
}
