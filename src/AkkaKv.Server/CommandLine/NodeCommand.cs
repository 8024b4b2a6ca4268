using System.CommandLine;
using AkkaKv.Actors.Composition;
using AkkaKv.Configuration;
using AkkaKv.Network;
using AkkaKv.Server.Local;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// <c>akkakv node FILE…</c>: one process with the roles that its configuration gives, until a signal, a client's SHUTDOWN or an error ends it.
/// </summary>
internal static class NodeCommand
{
    /// <summary>Creates the <c>akkakv node</c> command.</summary>
    public static Command Create()
    {
        var options = new ConfigurationOptions();
        var endWithInput = new Option<bool>(ChildProcess.EndWithInputOption)
        {
            Description = "Stop when standard input ends. akkakv local uses this for its processes.",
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

    /// <summary>Runs a node, and returns the process's exit code.</summary>
    /// <param name="load">Reads the configuration; returns null if it is wrong, after reporting why.</param>
    /// <param name="endWithInput">Whether the node stops when standard input ends.</param>
    /// <param name="onLoopbackPort">Is told at each start of the node whether the process has got the page's loopback port.</param>
    /// <param name="onNode">Is given each node of the process before it starts.</param>
    public static async Task<int> ServeAsync(
        Func<LoadedConfiguration?> load, bool endWithInput, Action<bool>? onLoopbackPort = null, Action<RunningNode>? onNode = null)
    {
        ThreadPoolWarmUp.FillPool();
        using var signals = new StopSignals(ignoreInterrupt: endWithInput, ignoreHangUp: true);
        if (endWithInput)
        {
            StopWhenStdinCloses(signals);
        }

        var shell = new ServerProcessEnvironment(load, signals, onLoopbackPort) { OnNode = onNode };
        var process = new NodeProcess(MachineServices.Real, shell);
        process.Start();
        using CancellationTokenRegistration asked = signals.Token.Register(() => process.Signal(signals.IsInterrupt));
        using CancellationTokenRegistration insisted = signals.Forced.Register(process.Stop);
        return await shell.ExitCode.ConfigureAwait(false);
    }

    /// <summary>
    /// Stops the node when its standard input is closed. The parent process holds the other end of that pipe, so the node stops whenever the parent exits or is
    /// killed.
    /// </summary>
    private static void StopWhenStdinCloses(StopSignals signals) => _ = Task.Factory.StartNew(
        () =>
        {
            using Stream input = Console.OpenStandardInput();
            Span<byte> ignored = stackalloc byte[64];
            while (input.Read(ignored) > 0)
            {
                // Discard everything read from standard input; the process only waits for it to be closed.
            }
            signals.ForceStop();
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
