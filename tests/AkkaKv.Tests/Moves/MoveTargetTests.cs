using System.Text;
using AkkaKv.DataNode.Moves;
using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Moves;

/// <summary>Tests how the source of a slot move interprets its target's replies.</summary>
public sealed class MoveTargetTests
{
    private const long MiB = 1024 * 1024;

    [Theory]
    [InlineData("OOM command not allowed when used memory > 'maxmemory'.", true)]
    [InlineData("NOPERM this user has no permissions to run the 'cluster|importslots' command", true)]
    [InlineData("WRONGPASS invalid username-password pair or user is disabled.", true)]
    [InlineData("NOAUTH Authentication required.", true)]
    [InlineData("READONLY You can't write against a read only replica.", false)]
    [InlineData("NOREPLICAS Fewer than a majority of the data nodes are connected.", false)]
    [InlineData("ERR The keys of these slots are not all here", false)]
    [InlineData("ERR Bad data format", true)]
    public void Only_errors_that_need_an_operator_end_a_move_at_once(string error, bool isLasting) =>
        Assert.Equal(isLasting, MoveTargetErrorClassifier.AdviceFor(error) is not null);

    [Theory]
    [InlineData(0, "noeviction", null)]
    [InlineData(1000, "noeviction", 300L)]
    [InlineData(500, "noeviction", 0L)]
    [InlineData(1000, "allkeys-lru", 900L)]
    [InlineData(1000, "volatile-ttl", 450L)]
    public void A_target_has_room_up_to_maxmemory_and_more_if_it_can_evict_keys(long limit, string policy, long? room)
    {
        var target = MoveTargetInfo.Read(
            $"$99\r\n# Memory\r\nused_memory:800\r\nused_memory_dataset:600\r\nmaxmemory:{limit}\r\nmaxmemory_policy:{policy}\r\n"
                + $"mem_not_counted_for_evict:100\r\n"
            + "# Keyspace\r\ndb0:keys=8,expires=2,avg_ttl=0\r\n\r\n");
        Assert.Equal(room, target.RoomBytes);
        Assert.Null(target.Refusal(room ?? long.MaxValue));
        Assert.Equal(room is not null, target.Refusal(1001) is not null);
    }

    [Fact]
    public void Only_the_keys_of_the_moving_slots_count_towards_their_size()
    {
        using var node = new TestNode();
        node.Line("SETRANGE hello 10000 x");
        node.Line("SETRANGE bar 500000 x");
        var size = new SlotMoveMemoryEstimator(node.Store, KeyPlacement.None, new SlotMove("m1", "a", "b", [new SlotRange(866, 866)]));
        long? bytes = null;
        while (bytes is null)
        {
            bytes = size.Continue();
        }

        Assert.InRange(bytes.Value, 10_000, 50_000);
    }

    [Theory]
    [InlineData(0, 65536, 2048)]
    [InlineData(0, 1024, 256)]
    [InlineData(512, 65536, 128)]
    [InlineData(10, 65536, 64)]
    public void Writes_that_wait_for_the_copy_are_bounded_by_the_memory_limits(long maxMemory, long systemMemory, long bound) =>
        Assert.Equal(bound * MiB, SlotMoveSender.StreamBytesMax(maxMemory * MiB, systemMemory * MiB));

    [Fact]
    public void A_refusal_is_reported_with_the_count_that_includes_it()
    {
        var replies = new MoveLinkReplyTracker();
        replies.Add("+OK\r\n"u8);
        replies.Add("-ERR first\r\n"u8);
        replies.Add("-ERR second\r\n"u8);
        Assert.Equal((3, "ERR first"), replies.Take());
        Assert.Equal((3, null), replies.Take());
    }

    [Theory]
    [InlineData(":0\r\n")]
    [InlineData("$12\r\nmaxmemory:10\r\n")]
    [InlineData("-NOPERM no\r\n")]
    public void The_requested_reply_is_kept_and_is_no_refusal(string reply)
    {
        var replies = new MoveLinkReplyTracker();
        replies.Keep(2);
        Array.ForEach(["+OK\r\n", reply, ":7\r\n"], text => replies.Add(Encoding.ASCII.GetBytes(text)));
        Assert.Equal((3, null), replies.Take());
        Assert.Equal(reply, replies.Kept);
    }
}
