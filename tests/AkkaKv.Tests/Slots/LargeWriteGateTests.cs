using AkkaKv.Engine.State;

namespace AkkaKv.Tests.Slots;

public sealed class LargeWriteGateTests
{
    private readonly LargeWriteGate _gate = new();

    [Fact]
    public void Writes_pass_while_they_fit_and_one_more_on_credit()
    {
        _gate.Update(roomBytes: 250_000, earnedBytes: 0);

        Assert.Equal([true, true, true, false], Enumerable.Range(0, 4).Select(_ => _gate.TryPass(100_000)));
    }

    [Fact]
    public void The_next_write_waits_until_the_last_one_is_paid_for()
    {
        _gate.Update(roomBytes: 0, earnedBytes: 0);
        Assert.True(_gate.TryPass(100_000));

        _gate.Update(roomBytes: 0, earnedBytes: 99_000);
        Assert.False(_gate.TryPass(20_000));
        _gate.Update(roomBytes: 0, earnedBytes: 1_000);
        Assert.True(_gate.TryPass(20_000));
    }

    [Fact]
    public void Nothing_is_owed_after_growth_was_free()
    {
        _gate.Update(roomBytes: 0, earnedBytes: 0);
        Assert.True(_gate.TryPass(100_000));

        _gate.Update(long.MaxValue, earnedBytes: 0);
        _gate.Update(roomBytes: 0, earnedBytes: 0);

        Assert.True(_gate.TryPass(100_000));
    }
}
