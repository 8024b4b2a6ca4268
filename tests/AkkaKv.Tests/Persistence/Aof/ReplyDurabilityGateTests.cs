using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>
/// Tests when replies that wait for durability are released. It uses a real append-only file stream and writer, which the test advances one step at a time.
/// </summary>
public sealed class ReplyDurabilityGateTests
{
    private const string Writer = "aof-writer";
    private const string Fsync = "aof-fsync";

    private readonly ManualClockAndWorkers _machine = new();
    private readonly FailingFile _file = new();
    private readonly FakeWriteQuorumState _quorum = new();
    private readonly List<string> _events = [];
    private readonly ReplyDurabilityGate _gate;

    public ReplyDurabilityGateTests() => _gate = new ReplyDurabilityGate(_machine, _quorum);

    [Fact]
    public void Without_a_file_or_a_quorum_no_reply_waits() => Assert.False(Holds("a"));

    [Fact]
    public void With_always_writers_and_readers_wait_for_one_shared_fsync_and_not_only_for_the_write()
    {
        var stream = Open(FsyncPolicy.Always);
        Append(stream);
        Assert.True(Holds("a"));
        Append(stream);
        Assert.True(Holds("reader", isAfterWrite: false));

        _machine.Step(Writer);
        Assert.Equal(stream.EndOffset, stream.Writer.Written);
        Assert.Empty(_file.OnDisk);
        Assert.Empty(Look());

        _machine.Step(Writer);
        Assert.Equal(["a released", "reader released"], Look());
        Assert.Equal(1, _file.Fsyncs);
    }

    [Fact]
    public void With_everysec_a_reply_leaves_after_the_write_even_while_an_fsync_is_slow()
    {
        var stream = Open(FsyncPolicy.EverySecond);
        Append(stream);
        Assert.True(stream.Writer.TryWriteInline());
        Assert.False(Holds("a"));
        Assert.NotEmpty(_file.Written);
        _machine.Drain(Writer);

        Append(stream);
        Assert.False(Holds("reader", isAfterWrite: false));
        Assert.True(Holds("b"));
        _machine.Drain(Writer);
        Assert.Equal(["b released"], Look());
        Assert.Equal(0, _file.Fsyncs);

        _machine.Drain(Fsync);
        _machine.Drain(Writer);
        Assert.Equal(3, stream.Writer.Fsynced);

        stream.End();
        _machine.Drain(Writer);
        _machine.Drain(Fsync);
        Assert.Equal(_file.Written, _file.OnDisk);
        Assert.True(_machine.HasEnded(Writer) && _machine.HasEnded(Fsync) && _file.IsDisposed);
    }

    [Fact]
    public void A_failed_fsync_replaces_the_waiting_reply_by_an_error()
    {
        Append(Open(FsyncPolicy.Always));
        Assert.True(Holds("a"));
        _file.FsyncFailure = "Input/output error";
        _machine.Drain(Writer);
        Assert.Equal(["a MISCONF The command was executed, but the AOF file does not have it yet: Input/output error", "a released"], Look());
    }

    [Fact]
    public void Replies_stop_waiting_for_a_file_that_is_turned_off()
    {
        Append(Open(FsyncPolicy.Always));
        Assert.True(Holds("a"));
        _gate.Use(null);
        Assert.Equal(["a released"], _events);
    }

    [Fact]
    public void Replies_about_data_leave_in_order_as_a_majority_confirms_them()
    {
        Assert.True(HoldsForQuorum("a", offset: 10));
        Assert.True(HoldsForQuorum("b", offset: 20));
        Assert.False(Holds("ping", isAfterWrite: false, isAboutData: false));
        _quorum.AnswerableOffset = 19;
        Assert.Equal(["a released"], Look());
        Assert.True(_gate.HasHeldReplies());
        _quorum.AnswerableOffset = 20;
        Assert.False(_gate.HasHeldReplies());
        Assert.Equal(["a released", "b released"], _events);
    }

    [Fact]
    public void A_handshake_that_waits_for_the_file_does_not_wait_behind_a_reply_that_needs_a_majority()
    {
        Append(Open(FsyncPolicy.Always));
        _quorum.AnswerableOffset = -1;
        Assert.True(Holds("client"));
        Assert.True(Holds("replica", isAfterWrite: false, isAboutData: false));

        _machine.Drain(Writer);

        Assert.Equal(["replica released"], Look());
    }

