using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Slots;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests slot moves that cannot succeed, either at all or for the time being. Each test leaves every slot with its original shard.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class RefusedMoveTests(ShardedClusterFixture shared) : IAsyncLifetime
{
    private const string Key = "refused move";

    private static readonly int Slot = KeySlot.Of(Encoding.ASCII.GetBytes(Key));

    private int _source;
    private int _target;
    private string _sourceId = "";
    private string _targetId = "";

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        for (int shard = 1; shard <= ShardedClusterFixture.Count; shard++)
        {
            int master = await shared.MasterPortAsync($"shard{shard}");
            if ((await RespConnection.OnceAsync(master, "SETRANGE", Key, "8000000", "x")).IsError)
            {
                _target = master;
            }
            else
            {
                _source = master;
            }
        }

        _sourceId = (await RespConnection.OnceAsync(_source, "CLUSTER", "MYID")).Text;
        _targetId = (await RespConnection.OnceAsync(_target, "CLUSTER", "MYID")).Text;
    }

    /// <inheritdoc/>
    public Task DisposeAsync() => RespConnection.OnceAsync(shared.Cluster.RouterPort, "DEL", Key);

    [Fact]
    public async Task A_move_to_a_target_without_room_fails_before_it_copies_and_the_operator_reads_why()
    {
        long used = long.Parse((await RespConnection.InfoAsync(_target, "memory", "used_memory"))!, CultureInfo.InvariantCulture);

        // Make the value larger than the target's whole memory limit, because the target may still be freeing an earlier test's data.
        await RespConnection.OnceAsync(_source, "SETRANGE", Key, $"{used + 2_000_000}", "x");
        await OkAsync(_target, "CONFIG", "SET", "maxmemory", $"{used + 1_000_000}");
        try
        {
            using TestProcess command = TestProcess.AkkaKv("cluster", "move", $"127.0.0.1:{_target}", $"{Slot}");
            Assert.Equal(1, await command.EndAsync());
            Assert.Contains("failed, 0 keys sent. the slots take", command.Output, StringComparison.Ordinal);
        }
        finally
        {
            await OkAsync(_target, "CONFIG", "SET", "maxmemory", "0");
        }
    }

    [Fact]
    public async Task A_resharding_tool_gets_an_error_when_the_target_refuses_the_slot()
    {
        await OkAsync(_target, "CONFIG", "SET", "maxmemory", "1");
        try
        {
            await OkAsync(_source, "CLUSTER", "SETSLOT", $"{Slot}", "MIGRATING", _targetId);
            RespValue reply = await RespConnection.OnceAsync(_source, "CLUSTER", "SETSLOT", $"{Slot}", "NODE", _targetId);
            Assert.StartsWith($"ERR Slot {Slot} has not moved: the target says: OOM", reply.Text, StringComparison.Ordinal);
        }
        finally
        {
            await OkAsync(_target, "CONFIG", "SET", "maxmemory", "0");
        }
    }

    [Fact]
    public async Task Slots_are_not_handed_over_before_a_replica_of_the_target_has_their_keys()
    {
        int replica = await LocalCluster.ProcessIdAsync(await ReplicaOfTargetAsync());
        TestProcess.Signal(replica, "STOP");
        try
        {
            await OkAsync(_source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{Slot}", $"{Slot}", "NODE", _targetId);
            await Eventually.TrueAsync(
                "the reason for the delay", async () => (await NewestMoveAsync()).Field("message").StartsWith("no replica", StringComparison.Ordinal));
        }
        finally
        {
            TestProcess.Signal(replica, "CONT");
        }

        await Eventually.TrueAsync("the end of the move", async () => (await NewestMoveAsync()).Field("state") == "success");
        await MoveBackAsync(Slot);
    }

    [Fact]
    public async Task SETSLOT_STABLE_cancels_the_move_of_one_slot_and_the_other_slots_still_move()
    {
        using (RespConnection source = await RespConnection.OpenAsync(_source))
        {
            await source.SendRawAsync($"CLUSTER MIGRATESLOTS SLOTSRANGE {Slot} {Slot + 1} NODE {_targetId}\r\nCLUSTER SETSLOT {Slot} STABLE\r\n");
            Assert.Equal(["OK", "OK"], [(await source.ReceiveAsync()).Text, (await source.ReceiveAsync()).Text]);
        }

        await Eventually.TrueAsync("the end of the move", async () => (await NewestMoveAsync()).Field("state") == "success");
        RespValue moves = await RespConnection.OnceAsync(_source, "CLUSTER", "GETSLOTMIGRATIONS");
        Assert.Equal($"{Slot + 1}-{Slot + 1}", moves[0].Field("slot_ranges"));
        Assert.Equal("cancelled", moves[1].Field("state"));
        await MoveBackAsync(Slot + 1);
    }

    [Fact]
    public Task A_master_reports_the_offset_of_its_replica_in_CLUSTER_SHARDS() => Eventually.TrueAsync("the offsets of master and replica", async () =>
    {
        RespValue shards = await RespConnection.OnceAsync(_source, "CLUSTER", "SHARDS");
        RespValue nodes = shards.Items.Select(shard => shard[3]).Single(listed => listed[0].Field("id") == _sourceId);
        return nodes.Items.Count == 2 && nodes.Items.All(node => node.Field("replication-offset") is not ("" or "0"));
    });

    private static async Task OkAsync(int port, params string[] request) => Assert.Equal("OK", (await RespConnection.OnceAsync(port, request)).Text);

    private async Task<RespValue> NewestMoveAsync() => (await RespConnection.OnceAsync(_source, "CLUSTER", "GETSLOTMIGRATIONS"))[0];

    private async Task<int> ReplicaOfTargetAsync() => int.Parse((await RespConnection.OnceAsync(_target, "ROLE"))[2][0][1].Text, CultureInfo.InvariantCulture);

    private async Task MoveBackAsync(int slot)
    {
        // Wait until the target shard knows that it owns the slot. It may receive the new slot map later than the source shard.
        await Eventually.TrueAsync("the slot at the target", async () => (await RespConnection.OnceAsync(_target, "CLUSTER", "SLOTS")).Items
            .Any(range => range[0].Integer <= slot && slot <= range[1].Integer && range[2][2].Text == _targetId));
        await shared.MoveSlotsAsync(_targetId, slot, slot, _sourceId);
    }
}
