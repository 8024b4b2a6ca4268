using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>A sentinel's identity and settings that apply to all its masters. After changing a property, the caller must notify the monitors.</summary>
internal sealed class SentinelIdentityAndSettings
{
    /// <summary>Initialises the sentinel's identity and options from the node's settings and the sentinel's saved state.</summary>
    public SentinelIdentityAndSettings(NodeSettings settings, SentinelState state)
    {
        HasRoster = settings.Cluster.HasRoster;
        Settings = settings.Sentinel;
        RedisVersion = settings.Get(Setting.ReportedVersion);
        Zone = settings.Zone;
        MyId = state.MyId;
        Voters = SentinelConfiguration.Voters(settings);
        MasterDefaults = SentinelConfiguration.Master(Settings.MasterDefaults);
        Logins = new OutboundPasswordSelector(settings);
        Options = SentinelConfiguration.Options(Settings, state, settings.HasShards, Logins.PeerOption);
        Timings = new SentinelTimings
        {
            DefaultDownAfterMs = MasterDefaults.DownAfterMs,
            DefaultFailoverTimeoutMs = MasterDefaults.FailoverTimeoutMs,
            HandshakeMs = Settings.TlsLinks ? (long)TcpConnector.HandshakeTimeout.TotalMilliseconds : 0,
        };
        ClusterId = settings.Cluster.Enabled ? ClusterIds.Pending : "";
    }

    /// <summary>The sentinel's configured settings.</summary>
    public SentinelSettings Settings { get; }

    /// <summary>The Redis version that the sentinel reports.</summary>
    public RedisVersion RedisVersion { get; }

    /// <summary>The sentinel's zone; empty if not set.</summary>
    public string Zone { get; }

    /// <summary>Whether the sentinel belongs to a machine of <c>akkakv start</c>.</summary>
    public bool HasRoster { get; }

    /// <summary>This sentinel's id.</summary>
    public string MyId { get; }

    /// <summary>The sentinels that may vote; null: all that watch the same master.</summary>
    public DeclaredVoters? Voters { get; }

    /// <summary>The settings of a master that is added at run time.</summary>
    public MasterSettings MasterDefaults { get; }

    /// <summary>The credentials for the sentinel's outgoing connections.</summary>
    public OutboundPasswordSelector Logins { get; }

    /// <summary>The options that SENTINEL CONFIG SET changes.</summary>
    public SentinelOptions Options { get; set; }

    /// <summary>The timings that SENTINEL DEBUG changes.</summary>
    public SentinelTimings Timings { get; set; }

    /// <summary>The cluster id that this sentinel reports as its own; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; set; }

    /// <summary>The cluster's feature level, as this sentinel has stored it.</summary>
    public int FeatureLevel { get; set; } = FeatureLevels.Initial;

    /// <inheritdoc cref="SentinelIdentity.AwaitsFeatureLevel"/>
    public bool AwaitsFeatureLevel => ClusterId.Length > 0 && FeatureLevel < FeatureLevels.Supported;

    /// <summary>The port that the sentinel listens on; null until it does.</summary>
    public int? ListeningPort { get; set; }

    /// <summary>The identity that this sentinel announces to other sentinels.</summary>
    public SentinelIdentity Identity
    {
        get
        {
            var port = Options.AnnouncePort != 0 ? Options.AnnouncePort
                : Settings.ReachablePort != 0 ? Settings.ReachablePort
                : ListeningPort ?? 0;
            var host = Options.AnnounceIp.Length > 0 ? Options.AnnounceIp : Settings.ReachableHost;
            return new SentinelIdentity(MyId, new HostPort(host, port))
            {
                ClusterId = ClusterId,
                AwaitsFeatureLevel = AwaitsFeatureLevel,
                ReportsIpAddresses = Options is { ResolveHostnames: true, AnnounceHostnames: false },
                Credentials = Logins.ForPeers(Options),
            };
        }
    }
}
