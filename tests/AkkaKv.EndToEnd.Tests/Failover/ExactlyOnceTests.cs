using System.Buffers;
using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A router's clients get no error, no disconnect and no second execution when real masters are killed. MASTER_KILLS says how many.</summary>
public sealed class ExactlyOnceTests
{
    private const string Script = "redis.call('RPUSH', KEYS[2], 'x') return redis.call('INCR', KEYS[1])";

    private static readonly int Kills = int.Parse(Environment.GetEnvironmentVariable("MASTER_KILLS") ?? "2", CultureInfo.InvariantCulture);

    /// <summary>For each client: its pipeline in round n, and the reply that each command must get.</summary>
    private static readonly Func<long, (string[] Command, string? Reply)[]>[] Clients =
    [
        n => [.. Enumerable.Range(1, 16).Select(i => ((string[])["INCR", "counter"], (string?)$"{(16 * (n - 1)) + i}"))],
        n => [(["RPUSH", "list", $"{n}"], "1"), (["LLEN", "list"], "1"), (["LPOP", "list"], $"{n}")],
        n => [(["MULTI"], "OK"), (["INCR", "in transaction"], "QUEUED"), (["INCR", "in transaction"], "QUEUED"), (["EXEC"], $"{2 * n}")],
        n => [(["EVAL", Script, "2", "in script", "calls"], $"{n}")],
        n => [(["LPUSH", "jobs", $"{n}"], null)],
        n => [(["BRPOP", "jobs", "0"], $"{n}")],
    ];

    private readonly long[] _rounds = new long[Clients.Length];

    [RequiresProgram(ReferenceServer.Redis70Server)]
    public async Task Kills_of_the_master_are_hidden_and_a_replica_that_runs_Redis_ends_with_equal_data()
    {
        // The long timeouts are for a busy machine. A killed master is replaced at once anyway.
        using LocalCluster cluster = await LocalCluster.StartAsync(
            sentinels: 1, arguments: ["--set", "akkakv.sentinel.master-defaults.down-after=5s", "--set", "akkakv.router.park-timeout=15s"]);
        using var end = new CancellationTokenSource();
        var restarted = new Dictionary<int, TestProcess>();
        Task[] work = [.. Enumerable.Range(0, Clients.Length).Select(client => WorkAsync(cluster.RouterPort, client, end.Token))];
        try
        {
            int master = await AwaitMembersAsync(cluster);
            await Eventually.TrueAsync("the router's registration", async () => await HasResultsAsync(master));
            for (int kill = 0; kill < Kills; kill++)
            {
                await AwaitProgressAsync(work);
                await LocalCluster.KillAsync(master);
                await cluster.MasterOtherThanAsync(master);
                await AwaitProgressAsync(work);
                restarted.GetValueOrDefault(master)?.Dispose();
                restarted[master] = cluster.StartAgain(master);
                master = await AwaitMembersAsync(cluster);
            }

            using RedisReplicationServer redis = await RedisReplicationServer.StartAsync("--replicaof", "127.0.0.1", $"{master}", "--replica-priority", "0");
            await Eventually.TrueAsync("Redis's link", () => RespConnection.InfoHasAsync(redis.Port, "replication", "master_link_status:up"));
            await AwaitProgressAsync(work);
            await end.CancelAsync();
            await Task.WhenAll(work[..^1]);
            await RespConnection.OnceAsync(cluster.RouterPort, "LPUSH", "jobs", $"{_rounds[^2] + 1}");
            await work[^1];

            Assert.Equal(_rounds[^2] + 1 - _rounds[^1], (await RespConnection.OnceAsync(cluster.RouterPort, "LLEN", "jobs")).Integer);
            await ServerDataSetReader.AssertReplicatedAsync(master, redis.Port);
            Assert.Equal("0", await RespConnection.InfoAsync(redis.Port, "stats", "unexpected_error_replies"));
        }
        finally
        {
            restarted.Values.ToList().ForEach(process => process.Dispose());
        }
    }

    /// <summary>Whether a master has put results into its stream, which its replicas then run as REPLCONF far more often than anything else does.</summary>
    private static async Task<bool> HasResultsAsync(int master)
    {
        int replica = int.Parse((await RespConnection.OnceAsync(master, "ROLE"))[2][0][1].Text, CultureInfo.InvariantCulture);
        string calls = (await RespConnection.InfoAsync(replica, "commandstats", "cmdstat_replconf"))!.Split('=', ',')[1];
        return long.Parse(calls, CultureInfo.InvariantCulture) > 200;
    }

    /// <summary>Waits until all three data nodes count towards the quorum, and returns the master's port.</summary>
    private static async Task<int> AwaitMembersAsync(LocalCluster cluster)
    {
        int master = 0;
        await Eventually.TrueAsync(
            "three members",
            async () => await RespConnection.InfoHasAsync(master = await cluster.MasterPortAsync(), "replication", "quorum_nodes_present:3/3"),
            TimeSpan.FromSeconds(90));
        return master;
    }

    private Task AwaitProgressAsync(Task[] work)
    {
        long[] before = [.. _rounds];
        return Eventually.TrueAsync("50 more rounds of each client", () =>
        {
            Assert.All(work, client => Assert.False(client.IsCompleted, client.Exception?.Message));
            return Task.FromResult(_rounds.Zip(before).All(rounds => rounds.First >= rounds.Second + 50));
        });
    }

    private async Task WorkAsync(int port, int client, CancellationToken end)
    {
        using RespConnection connection = await RespConnection.OpenAsync(port);
        await connection.CallAsync("HELLO", $"{2 + (client % 2)}");
        while (!end.IsCancellationRequested)
        {
            var (pipeline, bytes) = (Clients[client](_rounds[client] + 1), new ArrayBufferWriter<byte>());
            Array.ForEach(pipeline, step => RequestWriter.Write(bytes, step.Command));
            await connection.SendRawAsync(bytes.WrittenMemory);
            foreach ((string[] command, string? expected) in pipeline)
            {
                RespValue reply = await connection.ReceiveAsync();
                string text = reply.Items is [.., var last] ? last.Text : reply.Text;
                Assert.True(!reply.IsError && text == (expected ?? text), $"{string.Join(' ', command)} got {reply} instead of {expected}");
            }

            _rounds[client]++;
        }
    }
}
