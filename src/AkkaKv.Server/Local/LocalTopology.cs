using System.Collections;
using System.Diagnostics;
using AkkaKv.Configuration;
using AkkaKv.Platform;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Local;

/// <summary>Starts a whole topology as child processes, shows it, reports failures and failovers, and stops it.</summary>
/// <remarks>A killed process is not restarted, because the user wants to see how the others react. The command that restarts it is printed instead.</remarks>
internal sealed class LocalTopology(LocalClusterOptions options, LocalConsole screen)
{
    /// <summary>How long the start of the local cluster's processes may go without progress before it fails.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<ChildProcess> _children = [];
    private readonly FailoverTimeline _timeline = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private bool _stopping;

    private TimeSpan StopTimeout => TimeSpan.FromSeconds(10 * options.Slowdown);

    /// <summary>Runs until <paramref name="stop"/> is cancelled. Returns the exit code.</summary>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        string directory = options.DataDir is { } given
            ? Directory.CreateDirectory(given).FullName
            : Directory.CreateTempSubdirectory("akkakv-").FullName;
        try
        {
            LocalTopologyPlan plan = LocalTopologyPlan.Create(options, directory);
            IReadOnlyList<string> problems = PortAvailabilityCheck.Problems(plan);
            if (problems.Count > 0)
            {
                foreach (string problem in problems)
                {
                    Console.Error.WriteLine(problem);
                }

                Console.Error.WriteLine("Nothing was started. Stop what uses the port, or choose others with --base-port.");
                return ExitCodes.Failed;
            }
            if (!WriteConfiguration(plan, directory))
            {
                return ExitCodes.WrongConfiguration;
            }

            return await RunAsync(plan, directory, stop).ConfigureAwait(false);
        }
        finally
        {
            await StopAsync().ConfigureAwait(false);
            if (options.DataDir is null)
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    private async Task<int> RunAsync(LocalTopologyPlan plan, string directory, CancellationToken stop)
    {
        try
        {
            await screen.WhileStarting(async progress =>
            {
                await StartAllAsync(plan, directory, progress, stop).ConfigureAwait(false);
                progress($"{_children.Count} processes started");

                // Check the child processes for readiness one at a time, because polling all of them at once would take CPU time that they need to start.
                foreach (ChildProcess child in _children.OrderBy(child => child.Plan.Role))
                {
                    await WaitAsync(child, () => TopologyReadinessCheck.IsReadyAsync(child.Plan, plan, stop), stop).ConfigureAwait(false);
                    progress($"{child.Plan.Name} is ready ({_clock.ElapsedMilliseconds} ms)");
                }
            }).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Ok;
        }
        catch (StartFailedException failure)
        {
            Console.Error.WriteLine(failure.Message);
            foreach (string line in await failure.Child.LastLinesAsync(10).ConfigureAwait(false))
            {
                Console.Error.WriteLine("  " + line);
            }

            return ExitCodes.Failed;
        }

        ShowTopology(plan, directory);
        SystemdNotifier.Notify(SystemdNotifier.Ready);
        using var listening = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] listeners =
            [.. plan.Sentinels.Select(sentinel => SentinelEventSubscriber.ListenAsync(sentinel, plan.Tls, plan.Passwords[sentinel], Observe, listening.Token))];
        Task[] watches = [.. _children.Select(child => WatchAsync(child, directory))];
        StartupGarbageCollection.Collect();
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping = true;
        screen.Say("stopping");
        SystemdNotifier.Notify(SystemdNotifier.Stopping);
        await Task.WhenAll(listeners).ConfigureAwait(false);
        await StopAsync().ConfigureAwait(false);
        await Task.WhenAll(watches).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Writes every process's configuration file and validates it together with --set, so that a wrong setting is reported once, and not in every process's
    /// log.
    /// </summary>
    private bool WriteConfiguration(LocalTopologyPlan plan, string directory)
    {
        var access = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            access.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite; // it holds the cluster's secret
        }

        foreach (PlannedProcess process in plan.Processes)
        {
            string file = ConfigurationFile(process, directory);
            using (var writer = new StreamWriter(file, access))
            {
                writer.Write(process.Hocon);
            }

            LoadedConfiguration loaded = ConfigurationLoader.Load(SystemDisk.Instance, [file], options.Sets, new Hashtable());
            if (ConfigurationOptions.Report(loaded, Console.Error))
            {
                return false;
            }

            plan.Passwords[process.Address] =
                (process.Role == LocalProcessRole.Sentinel ? loaded.Settings!.Sentinel.Password : loaded.Settings!.Gateway.Password).Current;
        }
        return true;
    }

    /// <summary>
    /// Starts the sentinels first, and a limited number of processes at a time. If all start at once, the sentinels get too little processor time to admit any
    /// node, and the join retries keep them overloaded.
    /// </summary>
    private async Task StartAllAsync(LocalTopologyPlan plan, string directory, Action<string> progress, CancellationToken stop)
    {
        foreach (PlannedProcess process in plan.Processes.OrderBy(process => process.Role != LocalProcessRole.Sentinel))
        {
            if (_children.Count >= options.StartingMax)
            {
                ChildProcess earlier = _children[^options.StartingMax];
                await WaitAsync(earlier, () => TopologyReadinessCheck.HasJoinedAsync(earlier.Plan, plan, stop), stop).ConfigureAwait(false);
                progress($"{earlier.Plan.Name} has started ({_clock.ElapsedMilliseconds} ms)");
            }
            _children.Add(Start(process, directory));
        }
    }

