using AkkaKv.Definitions.Parameters;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests when the append-only file is written and fsynced, and when it is rewritten automatically.</summary>
public sealed class AofWriteScheduleTests
{
    [Fact]
    public void Always_fsyncs_a_block_before_it_writes_the_next() =>
        Assert.Equal(
            AofWriterStep.Fsync,
            new AofWriteSchedule { Policy = FsyncPolicy.Always }.Next(nowMs: 0, waitingBytes: 1, hasUnsynced: true, isUrgent: false, out _));

    [Fact]
    public void Always_writes_and_fsyncs_at_once()
    {
        var pacing = new AofWriteSchedule { Policy = FsyncPolicy.Always };
        Assert.Equal(AofWriterStep.Write, pacing.Next(1000, 10, hasUnsynced: false, isUrgent: false, out _));
        pacing.Wrote(1000);
        Assert.Equal(AofWriterStep.Fsync, pacing.Next(1000, 0, hasUnsynced: true, isUrgent: false, out _));
        pacing.Fsynced(1001);
        Assert.Equal(AofWriterStep.Wait, pacing.Next(1001, 0, hasUnsynced: false, isUrgent: false, out var wait));
        Assert.Equal(-1, wait);
    }

    [Fact]
    public void Everysec_batches_writes_briefly_and_fsyncs_once_a_second()
    {
        var pacing = new AofWriteSchedule();
        Assert.Equal(AofWriterStep.Write, pacing.Next(1000, 10, false, false, out _));
        pacing.Wrote(1000);
        Assert.Equal(AofWriterStep.Fsync, pacing.Next(1000, 0, true, false, out _));
        pacing.Fsynced(1000);
        Assert.Equal(AofWriterStep.Wait, pacing.Next(1001, 10, false, false, out var gather));
        Assert.Equal(AofWriteSchedule.GatherMs - 1, gather);
        Assert.Equal(AofWriterStep.Write, pacing.Next(1001, AofWriteSchedule.GatherBytesMax, false, false, out _));
        Assert.Equal(AofWriterStep.Write, pacing.Next(1005, 10, false, false, out _));
        pacing.Wrote(1005);
        Assert.Equal(AofWriterStep.Wait, pacing.Next(1006, 0, true, false, out var fsync));
        Assert.Equal(994, fsync);
        Assert.Equal(AofWriterStep.Fsync, pacing.Next(1006, 0, true, isUrgent: true, out _));
        Assert.Equal(AofWriterStep.Fsync, pacing.Next(2000, 0, true, false, out _));
    }

    [Fact]
    public void Awaited_bytes_are_written_at_once_even_during_an_fsync()
    {
        var pacing = new AofWriteSchedule { IsAwaited = true, IsFsyncing = true };
        pacing.Wrote(1000);
        Assert.Equal(AofWriterStep.Write, pacing.Next(1001, 10, hasUnsynced: true, isUrgent: false, out _));
        Assert.Equal(AofWriterStep.Wait, pacing.Next(5000, 0, hasUnsynced: true, isUrgent: true, out var wait));
        Assert.Equal(-1, wait);
    }

    [Fact]
    public void Nothing_is_fsynced_with_appendfsync_no_or_while_a_rewrite_suspends_fsync()
    {
        var pacing = new AofWriteSchedule { Policy = FsyncPolicy.No };
        Assert.Equal(AofWriterStep.Wait, pacing.Next(5000, 0, true, false, out var wait));
        Assert.Equal(-1, wait);
        pacing = new AofWriteSchedule { IsFsyncSuspended = true };
        Assert.Equal(AofWriterStep.Wait, pacing.Next(5000, 0, true, false, out _));
        pacing.Policy = FsyncPolicy.Always;
        Assert.Equal(AofWriterStep.Wait, pacing.Next(5000, 0, true, false, out _));
        Assert.Equal(AofWriterStep.Fsync, pacing.Next(5000, 0, true, isUrgent: true, out _));
    }

    [Fact]
    public void A_failed_operation_is_retried_a_little_later()
    {
        var pacing = new AofWriteSchedule { Policy = FsyncPolicy.Always };
        pacing.Failed(1000);
        Assert.Equal(AofWriterStep.Wait, pacing.Next(1050, 10, true, true, out var wait));
        Assert.Equal(50, wait);
        Assert.Equal(AofWriterStep.Write, pacing.Next(1100, 10, false, true, out _));
    }

    [Theory]
    [InlineData(100, 64, 63, 1, false)]
    [InlineData(100, 64, 64, 32, true)]
    [InlineData(100, 64, 127, 64, false)]
    [InlineData(100, 64, 128, 64, true)]
    [InlineData(0, 0, 1000, 1, false)]
    [InlineData(50, 0, 10, 0, true)]
    public void The_file_is_rewritten_when_it_has_grown_enough(int percentage, long minSize, long size, long baseSize, bool isDue) =>
        Assert.Equal(isDue, new RewriteSchedule { Percentage = percentage, MinSize = minSize }.IsDue(0, size, baseSize));

    [Fact]
    public void Failed_rewrites_are_retried_with_backoff_once_there_are_three_increments()
    {
        var schedule = new RewriteSchedule { IsScheduled = true };
        Assert.True(schedule.IsDue(0, 0, 0));
        schedule.Failed(0, incrementCount: 2);
        Assert.False(schedule.IsDue(4_999, 0, 0));
        Assert.True(schedule.IsDue(5_000, 0, 0));
        schedule.Failed(0, incrementCount: 3);
        Assert.False(schedule.IsDue(59_999, 0, 0));
        Assert.True(schedule.IsDue(60_000, 0, 0));
        for (var failure = 0; failure < 10; failure++)
        {
            schedule.Failed(0, incrementCount: 4 + failure);
        }

        Assert.Equal(12, schedule.ConsecutiveFailures);
        Assert.False(schedule.IsDue(3_599_999, 0, 0));
        Assert.True(schedule.IsDue(3_600_000, 0, 0));
        schedule.Succeeded();
        Assert.True(schedule.IsDue(0, 0, 0));
        Assert.Equal(0, schedule.ConsecutiveFailures);
    }
}
