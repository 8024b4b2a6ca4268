using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Copies time series with rules. Of two shards, the first has <c>b</c> and <c>c</c>, and the second <c>a</c>.</summary>
public sealed class SeriesRuleCopyTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    private const string Stopped = "rules that stop at the target";

    [Fact]
    public void A_rule_between_two_slots_is_a_loss_that_a_cutover_needs_consent_for()
    {
        StartWithRule(Sharded(2), "a", "b");
        var copy = Follow();
        AwaitToolLog("(1, such as \"a\" to \"b\")");

        RequestCutover();
        AssertFails(BackupFailureKind.Different, Stopped, copy);

        var report = AwaitEnd(StartCopy(Usual with { AcceptsDataLoss = true }, cutsOver: true));
        Assert.Contains(Stopped, Assert.Single(report.LeftOut), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("b", "PING")]
    [InlineData("{a}x", "RENAME {a}x b")]
    public void A_promotion_needs_consent_for_a_rule_that_has_stopped(string destination, string change)
    {
        StartWithRule(Sharded(2), "a", destination);
        Follow();
        Write(change);
        AwaitPoint(Progress);

        AssertFails(BackupFailureKind.Different, Stopped, Tool.Start(async (loop, stop) =>
        {
            await CopyJob.PromoteAsync(loop, AccessTo(To), stop);
            return true;
        }));
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "c")]
    public void A_rule_works_at_the_target_if_its_keys_get_a_hash_tag_during_the_copy(string source, string destination)
    {
        StartWithRule(Sharded(2), source, destination);
        var copy = Follow();
        Write($"RENAME {destination} {{{source}}}x");

        Assert.Empty(CutOver(copy, mayRepair: true).LeftOut);
        AssertRuleWorks(source, $"{{{source}}}x");
    }

    [Fact]
    public void A_rule_that_is_created_between_two_slots_during_a_copy_is_named_or_ends_it()
    {
        StartWithRule(Sharded(2), "a", "{a}x");
        var copy = Follow();
        Write("TS.CREATE b", "TS.CREATE c", "TS.CREATERULE b c AGGREGATION sum 10");
        AwaitToolLog("(1, such as \"b\" to \"c\")");

        Write("TS.CREATE {a}y", "TS.CREATERULE b {a}y AGGREGATION sum 10");
        AssertFails(BackupFailureKind.Other, "TS.CREATERULE", copy);
    }

    [Theory]
    [InlineData(0, "b")]
    [InlineData(1, "b")]
    [InlineData(2, "{a}x")]
    public void A_rule_that_the_target_can_apply_is_no_loss(int shards, string destination)
    {
        StartWithRule(shards > 0 ? Sharded(shards) : SingleServer, "a", destination);

        Assert.Empty(CutOver(Follow()).LeftOut);
        Assert.DoesNotContain(Tool.Log, line => line.Contains(Stopped, StringComparison.Ordinal));
        AssertRuleWorks("a", destination);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void A_copy_of_shards_takes_the_samples_of_a_destination_only_from_its_own_log(string source, string destination)
    {
        StartBoth(Sharded(2), SingleServer);
        AwaitFeatureLevel();
        Write("TS.CREATE a", "TS.CREATE b", $"TS.CREATERULE {source} {destination} AGGREGATION sum 2");
        var copy = Follow();
        Write($"TS.ADD {source} 1 5", $"TS.ADD {source} 2 7", $"TS.DEL {destination} 0 0");

        Assert.Empty(CutOver(copy).LeftOut);

        Assert.Equal("4", Ask(To, "TS.ADD", source, "4", "1"));
        Assert.Equal("7", Assert.Single(Call(To, "TS.RANGE", destination, "-", "+").Items)[1].Text);
    }

    private void StartWithRule(ClusterOptions target, string source, string destination)
    {
        StartBoth(target: target);
        AwaitFeatureLevel();
        Write($"TS.CREATE {source}", $"TS.CREATE {destination}", $"TS.CREATERULE {source} {destination} AGGREGATION sum 10", $"TS.ADD {source} 1 5");
    }

    private void AssertRuleWorks(string source, string destination)
    {
        Assert.Equal("10", Ask(To, "TS.ADD", source, "10", "1"));
        Assert.Equal(["0", "5"], Call(To, "TS.GET", destination).Items.Select(item => item.Text));
    }

    private void Write(params string[] lines) => Assert.All(lines, line => Assert.False(Call(From, line.Split(' ')).IsError));
}
