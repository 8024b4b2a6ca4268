using System.Diagnostics;
using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests the append-only file's command stream and its writer on a disk that fails.</summary>
public sealed class AofStreamTests
{
    private readonly FailingFile _file = new();
    private int _told;

    [Fact]
    public void Appendfsync_always_delays_replies_until_the_write_is_fsynced()
    {
        var stream = Open(FsyncPolicy.Always);
        Assert.False(stream.HoldsReplies(isAfterWrite: true));
        Write(stream, "one");
        Until(() => stream.Writer.Fsynced == 3);
        Assert.False(stream.HoldsReplies(isAfterWrite: false));
        Assert.Equal("one", Commands(_file.OnDisk));
        stream.End();
        Until(() => _file.IsDisposed);
    }

    [Theory]
    [InlineData(FsyncPolicy.EverySecond)]
    [InlineData(FsyncPolicy.No)]
    public void Without_always_a_reply_leaves_after_the_write_which_a_socket_thread_can_do_itself(FsyncPolicy policy)
    {
        var stream = Open(policy);
        stream.Append("one"u8, 0);
        stream.EndOfCommand();
        Assert.False(stream.HoldsReplies(isAfterWrite: false));
        Until(() =>
        {
            stream.Writer.TryWriteInline();
            return !stream.HoldsReplies(isAfterWrite: true);
        });
        Assert.Equal("one", Commands(_file.Written));
        stream.EndTurn();
        stream.End();
    }

    [Fact]
    public void A_long_queue_is_written_in_steps_and_does_not_put_off_the_fsync()
    {
        var machine = new ManualClockAndWorkers();
        var stream = new AofStream(machine.Machine, _file, FsyncPolicy.EverySecond, () => { });
        for (var command = 0; command < 3; command++)
        {
            Write(stream, new string('v', 1 << 20));
        }

        machine.Step("aof-writer");
        machine.Step("aof-writer");

        Assert.Equal(1 << 20, stream.Writer.Written);
        Assert.True(stream.Writer.IsIoInProgress);
    }

