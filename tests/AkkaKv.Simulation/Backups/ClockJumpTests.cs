using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Stores;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Changes the clock of the machine that backs up, alone or with the source's, and then restores by the true times.</summary>
public sealed class ClockJumpTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    private const long HourMs = 3_600_000;
    private const long MonthMs = 720 * HourMs;

    private readonly List<long> _writtenMs = [];

    private long TrueMs => Tool.UnixMs - Tool.Hardware.DateErrorMs;

    [Theory]
    [InlineData("start write jump write fix write")]
    [InlineData("start write jump write stop start write fix write")]
    [InlineData("start write stop jump start write stop start write stop fix start write")]
    [InlineData("jump start write fix write")]
    [InlineData("start write jump-both write wait write fix write")]
    [InlineData("start write stop jump-both start write fix write")]
    public void Every_write_is_found_at_its_true_time_after_a_jump_ahead(string steps) => Play(steps, MonthMs);

    [Theory]
    [InlineData("start write jump write fix write")]
    [InlineData("start write stop jump start write stop fix start write")]
    [InlineData("jump start write wait fix write")]
    [InlineData("start write jump-both write fix write")]
    [InlineData("start write stop start write jump-both write fix write")]
    [InlineData("start write stop jump-both start wait fix write")]
    public void Every_write_is_found_at_its_true_time_after_a_jump_back(string steps) => Play(steps, -MonthMs);

    [Theory]
    [InlineData("jump start write stop fix start write")]
    [InlineData("start write jump-both wait stop fix start write")]
    public void A_restart_corrects_an_archive_that_ends_in_the_future(string steps) => Play(steps, HourMs);

    [Theory]
    [InlineData("create jump create create fix create", MonthMs)]
    [InlineData("create jump-both create create fix create", MonthMs)]
    [InlineData("create jump create create fix create", -MonthMs)]
    public void No_single_backup_expires_through_a_jump(string steps, long jumpMs)
    {
        Play($"create create {steps}", jumpMs);

        Assert.Equal(6, List().Ranges.Count);
    }

    private void Play(string steps, long jumpMs)
    {
        Start(SingleServer);
        Tool.Hardware.DateErrorMs = 0;
        foreach (var step in steps.Split(' '))
        {
            Perform(step, jumpMs);
        }

        var target = StartAnother(SingleServer);
        foreach (var (number, atMs) in _writtenMs.Index())
        {
            Assert.Empty(Restore(target, new() { AtMs = atMs, Replaces = true }).Warnings);
            Assert.Equal($"{number}", Ask(EntryOf(target), "GET", "k"));
        }

        Assert.Equal(_writtenMs, List().Flushes.Select(flush => flush.TimeMs), (writtenMs, flushedMs) => Math.Abs(writtenMs - flushedMs) < 1_000);
        Assert.Empty(Run((loop, stop) => ArchiveVerifier.RunAsync(loop, new DirectoryArchiveStore(loop, Archive), new JobProgress(), stop)).Problems);
    }

    private void Perform(string step, long jumpMs)
    {
        switch (step)
        {
            case "start":
                StartFollower(retentionMs: 200_000);
                break;
            case "stop":
                Follower.Kill();
                break;
            case "create":
                Create(retentionMs: HourMs);
                break;
            case "write":
                Do(World, "FLUSHALL", $"SET k {_writtenMs.Count}");
                _writtenMs.Add(TrueMs + 500);
                break;
            case "wait":
                // Long enough for retention to run, and for the points to fill a page.
                for (var i = 0; i < 300; i++, World.Run(100))
                {
                    Do(World, "INCR other");
                }

                break;
            default:
                (Tool.Hardware.DateErrorMs, Node(1).Hardware.DateErrorMs) = (step == "fix" ? 0 : jumpMs, step == "jump-both" ? jumpMs : 0);
                break;
        }

        World.Run(2_500);
    }

    private ArchiveListing List() =>
        Run(async (loop, stop) => await (await ArchiveReader.OpenAsync(loop, new DirectoryArchiveStore(loop, Archive), stop)).ListAsync(stop));
}
