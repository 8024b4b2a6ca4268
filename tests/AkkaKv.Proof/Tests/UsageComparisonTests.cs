using AkkaKv.Proof.Soak.Endurance;

namespace AkkaKv.Proof.Tests;

/// <summary>Tests that the long soak sees growth, and does not mistake a restart or another role for it.</summary>
public sealed class UsageComparisonTests
{
    private static readonly MemberUsage Lasting = new(
        "a", ProcessId: 1, TimeSpan.FromMinutes(10), new MemberRole(Copies: 3, Masters: 1, IsVoter: true),
        ResidentMb: 200, Threads: 50, Descriptors: 100, DiskMb: 30, ProcessorMsPerSecond: 10);

    private static readonly MemberUsage Larger = Lasting with { Member = "b", ProcessId = 2, ResidentMb = 300 };
    private static readonly MemberUsage Small = Lasting with { Member = "c", ProcessId = 3, Role = new(1, 0, IsVoter: false), ResidentMb = 100, DiskMb = 10 };

    [Fact]
    public void A_fifth_more_passes_and_so_does_any_decline()
    {
        Assert.Empty(Findings(Lasting with { ResidentMb = 240, Threads = 60, Descriptors = 120, DiskMb = 36, ProcessorMsPerSecond = 12 }));
        Assert.Empty(Findings(Lasting with { ResidentMb = 20, Threads = 5, Descriptors = 10, DiskMb = 3, ProcessorMsPerSecond = 1 }));
    }

    [Fact]
    public void More_than_a_fifth_of_any_figure_fails()
    {
        Assert.Contains("threads: 50 → 61 (+22 %)", Assert.Single(Findings(Lasting with { Threads = 61 })));
        Assert.Contains("resident memory", Assert.Single(Findings(Lasting with { ResidentMb = 241 })));
        Assert.Contains("descriptors", Assert.Single(Findings(Lasting with { Descriptors = 121 })));
        Assert.Contains("disk use", Assert.Single(Findings(Lasting with { DiskMb = 37 })));
        Assert.Contains("idle processor time", Assert.Single(Findings(Lasting with { ProcessorMsPerSecond = 12.1 })));
    }

    [Fact]
    public void A_lasting_process_cannot_hide_behind_a_larger_member_but_a_new_one_may_become_as_large()
    {
        Assert.Single(Findings(Lasting with { ResidentMb = 300 }, Larger));
        Assert.Empty(Findings(Lasting with { ProcessId = 9, ResidentMb = 300 }, Larger));
        Assert.Single(Findings(Lasting with { ProcessId = 9, ResidentMb = 361 }, Larger));
    }

    [Fact]
    public void A_member_in_another_role_is_compared_with_those_that_had_it()
    {
        Assert.Empty(Findings(Lasting, Small with { Role = Lasting.Role, ResidentMb = 250, DiskMb = 30 }));
        Assert.Contains("disk use", Assert.Single(Findings(Lasting, Larger with { Role = Small.Role, ResidentMb = 100 })));
    }

    [Fact]
    public void A_role_that_no_member_had_excuses_no_growth() =>
        Assert.Contains("threads", Assert.Single(Findings(Lasting with { Role = new(Copies: 9, Masters: 3, IsVoter: true), Threads = 90 })));

    [Fact]
    public void A_run_fails_if_every_process_has_been_restarted() => Assert.Contains("no process", Assert.Single(Findings(Lasting with { ProcessId = 9 })));

    private static string[] Findings(params MemberUsage[] late) =>
        [.. new UsageComparison([Lasting, Larger, Small], late).Violations().Select(violation => $"{violation}")];
}
