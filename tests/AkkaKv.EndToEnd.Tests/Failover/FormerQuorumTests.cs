using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A standalone node that was once a member of a quorum.</summary>
public sealed class FormerQuorumTests
{
    [Fact]
    public async Task What_a_node_wrote_down_as_a_member_of_a_former_quorum_says_nothing_about_its_data_now()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.appendonly=on");
        string former = new('f', 40);
        string file = Path.Combine(node.Folder, "quorum.json");
        await File.WriteAllTextAsync(
            file,
            $$"""{"format":1,"epoch":3,"members":["a:1","b:1","c:1"],"is-whole":true,"history":"{{former}}","marked-at":10,"ended-at":5000,"stream-database":0,"kept-by":"System","boot":""}""");
        Assert.Equal("OK", (await node.CallAsync("SET", "key", "value")).Text);
        node.Process.Kill();
        await node.RestartAsync();

        Assert.Equal("value", (await node.CallAsync("GET", "key")).Text);
        Assert.NotEqual(former, await RespConnection.InfoAsync(node.Port, "replication", "master_replid2"));
        Assert.False(File.Exists(file));
    }
}
