using AkkaKv.Commands.Host;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// A data node that has just started has only the users and settings of its own files. Until it has those that were set through a router, it serves no data and no messages, and
/// nobody can give itself rights on it. It gets them from any master that has slots.
/// </summary>
/// <remarks>A master that has slots itself does not wait: it may be the only one. Time is monotonic milliseconds, unless it is called <c>nowMs</c>.</remarks>
public sealed class SettingsWait : ISessionHost
{
    /// <summary>Masters of earlier versions do not answer. They send the same at the head of the replication stream or of a slot import, which takes far less than this.</summary>
    private const long StreamMs = 3_000;

    /// <summary>A master that did not wait goes on asking for this long: it may have replaced a lost shard, or have forgotten the settings in a restart.</summary>
    private const long AskOnMs = 5_000;

    /// <summary>The same while other shards have slots. A node that was killed reaches them only when it is a member again, which can take long.</summary>
    private const long AskOthersMs = 300_000;

    private bool _isReceived;
    private bool? _wasOpen;
    private long? _streamsSince;
    private long? _overSince;

    /// <summary>Whether clients are still refused.</summary>
    public bool IsOn { get; private set; } = true;

    /// <inheritdoc/>
    ConnectionBuffers ISessionHost.Buffers => default;

    /// <summary>The error for clients meanwhile; they treat it as they do at any start.</summary>
    internal static ReadOnlySpan<byte> Error => "LOADING This node does not have the users and settings of its cluster yet"u8;

    /// <summary>Whether this node's users and settings are the cluster's: routers reach it, and it takes their changes.</summary>
    public static bool IsSource(CommandEngine engine) =>
        !engine.Replication.IsReplica && engine.Server.Loading is null && engine.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>To be called several times a second; returns whether the settings are still to be asked for.</summary>
    public bool Look(CommandEngine engine, long now)
    {
        _wasOpen ??= engine.Access.Default.IsOpen;
        bool streams = engine.Replication.IsReplica ? engine.Replication.IsMasterLinkUp : engine.Cluster?.Import is not null;
        _streamsSince = streams ? _streamsSince ?? now : null;
        if (IsOn && (IsSource(engine) || now - _streamsSince >= StreamMs))
        {
            End(engine);
        }

        _overSince ??= IsOn ? null : now;
        bool hasOthers = IsSource(engine) && engine.Cluster is { View.Map: { } map } cluster && map.Shards.Any(shard => shard != cluster.ShardName && map.RangesOf(shard).Count > 0);
        return !_isReceived && !(now - _overSince >= (hasOthers ? AskOthersMs : AskOnMs));
    }

    /// <summary>A master has answered with the requests that make its users and settings. What this node's own stream has set meanwhile is at least as new, and stays.</summary>
    public void Receive(CommandEngine engine, IReadOnlyList<byte[][]> requests, long nowMs)
    {
        if (_isReceived)
        {
            return;
        }

        _isReceived = true;
        _wasOpen ??= engine.Access.Default.IsOpen;
        List<byte[][]> missing = engine.ShardSettings.FindMissing(requests);
        if (missing.Count > 0)
        {
            ClientSession session = engine.Connect(this, "cluster", "", nowMs);
            session.Kind = SessionKind.Master;
            session.IsAuthenticated = true;
            foreach (byte[][] request in missing)
            {
                engine.Execute(session, new OwnedArguments(request).View, nowMs);
            }

            session.Output.Clear();
            engine.Disconnect(session);
        }

        End(engine);
    }

    /// <summary>Whether a command has to be refused. What nodes, sentinels and redis-cli need to set a cluster up is served.</summary>
    internal bool Refuses(CommandEngine engine, ClientSession session, CommandRow row, CommandFlags flags)
    {
        // A replica refuses a router with READONLY, by which the router knows to ask the master instead.
        if (IsSource(engine) || (session.IsRouted && engine.Replication.IsReplica && !row.Has(CommandFlags.SubscribedContext)))
        {
            return false;
        }

        // A node that knows nothing of its cluster has only its own files, and an operator may look at what it has loaded.
        return (flags & (CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.PubSub | CommandFlags.RunsScript)) != 0
            || ((flags & CommandFlags.ReadOnly) != 0 && (engine.Cluster!.IsKnown || (engine.Replication.IsReplica && engine.Replication.IsMasterLinkUp)))
            || (row.FullName is "acl|setuser" or "acl|deluser" or "config|set" or "monitor" && (session.IsRouted || !ProtectedAction.Local.Allows(session)));
    }

    void ISessionHost.OutputReady()
    {
        // The replies are dropped when all requests have run.
    }

    void ISessionHost.Close(string reason)
    {
        // There is no connection.
    }

    /// <summary>Connections that were let in without a password, which the cluster turns out to demand, would stay logged in.</summary>
    private void End(CommandEngine engine)
    {
        IsOn = false;
        if (_wasOpen != true || engine.Access.Default.IsOpen)
        {
            return;
        }

        _wasOpen = false;
        foreach (ClientSession session in engine.Sessions.All.Where(one => one is { Kind: SessionKind.Normal, Import: null, IsAuthenticated: true } && one.Account == engine.Access.Default).ToList())
        {
            engine.Closing.Dismiss(session, "it connected before this node knew the cluster's users");
        }
    }
}
