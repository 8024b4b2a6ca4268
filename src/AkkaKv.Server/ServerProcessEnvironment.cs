using System.Runtime;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Remoting;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Logging;
using AkkaKv.Server.Operations;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Server;

/// <summary>Connects a <see cref="NodeProcess"/> to the real log, HTTP port, service manager and exit code.</summary>
/// <param name="load">Reads the configuration; returns null if it is wrong, after reporting why.</param>
/// <param name="signals">The process's signals.</param>
/// <param name="onLoopbackPort">Is told at each start of the node whether the process has got the page's loopback port.</param>
internal sealed class ServerProcessEnvironment(Func<LoadedConfiguration?> load, StopSignals signals, Action<bool>? onLoopbackPort) : INodeProcessEnvironment
{
    private readonly TaskCompletionSource<int> _exitCode = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Is given each node of the process before it starts.</summary>
    public Action<RunningNode>? OnNode { get; init; }

    /// <summary>Completes when the process is to exit.</summary>
    public Task<int> ExitCode => _exitCode.Task;

    /// <inheritdoc/>
    public LoadedConfiguration? LoadConfiguration()
    {
        LoadedConfiguration? loaded = load();
        SocketTuning.UseThreads(loaded?.Settings?.Get(Setting.IoThreads) ?? 1);
        return loaded;
    }

    /// <inheritdoc/>
    public void CheckPeers(NodeSettings settings) => UnfinishedUpgradeCheck.Run(settings);

    /// <inheritdoc/>
    public ILoggerFactory OpenLog(NodeSettings settings)
    {
        LogRoleLetter.Current = settings.Has(RoleSet.Data) ? 'M' : settings.Has(RoleSet.Sentinel) ? 'X' : 'R';
        return NodeLogging.Create(settings.Log);
    }

    /// <inheritdoc/>
    public IActorSystemFactory CreateActorSystems(LoadedConfiguration configuration, ILoggerFactory loggers) =>
        new AkkaActorSystemFactory(configuration.Akka, loggers);

    /// <inheritdoc/>
    public IDisposable? OpenOperationsPort(NodeSettings settings, RunningNode node)
    {
        OnNode?.Invoke(node);
        var port = OperationsPort.Open(settings, node);
        onLoopbackPort?.Invoke(port is { HasLoopbackPort: true });
        return port;
    }

    /// <inheritdoc/>
    public void OnServing()
    {
        StartupGarbageCollection.Collect();
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        ManagedHeapTrimmer.Start();
    }

    /// <inheritdoc/>
    public void OnReady() => SystemdNotifier.Notify(SystemdNotifier.Ready);

    /// <inheritdoc/>
    public void OnStopRefused() => signals.OnStopRefused();

    /// <inheritdoc/>
    public void ReportError(string message) => Console.Error.WriteLine(message);

    /// <inheritdoc/>
    public void OnExited(NodeExitKind exit)
    {
        // Notify systemd of the stop only at the final exit: systemd kills a service that announces its stop and then starts its node again.
        if (exit is NodeExitKind.Stopped or NodeExitKind.DataLost)
        {
            SystemdNotifier.Notify(SystemdNotifier.Stopping);
        }

        _exitCode.TrySetResult(exit switch
        {
            NodeExitKind.Stopped => ExitCodes.Ok,
            NodeExitKind.WrongConfiguration => ExitCodes.WrongConfiguration,
            _ => ExitCodes.Failed,
        });
    }
}