    private ChildProcess Start(PlannedProcess process, string directory)
    {
        Action<string>? echo = options.Verbose ? line => screen.Say($"{process.Name} | {line}") : null;
        return ChildProcess.Start(process, ConfigurationFile(process, directory), options, Path.Combine(directory, process.Name + ".log"), echo);
    }

    private async Task WaitAsync(ChildProcess child, Func<Task<bool>> isReady, CancellationToken stop)
    {
        var patience = new StalledStartupDetector(StallMax);
        while (!await isReady().ConfigureAwait(false))
        {
            if (_children.Find(other => other.HasEnded) is { } ended)
            {
                throw new StartFailedException(ended, $"{ended.Plan.Name} {ended.ExitDescription} while starting. Its last lines:");
            }

            if (patience.IsStalled(_clock.Elapsed, _children.Sum(other => other.Lines), child.ProcessorTime))
            {
                await child.StopAsync(StopTimeout).ConfigureAwait(false);
                throw new StartFailedException(child, $"{child.Plan.Name} was not ready after {_clock.Elapsed.TotalSeconds:0} s. Its last lines:");
            }
            await Task.Delay(ProbeInterval * options.Slowdown, stop).ConfigureAwait(false);
        }
    }

    private void ShowTopology(LocalTopologyPlan plan, string directory)
    {
        string[] header = ["role", "address", "name", "pid", "log"];
        screen.Table([header, .. _children.OrderBy(child => child.Plan.Role == LocalProcessRole.Sentinel).Select(child => new[]
        {
            child.Plan.Role.ToString().ToLowerInvariant(), child.Plan.Address.ToString(), child.Plan.Name, $"{child.Id}", child.LogFile,
        })]);
        ChildProcess master = _children.First(child => child.Plan.Role == LocalProcessRole.Master);
        string[] tls = plan.Certificates?.RedisCliOptions ?? [];

        // Windows has no redis-cli, and cmd has no comments at the end of a line.
        (string cli, string kill) = OperatingSystem.IsWindows()
            ? (SelfLaunchCommandBuilder.ShellLine([Cli.CliCommand.Name, .. tls]),
                $"To kill the master, while writing through {plan.Router.Port} goes on:\n  taskkill /f /pid {master.Id}")
            : (string.Join(' ', ["redis-cli", .. tls]), $"  kill -9 {master.Id}     # the master; writing through {plan.Router.Port} goes on");
        screen.Say($"""
            Ready after {_clock.ElapsedMilliseconds} ms. Configuration files are in {directory}. What to type next, in another terminal:
              {cli} -p {plan.Router.Port} set greeting hello
              {cli} -p {plan.Router.Port} get greeting
              {cli} -p {plan.Sentinels.First().Port} sentinel get-master-addr-by-name {plan.MasterNames[0]}{ClusterHint(cli, master)}
            {kill}
            Status page: http://{plan.Page}/
            Ctrl-C ends all of it.
            """);
    }

    private string ClusterHint(string cli, ChildProcess master) =>
        options.Shards == 1 ? ""
        : OperatingSystem.IsWindows() ? $"\nLibraries that know Redis Cluster connect here:\n  {cli} -p {master.Plan.Address.Port} cluster shards"
        : $"\n  {cli} -c -p {master.Plan.Address.Port} cluster shards     # libraries that know Redis Cluster connect here";

    private void Observe(string channel, string payload)
    {
        string? text;
        lock (_timeline)
        {
            text = _timeline.Observe(_clock.ElapsedMilliseconds, channel, payload);
        }

        if (text is not null && !_stopping)
        {
            screen.Say(text);
        }
    }

    private async Task WatchAsync(ChildProcess child, string directory)
    {
        await child.Ended.ConfigureAwait(false);
        if (_stopping)
        {
            return;
        }

        lock (_timeline)
        {
            if (child.Plan.Role is LocalProcessRole.Master or LocalProcessRole.Replica)
            {
                _timeline.ProcessEnded(_clock.ElapsedMilliseconds);
            }
        }
        screen.Warn($"{child.Plan.Name} ({child.Plan.Address}, pid {child.Id}) {child.ExitDescription}. To start it again:");
        screen.Say("  " + SelfLaunchCommandBuilder.ShellLine(ChildProcess.Arguments(ConfigurationFile(child.Plan, directory), options)));
    }

    /// <summary>Stops the sentinels and the router first, so that they do not react to the masters' end, and then the data nodes.</summary>
    private async Task StopAsync()
    {
        _stopping = true;
        foreach (IGrouping<bool, ChildProcess> group in _children
            .GroupBy(child => child.Plan.Role is LocalProcessRole.Master or LocalProcessRole.Replica).OrderBy(group => group.Key))
        {
            bool[] clean = await Task.WhenAll(group.Select(child => child.StopAsync(StopTimeout))).ConfigureAwait(false);
            foreach ((ChildProcess child, bool stopped) in group.Zip(clean))
            {
                if (!stopped)
                {
                    screen.Warn($"{child.Plan.Name} did not stop within {StopTimeout.TotalSeconds:0} s and was killed");
                }

                child.Dispose();
            }
        }
        _children.Clear();
    }

    private static string ConfigurationFile(PlannedProcess process, string directory) => Path.Combine(directory, process.Name + ".conf");

    private sealed class StartFailedException(ChildProcess child, string message) : Exception(message)
    {
        public ChildProcess Child { get; } = child;
    }
}
