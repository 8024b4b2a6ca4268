using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Tests that a standalone node ignores the quorum.json left from when it was a quorum member.</summary>
public sealed class FormerQuorumMemberTests
{
    [Fact]
    public async Task Member_state_from_a_former_quorum_does_not_apply_to_the_current_data()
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
