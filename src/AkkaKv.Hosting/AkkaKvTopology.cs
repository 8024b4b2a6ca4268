using System.Globalization;
using AkkaKv.Node.Operations;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Hosting;

/// <summary>
/// A master, its replicas, a sentinel and a router inside this process, for testing how an application handles a failover. All are in memory, on free loopback
/// ports.
/// </summary>
/// <remarks>There is only one sentinel. Several would need cluster membership, which treats a process paused at a breakpoint as dead.</remarks>
public sealed class AkkaKvTopology : IAsyncDisposable
{
    private const string MasterName = "mymaster";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly AkkaKvServer _sentinel;
    private readonly AkkaKvServer _router;

    private AkkaKvTopology(IReadOnlyList<AkkaKvServer> dataNodes, AkkaKvServer sentinel, AkkaKvServer router) =>
        (DataNodes, _sentinel, _router) = (dataNodes, sentinel, router);

    /// <summary>
    /// The router's connection string. The router's clients keep their connections when the master changes; their requests wait for the new master.
    /// </summary>
    public string ConnectionString => _router.ConnectionString;

    /// <summary>The sentinel's connection string, for clients that ask it for the master and connect there.</summary>
    public string SentinelConnectionString => $"{_sentinel.ConnectionString},serviceName={MasterName}";

    /// <summary>The data nodes, including stopped ones. The first one started as the master.</summary>
    public IReadOnlyList<AkkaKvServer> DataNodes { get; }

    /// <summary>Starts a topology; completes when the replicas have their master's data and one could be promoted.</summary>
    /// <param name="replicas">How many replicas the master has, at least 1.</param>
    /// <param name="loggerFactory">Receives the logs of all nodes; null: no logging.</param>
    /// <param name="cancellationToken">Cancels the topology's start.</param>
    /// <exception cref="TimeoutException">The topology was not ready within 30 seconds.</exception>
    public static async Task<AkkaKvTopology> StartAsync(int replicas = 2, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(replicas, 1);
        var started = new List<AkkaKvServer>();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Patience);
        try
        {
            async Task<AkkaKvServer> Start(string name, params (string Path, string Text)[] settings)
            {
                var options = new AkkaKvOptions { Settings = { ["akkakv.name"] = name } };
                foreach ((string path, string text) in settings)
                {
                    options.Settings["akkakv." + path] = text;
                }

                AkkaKvServer server = await AkkaKvServer.StartAsync(options, loggerFactory, deadline.Token).ConfigureAwait(false);
                lock (started)
                {
                    started.Add(server);
                }

                return server;
            }

            AkkaKvServer master = await Start("data-1").ConfigureAwait(false);
            AkkaKvServer[] followers = await Task.WhenAll(Enumerable.Range(2, replicas).Select(number =>
                Start($"data-{number}", ("replication.replicaof", master.EndPoint.ToString())))).ConfigureAwait(false);
            // Wait for the replicas before starting the sentinel. It immediately discovers the replicas that are already attached to the master, but finds
            // later ones only after ten seconds.
            foreach (AkkaKvServer follower in followers)
            {
                await WaitAsync(follower, report => NodeHealth.Problem(report) is null, deadline.Token).ConfigureAwait(false);
            }

            AkkaKvServer sentinel = await Start(
                "sentinel",
                ("roles", "sentinel"),
                ("sentinel.port", "0"),
                ($"sentinel.masters.{MasterName}.host", master.EndPoint.Address.ToString()),
                ($"sentinel.masters.{MasterName}.port", master.EndPoint.Port.ToString(CultureInfo.InvariantCulture)),
                ($"sentinel.masters.{MasterName}.quorum", "1")).ConfigureAwait(false);
            AkkaKvServer router = await Start(
                "router", ("roles", "gateway"), ("router.port", "0"), ("router.master-name", MasterName),
                ("router.sentinels", sentinel.EndPoint.ToString())).ConfigureAwait(false);
            await WaitAsync(
                sentinel,
                report => report.Sentinel?.Masters[0].Instances.Count(instance => !instance.IsMaster && instance.IsInStep) == replicas,
                deadline.Token).ConfigureAwait(false);
            await WaitAsync(router, report => NodeHealth.Problem(report) is null, deadline.Token).ConfigureAwait(false);
            return new AkkaKvTopology([master, .. followers], sentinel, router);
        }
        catch (Exception e)
        {
            await StopAsync(started).ConfigureAwait(false);
            if (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                throw new TimeoutException($"The topology was not ready within {Patience.TotalSeconds:0} seconds.", e);
            }

            throw;
        }
    }

    /// <summary>
    /// Stops the current master without notifying the other nodes, as if its process had died. Completes when the router forwards to the promoted replica, if
    /// one is left. Requests sent meanwhile wait, but a write in flight gets the error <c>UNKNOWNOUTCOME</c>: it may or may not have been executed.
    /// </summary>
    /// <exception cref="TimeoutException">No replica was promoted within 30 seconds.</exception>
    public async Task StopMasterAsync()
    {
        int port = await FindMasterPortAsync().ConfigureAwait(false) ?? throw new InvalidOperationException("There is no master at this moment.");
        await DataNodes.Single(node => node.EndPoint.Port == port).DisposeAsync().ConfigureAwait(false);
        if (DataNodes.All(node => node.HasStopped))
        {
            return;
        }

        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            await WaitAsync(_router, report => report.Router?.Master is { } next && next.Port != port, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"No replica was promoted within {Patience.TotalSeconds:0} seconds.", e);
        }
    }

    /// <summary>Stops all nodes.</summary>
    public async ValueTask DisposeAsync() => await StopAsync([_router, _sentinel, .. DataNodes]).ConfigureAwait(false);

    private async Task<int?> FindMasterPortAsync() => (await _router.InspectAsync().ConfigureAwait(false)).Router?.Master?.Port;

    private static Task StopAsync(IEnumerable<AkkaKvServer> servers) => Task.WhenAll(servers.Select(server => server.DisposeAsync().AsTask()));

    /// <summary>
    /// Polls a node's status report until the condition holds. Polling is needed because a node raises no event when it discovers another node.
    /// </summary>
    private static async Task WaitAsync(AkkaKvServer node, Func<NodeReport, bool> isReady, CancellationToken cancellationToken)
    {
        while (!isReady(await node.InspectAsync().ConfigureAwait(false)))
        {
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
        }
    }
}
