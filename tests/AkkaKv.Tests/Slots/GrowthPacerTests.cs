using AkkaKv.DataNode;

namespace AkkaKv.Tests.Slots;

public sealed class GrowthPacerTests
{
    private const long Limit = 100_000_000;
    private const long TickMs = 100;

    private readonly GrowthPacer _pacer = new();
    private long _used;
    private long _now = 1_000_000;

    [Fact]
    public void Without_an_offer_nothing_is_slowed()
    {
        _pacer.Tick(90_000_000, Limit, _now);
        Assert.Equal(long.MaxValue, _pacer.CountRoom(90_000_000));
    }

    [Fact]
    public void A_load_runs_freely_to_the_threshold_and_then_leaves_the_cluster_a_minute()
    {
        Fill(TickMs, writeBytes: 1_000);
        Assert.InRange(_used, 70_000_000, 73_000_000);
        Fill(60_000, writeBytes: 1_000);
        Assert.InRange(_used, 90_000_000, 96_000_000);
    }

    [Fact]
    public void A_load_reaches_the_limit_if_no_room_comes()
    {
        Fill(150_000, writeBytes: 1_000);
        Assert.Equal(long.MaxValue, _pacer.CountRoom(_used));
    }

    [Fact]
    public void After_a_large_write_the_others_wait_for_a_second_at_most()
    {
        Fill(TickMs, writeBytes: 1_000);
        _used += 15_000_000;
        long before = _used;
        Fill(1_000, writeBytes: 1_000);
        Assert.InRange(_used - before, 1_000, 100_000);
    }

    [Fact]
    public void An_offer_that_is_not_repeated_ends()
    {
        Fill(1_000, writeBytes: 1_000);
        _pacer.Tick(_used, Limit, _now + 10_000);
        Assert.Equal(long.MaxValue, _pacer.CountRoom(_used));
    }

    private void Fill(long durationMs, long writeBytes)
    {
        for (long end = _now + durationMs; _now < end; _now += TickMs)
        {
            _pacer.OnOffer(_now);
            _pacer.Tick(_used, Limit, _now);
            while (_pacer.CountRoom(_used) > 0 && _used < Limit)
            {
                _used += writeBytes;
            }
        }
    }
}
