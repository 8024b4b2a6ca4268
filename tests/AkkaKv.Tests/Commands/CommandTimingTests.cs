using AkkaKv.DataNode;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests timeouts and TTLs when the clock jumps or advances while clients are blocked or paused.</summary>
public sealed class CommandTimingTests : IDisposable
{
    private const int Hour = 3_600_000;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_TTL_that_a_pause_held_back_behind_a_slow_command_counts_from_the_end_of_that_command()
    {
        _node.Line("CLIENT PAUSE 1000 WRITE");
        _node.Connect().DoMany("SET", "slow", "1");
        _node.Connect().DoMany("SET", "lock", "id", "PX", "200");
        _node.Server.NanosecondsPerLook = 100_000_000;
        _node.Advance(1000);

        Assert.True(_node.Do("PTTL", "lock").Integer >= 400);
    }

    private void SetClock(int byMs)
    {
        _node.NowMs += byMs;
        _node.Engine.Housekeeping.ClockWasSet(byMs);
    }

    [Theory]
    [InlineData(-Hour)]
    [InlineData(Hour)]
    public void Waits_and_pauses_last_as_long_as_they_were_asked_for(int change)
    {
        TestClient popper = _node.Connect();
        popper.DoMany("BLPOP", "nolist", "4");
        TestClient writer = _node.Connect();
        _node.Line("CLIENT PAUSE 3000 WRITE");
        writer.DoMany("SET", "a", "1");
        _node.Advance(1000);
        SetClock(change);
        _node.Advance(1900);
        Assert.Empty(writer.Received());
        _node.Advance(100);
        Assert.Equal(["OK"], writer.ReceivedText());
        _node.Advance(900);
        Assert.Empty(popper.Received());
        _node.Advance(100);
        Assert.Equal(["(nil)"], popper.ReceivedText());
    }

    [Theory]
    [InlineData(-Hour)]
    [InlineData(Hour)]
    public void A_clock_change_does_not_affect_the_idle_timeout_of_clients(int change)
    {
        TestClient idle = _node.Connect();
        _node.Line("CONFIG SET timeout 10");
        _node.Advance(5000);
        SetClock(change);
        _node.Advance(4000);
        Assert.False(idle.IsAborted);
        _node.Advance(2000);
        Assert.True(idle.IsAborted);
    }

    [Fact]
    public void Key_expiry_follows_a_clock_change()
    {
        _node.Line("SET a 1 EX 60");
        SetClock(Hour);
        Assert.Equal("(nil)", _node.Line("GET a"));
    }

    [Fact]
    public void A_clock_change_is_detected_by_comparison_with_the_monotonic_clock()
    {
        var comparison = new ClockJumpDetector();
        Assert.Equal(0, comparison.Compare(1_700_000_000_000, 5000));
        Assert.Equal(0, comparison.Compare(1_700_000_060_050, 65_000));
        Assert.Equal(-Hour, comparison.Compare(1_700_000_061_000 - Hour, 66_000));
        Assert.Equal(0, comparison.Compare(1_700_000_062_000 - Hour, 67_000));
        Assert.Equal(Hour, comparison.Compare(1_700_000_063_000, 68_000));
    }
}
