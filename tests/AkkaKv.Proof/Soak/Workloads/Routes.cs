using System.Globalization;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Server.Local;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>Directs a test client to one fixed port: that of the router or of a data node.</summary>
internal sealed class FixedPortServerLocator(string name, int port) : IServerLocator
{
    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public Task<int?> FindAsync(CancellationToken cancel) => Task.FromResult<int?>(port);
}

/// <summary>Finds the master by asking the sentinels one after another, as Sentinel-aware clients do.</summary>
internal sealed class SentinelMasterLocator(SoakTestCluster topology) : IServerLocator
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc/>
    public string Name => "sentinels";

    /// <inheritdoc/>
    public async Task<int?> FindAsync(CancellationToken cancel)
    {
        foreach (NodeProcess sentinel in topology.Sentinels)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(Patience);
            try
            {
                using RespClient client = await RespClient.ConnectAsync(SoakHosts.AddressOf(sentinel.Port), null, deadline.Token);
                RespValue address = await client.CallAsync(deadline.Token, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", LocalTopologyPlan.MasterName);
                if (address.Items.Count == 2)
                {
                    return int.Parse(address[1].Text, CultureInfo.InvariantCulture);
                }
            }
            catch (Exception e) when (e is IOException or SocketException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
            {
                // This sentinel did not answer; the next one may know the master.
            }
        }
        return null;
    }
}
