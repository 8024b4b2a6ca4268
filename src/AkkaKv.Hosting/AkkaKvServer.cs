using System.Net;
using AkkaKv.Commands.Parameters;
using AkkaKv.Node.Operations;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaKv.Hosting;

/// <summary>A node inside of this process: a Redis-compatible server on a port of its own. There may be several, each with data of its own.</summary>
public sealed class AkkaKvServer : IAsyncDisposable, IDisposable
{
    private readonly AkkaKvOptions _options;
    private readonly NodeLoggers _loggers;
    private EmbeddedNode? _node;

    internal AkkaKvServer(AkkaKvOptions options, ILoggerFactory? loggers) => (_options, _loggers) = (options, new NodeLoggers(loggers ?? NullLoggerFactory.Instance));

    /// <summary>Where clients of this machine connect to, with the real port.</summary>
    /// <exception cref="InvalidOperationException">The node has not started yet.</exception>
    public IPEndPoint EndPoint => Node.EndPoint;

    /// <summary>
    /// What StackExchange.Redis connects with: the address, and the password if there is one. Options may be appended: <c>server.ConnectionString + ",allowAdmin=true"</c>.
    /// That form has no way to write a comma in a password.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has not started yet.</exception>
    public string ConnectionString => Node.Settings.Get(Setting.RequirePass) is { Length: > 0 } password ? $"{EndPoint},password={password}" : EndPoint.ToString();

    /// <summary>Whether it has run, and does no more.</summary>
    internal bool HasStopped => Node.HasStopped;

    private EmbeddedNode Node => Volatile.Read(ref _node) ?? throw new InvalidOperationException("The node has not started yet.");

    /// <summary>Starts a node; completes when it serves clients, with its data loaded.</summary>
    /// <param name="options">What it is told; null: all as it is in <see cref="AkkaKvOptions"/>.</param>
    /// <param name="loggerFactory">Where its log goes, in categories that begin with <c>AkkaKv</c>; null: nowhere.</param>
    /// <param name="cancellationToken">Calls the start off.</param>
    /// <exception cref="AkkaKvException">It cannot run with these options.</exception>
    public static async Task<AkkaKvServer> StartAsync(AkkaKvOptions? options = null, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        var server = new AkkaKvServer(options ?? new AkkaKvOptions(), loggerFactory);
        await server.StartAsync(cancellationToken).ConfigureAwait(false);
        return server;
    }

    /// <summary>
    /// Stops the node, having saved its data if they have a directory; completes when its port and its files are free. What stays is a sleeping thread for every two processors, which serves the sockets
    /// of all nodes that the process ever has.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Volatile.Read(ref _node) is { } node)
            await node.StopAsync().ConfigureAwait(false);
    }

    /// <summary>The same, for who cannot wait otherwise.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Starts the node of a host. On the pool: most of a start is work, and nodes may start side by side.</summary>
    internal async Task StartAsync(CancellationToken cancellationToken) => Volatile.Write(
        ref _node, await Task.Run(() => EmbeddedNode.StartAsync(_options, _loggers, cancellationToken), cancellationToken).ConfigureAwait(false));

    /// <summary>What the node is doing now.</summary>
    internal Task<NodeReport> InspectAsync() => Node.InspectAsync();

    /// <summary>Why the node cannot serve clients now, or null.</summary>
    internal async Task<string?> FindProblemAsync() => Volatile.Read(ref _node) is { } node ? await node.FindProblemAsync().ConfigureAwait(false) : "has not started";
}
