using AkkaKv.Routing;

namespace AkkaKv.Tests.Router;

/// <summary>A client that shares connections sends pipelines to two shards: hello is at the first one, foo at the third.</summary>
public sealed class PipelineOfShardsTests
{
    private readonly ShardedSides _sides = new() { HasShared = true };

    public PipelineOfShardsTests()
    {
        for (int i = 0; i < RouterLimits.Default.ShareAfter; i++)
        {
            _sides.Send("INCR hello", "INCR foo");
            if (i == 0)
                _sides.Connect(0, 2);
            _sides.Reply(0, ":0\r\n");
            _sides.Reply(2, ":0\r\n");
        }

        _sides.ToClient();
        _sides.Send("INCR hello", "INCR foo");
        _sides.ReplyShared(0, ":1\r\n");
    }

    [Fact]
    public void A_pipeline_is_answered_in_one_piece()
    {
        Assert.Equal("", _sides.ToClient());
        _sides.ReplyShared(2, ":2\r\n");
        Assert.Equal(":1\r\n:2\r\n", _sides.ToClient());
    }

    [Fact]
    public void It_does_not_wait_for_the_next_one()
    {
        _sides.Send("INCR foo", "INCR hello");
        _sides.ReplyShared(2, ":2\r\n:3\r\n");
        Assert.Equal(":1\r\n:2\r\n:3\r\n", _sides.ToClient());
    }

    [Fact]
    public void Nothing_waits_for_a_shard_that_is_late()
    {
        _sides.Session.HeldUp(2, _sides.Now);
        Assert.Equal(":1\r\n", _sides.ToClient());
    }

    [Fact]
    public void Nothing_waits_for_a_shard_whose_master_changes()
    {
        _sides.ReplyShared(2, "-READONLY You can't write against a read only replica.\r\n");
        Assert.Equal(":1\r\n", _sides.ToClient());
    }
}
