using System.Text;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

/// <summary>Tests which masters allow a shard's replica to synchronise from them.</summary>
public sealed class WrongShardSyncRefusalTests
{
    [Fact]
    public void A_node_without_a_shard_refuses_a_replica_that_belongs_to_a_shard() =>
        Assert.Equal("ERR This node belongs to no shard, and the replica to shard1", ReplicaOf("shard1").ShardRefusal(""));

    [Fact]
    public void A_master_refuses_a_replica_of_another_shard() =>
        Assert.Equal("ERR This node belongs to shard2, and the replica to shard1", ReplicaOf("shard1").ShardRefusal("shard2"));

    [Theory]
    [InlineData("shard1", "shard1")]
    [InlineData("shard1", null)]
    [InlineData("", "shard1")]
    [InlineData("", "")]
    public void A_replica_may_follow_its_own_shard_or_a_server_without_shards_and_one_without_a_shard_may_follow_any(string replica, string? master) =>
        Assert.Null(ReplicaOf(replica).ShardRefusal(master));

    private static ReplicaHandshake ReplicaOf(string shard)
    {
        var handshake = new ReplicaHandshake();
        handshake.Apply("capa"u8, Encoding.UTF8.GetBytes($"shard:{shard}"));
        return handshake;
    }
}
