using AkkaKv.Actors.Remoting;

namespace AkkaKv.Tests.Remoting;

public sealed class LinkLivenessTests
{
    private readonly LinkLiveness _link = new(now: 0, patienceMs: 4_000);

    [Fact]
    public void A_sender_without_answers_gives_up_after_seconds_however_long_it_was_idle_before()
    {
        Assert.True(_link.Writes(3_600_000));
        Assert.True(_link.Writes(3_604_000));
        Assert.False(_link.Writes(3_604_001));
    }

    [Fact]
    public void No_receipt_comes_before_the_greeting_or_answers_a_receipt()
    {
        Assert.False(_link.Hears(isReceipt: false, 5_000));
        _link.Writes(5_000);
        Assert.False(_link.Hears(isReceipt: true, 9_000));
        Assert.True(_link.Hears(isReceipt: false, 9_000));
    }

    [Fact]
    public void Two_living_nodes_never_give_up_whenever_they_write()
    {
        var random = new Random(1);
        LinkLiveness[] ends = [_link, new(now: 0, patienceMs: 4_000)];
        Assert.All(ends, end => Assert.True(end.Writes(0)));
        for (long now = 0; now < 100_000_000; now += random.Next(1 << random.Next(15)))
        {
            random.Shuffle(ends);
            Assert.True(ends[0].Writes(now));
            if (!ends[1].Hears(isReceipt: false, now))
                continue;
            Assert.True(ends[1].Writes(now));
            Assert.False(ends[0].Hears(isReceipt: true, now));
        }
    }
}
