using AkkaKv.DataNode.Moves;

namespace AkkaKv.Tests.Moves;

public sealed class MoveSourceLosesMastershipTests
{
    private readonly MoveSourceTermValidator _term = new();

    [Fact]
    public void A_master_that_is_not_serving_pauses_the_move_and_fails_it_after_a_timeout()
    {
        Assert.False(_term.Allows(null, 0));
        Assert.Null(_term.Failure);
        Assert.False(_term.Allows(null, MoveSourceTermValidator.PauseMaxMs));
        Assert.Equal(MoveSourceTermValidator.NotServing, _term.Failure);
    }

    [Fact]
    public void A_move_goes_on_when_its_master_serves_again_in_the_same_term()
    {
        Assert.True(_term.Allows(3, 0));
        Assert.False(_term.Allows(null, 100));
        Assert.True(_term.Allows(3, 200));
        Assert.False(_term.Allows(null, 100 + MoveSourceTermValidator.PauseMaxMs));
        Assert.Null(_term.Failure);
    }

    [Fact]
    public void A_move_does_not_outlast_the_term_in_which_it_began()
    {
        Assert.True(_term.Allows(3, 0));
        Assert.False(_term.Allows(5, 100));
        Assert.Contains("new term", _term.Failure, StringComparison.Ordinal);
    }
}
