using AkkaKv.Engine.Storage;

namespace AkkaKv.Tests.Commands.Memory;

public sealed class LfuCounterTests
{
    private const long NowMs = 1_700_000_000_000;
    private const long Minute = 60_000;

    [Fact]
    public void The_counter_of_a_new_key_starts_at_five()
    {
        Assert.Equal(5, LfuCounter.At(LfuCounter.New(NowMs), NowMs, decayMinutes: 1));
    }

    [Theory]
    [InlineData(1, 0, 5)]
    [InlineData(1, 1, 4)]
    [InlineData(1, 4, 1)]
    [InlineData(1, 5, 0)]
    [InlineData(1, 60_000, 0)]
    [InlineData(3, 2, 5)]
    [InlineData(3, 7, 3)]
    [InlineData(0, 60_000, 5)]
    public void The_counter_is_lowered_once_for_each_decay_time_that_passed(int decayMinutes, int minutes, int counter)
    {
        uint clock = LfuCounter.New(NowMs / Minute * Minute);
        Assert.Equal(counter, LfuCounter.At(clock, (NowMs / Minute * Minute) + (minutes * Minute), decayMinutes));
    }

    [Fact]
    public void Decay_stays_correct_when_the_minute_clock_wraps_after_45_days()
    {
        const long beforeWrap = ((65_536L * 500) - 1) * Minute;
        uint clock = LfuCounter.New(beforeWrap);
        Assert.Equal(3, LfuCounter.At(clock, beforeWrap + (2 * Minute), decayMinutes: 1));
    }

    [Fact]
    public void Up_to_the_initial_value_every_use_counts()
    {
        uint clock = 0;
        for (int use = 1; use <= 6; use++)
        {
            clock = LfuCounter.Used(clock, NowMs, decayMinutes: 0, logFactor: 10, random: ulong.MaxValue - 1);
            Assert.Equal(use, LfuCounter.At(clock, NowMs, 0));
            if (use == 5)
            {
                break;
            }
        }
    }

    [Theory]
    [InlineData(10, 6, 11)]
    [InlineData(10, 15, 101)]
    [InlineData(0, 200, 1)]
    [InlineData(100, 254, 24_901)]
    public void Above_the_initial_value_a_use_counts_with_a_probability_that_falls_with_the_counter(int logFactor, uint counter, ulong oneIn)
    {
        uint clock = (LfuCounter.New(NowMs) & ~0xFFu) | counter;
        ulong lastThatCounts = (ulong)(((UInt128)1 << 64) / oneIn) - 1;
        Assert.Equal(counter + 1, LfuCounter.At(LfuCounter.Used(clock, NowMs, 1, logFactor, lastThatCounts - 1), NowMs, 1));
        if (oneIn > 1)
        {
            Assert.Equal(counter, LfuCounter.At(LfuCounter.Used(clock, NowMs, 1, logFactor, lastThatCounts + 2), NowMs, 1));
        }
    }

    [Fact]
    public void The_counter_stays_at_its_maximum()
    {
        uint clock = LfuCounter.New(NowMs) | 0xFF;
        Assert.Equal(255, LfuCounter.At(LfuCounter.Used(clock, NowMs, 0, 0, 0), NowMs, 0));
    }

    // The expected LFU counter values come from the table in redis.conf. With the default factor of 10, the counter is about 10 after 100 hits, 18 after 1000
    // and 142 after 100,000, and saturates after a million.
    [Theory]
    [InlineData(100, 7, 14)]
    [InlineData(1_000, 14, 23)]
    [InlineData(100_000, 125, 160)]
    [InlineData(1_500_000, 255, 255)]
    public void Uses_raise_the_counter_as_Redis_documents_it(int uses, int min, int max)
    {
        var random = new Random(7);
        uint clock = LfuCounter.New(NowMs);
        for (int i = 0; i < uses; i++)
        {
            clock = LfuCounter.Used(clock, NowMs, 1, 10, (ulong)random.NextInt64(long.MinValue, long.MaxValue));
        }

        Assert.InRange(LfuCounter.At(clock, NowMs, 1), min, max);
    }
}
