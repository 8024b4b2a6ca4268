using System.Net;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Operations;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaKv.Hosting;

/// <summary>
/// An AkkaKv node embedded in the current process: a Redis-compatible server with its own port. A process can run several, each with its own data.
/// </summary>
public sealed class AkkaKvServer : IAsyncDisposable, IDisposable
{
    private readonly EmbeddedNode _node;

    private AkkaKvServer(EmbeddedNode node) => _node = node;

    /// <summary>The address and actual port that local clients connect to.</summary>
    public IPEndPoint EndPoint => _node.EndPoint;

    /// <summary>
    /// The connection string for StackExchange.Redis: the address, and the password if there is one. Options may be appended: <c>server.ConnectionString +
    /// ",allowAdmin=true"</c>. This format cannot represent a comma in a password.
    /// </summary>
    public string ConnectionString =>
        _node.Settings.Get(Setting.RequirePass) is { Length: > 0 } password ? $"{EndPoint},password={password}" : EndPoint.ToString();

    /// <summary>Whether the node has stopped.</summary>
    internal bool HasStopped => _node.HasStopped;

    /// <summary>Starts a node; completes when it serves clients, with its data loaded.</summary>
    /// <param name="options">The node's options; null: the defaults of <see cref="AkkaKvOptions"/>.</param>
    /// <param name="loggerFactory">Receives the node's log, in categories that begin with <c>AkkaKv</c>; null: no logging.</param>
    /// <param name="cancellationToken">Cancels the node's start.</param>
    /// <exception cref="AkkaKvException">The node cannot run with the given options.</exception>
    public static async Task<AkkaKvServer> StartAsync(
        AkkaKvOptions? options = null, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        // A start is mostly work for the processor, and several nodes may start in parallel.
        var loggers = new NodeLoggers(loggerFactory ?? NullLoggerFactory.Instance);
        Task<EmbeddedNode> start = Task.Run(() => EmbeddedNode.StartAsync(options ?? new AkkaKvOptions(), loggers, cancellationToken), cancellationToken);
        return new AkkaKvServer(await start.ConfigureAwait(false));
    }

    /// <summary>
    /// Removes all keys, search indexes, scripts and functions, so that the next test can use the node. Connections, users and settings stay as they are.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the node.</param>
    /// <exception cref="AkkaKvException">The node refuses, for example because it is a replica or a client has changed its password.</exception>
    public Task ResetAsync(CancellationToken cancellationToken = default) =>
        _node.CallAsync([["FLUSHALL", "SYNC"], ["SCRIPT", "FLUSH", "SYNC"], ["FUNCTION", "FLUSH", "SYNC"]], cancellationToken);

    /// <summary>Reports healthy while the node answers, has loaded its data and, as a replica, is linked to its master; otherwise the reason.</summary>
    /// <param name="cancellationToken">Stops waiting for the node.</param>
    public async Task<HealthCheckResult> CheckHealthAsync(CancellationToken cancellationToken = default) =>
        await FindProblemAsync().WaitAsync(cancellationToken).ConfigureAwait(false) is { } problem
            ? HealthCheckResult.Unhealthy($"The node {problem}.")
            : HealthCheckResult.Healthy();

    /// <summary>
    /// Stops the node, after saving its data if it has a data directory; completes when its port and files are released. The socket threads, one for every two
    /// processors, remain idle: all nodes of the process share them.
    /// </summary>
    /// <remarks>A script that has run for a second is interrupted. If it has written, the node saves no snapshot, as with <c>SHUTDOWN NOSAVE</c>.</remarks>
    public ValueTask DisposeAsync() => new(_node.StopAsync());

    /// <summary>Stops the node like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Returns a report of the node's current state.</summary>
    internal Task<NodeReport> InspectAsync() => _node.InspectAsync();

    /// <summary>Why the node cannot serve clients now, or null.</summary>
    internal Task<string?> FindProblemAsync() => _node.FindProblemAsync();
}