    [Fact]
    public void Writing_continues_during_an_fsync()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        _file.CanFsync.Reset();
        Write(stream, "one");
        Until(() => stream.Writer is { IsIoInProgress: true, BusySinceMs: 0 });
        Write(stream, "two");
        stream.Writer.TryWriteInline();
        stream.Writer.Await();
        Until(() => stream.Writer.Written == 6);
        Assert.Equal(0, stream.Writer.Fsynced);
        _file.CanFsync.Set();
        Until(() => stream.Writer.Fsynced == 6);
        Assert.Equal("onetwo", Commands(_file.OnDisk));
        stream.End();
        Until(() => _file.IsDisposed);
    }

    [Fact]
    public void A_file_write_error_delays_replies_to_writes_but_not_replies_to_reads()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        _file.WriteFailure = "No space left on device";
        Write(stream, "one");
        Until(() => stream.Writer.Error is not null);
        Assert.True(stream.HoldsReplies(isAfterWrite: true));
        Assert.False(stream.HoldsReplies(isAfterWrite: false));
        stream.End();
    }

    [Fact]
    public void A_write_failure_is_reported_and_the_file_is_complete_once_the_disk_recovers()
    {
        var stream = Open(FsyncPolicy.Always);
        _file.WriteFailure = "No space left on device";
        Write(stream, "one");
        Until(() => stream.Writer.Error == "No space left on device");
        Write(stream, "two");
        Assert.Equal(6, stream.WaitingBytes);
        Assert.True(Volatile.Read(ref _told) > 0);
        Assert.Equal("No space left on device", stream.Writer.Flush(6, TimeSpan.FromSeconds(10)));
        _file.WriteFailure = null;
        Until(() => stream.Writer is { Error: null, Fsynced: 6 });
        Assert.Equal("onetwo", Commands(_file.OnDisk));
        stream.End();
    }

    [Fact]
    public void Bytes_lost_by_a_failed_fsync_are_written_again()
    {
        var stream = Open(FsyncPolicy.Always);
        Write(stream, "one");
        Until(() => stream.Writer.Fsynced == 3);
        _file.FsyncFailure = "Input/output error";
        Write(stream, "two");
        Until(() => stream.Writer.Error == "Input/output error");
        Assert.Equal(3, stream.Writer.Fsynced);
        _file.FsyncFailure = null;
        Until(() => stream.Writer is { Error: null, Fsynced: 6 });
        Assert.Equal("onetwo", Commands(_file.OnDisk));
        Assert.False(stream.HasUnrepairedFsyncFailure);
        stream.End();
    }

    [Fact]
    public void The_file_is_marked_doubtful_if_lost_bytes_cannot_be_written_again()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        _file.FsyncFailure = "Input/output error";
        Write(stream, "one");
        Until(() => stream is { Writer.Error: not null, HasUnrepairedFsyncFailure: true });
        _file.FsyncFailure = null;
        Until(() => stream.Writer is { Error: null, Fsynced: 3 });
        Assert.Equal(0, stream.DurableOffset);

        var next = new FailingFile();
        stream.SwitchTo(() => next, _ => { });
        stream.Rewritten();
        Assert.Equal(3, stream.DurableOffset);
        next.FsyncFailure = "Input/output error";
        Write(stream, "two");
        Until(() => stream.HasUnrepairedFsyncFailure);
        next.FsyncFailure = null;
        stream.End();
    }

    [Fact]
    public void A_write_that_succeeds_does_not_end_the_error_of_a_failing_fsync()
    {
        var stream = Open(FsyncPolicy.Always);
        _file.FsyncFailure = "Input/output error";
        Write(stream, "one");
        Until(() => _file.FailedFsyncs >= 3);
        Assert.Equal(1, Volatile.Read(ref _told));
        _file.FsyncFailure = null;
        Until(() => stream.Writer is { Error: null, Fsynced: 3 });
        stream.End();
    }

    [Fact]
    public void Bytes_lost_by_a_failed_fsync_are_written_again_even_if_truncation_fails_at_first()
    {
        var stream = Open(FsyncPolicy.Always);
        (_file.FsyncFailure, _file.TruncateFailure) = ("Input/output error", "Read-only file system");
        Write(stream, "one");
        Until(() => stream.Writer.Error is not null);
        _file.FsyncFailure = null;
        Until(() => stream.Writer.Error == "Read-only file system");
        Assert.Equal(0, stream.Writer.Fsynced);
        _file.TruncateFailure = null;
        Until(() => stream.Writer.Fsynced == 3);
        Assert.Equal("one", Commands(_file.OnDisk));
        stream.End();
    }

    [Fact]
    public void A_long_block_that_fills_the_disk_halfway_through_is_rolled_back_and_written_in_full_later()
    {
        var stream = Open(FsyncPolicy.Always);
        var command = string.Concat(Enumerable.Range(0, 60_000));
        _file.Capacity = command.Length / 2;
        Write(stream, command);
        Until(() => stream.Writer.Error is not null && _file.Length == 0);
        _file.Capacity = int.MaxValue;
        Until(() => stream.Writer.Fsynced == command.Length);
        Assert.Equal(command, Commands(_file.OnDisk));
        stream.End();
    }

    [Fact]
    public void Neither_a_partial_command_nor_bytes_after_the_last_position_line_are_written()
    {
        var stream = Open(FsyncPolicy.No);
        Write(stream, "one");
        stream.Append("tw"u8, 0);
        Assert.Null(stream.Writer.Flush(3, TimeSpan.FromSeconds(10)));
        Assert.Equal("one", Commands(_file.Written));
        stream.Append("o"u8, 0);
        stream.EndOfCommand();
        stream.AppendPosition(new AofPosition("id", 7, 0));
        var noted = stream.EndOffset;
        Write(stream, "three");
        Assert.Null(stream.Writer.Flush(noted, TimeSpan.FromSeconds(10)));
        Assert.Equal("onetwo#PLACE:7:0:id\r\n", Commands(_file.Written));
        stream.End();
    }

    [Fact]
    public void Another_file_takes_over_at_a_stream_position_or_the_old_one_continues()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        Write(stream, "one");
        string? problem = "";
        stream.SwitchTo(() => throw new IOException("no room"), error => problem = error);
        Write(stream, "two");
        Until(() => problem == "no room" && stream.Writer.Written == 6);
        var next = new FailingFile();
        stream.SwitchTo(() => next, error => problem = error);
        Write(stream, "three");
        Until(() => problem is null && stream.Writer.Written == 11);
        Assert.Equal("onetwo", Commands(_file.OnDisk));
        Assert.Null(stream.Writer.Flush(stream.EndOffset, TimeSpan.FromSeconds(10)));
        Assert.Equal("three", Commands(next.OnDisk));
        Assert.True(_file.IsDisposed);
        stream.End();
    }

    [Theory]
    [InlineData(FsyncPolicy.Always)]
    [InlineData(FsyncPolicy.No)]
    public void The_next_file_has_the_position_on_disk_before_a_base_may_replace_the_earlier_ones(FsyncPolicy policy)
    {
        var stream = Open(policy);
        Write(stream, "one");
        stream.AppendPosition(new AofPosition("id", 7, 0));
        var next = new FailingFile();
        string? found = null;

        stream.SwitchTo(() => next, _ => found = Commands(next.OnDisk));

        Until(() => found is not null);
        Assert.Equal("#PLACE:7:0:id\r\n", found);
        stream.End();
    }

    [Fact]
    public void Timestamps_come_before_commands_and_not_inside_them()
    {
        var stream = Open(FsyncPolicy.No);
        stream.HasTimestamps = true;
        stream.Append("a"u8, 5_000);
        stream.Append("b"u8, 6_000);
        stream.EndOfCommand();
        stream.Append("c"u8, 5_999);
        stream.EndOfCommand();
        stream.Append("d"u8, 6_000);
        stream.EndOfCommand();
        stream.EndTurn();
        Assert.Null(stream.Writer.Flush(stream.EndOffset, TimeSpan.FromSeconds(10)));
        Assert.Equal("#TS:5\r\nabc#TS:6\r\nd", Commands(_file.OnDisk));
        stream.End();
    }

    [Fact]
    public void Appending_allocates_nothing()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        var command = new byte[100];
        for (var round = 0; round < 20_000; round++)
        {
            stream.Append(command, 0);
        }

        stream.EndOfCommand();
        stream.EndTurn();
        Until(() => stream.WaitingBytes == 0);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < 100; round++)
        {
            stream.Append(command, 0);
            stream.EndOfCommand();
            stream.EndTurn();
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 70_000);
        stream.End();
    }

    /// <summary>Returns the content of an append-only file without its checksum lines, and asserts that a valid checksum covers every byte.</summary>
    private static string Commands(byte[] file)
    {
        var text = new StringBuilder();
        for (var at = 0; at < file.Length;)
        {
            var start = Array.IndexOf(file, (byte)'\n', at) + 1;
            Assert.True(AofChecksum.TryRead(file.AsSpan(at..start), at, out var checksum));
            var block = file.AsSpan(start, (int)checksum.Length);
            Assert.Equal(checksum, default(AofChecksum).With(block));
            text.Append(Encoding.ASCII.GetString(block));
            at = start + block.Length;
        }

        return text.ToString();
    }

    private AofStream Open(FsyncPolicy policy) => new(MachineServices.Real, _file, policy, () => Interlocked.Increment(ref _told));

    private static void Write(AofStream stream, string text)
    {
        stream.Append(Encoding.ASCII.GetBytes(text), 0);
        stream.EndOfCommand();
        stream.EndTurn();
    }

    private static void Until(Func<bool> condition)
    {
        var start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(start) < TimeSpan.FromSeconds(20), "the condition did not come true");
            Thread.Yield();
        }
    }
}
