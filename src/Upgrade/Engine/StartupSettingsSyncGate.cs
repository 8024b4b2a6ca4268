using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Upgrade;

/// <summary>
/// Makes a newly started data node wait for the cluster-wide users and settings, which were set through a router and may be missing from its own files. While
/// waiting, the node serves no data or Pub/Sub messages, and clients cannot grant themselves permissions. Any master that owns slots can supply the users and
/// settings.
/// </summary>
/// <remarks>
/// A master that owns hash slots does not wait for the cluster's settings, because it may be the only such master. Times in this class are monotonic
/// milliseconds, except those named <c>nowMs</c>.
/// </remarks>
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

    /// <summary>Whether the node still refuses clients because it lacks the cluster's users and settings.</summary>
    public bool IsOn { get; private set; } = true;

    /// <summary>Whether the node started without data and saved settings, and therefore takes a master's <see cref="SavedUsersAndConfig"/>.</summary>
    public bool IsNewNode { get; init; }

    /// <summary>Whether the node has no shard. It does not save what it takes, so that it is still a new node when it restarts with a shard.</summary>
    public bool IsSpare { get; init; }

    /// <inheritdoc/>
    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>Whether this node's users and settings are authoritative, because routers send changes of users and settings to this node.</summary>
    public static bool IsSource(CommandEngine engine) =>
        !engine.Replication.IsReplica && engine.Server.Loading is null && engine.Cluster is { View.Map: { } map } cluster
            && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>
    /// Checks whether a newly started node may stop waiting for the cluster's users and settings; call it several times a second. Returns whether the node
    /// should keep requesting them.
    /// </summary>
    public bool Poll(CommandEngine engine, long now)
    {
        _wasOpen ??= engine.Access.Default.IsOpen;
        bool streams = engine.Replication.IsReplica ? engine.Replication.IsMasterLinkUp : engine.Cluster?.Import is not null;
        _streamsSince = streams ? _streamsSince ?? now : null;
        if (IsOn && (IsSource(engine) || now - _streamsSince >= OlderMasterWaitMs))
        {
            End(engine);
        }

        _servingSince ??= IsOn ? null : now;
        bool hasOthers = IsSource(engine) && engine.Cluster is { View.Map: { } map } cluster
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

    /// <summary>
    /// Whether a command must be refused while the node waits for the cluster's settings. Commands that nodes, sentinels and redis-cli need to set up a cluster
    /// are served.
    /// </summary>
    internal bool Refuses(CommandEngine engine, ClientSession session, CommandRow row, CommandFlags flags)
    {
        // A replica need not refuse a router's request here: it answers READONLY anyway, which makes the router ask the master instead.
        if (IsSource(engine) || (session.IsRouted && engine.Replication.IsReplica && !row.Has(CommandFlags.SubscribedContext)))
        {
            return false;
        }

        // Allow reads as long as this node has learned nothing about its cluster. Until then its data, users and settings all come from its own files, so an
        // operator may safely read that data.
        return (flags & (CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.PubSub | CommandFlags.RunsScript)) != 0
            || ((flags & CommandFlags.ReadOnly) != 0 && (engine.Cluster!.IsKnown || (engine.Replication.IsReplica && engine.Replication.IsMasterLinkUp)))
            || (row.FullName is "acl|setuser" or "acl|deluser" or "config|set" or "monitor"
                && (session.IsRouted || !ProtectedFeatureAccess.Local.Allows(session)));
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
        IsOn = false;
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
