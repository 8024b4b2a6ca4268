using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Upgrade;

/// <summary>
/// Below the feature level of the catalog, fetches the cluster's users and settings from any master that owns slots, and so ends a newly started
/// node's wait for them (<see cref="Cluster.ClusterState.AwaitsUsers"/>).
/// </summary>
/// <remarks>Times in this class are monotonic milliseconds, except those named <c>nowMs</c>.</remarks>
public sealed class StartupSettingsSyncGate : ISessionHost
{
    /// <summary>
    /// How long to wait for the cluster's settings from a master of an earlier release, which does not answer a request for them. Such a master sends them at
    /// the start of the replication stream or of a slot import, which takes far less time.
    /// </summary>
    private const long OlderMasterWaitMs = 3_000;

    /// <summary>
    /// How long a master that has begun serving without the cluster's settings keeps requesting them. It may lack them because it replaces a lost shard, or has
    /// lost them in a restart.
    /// </summary>
    private const long KeepRequestingMs = 5_000;

    /// <summary>
    /// How long a master keeps requesting the cluster's settings if other shards own slots. The time is long because a node that was killed can reach those
    /// shards only after rejoining the cluster, which can be slow.
    /// </summary>
    private const long KeepRequestingFromShardsMs = 300_000;

    private const int NoticeLevel = 2;
    private const int WarningLevel = 3;

    private bool _isReceived;
    private bool _hasSavedValues;
    private bool? _wasOpen;
    private long? _streamsSince;
    private long? _servingSince;

    /// <summary>Whether the node started without data and saved settings, and therefore takes a master's <see cref="SavedUsersAndConfig"/>.</summary>
    public bool IsNewNode { get; init; }

    /// <summary>Whether the node has no shard. It does not save what it takes, so that it is still a new node when it restarts with a shard.</summary>
    public bool IsSpare { get; init; }

    /// <inheritdoc/>
    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>
    /// Checks whether a newly started node may stop waiting for the cluster's users and settings; call it several times a second. Returns whether the node
    /// should keep requesting them.
    /// </summary>
    public bool Poll(CommandEngine engine, long now)
    {
        _wasOpen ??= engine.Access.Default.IsOpen;
        bool streams = engine.Replication.IsReplica ? engine.Replication.IsMasterLinkUp : engine.Cluster?.Import is not null;
        _streamsSince = streams ? _streamsSince ?? now : null;
        if (engine.Cluster!.AwaitsUsers && (engine.CatalogGate.IsMasterWithSlots || now - _streamsSince >= OlderMasterWaitMs))
        {
            End(engine);
        }

        _servingSince ??= engine.Cluster.AwaitsUsers ? null : now;
        bool hasOthers = engine.CatalogGate.IsMasterWithSlots && engine.Cluster is { View.Map: { } map } cluster
            && map.Shards.Any(shard => shard != cluster.ShardName && map.RangesOf(shard).Count > 0);
        return !_isReceived && !(now - _servingSince >= (hasOthers ? KeepRequestingFromShardsMs : KeepRequestingMs));
    }

    /// <summary>
    /// Applies the cluster's users and settings, which a master has sent as a list of commands. Values that this node already got through its replication
    /// stream are at least as new, and are kept.
    /// </summary>
    public void Receive(CommandEngine engine, IReadOnlyList<byte[][]> requests, long nowMs)
    {
        _wasOpen ??= engine.Access.Default.IsOpen;
        (byte[][][] saved, byte[][][] changed) = SavedUsersAndConfig.Split(requests);

        // Take saved values from a later answer too, because the first one may come from a master that is new itself.
        bool takesSaved = IsNewNode && !_hasSavedValues && saved.Length > 0;
        if (takesSaved)
        {
            _hasSavedValues = true;
            engine.BeforeCatalog.ApplySaved(saved, missing => Execute(engine, missing, nowMs));
            engine.Server.Log(NoticeLevel, "This node is new, and has taken the users and settings that CONFIG REWRITE saved on a master");
        }

        bool takesChanged = !_isReceived && changed.Length > 0;
        if (!_isReceived)
        {
            _isReceived = true;
            Execute(engine, engine.BeforeCatalog.FindMissing(changed), nowMs);
        }

        // A new node has missed every earlier CONFIG REWRITE. Without this one, it would lack users and settings that the others keep over a full restart.
        if (IsNewNode && !IsSpare && (takesSaved || takesChanged) && engine.ShardSettings.Save() is { } error)
        {
            engine.Server.Log(WarningLevel, $"The cluster's users and settings could not be saved; run CONFIG REWRITE before this node restarts. {error}");
        }

        End(engine);
    }

    void ISessionHost.OutputReady()
    {
        // Does nothing, because the replies of this internal client session are discarded once all its requests have run.
    }

    void ISessionHost.Close(string reason)
    {
        // Does nothing, because the internal session has no connection.
    }

    private void Execute(CommandEngine engine, List<byte[][]> requests, long nowMs)
    {
        if (requests.Count == 0)
        {
            return;
        }

        ClientSession session = engine.Connect(this, "cluster", "", nowMs);
        session.Kind = SessionKind.Master;
        session.IsAuthenticated = true;
        foreach (byte[][] request in requests)
        {
            engine.Execute(session, new OwnedRequestArguments(request).View, nowMs);
        }

        session.Output.Clear();
        engine.Disconnect(session);
    }

    /// <summary>
    /// Stops waiting for the cluster's users and settings. If the cluster turns out to require a password, closes the connections that were admitted without
    /// one.
    /// </summary>
    private void End(CommandEngine engine)
    {
        engine.Cluster!.AwaitsUsers = false;
        if (_wasOpen != true || engine.Access.Default.IsOpen)
        {
            return;
        }

        _wasOpen = false;
        foreach (ClientSession session in engine.Sessions.All.Where(one => one is { Kind: SessionKind.Normal, Import: null, IsAuthenticated: true }
            && one.Account == engine.Access.Default).ToList())
        {
            engine.Closing.AbortWithoutReconnect(session, "it connected before this node knew the cluster's users");
        }
    }
}
