using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Node.Routes;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.CrossShard;

/// <summary>Calls the masters of other shards, each over a <see cref="PeerLink"/>. Used only inside the keyspace actor.</summary>
internal sealed class ShardPeers(
    DataNodeContext context, CommandEngine engine, ReplicationController replication, ReplyDurabilityGate gate, MasterRoutes routes) : IShardPeers
{
    private readonly List<PeerLink> _links = [];

    /// <summary>Where this node relays connections to; null if it knows no master of its shard.</summary>
    public ConnectRequest? OwnMaster => engine.Cluster!.View.Find(engine.Cluster.ShardName) is { } own ? RequestFor(own.Master) : null;

    /// <inheritdoc/>
    public void Call(string shard, string verb, byte[] payload, Action<RespValue?> done)
    {
        if (engine.Cluster!.View.Find(shard)?.Master is not { } master)
        {
            context.Later(0, () => done(null));
            return;
        }

        var link = _links.Find(one => one.Shard == shard && one.Master.Id == master.Id && one.TakesCalls) ?? Open(shard, master);
        link.Call(verb, payload, done);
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
        routes.Learn(engine.Cluster!.View, engine.Replication.FeatureLevel);
        foreach (var link in _links.ToArray())
        {
            if (engine.Cluster!.View.Find(link.Shard)?.Master.Id != link.Master.Id)
            {
                link.Close();
            }
            else
            {
                link.Review();
            }
        }

        _links.RemoveAll(link => link.IsClosed);
    }

    /// <summary>Closes all connections without answering their calls, because the node stops.</summary>
    public void Dispose()
    {
        routes.Close();
        _links.ForEach(link => link.Drop());
    }

    private ConnectRequest RequestFor(ShardNode master) => new(master.Host, master.Port, replication.OutgoingTls) { IsLongLived = true, ServesKeyspace = true };

    private PeerLink Open(string shard, ShardNode master)
    {
        var link = new PeerLink(context, shard, master, routes, () => RequestFor(master), CreateConnection);
        _links.Add(link);
        link.Open();
        return link;

        PeerConnection CreateConnection() => new(context, shard, master, routes, engine.Settings.ClusterSecret.Value, engine.Statistics);
    }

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
