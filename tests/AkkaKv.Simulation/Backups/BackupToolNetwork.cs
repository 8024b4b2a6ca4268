using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Backups;

/// <summary>The network of a backup tool's process, which reaches every cluster in the simulation.</summary>
internal sealed class BackupToolNetwork(ClusterSimulation world, string address, ProcessLifetime life, IBackgroundWorkRunner workers) : INetwork
{
    public void Connect(ConnectRequest request, Action<ConnectResult> done) =>
        At(world.Sites.FirstOrDefault(site => site.Hosts.Any(host => host.Address == request.Host)) ?? world).Connect(request, done);

    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        throw new NotSupportedException("Simulated tools open no ports.");

    public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
        throw new NotSupportedException("Simulated tools open no ports.");

    public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => At(world).AreSameHost(a, b, retryFor, done);

    public void IsOwnHost(string host, Action<bool> done) => At(world).IsOwnHost(host, done);

    public bool TryAtEndOfRound(Action action) => At(world).TryAtEndOfRound(action);

    public bool CanResolve(string host) => At(world).CanResolve(host);

    /// <inheritdoc cref="ProcessNetwork.End"/>
    public void End(bool isPowerCut)
    {
        foreach (var site in world.Sites)
        {
            At(site).End(isPowerCut);
        }
    }

    private ProcessNetwork At(ClusterSimulation site) => new(site.Fabric, address, life, workers);
}
