using AkkaKv.Actors.Remoting;

namespace AkkaKv.Tests.Remoting;

public sealed class ConnectionFailureDetectorTests
{
    private readonly ConnectionFailureDetector _link = new(now: 0, patienceMs: 4_000);

    [Fact]
    public void A_sender_without_answers_gives_up_after_seconds_however_long_it_was_idle_before()
    {
        Assert.True(_link.OnWrite(3_600_000));
        Assert.True(_link.OnWrite(3_604_000));
        Assert.False(_link.OnWrite(3_604_001));
    }

    [Fact]
    public void No_receipt_is_sent_before_the_first_write_or_in_reply_to_a_receipt()
    {
        Assert.False(_link.OnReceived(isReceipt: false, 5_000));
        _link.OnWrite(5_000);
        Assert.False(_link.OnReceived(isReceipt: true, 9_000));
        Assert.True(_link.OnReceived(isReceipt: false, 9_000));
    }

    [Fact]
    public void Two_live_nodes_never_time_out_regardless_of_when_they_write()
    {
        var random = new Random(1);
        ConnectionFailureDetector[] ends = [_link, new(now: 0, patienceMs: 4_000)];
        Assert.All(ends, end => Assert.True(end.OnWrite(0)));
        for (long now = 0; now < 100_000_000; now += random.Next(1 << random.Next(15)))
        {
            random.Shuffle(ends);
            Assert.True(ends[0].OnWrite(now));
            if (!ends[1].OnReceived(isReceipt: false, now))
            {
                continue;
            }

            Assert.True(ends[1].OnWrite(now));
            Assert.False(ends[0].OnReceived(isReceipt: true, now));
        }
    }
}
