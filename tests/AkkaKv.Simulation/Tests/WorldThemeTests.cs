namespace AkkaKv.Simulation.Tests;

public class WorldThemeTests
{
    public static TheoryData<string> Themes => new(WorldTheme.All.Select(theme => theme.Name));

    [Fact]
    public void A_master_that_is_nearly_always_busy_on_an_overloaded_machine_is_not_replaced() =>
        Assert.Null(Simulator.Run(770514, theme: WorldTheme.Find("busy-machines")).Violation?.Message);

    [Theory]
    [InlineData(18UL)]
    [InlineData(150UL)]
    [InlineData(292UL)]
    public void No_election_starts_while_the_voters_still_keep_their_promises_to_a_dead_master(ulong seed) =>
        Assert.Null(Simulator.Run(seed, theme: WorldTheme.Quorum).Violation?.Message);

    [Theory]
    [MemberData(nameof(Themes))]
    public void Worlds_of_every_theme_keep_all_promises(string name)
    {
        var theme = WorldTheme.Find(name)!;
        for (var seed = 1UL; seed <= 12; seed++)
        {
            var outcome = Simulator.Run(seed, theme: theme);
            Assert.True(outcome.Violation is null, outcome.Describe());
            Assert.Equal(name, outcome.Options.Theme);
            Assert.NotEmpty(outcome.Statistics.Faults);
        }
    }

    [Fact]
    public void Three_seeds_of_ten_have_a_theme_and_each_theme_has_seeds()
    {
        var themes = Enumerable.Range(0, 1_000).Select(seed => WorldTheme.Of((ulong)seed)).ToList();
        Assert.Equal(300, themes.Count(theme => theme is not null));
        Assert.Equal(WorldTheme.All.Count, themes.OfType<WorldTheme>().Distinct().Count());
        Assert.Equal(WorldTheme.Of(12)!.Name, Simulator.Run(12).Options.Theme);
    }

    [Fact]
    public void A_failure_in_a_world_with_a_theme_says_how_to_see_it_again() =>
        Assert.Contains("--theme frozen-sentinels --seed 1 --trace", Simulator.Run(1, theme: WorldTheme.Find("frozen-sentinels")).Describe(), StringComparison.Ordinal);
}