    [Fact]
    public void A_master_does_not_wait_for_its_own_fsync_when_a_majority_has_the_write()
    {
        Append(Open(FsyncPolicy.Always));
        Assert.True(HoldsForQuorum("a", offset: 10));
        _quorum.AnswerableOffset = 10;
        Assert.Equal(["a released"], Look());
        Assert.Empty(_file.OnDisk);
    }

    [Fact]
    public void The_outcome_is_unknown_when_no_majority_confirms_in_time()
    {
        Assert.True(HoldsForQuorum("a", offset: 10));
        _machine.MonotonicMs += 999;
        Assert.Empty(Look());
        _machine.MonotonicMs++;
        Assert.Equal(["a unknown", "a released"], Look());
    }

    [Fact]
    public void A_master_that_steps_down_releases_confirmed_replies_and_reports_the_rest_as_unknown()
    {
        Assert.True(HoldsForQuorum("a", offset: 10));
        Assert.True(HoldsForQuorum("b", offset: 20));
        _quorum.AnswerableOffset = 10;
        _gate.GiveUpQuorum();
        Assert.Equal(["a released", "b unknown, ends", "b released"], _events);
        Assert.True(_gate.IsEmpty);
    }

    [Fact]
    public void Replies_that_a_connection_holds_while_the_quorum_is_given_up_fail_too()
    {
        var connection = new RecordingHeldConnection("a", _events);
        (_quorum.IsOn, _quorum.Offset, _quorum.AnswerableOffset) = (true, 20, 10);
        Assert.True(_gate.Holds(connection, isAfterWrite: true, isAboutData: true));
        connection.AfterRelease.Enqueue(() => _gate.Holds(connection, isAfterWrite: true, isAboutData: true));

        _gate.GiveUpQuorum();

        Assert.Equal(["a unknown, ends", "a released", "a unknown, ends", "a released"], _events);
        Assert.True(_gate.IsEmpty);
    }

    [Fact]
    public void Bytes_appended_while_writes_are_refused_do_not_count_as_a_client_write()
    {
        var stream = Open(FsyncPolicy.No);
        var before = _gate.WriteOffset;
        _gate.AreWritesRefused = true;
        var whileRefused = _gate.WriteOffset;
        Append(stream);
        Assert.True(_gate.HasWrittenSince(before));
        Assert.False(_gate.HasWrittenSince(whileRefused));
    }

    private static void Append(AofStream stream)
    {
        stream.Append("set"u8, 0);
        stream.EndOfCommand();
        stream.EndTurn();
    }

    private AofStream Open(FsyncPolicy policy)
    {
        var stream = new AofStream(_machine.Machine, _file, policy, () => { });
        _gate.Use(stream);
        return stream;
    }

    private bool Holds(string client, bool isAfterWrite = true, bool isAboutData = true) =>
        _gate.Holds(new RecordingHeldConnection(client, _events), isAfterWrite, isAboutData);

    private bool HoldsForQuorum(string client, long offset)
    {
        (_quorum.IsOn, _quorum.Offset) = (true, offset);
        return Holds(client);
    }

    private List<string> Look()
    {
        _gate.ReleaseReady();
        return _events;
    }

    private sealed class FakeWriteQuorumState : IWriteQuorumState
    {
        public bool IsOn { get; set; }

        public bool ServesByLease => IsOn;

        public bool HoldsReplies => Offset > AnswerableOffset;

        public long Offset { get; set; }

        public long AnswerableOffset { get; set; }

        public TimeSpan ReplyTimeout => TimeSpan.FromSeconds(1);

        public long RequestLeadershipProof() => 0;
    }

    private sealed class RecordingHeldConnection(string name, List<string> events) : IConnectionAwaitingCommit
    {
        public Queue<Action> AfterRelease { get; } = new();

        public void FailHeld(string error) => events.Add($"{name} {error}");

        public void FailHeldUnknown(bool endsAnyway) => events.Add(endsAnyway ? $"{name} unknown, ends" : $"{name} unknown");

        public void ReleaseHeld() => events.Add($"{name} released");

        public void SendReleased()
        {
            if (AfterRelease.TryDequeue(out var next))
            {
                next();
            }
        }
    }
}
