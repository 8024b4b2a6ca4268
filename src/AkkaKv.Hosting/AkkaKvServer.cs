using System.Net;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Operations;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaKv.Hosting;

/// <summary>
/// An AkkaKv node embedded in the current process: a Redis-compatible server with its own port. A process can run several, each with its own data.
/// </summary>
public sealed class AkkaKvServer : IAsyncDisposable, IDisposable
{
    private readonly AkkaKvOptions _options;
    private readonly NodeLoggers _loggers;
    private EmbeddedNode? _node;

    internal AkkaKvServer(AkkaKvOptions options, ILoggerFactory? loggers) =>
        (_options, _loggers) = (options, new NodeLoggers(loggers ?? NullLoggerFactory.Instance));

    /// <summary>The address and actual port that local clients connect to.</summary>
    /// <exception cref="InvalidOperationException">The node has not started yet.</exception>
    public IPEndPoint EndPoint => Node.EndPoint;

    /// <summary>
    /// The connection string for StackExchange.Redis: the address, and the password if there is one. Options may be appended: <c>server.ConnectionString +
    /// ",allowAdmin=true"</c>. This format cannot represent a comma in a password.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has not started yet.</exception>
    public string ConnectionString =>
        Node.Settings.Get(Setting.RequirePass) is { Length: > 0 } password ? $"{EndPoint},password={password}" : EndPoint.ToString();

    /// <summary>Whether the node was started and has stopped since.</summary>
    internal bool HasStopped => Node.HasStopped;

    private EmbeddedNode Node => Volatile.Read(ref _node) ?? throw new InvalidOperationException("The node has not started yet.");

    /// <summary>Starts a node; completes when it serves clients, with its data loaded.</summary>
    /// <param name="options">The node's options; null: the defaults of <see cref="AkkaKvOptions"/>.</param>
    /// <param name="loggerFactory">Receives the node's log, in categories that begin with <c>AkkaKv</c>; null: no logging.</param>
    /// <param name="cancellationToken">Cancels the node's start.</param>
    /// <exception cref="AkkaKvException">The node cannot run with the given options.</exception>
    public static async Task<AkkaKvServer> StartAsync(
        AkkaKvOptions? options = null, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        var server = new AkkaKvServer(options ?? new AkkaKvOptions(), loggerFactory);
        await server.StartAsync(cancellationToken).ConfigureAwait(false);
        return server;
    }

    /// <summary>
    /// Stops the node, after saving its data if it has a data directory; completes when its port and files are released. The socket threads, one for every two
    /// processors, remain idle: all nodes of the process share them.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Volatile.Read(ref _node) is { } node)
        {
            await node.StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops the node like <see cref="DisposeAsync"/>, but blocks.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Starts the node on the thread pool, because a start is mostly CPU work and several nodes may start in parallel.</summary>
    internal async Task StartAsync(CancellationToken cancellationToken) => Volatile.Write(
        ref _node, await Task.Run(() => EmbeddedNode.StartAsync(_options, _loggers, cancellationToken), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns a report of the node's current state.</summary>
    internal Task<NodeReport> InspectAsync() => Node.InspectAsync();

    /// <summary>Why the node cannot serve clients now, or null.</summary>
    internal async Task<string?> FindProblemAsync() =>
        Volatile.Read(ref _node) is { } node ? await node.FindProblemAsync().ConfigureAwait(false) : "has not started";
}
