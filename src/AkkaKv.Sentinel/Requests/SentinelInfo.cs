using System.Globalization;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Requests;

/// <summary>The process statistics that a sentinel shows in INFO.</summary>
/// <param name="RunId">The sentinel's run id: 40 hexadecimal digits, new at every start.</param>
/// <param name="ProcessId">The sentinel's process id.</param>
/// <param name="Port">The sentinel's RESP port.</param>
/// <param name="UptimeSeconds">Seconds since the sentinel started.</param>
/// <param name="Executable">The path of the sentinel's executable.</param>
/// <param name="ConnectedClients">The number of clients connected to the sentinel's RESP port.</param>
/// <param name="ConnectionsReceived">The number of connections that the sentinel has accepted since its start.</param>
/// <param name="CommandsProcessed">The number of commands that the sentinel has processed since its start.</param>
/// <param name="NetInputBytes">Bytes received from clients.</param>
/// <param name="NetOutputBytes">Bytes sent to clients.</param>
/// <param name="SubscribedChannels">The number of clients that are subscribed to the sentinel's events.</param>
/// <param name="CpuSystemSeconds">The CPU time used in kernel mode, in seconds.</param>
/// <param name="CpuUserSeconds">The CPU time used in user mode, in seconds.</param>
/// <param name="TiltSinceSeconds">How long TILT has lasted; -1 when there is none.</param>
/// <param name="SimulatedFailures">The crash points that SENTINEL SIMULATE-FAILURE has enabled, as bit flags.</param>
/// <param name="RunningScripts">The number of notification and reconfiguration scripts that are running.</param>
/// <param name="QueuedScripts">The number of notification and reconfiguration scripts that are running or queued.</param>
public sealed record SentinelProcessStatistics(
    string RunId,
    int ProcessId,
    int Port,
    long UptimeSeconds,
    string Executable,
    int ConnectedClients,
    long ConnectionsReceived,
    long CommandsProcessed,
    long NetInputBytes,
    long NetOutputBytes,
    int SubscribedChannels,
    double CpuSystemSeconds,
    double CpuUserSeconds,
    long TiltSinceSeconds,
    int SimulatedFailures,
    int RunningScripts,
    int QueuedScripts)
{
    /// <summary>The sentinel's cluster id; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>The AkkaKv version of the sentinel.</summary>
    public string ProductVersion { get; init; } = "";

    /// <summary>The Redis version that the sentinel reports.</summary>
    public RedisVersion RedisVersion { get; init; }

    /// <summary>The sentinel's availability zone; empty: none.</summary>
    public string Zone { get; init; } = "";
}

/// <summary>INFO of a sentinel: sections server, clients, stats, cpu and sentinel, with Redis's field names.</summary>
public static class SentinelInfo
{
    private static readonly string[] Sections = ["server", "clients", "stats", "cpu", "sentinel"];

    /// <summary>
    /// Builds a sentinel's INFO text for the requested sections. No section, <c>default</c>, <c>all</c> or <c>everything</c> selects all sections.
    /// </summary>
    public static string Write(ReadOnlySpan<string> asked, SentinelProcessStatistics facts, IReadOnlyList<MasterSummary> masters)
    {
        var wanted = asked.ToArray().Select(section => section.ToLowerInvariant()).ToHashSet();
        if (wanted.Count == 0 || wanted.Overlaps(["default", "all", "everything"]))
        {
            wanted = [.. Sections];
        }

        var text = new StringBuilder();
        foreach (var section in Sections.Where(wanted.Contains))
        {
            if (text.Length > 0)
            {
                text.Append("\r\n");
            }

            text.Append("# ").Append(section == "cpu" ? "CPU" : char.ToUpperInvariant(section[0]) + section[1..]).Append("\r\n");
            foreach (var (name, value) in Fields(section, facts, masters))
            {
                text.Append(name).Append(':').Append(value).Append("\r\n");
            }
        }
        return text.ToString();
    }

    private static IEnumerable<(string Name, string Value)> Fields(
        string section, SentinelProcessStatistics facts, IReadOnlyList<MasterSummary> masters)
    {
        return section switch
        {
            "server" => Server(facts),
            "clients" => [("connected_clients", Text(facts.ConnectedClients)), ("blocked_clients", "0")],
            "stats" =>
            [
                ("total_connections_received", Text(facts.ConnectionsReceived)),
                ("total_commands_processed", Text(facts.CommandsProcessed)),
                ("total_net_input_bytes", Text(facts.NetInputBytes)),
                ("total_net_output_bytes", Text(facts.NetOutputBytes)),
                ("pubsub_clients", Text(facts.SubscribedChannels)),
            ],
            "cpu" =>
            [
                ("used_cpu_sys", facts.CpuSystemSeconds.ToString("F6", CultureInfo.InvariantCulture)),
                ("used_cpu_user", facts.CpuUserSeconds.ToString("F6", CultureInfo.InvariantCulture)),
            ],
            _ => SentinelSection(facts, masters),
        };
    }

    private static IEnumerable<(string Name, string Value)> Server(SentinelProcessStatistics facts) =>
    [
        ("redis_version", facts.RedisVersion.Number()),
        ("redis_mode", "sentinel"),
        ("os", Environment.OSVersion.ToString()),
        ("arch_bits", "64"),
        ("process_id", Text(facts.ProcessId)),
        ("run_id", facts.RunId),
        ("tcp_port", Text(facts.Port)),
        ("uptime_in_seconds", Text(facts.UptimeSeconds)),
        ("uptime_in_days", Text(facts.UptimeSeconds / 86_400)),
        ("executable", facts.Executable),
        ("availability_zone", facts.Zone),
        ("akkakv_version", facts.ProductVersion),
        .. facts.ClusterId.Length > 0 ? [("cluster_id", facts.ClusterId)] : Array.Empty<(string, string)>(),
    ];

    private static IEnumerable<(string Name, string Value)> SentinelSection(SentinelProcessStatistics facts, IReadOnlyList<MasterSummary> masters)
    {
        yield return ("sentinel_masters", Text(masters.Count));
        yield return ("sentinel_tilt", masters.Any(master => master.InTilt) ? "1" : "0");
        yield return ("sentinel_tilt_since_seconds", Text(facts.TiltSinceSeconds));
        yield return ("sentinel_running_scripts", Text(facts.RunningScripts));
        yield return ("sentinel_scripts_queue_length", Text(facts.QueuedScripts));
        yield return ("sentinel_simulate_failure_flags", Text(facts.SimulatedFailures));
        for (var index = 0; index < masters.Count; index++)
        {
            var master = masters[index];
            yield return ($"master{index}",
                $"name={master.Name},status={master.Status},address={master.Address},slaves={master.Replicas},sentinels={master.Sentinels}");
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
