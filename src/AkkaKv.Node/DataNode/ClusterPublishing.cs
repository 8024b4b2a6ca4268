using AkkaKv.Commands;
using AkkaKv.Node.Cluster;

namespace AkkaKv.Node.DataNode;

/// <summary>Carries PUBLISH between the nodes of a cluster with shards.</summary>
internal sealed class ClusterPublishing(DataNodeContext context, CommandEngine engine)
{
    /// <summary>What a frame between nodes can carry, with some room for its other fields.</summary>
    private const int BytesMax = 7 * 1024 * 1024;

    /// <summary>A client of this node has published a message.</summary>
    public void Send(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        if (payload.Length + channel.Length <= BytesMax)
            context.Shell.Announcer.Post(new MessagePublished(channel.ToArray(), payload.ToArray(), context.ShardName, engine.Replication.IsReplica));
        else
            context.Log.Warning("A message of {0} bytes is too long for the nodes of other shards; their listeners do not get it", payload.Length);
    }

    /// <summary>A client of another node has. Clients of routers listen at one node of each shard, so they get only that shard's own messages.</summary>
    public void Receive(MessagePublished message)
    {
        if (message.ShardName == context.ShardName)
            engine.PubSub.Publish(message.Channel, message.Payload);
        else
            engine.PubSub.PublishFromElsewhere(message.Channel, message.Payload);
    }
}
