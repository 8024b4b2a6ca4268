using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.CrossShard;

/// <summary>
/// Calls the masters of other shards for transactions across shards. A call has a connection to itself, because it may wait for a lock; idle connections are
/// used again. Used only inside the keyspace actor.
/// </summary>
internal sealed class ShardPeers(DataNodeContext context, CommandEngine engine, ReplicationController replication, ReplyDurabilityGate gate) : IShardPeers
{
    /// <summary>Longer than any wait for a lock. A call to a master that is replaced ends sooner.</summary>
    private const long CallMaxMs = 5_000;

    /// <summary>A large request gets a further millisecond for so many bytes.</summary>
    private const int BytesPerMs = 5_000;

    private const long IdleMaxMs = 30_000;

    private readonly List<PeerConnection> _connections = [];

    /// <inheritdoc/>
    public void Call(string shard, string verb, byte[] payload, Action<RespValue?> done)
    {
        if (engine.Cluster!.View.Find(shard)?.Master is not { } master)
        {
            context.Later(0, () => done(null));
            return;
        }

        // The first idle one, so that the surplus of a burst stays idle and is closed.
        var connection = _connections.Find(one => one.IsIdle && one.Shard == shard && one.Master.Id == master.Id);
        if (connection is null)
        {
            _connections.Add(connection = new PeerConnection(context, shard, master, engine.Settings.ClusterSecret.Value, engine.Statistics));
            connection.Open(new ConnectRequest(master.Host, master.Port, replication.OutgoingTls) { IsLongLived = true, ServesKeyspace = true });
        }

        connection.Call(verb, payload, context.MonotonicMs + CallMaxMs + (payload.Length / BytesPerMs), done);
    }

    /// <inheritdoc/>
    public void WhenConfirmed(Action<bool> done)
    {
        if (replication.IsReplica || !gate.Holds(new Confirmation(done), isAfterWrite: true, isAboutData: true))
        {
            var isConfirmed = !replication.IsReplica;
            context.Later(0, () => done(isConfirmed));
        }
    }

    /// <inheritdoc/>
    public void Later(long delayMs, Action action) => context.Later(delayMs, action);

    /// <summary>Closes the connections that are overdue, unused, or lead to a former master.</summary>
    public void Review()
    {
        if (_connections.Count == 0)
        {
            return;
        }

        var nowMs = context.MonotonicMs;
        foreach (var connection in _connections.ToArray())
        {
            if (engine.Cluster!.View.Find(connection.Shard)?.Master.Id != connection.Master.Id
                || nowMs >= connection.DueAtMs + IdleMaxMs)
            {
                connection.Close();
            }
            else if (!connection.IsIdle && nowMs >= connection.DueAtMs)
            {
                connection.Lose("it has not answered a call in time");
            }
        }

        _connections.RemoveAll(connection => connection.IsClosed);
    }

    /// <summary>Closes all connections without answering their calls, because the node stops.</summary>
    public void Dispose() => _connections.ForEach(connection => connection.Drop());

    private sealed class Confirmation(Action<bool> done) : IConnectionAwaitingCommit
    {
        private bool _hasFailed;

        public void FailHeld(string error) => _hasFailed = true;

        public void FailHeldUnknown(bool endsAnyway) => _hasFailed = true;

        public void ReleaseHeld()
        {
        }

        public void SendReleased() => done(!_hasFailed);
    }
}
