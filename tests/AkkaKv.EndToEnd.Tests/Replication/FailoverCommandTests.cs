using AkkaKv.EndToEnd.Tests.Harness;
using static AkkaKv.EndToEnd.Tests.Replication.ReplicationTestHelpers;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>FAILOVER between our nodes, and with a real redis-server on either side.</summary>
public sealed class FailoverCommandTests
{
    [Fact]
    public async Task The_roles_of_two_nodes_are_exchanged_and_no_acknowledged_write_is_lost()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var replica = await InProcessNode.StartAsync();
        await replica.FollowAsync(master.Port);
        await ExchangeAsync(master, replica);
    }

    [Fact]
    public async Task A_malformed_PSYNC_FAILOVER_changes_no_role()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var replica = await InProcessNode.StartAsync();
        await replica.FollowAsync(master.Port);
        var history = await replica.InfoAsync("replication", "master_replid");

        Assert.Equal("ERR value is not an integer or out of range", await replica.CallAsync("PSYNC", history!, "next", "FAILOVER"));

        Assert.Equal("slave", await replica.InfoAsync("replication", "role"));
    }

    [RequiresProgram("redis-server")]
    public async Task An_AkkaKv_master_hands_over_to_a_Redis_replica()
    {
        await using var master = await InProcessNode.StartAsync();
        using var replica = await RedisReplicationServer.StartAsync();
        await replica.FollowAsync(master.Port);
        await ExchangeAsync(master, replica);
    }

    [RequiresProgram("redis-server")]
    public async Task A_Redis_master_hands_over_to_an_AkkaKv_replica()
    {
        using var master = await RedisReplicationServer.StartAsync();
        await using var replica = await InProcessNode.StartAsync();
        await replica.FollowAsync(master.Port);
        await ExchangeAsync(master, replica);
    }

    [Fact]
    public async Task The_other_replicas_follow_the_new_master_without_a_full_resynchronisation()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var heir = await InProcessNode.StartAsync();
        await using var sibling = await InProcessNode.StartAsync();
        await heir.FollowAsync(master.Port);
        await sibling.FollowAsync(master.Port);
        await master.WriteAsync(1, 500);
        Assert.Equal("OK", await master.CallAsync("FAILOVER", "TO", "127.0.0.1", $"{heir.Port}"));
        await master.WaitLinkAsync();
        await heir.WriteAsync(2, 500);
        await AssertSameAsync(heir, master);
        await AssertSameAsync(heir, sibling);
        Assert.Equal("0", await heir.InfoAsync("stats", "sync_full"));
        Assert.Equal("2", await master.InfoAsync("stats", "sync_full"));
    }

    [RequiresProgram("redis-server")]
    public async Task Writes_wait_for_a_frozen_replica_until_the_failover_is_given_up()
    {
        await using var master = await InProcessNode.StartAsync();
        using var replica = await RedisReplicationServer.StartAsync();
        await replica.FollowAsync(master.Port);
        replica.Signal("STOP");
        Assert.Equal("OK", await master.CallAsync("SET", "a", "1"));
        Assert.Equal("OK", await master.CallAsync("FAILOVER"));
        Assert.Equal("waiting-for-sync", await master.InfoAsync("replication", "master_failover_state"));
        Assert.Equal("ERR FAILOVER already in progress.", await master.CallAsync("FAILOVER"));
        Assert.Equal("ERR REPLICAOF not allowed while failing over.", await master.CallAsync("REPLICAOF", "NO", "ONE"));
        Assert.Equal("NOMASTERLINK Can't SYNC while failing over", await master.CallAsync("PSYNC", "?", "-1"));

        using var writer = await RespConnection.OpenAsync(master.Port);
        await writer.SendAsync("SET", "a", "2");
        Assert.Equal("1", await master.CallAsync("GET", "a"));
        Assert.Equal("OK", await master.CallAsync("FAILOVER", "ABORT"));
        Assert.Equal("OK", (await writer.ReceiveAsync()).Text);

        Assert.Equal("OK", await master.CallAsync("FAILOVER", "TIMEOUT", "50"));
        await writer.SendAsync("SET", "a", "3");
        Assert.Equal("OK", (await writer.ReceiveAsync()).Text);
        Assert.Equal("no-failover", await master.InfoAsync("replication", "master_failover_state"));
        Assert.Equal("master", await master.InfoAsync("replication", "role"));

        replica.Signal("CONT");
        await AssertSameAsync(master, replica);
        Assert.Equal("1", await master.InfoAsync("stats", "sync_full"));
    }

    [RequiresProgram("redis-server")]
    public async Task With_FORCE_a_frozen_target_takes_over_with_its_data_and_an_earlier_ABORT_restores_the_master()
    {
        await using var master = await InProcessNode.StartAsync();
        using var replica = await RedisReplicationServer.StartAsync();
        await replica.FollowAsync(master.Port);
        await master.WriteAsync(1, 200);
        await AssertSameAsync(master, replica);
        replica.Signal("STOP");
        Assert.Equal("OK", await master.CallAsync("SET", "more", "than the replica has"));

        await ForceAsync();
        Assert.Equal("OK", await master.CallAsync("FAILOVER", "ABORT"));
        Assert.Equal("master", await master.InfoAsync("replication", "role"));
        Assert.Equal("OK", await master.CallAsync("SET", "still", "the master"));

        // The master disconnected the paused replica when its replication id changed. The replica reconnects once its process is resumed.
        replica.Signal("CONT");
        await AssertSameAsync(master, replica);
        replica.Signal("STOP");
        Assert.Equal("OK", await master.CallAsync("SET", "more", "than it has, again"));
        await ForceAsync();
        replica.Signal("CONT");
        await Eventually.TrueAsync("the replica is master", async () => await replica.InfoAsync("replication", "role") == "master");
        await master.WaitLinkAsync();
        await AssertSameAsync(replica, master);

        async Task ForceAsync()
        {
            Assert.Equal("OK", await master.CallAsync("FAILOVER", "TO", "127.0.0.1", $"{replica.Port}", "FORCE", "TIMEOUT", "50"));
            await Eventually.TrueAsync("the target was chosen", async () =>
                await master.InfoAsync("replication", "master_failover_state") == "failover-in-progress");
            Assert.Equal("slave", await master.InfoAsync("replication", "role"));
        }
    }

    /// <summary>
    /// Runs FAILOVER while a client keeps writing. Afterwards the old master must have the new master's data, by a partial resynchronisation.
    /// </summary>
    private static async Task ExchangeAsync(IRespTestServer master, IRespTestServer replica)
    {
        using var client = await RespConnection.OpenAsync(master.Port);
        Assert.Equal(1, (await client.CallAsync("INCR", "n")).Integer);
        var failover = FailoverAsync();
        var acknowledged = 1L;
        while (true)
        {
            try
            {
                var reply = await client.CallAsync("INCR", "n");
                if (reply.IsError)
                {
                    // Only a Redis master replies READONLY after the failover, because it keeps its clients connected when it is demoted.
                    Assert.Equal("READONLY You can't write against a read only replica.", reply.Text);
                    break;
                }

                acknowledged = reply.Integer;
            }
            catch (EndOfStreamException)
            {
                // A demoted AkkaKv master disconnects its clients.
                break;
            }
        }

        await failover;
        await master.WaitLinkAsync();
        Assert.Equal($"{acknowledged}", await replica.CallAsync("GET", "n"));
        await replica.WriteAsync(7, 500);
        await AssertSameAsync(replica, master);
        Assert.Equal("0", await replica.InfoAsync("stats", "sync_full"));
        Assert.Equal("1", await replica.InfoAsync("stats", "sync_partial_ok"));
        Assert.Equal("no-failover", await master.InfoAsync("replication", "master_failover_state"));

        async Task FailoverAsync()
        {
            await Eventually.TrueAsync("the replica is online", async () =>
                (await master.InfoAsync("replication", "slave0"))?.Contains("state=online", StringComparison.Ordinal) == true);
            Assert.Equal("OK", await master.CallAsync("FAILOVER", "TO", "127.0.0.1", $"{replica.Port}", "TIMEOUT", "20000"));
        }
    }
}
