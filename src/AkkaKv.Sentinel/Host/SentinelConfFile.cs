using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// The sentinel.conf that a sentinel was started with. Like Redis Sentinel, the sentinel writes its state there, because operators and scripts look up the
/// master in that file. The next start uses the sentinel's own state file instead, so a failed write is harmless and nothing waits for it.
/// </summary>
/// <param name="disk">The disk that holds sentinel.conf.</param>
/// <param name="settings">The node's settings.</param>
/// <param name="path">The path of sentinel.conf.</param>
/// <param name="workers">The worker threads that write sentinel.conf in the background.</param>
/// <param name="log">The log, which gets one line if sentinel.conf cannot be written.</param>
internal sealed class SentinelConfFile(IDisk disk, NodeSettings settings, string path, IBackgroundWorkRunner workers, ILog log)
{
    /// <summary>How long writes of sentinel.conf are delayed, because changes come in bursts.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private SentinelState? _latest;
    private bool _hasFailed;

    /// <summary>Schedules writing the sentinel's state to sentinel.conf, on another thread.</summary>
    public void ScheduleWrite(SentinelState state)
    {
        if (Interlocked.Exchange(ref _latest, state) is null)
        {
            workers.RunAfter(Delay, Write);
        }
    }

    /// <summary>Writes the pending sentinel state to sentinel.conf, if there is any.</summary>
    public void Write()
    {
        lock (_gate)
        {
            if (Interlocked.Exchange(ref _latest, null) is not { } state)
            {
                return;
            }

            try
            {
                byte[] old = disk.ReadAllBytes(path);
                byte[] next = RedisConfRewriter.Rewrite(old, Lines(state));
                if (!old.AsSpan().SequenceEqual(next))
                {
                    DurableFiles.Rewrite(disk, path, next);
                }
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                if (!_hasFailed)
                {
                    log.Info("{0} cannot be written: this sentinel saves its state only in its own directory ({1})", path, problem.Message);
                }

                _hasFailed = true;
            }
        }
    }

    private IEnumerable<RedisConfParameter> Lines(SentinelState state)
    {
        yield return new RedisConfParameter("sentinel myid", [new RedisConfLine(state.MyId)]);
        var lines = new Dictionary<string, List<RedisConfLine>>();
        foreach (var declared in SentinelConfiguration.WatchedAtStart(settings, state))
        {
            var known = state.Find(declared.Name);
            Add(lines, known?.RunTimeSettings ?? new OutboundPasswordSelector(settings).ForMaster(declared.Name).ApplyTo(declared), known);
        }
        foreach (var (option, of) in lines)
        {
            yield return new RedisConfParameter($"sentinel {option}", of);
        }

        yield return new RedisConfParameter(
            "sentinel current-epoch", [new RedisConfLine(Text(state.Masters.Select(master => master.CurrentEpoch).DefaultIfEmpty().Max()))]);
    }

    /// <summary>
    /// Adds the sentinel.conf lines for one monitored master. Options without a value are listed too, so that their old lines are removed from the file.
    /// </summary>
    private static void Add(Dictionary<string, List<RedisConfLine>> lines, MasterSettings master, PersistedMasterState? known)
    {
        var address = known?.Address ?? master.Address;
        Line("monitor", $"{address.Host} {address.Port} {master.Quorum}");
        Line("down-after-milliseconds", Text(master.DownAfterMs), master.DownAfterMs == 30_000);
        Line("failover-timeout", Text(master.FailoverTimeoutMs), master.FailoverTimeoutMs == 180_000);
        Line("parallel-syncs", Text(master.ParallelSyncs), master.ParallelSyncs == 1);
        Line("master-reboot-down-after-period", Text(master.MasterRebootDownAfterMs), master.MasterRebootDownAfterMs == 0);
        Line("notification-script", master.NotificationScript);
        Line("client-reconfig-script", master.ClientReconfigScript);
        Line("auth-pass", master.IsPasswordFromFile ? null : master.AuthPassword);
        Line("auth-user", master.AuthUser);
        Lines("rename-command", master.CommandNames.Renamed.Select(name => $"{name.Key} {name.Value}"));
        Line("config-epoch", Text(known?.ConfigEpoch ?? 0));
        Line("leader-epoch", Text(known?.LeaderEpoch ?? 0));
        Lines("known-replica", (known?.Replicas ?? []).Select(replica => $"{replica.Host} {replica.Port}"));
        Lines("known-sentinel", (known?.Sentinels ?? []).Select(sentinel => $"{sentinel.Address.Host} {sentinel.Address.Port} {sentinel.Id}"));

        void Line(string option, string? value, bool isDefault = false) => Put(option, value is null ? [] : [new RedisConfLine(Of(value), isDefault)]);

        void Lines(string option, IEnumerable<string> values) => Put(option, values.Select(value => new RedisConfLine(Of(value))));

        void Put(string option, IEnumerable<RedisConfLine> more)
        {
            if (!lines.TryGetValue(option, out var of))
            {
                lines.Add(option, of = []);
            }

            of.AddRange(more);
        }

        // Lines of sentinel.conf are Latin-1 strings, one character per byte.
        string Of(string value) => System.Text.Encoding.Latin1.GetString(System.Text.Encoding.UTF8.GetBytes($"{master.Name} {value}"));
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
