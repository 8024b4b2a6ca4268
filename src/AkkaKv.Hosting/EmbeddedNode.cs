using System.Net;
using AkkaKv.Actors.Composition;
using AkkaKv.Client;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Hosting;

/// <summary>A started node with the resources that are released when it stops for any reason: its files and its metrics.</summary>
internal sealed class EmbeddedNode
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private readonly NodeHost _host;
    private readonly EmbeddedNodeDirectory _files;
    private readonly NodeMeter _meter;
    private readonly ILogger _log;
    private readonly Task _ended;

    private EmbeddedNode(NodeHost host, EmbeddedNodeDirectory files, ILogger log)
    {
        _host = host;
        _files = files;
        _log = log;
        EndPoint = Reachable(host.EndPoint!);
        _meter = new NodeMeter(host.Queries, EndPoint);
        _ended = WatchAsync();
    }

    /// <summary>The address and port that clients connect to.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>The embedded node's settings.</summary>
    public NodeSettings Settings => _files.Configuration.Settings!;

    /// <summary>Whether the node has stopped, for any reason, and its resources are released.</summary>
    public bool HasStopped => _ended.IsCompleted;

    /// <summary>Starts a node.</summary>
    /// <exception cref="AkkaKvException">The node cannot run with the given options.</exception>
    /// <exception cref="OperationCanceledException">The start was cancelled, and all resources are released.</exception>
    public static Task<EmbeddedNode> StartAsync(AkkaKvOptions options, ILoggerFactory loggers, CancellationToken cancellationToken) =>
        // Port 0 normally selects a free port. If a TLS port is configured, it instead means that the node has no plaintext port.
        options.Port == 0 && !options.Settings.ContainsKey("akkakv.gateway.tls-port")
            ? FreePort.RetryAsync(() => StartAsync(options, FreePort.Choose(1)[0], loggers, cancellationToken))
            : StartAsync(options, options.Port, loggers, cancellationToken);

    private static async Task<EmbeddedNode> StartAsync(AkkaKvOptions options, int port, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        ILogger log = loggers.CreateLogger(NodeLoggers.Category);
        EmbeddedNodeDirectory? files = null;
        try
        {
            files = EmbeddedNodeDirectory.Open(options, port, log);
            ProvidedClock? clock = options.TimeProvider is { } time && time != TimeProvider.System ? new(time) : null;
            var host = new NodeHost(files.Configuration.Settings!, loggers, files.Configuration.Akka, clock);
            Task start = host.StartAsync();
            // Stop the node if its start is cancelled, because loading the data may take a long time.
            await using (cancellationToken.Register(() => _ = host.StopAsync()).ConfigureAwait(false))
            {
                await start.ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
            return new EmbeddedNode(host, files, log);
        }
        catch (Exception e)
        {
            files?.Dispose();
            if (e is NodeStartException)
            {
                throw new AkkaKvException(e.Message, e);
            }

            throw;
        }
    }

    /// <summary>Returns a report of the node's current state.</summary>
    public Task<NodeReport> InspectAsync() => _host.Queries.InspectAsync();

    /// <summary>Why the node cannot serve clients now, or null.</summary>
    public async Task<string?> FindProblemAsync() => HasStopped ? "has stopped" : NodeHealth.Problem(await InspectAsync().ConfigureAwait(false));

    /// <summary>Runs commands as a client with the configured password.</summary>
    /// <exception cref="AkkaKvException">A command was refused, or not answered.</exception>
    public async Task CallAsync(string[][] commands, CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource<RespCallResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        RespRequest request = RespRequest.Of(new ConnectRequest(EndPoint.Address.ToString(), EndPoint.Port), CallTimeout, commands) with
        {
            Logins = Settings.Get(Setting.RequirePass) is { Length: > 0 } password ? [["AUTH", password]] : [],
        };
        RespCall.Start(MachineServices.Real.Network, MachineServices.Real.Workers, request, done.SetResult);
        RespCallResult result = await done.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        string? refusal = result.Replies.Select(RespCallResult.Parse).FirstOrDefault(reply => reply is { IsError: true })?.Text;
        if (refusal is not null || result.Stage != RespCallStage.Answered)
        {
            throw new AkkaKvException(refusal is null ? "The node does not answer" : $"The node refuses: {refusal}", result.Error);
        }
    }

    /// <summary>Stops the node; completes when its resources are released.</summary>
    public Task StopAsync()
    {
        _ = _host.StopAsync();
        return _ended;
    }

    private async Task WatchAsync()
    {
        try
        {
            await _host.WhenStopped.ConfigureAwait(false);
            NodeLog.Stopped(_log, Settings.Name);
        }
        catch (InvalidOperationException e)
        {
            NodeLog.Failed(_log, Settings.Name, e);
        }
        finally
        {
            _meter.Dispose();
            _files.Dispose();
        }
    }

    /// <summary>Replaces a wildcard listening address with the loopback address, because clients cannot connect to a wildcard.</summary>
    private static IPEndPoint Reachable(IPEndPoint bound) =>
        bound.Address.Equals(IPAddress.Any) ? new IPEndPoint(IPAddress.Loopback, bound.Port)
        : bound.Address.Equals(IPAddress.IPv6Any) ? new IPEndPoint(IPAddress.IPv6Loopback, bound.Port)
        : bound;
}
