namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the cluster commands.</summary>
internal static class ClusterSamples
{
    public static readonly CommandSample[] All =
    [
        // Redis Cluster, which is off.
        new("asking", "ASKING", ReplyShape.Error),
        new("cluster|addslots", "CLUSTER ADDSLOTS 1", ReplyShape.Error),
        new("cluster|addslotsrange", "CLUSTER ADDSLOTSRANGE 1 2", ReplyShape.Error),
        new("cluster|bumpepoch", "CLUSTER BUMPEPOCH", ReplyShape.Error),
        new("cluster|count-failure-reports", "CLUSTER COUNT-FAILURE-REPORTS id", ReplyShape.Error),
        new("cluster|countkeysinslot", "CLUSTER COUNTKEYSINSLOT 1", ReplyShape.Error),
        new("cluster|delslots", "CLUSTER DELSLOTS 1", ReplyShape.Error),
        new("cluster|delslotsrange", "CLUSTER DELSLOTSRANGE 1 2", ReplyShape.Error),
        new("cluster|failover", "CLUSTER FAILOVER", ReplyShape.Error),
        new("cluster|flushslots", "CLUSTER FLUSHSLOTS", ReplyShape.Error),
        new("cluster|forget", "CLUSTER FORGET id", ReplyShape.Error),
        new("cluster|gather", "CLUSTER GATHER nodes", ReplyShape.Error),
        new("cluster|getkeysinslot", "CLUSTER GETKEYSINSLOT 1 1", ReplyShape.Error),
        new("cluster|help", "CLUSTER HELP", ReplyShape.Error),
        new("cluster|info", "CLUSTER INFO", ReplyShape.Error),
        new("cluster|keyslot", "CLUSTER KEYSLOT a", ReplyShape.Error),
        new("cluster|leave", "CLUSTER LEAVE ON", ReplyShape.Error),
        new("cluster|cancelslotmigrations", "CLUSTER CANCELSLOTMIGRATIONS", ReplyShape.Error),
        new("cluster|getslotmigrations", "CLUSTER GETSLOTMIGRATIONS", ReplyShape.Error),
        new("cluster|delstraykeys", "CLUSTER DELSTRAYKEYS", ReplyShape.Error),
        new("cluster|importslots", "CLUSTER IMPORTSLOTS START a", ReplyShape.Error),
        new("cluster|migrateslots", "CLUSTER MIGRATESLOTS SLOTSRANGE 0 1 NODE a", ReplyShape.Error),
        new("cluster|links", "CLUSTER LINKS", ReplyShape.Error),
        new("cluster|meet", "CLUSTER MEET 127.0.0.1 7002", ReplyShape.Error),
        new("cluster|myid", "CLUSTER MYID", ReplyShape.Error),
        new("cluster|myshardid", "CLUSTER MYSHARDID", ReplyShape.Error),
        new("cluster|nodes", "CLUSTER NODES", ReplyShape.Error),
        new("cluster|replicas", "CLUSTER REPLICAS id", ReplyShape.Error),
        new("cluster|replicate", "CLUSTER REPLICATE id", ReplyShape.Error),
        new("cluster|reset", "CLUSTER RESET", ReplyShape.Error),
        new("cluster|saveconfig", "CLUSTER SAVECONFIG", ReplyShape.Error),
        new("cluster|set-config-epoch", "CLUSTER SET-CONFIG-EPOCH 1", ReplyShape.Error),
        new("cluster|setslot", "CLUSTER SETSLOT 1 STABLE", ReplyShape.Error),
        new("cluster|shards", "CLUSTER SHARDS", ReplyShape.Error),
        new("cluster|slaves", "CLUSTER SLAVES id", ReplyShape.Error),
        new("cluster|slots", "CLUSTER SLOTS", ReplyShape.Error),
        new("readonly", "READONLY", ReplyShape.Error),
        new("readwrite", "READWRITE", ReplyShape.Error),
    ];
}
