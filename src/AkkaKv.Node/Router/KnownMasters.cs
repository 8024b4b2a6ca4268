using AkkaKv.Routing;
using AkkaKv.Slots;

namespace AkkaKv.Node.Router;

/// <summary>Where a router forwards to. The router's actor writes it, and the clients' threads read it.</summary>
internal sealed class KnownMasters
{
    private volatile MasterAddress? _master;
    private volatile ClusterView _shards = ClusterView.Unknown;

    /// <summary>The master, if there are no shards; null while it is unknown.</summary>
    public MasterAddress? Master
    {
        get => _master;
        set => _master = value;
    }

    /// <summary>The shards and their masters.</summary>
    public ClusterView Shards
    {
        get => _shards;
        set => _shards = value;
    }
}
