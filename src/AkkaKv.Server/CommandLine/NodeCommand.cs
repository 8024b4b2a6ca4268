using System.CommandLine;
using System.Runtime;
using Akka.Configuration;
using AkkaKv.Actors.Composition;
using AkkaKv.Configuration;
using AkkaKv.Configuration.State;
using AkkaKv.Platform;
using AkkaKv.Server.Http;
using AkkaKv.Server.Local;
using AkkaKv.Server.Logging;
using AkkaKv.Server.Operations;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv node FILE…</c>: one process with the roles that its configuration gives, until a signal, a client's SHUTDOWN or an error ends it.</summary>
internal static class NodeCommand
{
    /// <summary>Describes the command.</summary>
    public static Command Create()
    {
        var options = new ConfigurationOptions();
        var endWithInput = new Option<bool>(ChildProcess.EndWithInputOption)
        {
            Description = "Stop when standard input ends; akkakv local starts its processes so.",
            Hidden = true,
        };
        var command = new Command("node", "Run one process with the roles that the configuration gives it; without files a standalone server.");
        options.AddTo(command);
        command.Add(endWithInput);
        command.SetAction((parsed, _) => ServeAsync(
            () =>
            {
                LoadedConfiguration loaded = options.Load(parsed);
                return ConfigurationOptions.Report(loaded, Console.Error) ? null : loaded;
            },
            parsed.GetValue(endWithInput)));
        return command;
    }

    /// <summary>Runs a node, and returns the process's answer.</summary>
    /// <param name="load">Reads the configuration; null if it is wrong, which has been said then.</param>
    /// <param name="endWithInput">Whether it stops when standard input ends.</param>
    public static async Task<int> ServeAsync(Func<LoadedConfiguration?> load, bool endWithInput)
    {
        SpareThreads.FillPool();
        while (true)
        {
            if (load() is not { } loaded)
                return ExitCodes.WrongConfiguration;
            if (await RunAsync(loaded, endWithInput).ConfigureAwait(false) is { } code)
                return code;
        }
    }

    /// <summary>Runs the node, and returns the process's answer; null if the configuration must be read again, because a part of it is in another directory by now.</summary>
    private static async Task<int?> RunAsync(LoadedConfiguration loaded, bool endWithInput)
    {
        NodeSettings settings = loaded.Settings!;
        LogRoleLetter.Current = settings.Has(RoleSet.Data) ? 'M' : settings.Has(RoleSet.Sentinel) ? 'X' : 'R';
        using ILoggerFactory loggers = NodeLogging.Create(settings.Log);
        ILogger log = loggers.CreateLogger(NodeLogging.ProcessCategory);
        StartRemarks.Write(loaded, log);
        using var signals = new StopSignals(ignoreInterrupt: endWithInput, ignoreHangUp: true);
        if (endWithInput)
            StopWithInput(signals);
        try
        {
            using StateDirectory? state = StateDirectory.Open(AkkaKv.Node.Machine.Real, settings);
            if (state is null)
                return null;
            if (state.IsShared && settings.AwaitedCluster is null)
                NodeLog.DirectoryShared(log, settings.DataDir, settings.Persistence.FileName);
            if (settings.Membership is { FirstPlace: { } place } member)
            {
                // From here on the sentinels say where it belongs.
                new PlaceFile(SystemDisk.Instance, settings.StateDirectory).Change(new DeclaredShard(place.Name, [.. place.Nodes.Select(node => new HostPort(node.Host, node.Port))]), settings.Persistence);
                (member with { FirstPlace = null }).Write(SystemDisk.Instance, member.Path);
                return null;
            }

            StrayData.Look(SystemDisk.Instance, settings, log);
            var host = new NodeHost(settings, loggers, loaded.Akka);
            await RunUntilStoppedAsync(host, settings, signals, log).ConfigureAwait(false);
            if (WriteNewPlace(host, settings) is { } taken && !signals.Token.IsCancellationRequested && !signals.Insisted.IsCancellationRequested)
            {
                NodeLog.HasPlace(log, taken.Node, taken.Shard);
                return null;
            }

            // Only now is it certain that the process exits. systemd kills a service that says so and keeps running.
            ServiceManager.Tell(ServiceManager.Stopping);
            NodeLog.Stopped(log, settings.Name);
            return host.Unsaved is null ? ExitCodes.Ok : ExitCodes.Failed;
        }
        catch (NodeStartException e)
        {
            await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return ExitCodes.Failed;
        }
        catch (Exception e)
        {
            NodeLog.Failed(log, settings.Name, e);
            return ExitCodes.Failed;
        }
    }

    /// <summary>Records the cluster or the shard for which the node has stopped; null if it has stopped for another reason.</summary>
    private static (string Node, string Shard)? WriteNewPlace(NodeHost host, NodeSettings settings)
    {
        if (host.Membership is { } membership)
        {
            membership.Write(SystemDisk.Instance, settings.AwaitedCluster!.File);
            return ($"{membership.Self}", membership.FirstPlace!.Name);
        }

        if (host.PlaceChange is not { } change)
            return null;
        new PlaceFile(SystemDisk.Instance, settings.StateDirectory).Change(change.Place, settings.Persistence);

        // As after CLUSTER RESET in Redis, which redis-cli sends to a node that it has taken out. The cluster cannot do without its sentinels.
        if (change is { Place: null, IsWanted: true } && settings.Membership is { IsVoter: false } left)
            File.Delete(left.Path);
        return (settings.Name, change.Place?.Name ?? "no shard");
    }

    private static async Task RunUntilStoppedAsync(NodeHost host, NodeSettings settings, StopSignals signals, ILogger log)
    {
        // From the beginning on, so that a node that loads for long is seen to be alive.
        using HttpPort? http = OperationsPort.Open(settings, host);
        Task start = host.StartAsync();
        // Also while it starts, which takes as long as its data take to load.
        using CancellationTokenRegistration stop = signals.Token.Register(() => _ = StopUnlessDataAreLostAsync(host, settings, signals, log));
        using CancellationTokenRegistration end = signals.Insisted.Register(() =>
        {
            NodeLog.Stopping(log, settings.Name);
            _ = host.StopAsync();
        });
        await start.ConfigureAwait(false);
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        ServiceManager.Tell(ServiceManager.Ready);
        await host.WhenStopped.ConfigureAwait(false);
    }

    /// <summary>As in Redis: who asks for the end of a process does not ask for the end of its data.</summary>
    private static async Task StopUnlessDataAreLostAsync(NodeHost host, NodeSettings settings, StopSignals signals, ILogger log)
    {
        NodeLog.Stopping(log, settings.Name);
        if (await host.StopUnlessDataAreLostAsync(signals.IsInterrupt).ConfigureAwait(false) is not { } reason)
            return;
        signals.GoOn();
        NodeLog.GoesOn(log, settings.Name, reason);
    }

    /// <summary>The parent holds the other end of standard input; it closes when the parent ends, however that ends.</summary>
    private static void StopWithInput(StopSignals signals) => _ = Task.Factory.StartNew(
        () =>
        {
            using Stream input = Console.OpenStandardInput();
            Span<byte> ignored = stackalloc byte[64];
            while (input.Read(ignored) > 0)
            {
                // Nothing is expected here; only the end counts.
            }
            signals.Insist();
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
