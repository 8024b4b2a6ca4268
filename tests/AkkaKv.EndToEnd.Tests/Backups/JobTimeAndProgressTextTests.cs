using AkkaKv.Backup;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Backups;

namespace AkkaKv.EndToEnd.Tests.Backups;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class JobTimeAndProgressTextTests
{
    [Theory]
    [InlineData("2001-09-09T01:46:40Z", 1_000_000_000_000)]
    [InlineData("2001-09-09 01:46:40.25", 1_000_000_000_250)]
    [InlineData("2001-09-09T03:46:40.250999+02:00", 1_000_000_000_250)]
    [InlineData("1000000000.25", 1_000_000_000_250)]
    [InlineData("1000000000250", 1_000_000_000_250)]
    [InlineData("1000000000250000", null)]
    [InlineData("09/09/2001", null)]
    public void A_time_is_ISO_8601_or_Unix_time(string text, long? unixMs) => Assert.Equal(unixMs, CommandLineTimeFormat.ParseTime(text));

    [Theory]
    [InlineData("0", 0L)]
    [InlineData("10ms", 10L)]
    [InlineData("1.5h", 5_400_000L)]
    [InlineData("7", null)]
    [InlineData("-1d", null)]
    [InlineData("99999999999999999999d", null)]
    public void A_duration_has_a_unit(string text, long? milliseconds) => Assert.Equal(milliseconds, CommandLineTimeFormat.ParseDuration(text));

    [Fact]
    public void A_job_that_waits_for_its_target_says_so_and_keeps_its_phase()
    {
        var sample = new ProgressMeter(new JobProgress { IsWaitingForTarget = true }, startedAtMs: 0).Read(1_000, unixMs: 0);

        Assert.Equal(("waiting for the target", "starting"), ($"{sample}", sample.Phase));
    }

    [Fact]
    public void Rate_and_remaining_time_are_those_of_the_current_phase()
    {
        var progress = new JobProgress { DoneBytes = 1 << 30 };
        var meter = new ProgressMeter(progress, startedAtMs: 0);
        meter.Read(1_000, unixMs: 0);
        progress.Begin("restoring", totalBytes: 100 << 20);
        progress.DoneBytes = 2 << 20;

        Assert.Equal("restoring: 2.00M of 100.00M, 1.00M/s, 1:38 left", $"{meter.Read(3_000, unixMs: 0)}");
    }
}
