using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;

namespace AkkaKv.Engine.Dispatch;

/// <summary>Creates the session of a connection, and releases all that it holds at its end.</summary>
internal sealed class SessionLifecycle(
    ServerSettings settings, IServerControl server, IReplicationControl replication, SessionRegistry sessions, SlotMoveNotifier moveNotices,
    ServerStatistics statistics, PubSubHub pubSub, TrackingTable trackingTable, WatchedKeys watchedKeys, MonitorModeSessions monitors,
    ConnectionAdmission admission, BlockedSessions waiting, SlotMoveWriteTagger moveMarks, SessionAccessControl logins, RouterResults results,
    SlotImportCoordinator imports, BackupFence fence)
{
    /// <summary>Registers a connection. The host sends <see cref="ClientSession.Output"/> and calls <see cref="Disconnect"/> at its end.</summary>
    public ClientSession Connect(ISessionHost host, string address, string localAddress, long nowMs)
    {
        statistics.ConnectionsReceived++;
        ClientSession session = sessions.Add(host, address, localAddress, nowMs);
        session.Commands = settings.Commands;
        session.Reply.ShortestDoubles = settings.RepliesAsRedis8;
        logins.LogOut(session);
        return session;
    }

    /// <summary>Removes the session of a closed connection and releases everything it held.</summary>
    public void Disconnect(ClientSession session)
    {
        session.IsClosing = true;
        session.Transaction = null;
        waiting.Remove(session);
        watchedKeys.Unwatch(session);
        pubSub.RemoveSession(session);
        trackingTable.Disable(session);
        moveNotices.Set(session, wants: false);
        if (session.IsMonitor)
        {
            monitors.Remove(session);
        }

        if (session.Kind == SessionKind.Replica)
        {
            replication.EndSync(session);
        }

        if (session.Import is { } import)
        {
            imports.SourceDisconnected(import);
        }

        if (session.Link is { } link)
        {
            results.Disconnected(link);
        }

        moveMarks.Disconnected(session);
        fence.Lift(session);
        server.Checkpoints?.Forget(session);
        admission.Release(session);
        sessions.Remove(session);
        session.Output.Clear();
    }
}
