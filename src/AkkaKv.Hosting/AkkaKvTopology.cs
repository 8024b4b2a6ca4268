using AkkaKv.Node.Operations;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Hosting;

/// <summary>
/// Masters with replicas, a sentinel and a router inside this process, for testing how an application handles a failover. All keep their data in memory, and
/// listen on free loopback ports.
/// </summary>
public sealed class AkkaKvTopology : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly AkkaKvServer _sentinel;
    private readonly AkkaKvServer _router;
    private readonly string _masterName;
    private readonly AkkaKvServer[][] _shards;

    private AkkaKvTopology(AkkaKvServer[][] shards, AkkaKvServer sentinel, AkkaKvServer router, string masterName)
    {
        (_shards, _sentinel, _router, _masterName) = (shards, sentinel, router, masterName);
        DataNodes = [.. shards.SelectMany(nodes => nodes)];
    }

    /// <summary>
    /// The router's connection string. The router's clients keep their connections when the master changes; their requests wait for the new master.
    /// </summary>
    public string ConnectionString => _router.ConnectionString;

    /// <summary>The sentinel's connection string, for clients that ask it for the master and connect there. With shards it leads to the first one.</summary>
    public string SentinelConnectionString => $"{_sentinel.ConnectionString},serviceName={_masterName}";

    /// <summary>The data nodes, shard by shard, including stopped ones. The first one of a shard started as its master.</summary>
    public IReadOnlyList<AkkaKvServer> DataNodes { get; }

    /// <summary>Starts one master without a quorum; completes when the replicas have its data and one could be promoted.</summary>
    /// <param name="replicas">How many replicas the master has, at least 1.</param>
    /// <param name="loggerFactory">Receives the logs of all nodes; null: no logging.</param>
    /// <param name="cancellationToken">Cancels the topology's start.</param>
    /// <exception cref="TimeoutException">The topology was not ready within 30 seconds.</exception>
    public static Task<AkkaKvTopology> StartAsync(int replicas = 2, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default) =>
        StartAsync(new AkkaKvTopologyOptions { Replicas = replicas }, loggerFactory, cancellationToken);

    /// <summary>Starts a topology; completes when the replicas have their masters' data and could be promoted.</summary>
    /// <param name="options">The numbers of shards and replicas, and whether they have a quorum.</param>
    /// <param name="loggerFactory">Receives the logs of all nodes; null: no logging.</param>
    /// <param name="cancellationToken">Cancels the topology's start.</param>
    /// <exception cref="AkkaKvException">A data node cannot run with the given settings.</exception>
    /// <exception cref="TimeoutException">The topology was not ready within 30 seconds for each shard.</exception>
    public static async Task<AkkaKvTopology> StartAsync(
        AkkaKvTopologyOptions options, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Shards, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Replicas, options.Quorum ? 2 : 1);
        TimeSpan patience = Patience * options.Shards;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(patience);
        try
        {
            return await FreePort.RetryAsync(() => StartAsync(new TopologyPlan(options), options, loggerFactory, deadline.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"The topology was not ready within {patience.TotalSeconds:0} seconds.", e);
        }
    }

    /// <summary>Stops the master of the first shard; see <see cref="StopMasterAsync(int)"/>.</summary>
    public Task StopMasterAsync() => StopMasterAsync(shard: 0);

    /// <summary>
    /// Stops a shard's master. Completes when the router forwards to the promoted replica, if enough are left; requests sent meanwhile wait. With a quorum or
    /// shards, the master hands its role over. Otherwise it stops as if its process had died, and a write in flight gets the error <c>UNKNOWNOUTCOME</c>.
    /// </summary>
    /// <param name="shard">The shard's index, from 0.</param>
    /// <exception cref="TimeoutException">No replica was promoted within 30 seconds, for example because a quorum has lost its majority.</exception>
    public async Task StopMasterAsync(int shard)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(shard);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(shard, _shards.Length);
        AkkaKvServer master = FindMaster(await _router.InspectAsync().ConfigureAwait(false), shard)
            ?? throw new InvalidOperationException("There is no master at this moment.");
        await master.DisposeAsync().ConfigureAwait(false);
        if (_shards[shard].All(node => node.HasStopped))
        {
            return;
        }

        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            await WaitAsync(_router, report => FindMaster(report, shard) is { HasStopped: false }, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"No replica was promoted within {Patience.TotalSeconds:0} seconds.", e);
        }
    }

    /// <summary>Stops all nodes.</summary>
    public async ValueTask DisposeAsync() => await StopAsync([_router, _sentinel, .. DataNodes]).ConfigureAwait(false);

    private static async Task<AkkaKvTopology> StartAsync(TopologyPlan plan, AkkaKvTopologyOptions options, ILoggerFactory? loggers, CancellationToken token)
    {
        var started = new List<AkkaKvServer>();
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            // A cluster's data nodes wait for the sentinel. Otherwise the sentinel comes last: it finds replicas that attach later only after ten seconds.
            AkkaKvServer? sentinel = plan.IsCluster ? await Start(plan.Sentinel).ConfigureAwait(false) : null;
            AkkaKvServer[] first = plan.IsCluster ? [] : [await Start(plan.DataNodes[0]).ConfigureAwait(false)];
            AkkaKvServer[] nodes = [.. first, .. await Task.WhenAll(plan.DataNodes.Skip(first.Length).Select(Start)).ConfigureAwait(false)];
            foreach (AkkaKvServer node in nodes)
            {
                await WaitAsync(node, IsHealthy, token).ConfigureAwait(false);
            }

            sentinel ??= await Start(plan.Sentinel).ConfigureAwait(false);
            AkkaKvServer router = await Start(plan.Router).ConfigureAwait(false);
            await WaitAsync(sentinel, report => CountReplicasInStep(report) == options.Shards * options.Replicas, token).ConfigureAwait(false);
            await WaitAsync(router, IsHealthy, token).ConfigureAwait(false);
            return new AkkaKvTopology([.. nodes.Chunk(options.Replicas + 1)], sentinel, router, plan.MasterName);
        }
        catch
        {
            await StopAsync(started).ConfigureAwait(false);
            throw;
        }

        async Task<AkkaKvServer> Start(AkkaKvOptions node)
        {
            try
            {
                AkkaKvServer server = await AkkaKvServer.StartAsync(node, loggers, failed.Token).ConfigureAwait(false);
                lock (started)
                {
                    started.Add(server);
                }

                return server;
            }
            catch (AkkaKvException)
            {
                // The other nodes might wait for this one.
                await failed.CancelAsync().ConfigureAwait(false);
                throw;
            }
        }
    }

    private static bool IsHealthy(NodeReport report) => NodeHealth.Problem(report) is null;

    private static int? CountReplicasInStep(NodeReport report) =>
        report.Sentinel?.Masters.Sum(master => master.Instances.Count(instance => !instance.IsMaster && instance.IsInStep));

    private AkkaKvServer? FindMaster(NodeReport router, int shard) =>
        _shards[shard].FirstOrDefault(node => router.Router?.Masters.Any(known => known.Master?.Port == node.EndPoint.Port) == true);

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
