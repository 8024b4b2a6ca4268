using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>The local topology answers when a majority of its data nodes has what the answer is about.</summary>
public sealed class QuorumTests
{
    [Fact]
    public async Task Nothing_that_was_acknowledged_is_lost_when_all_data_nodes_are_killed_at_once()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync();
        long counted = 0;
        using (RespConnection client = await RespConnection.OpenAsync(cluster.RouterPort))
        {
            Task killing = KillAsync(cluster.DataPorts, after: () => Interlocked.Read(ref counted) > 200);
            while (await client.CallAsync("INCR", "counter") is { Kind: RespKind.Integer } reply)
                Interlocked.Exchange(ref counted, reply.Integer);
            await killing;
        }

        List<TestProcess> started = [.. cluster.DataPorts.Select(cluster.StartAgain)];
        try
        {
            long kept = 0;
            await Eventually.TrueAsync("an answer", async () =>
                (await RespConnection.OnceAsync(cluster.RouterPort, "GET", "counter")) is { Kind: not RespKind.Error } reply && long.TryParse(reply.Text, out kept));

            // The one that was under way may have been executed.
            Assert.InRange(kept, Interlocked.Read(ref counted), Interlocked.Read(ref counted) + 1);
        }
        finally
        {
            started.ForEach(process => process.Dispose());
        }
    }

    [Fact]
    public async Task While_two_of_three_are_away_nothing_is_executed_and_with_one_of_them_it_goes_on()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync();
        int master = await cluster.MasterPortAsync();
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "key", "before")).Text);
        int[] replicas = [.. cluster.DataPorts.Where(port => port != master)];
        await KillAsync(replicas, after: () => true);

        // It changes nothing, so nobody waits for it to be confirmed.
        await Eventually.TrueAsync("a refusal", async () =>
            (await RespConnection.OnceAsync(master, "DEL", "nothing")).Text.StartsWith("NOREPLICAS", StringComparison.Ordinal));
        Assert.Equal("before", (await RespConnection.OnceAsync(master, "GET", "key")).Text);
        Assert.StartsWith("NOQUORUM", (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "CKQUORUM", "mymaster")).Text, StringComparison.Ordinal);

        using TestProcess back = cluster.StartAgain(replicas[0]);
        await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(master, "SET", "key", "after")).Text == "OK");
    }

    [Fact]
    public async Task A_transaction_that_no_majority_confirms_ends_the_connection_only_if_it_may_be_repeated()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.replication.quorum.reply-timeout=1s"]);
        int master = await cluster.MasterPortAsync();
        using RespConnection adding = await RespConnection.OpenAsync(master);
        using RespConnection setting = await RespConnection.OpenAsync(master);
        await Eventually.TrueAsync("a write", async () => (await adding.CallAsync("SET", "counter", "0")).Text == "OK");
        foreach ((RespConnection client, string command) in ((RespConnection, string)[])[(adding, "INCRBY"), (setting, "SET")])
        {
            await client.CallAsync("MULTI");
            await client.CallAsync(command, "counter", "1");
        }

        int[] replicas = await Task.WhenAll(cluster.DataPorts.Where(port => port != master).Select(LocalCluster.ProcessIdAsync));
        Array.ForEach(replicas, replica => TestProcess.Signal(replica, "STOP"));
        try
        {
            await setting.SendAsync("EXEC");
            Assert.StartsWith("UNKNOWNOUTCOME", (await adding.CallAsync("EXEC")).Text, StringComparison.Ordinal);
            await Eventually.TrueAsync("the end of the connection", () => Task.FromResult(setting.HasEnded));
        }
        finally
        {
            Array.ForEach(replicas, replica => TestProcess.Signal(replica, "CONT"));
        }
    }

    [Fact]
    public async Task When_a_majority_has_lost_its_data_nobody_leads_before_a_user_accepts_that()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.persistence.appendonly=off"]);
        int master = await cluster.MasterPortAsync();
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "key", "value")).Text);
        int[] forgetful = [.. cluster.DataPorts.Where(port => port == master || port != cluster.DataPorts[^1]).Take(2)];
        await KillAsync(forgetful, after: () => true);
        List<TestProcess> started = [.. forgetful.Select(port => TestProcess.AkkaKv("node", cluster.ConfigurationFile(port), "--set", "akkakv.persistence.appendonly=off"))];
        try
        {
            await Eventually.TrueAsync("the reason", async () =>
                (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "CKQUORUM", "mymaster")).Text.Contains("everything they ever confirmed", StringComparison.Ordinal));
            Assert.Equal(RespKind.Error, (await RespConnection.OnceAsync(cluster.RouterPort, "GET", "key")).Kind);
            Assert.Equal("OK", (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster")).Text);
            await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "SET", "key", "anew")).Text == "OK");
        }
        finally
        {
            started.ForEach(process => process.Dispose());
        }
    }

    [Fact]
    public async Task Members_are_changed_while_everything_runs_and_the_next_start_has_the_same()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(replicas: 3);
        int master = await cluster.MasterPortAsync();
        int[] replicas = [.. cluster.DataPorts.Where(port => port != master)];
        string members = string.Join(' ', cluster.DataPorts.Where(port => port != replicas[0]).Select(port => $"127.0.0.1:{port}"));
        await Eventually.TrueAsync("four members", async () => await RespConnection.InfoAsync(master, "replication", "quorum_nodes_present") == "4/4");
        foreach ((string nodes, string reason) in ((string, string)[])
            [("a:1 b:1", "at least 3 data nodes must count"), ("a:1 b:1 here", "'here' is not host:port"), ("a:1 b:1 a:1", "a:1 is there twice"), ("", "a quorum is turned off by")])
        {
            Assert.Contains(reason, (await RespConnection.OnceAsync(master, "CONFIG", "SET", "quorum-nodes", nodes)).Text, StringComparison.Ordinal);
        }

        Assert.Equal("OK", (await RespConnection.OnceAsync(cluster.RouterPort, "CONFIG", "SET", "quorum-nodes", members)).Text);
        await Eventually.TrueAsync("three members", async () => await RespConnection.InfoAsync(master, "replication", "quorum_nodes_present") == "3/3");
        Assert.Equal("OK", (await RespConnection.OnceAsync(cluster.RouterPort, "CONFIG", "REWRITE")).Text);

        // Of four nodes two would not be enough.
        await KillAsync(replicas[..2], after: () => true);
        Assert.Equal("OK", (await RespConnection.OnceAsync(cluster.RouterPort, "SET", "key", "value")).Text);
        await Eventually.TrueAsync("two members", async () => await RespConnection.InfoAsync(master, "replication", "quorum_nodes_present") == "2/3");
        using TestProcess back = cluster.StartAgain(replicas[1]);
        await Eventually.TrueAsync("the member is back", async () => await RespConnection.InfoAsync(master, "replication", "quorum_nodes_present") == "3/3");
        Assert.Equal(members, (await RespConnection.OnceAsync(replicas[1], "CONFIG", "GET", "quorum-nodes")).Items[1].Text);
    }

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

    private static async Task KillAsync(IEnumerable<int> ports, Func<bool> after)
    {
        int[] processes = await Task.WhenAll(ports.Select(LocalCluster.ProcessIdAsync));
        await Eventually.TrueAsync("the moment", () => Task.FromResult(after()));
        foreach (int process in processes)
            TestProcess.Signal(process, "KILL");
    }
}
