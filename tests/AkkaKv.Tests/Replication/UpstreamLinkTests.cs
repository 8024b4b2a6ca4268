using System.Text;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class UpstreamLinkTests
{
    private const string Id = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private const string OtherId = "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb";

    private readonly List<UpstreamLinkEffect> _outbox = [];

    [Fact]
    public void The_handshake_introduces_the_replica_as_redis_does()
    {
        var link = Started(new UpstreamSettings("h", 6379, 6380, AnnouncedAddress: "10.0.0.5", User: "repl", Password: "secret"));
        Assert.Equal(["send PING"], Step(link, UpstreamLinkInput.ConnectedToMaster.Instance));
        Assert.Equal(
            ["send AUTH repl secret", "send REPLCONF listening-port 6380", "send REPLCONF ip-address 10.0.0.5", "send REPLCONF version 9.0.0",
                "send REPLCONF capa eof capa psync2 capa stream-state capa module-types capa search-indexes capa time-series"],
            Receive(link, "-NOAUTH Authentication required.\r\n"));
        Assert.Empty(Receive(link, "+OK\r\n+OK\r\n-ERR Unrecognized REPLCONF option: ip-address\r\n-ERR Unrecognized REPLCONF option: version\r\n"));
        Assert.Equal(
            ["say Partial resynchronization not possible (no cached master)", "send PSYNC ? -1"], Receive(link, "+OK\r\n"));
    }

    [Fact]
    public void A_snapshot_with_an_unsupported_type_is_reported_once_and_not_asked_for_again_for_minutes()
    {
        var link = Transferring("$100\r\n");
        var failed = new UpstreamLinkInput.SnapshotLoadFailed("an array", IsUnsupported: true);
        Assert.Contains(Step(link, failed), line => line.Contains("(an array)", StringComparison.Ordinal));
        Assert.Empty(Step(link, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.None, 0)));
        Assert.Empty(Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, now: 120_000));
        Assert.Contains("connect", Step(link, UpstreamLinkInput.CancelReconnectBackoff.Instance, now: 120_001));
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        Receive(link, $"+PONG\r\n+OK\r\n+OK\r\n+OK\r\n+FULLRESYNC {Id} 420\r\n$100\r\n");
        var again = Step(link, failed);
        Assert.Contains("abandon", again);
        Assert.DoesNotContain(again, line => line.Contains("(an array)", StringComparison.Ordinal));
    }

    [Fact]
    public void A_replica_with_a_history_asks_for_its_next_byte() =>
        Assert.Equal("send PSYNC aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 421", UntilSync(new(ReplicationId.Parse(Id), 420)).Last);

    [Theory]
    [InlineData("+CONTINUE\r\n", "continue 0000000000000000000000000000000000000000")]
    [InlineData("+CONTINUE " + OtherId + "\r\n", "continue " + OtherId)]
    public void Continuing_starts_the_stream_and_confirms_at_once(string answer, string expected)
    {
        var (link, _) = UntilSync(new(ReplicationId.Parse(Id), 420));
        Assert.Equal(
            ["say Successful partial resynchronization with master.", expected, "up", "send REPLCONF ACK 420"], Receive(link, answer));
        Assert.Equal(0, link.Receive(0, "*1\r\n"u8.ToArray(), _outbox));
    }

    [Fact]
    public void A_replica_with_an_append_only_file_reports_its_fsynced_offset()
    {
        var (link, _) = UntilSync(new(ReplicationId.Parse(Id), 420));
        link.FsyncedOffset = 400;
        Assert.Contains("send REPLCONF ACK 420 FACK 400", Receive(link, "+CONTINUE\r\n"));
        link.FsyncedOffset = 430;
        Assert.Equal(["send REPLCONF ACK 430 FACK 430"], Step(link, new UpstreamLinkInput.AckRequested(430)));
        link.FsyncedOffset = null;
        Assert.Equal(["send REPLCONF ACK 440"], Step(link, new UpstreamLinkInput.AckRequested(440)));
    }

    [Fact]
    public void Fsynced_offsets_of_replicas_count_as_reported_and_only_while_online()
    {
        var roster = new AttachedReplicaList();
        roster.Add(1, "h", 1, now: 0);
        roster.Add(2, "h", 2, now: 0);
        roster.AcknowledgeFsync(1, 100);
        Assert.Equal(0, roster.CountFsynced(100));
        roster.Change(1, ReplicaState.Online, now: 0);
        roster.Change(2, ReplicaState.Online, now: 0);
        Assert.Equal((1, 0), (roster.CountFsynced(100), roster.CountFsynced(101)));
        Assert.Equal(1, roster.CountFsynced(0));
    }

    [Fact]
    public void A_snapshot_of_known_length_ends_where_the_stream_begins()
    {
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        Assert.Equal([$"say Full resync from master: {Id}:420", $"begin {Id} 420"], Receive(link, $"+FULLRESYNC {Id} 420\r\n"));
        Assert.Equal(["say MASTER <-> REPLICA sync: receiving 5 bytes from master"], Receive(link, "\n\n$5\r\n"));
        Assert.Equal(["load abc"], Receive(link, "abc"));
        Assert.Equal(new SyncProgress(5, 3), link.View().Sync);
        Assert.Equal(["load de", "end"], Receive(link, "de*1\r\n", used: 2));
        Assert.Equal(0, link.Receive(0, "*1\r\n"u8.ToArray(), _outbox));
        Assert.Equal(
            ["say MASTER <-> REPLICA sync: Finished with success", "up", "send REPLCONF ACK 420"],
            Step(link, UpstreamLinkInput.SnapshotLoadCompleted.Instance));
    }

    [Fact]
    public void An_end_mark_is_found_however_the_bytes_are_cut()
    {
        // The snapshot's payload contains prefixes of its end marker, even directly before the real marker.
        var mark = "abab" + new string('z', 36);
        var payload = "ab...abab...abababzz" + "aba";
        var bytes = payload + mark + "*1\r\n";
        for (var first = 1; first < bytes.Length; first++)
        {
            for (var size = 1; size < 50; size += 3)
            {
                var link = Transferring($"$EOF:{mark}\r\n");
                Assert.Equal(payload, LoadInPieces(link, bytes, first, size, out var left));
                Assert.Equal("*1\r\n", left);
            }
        }
    }

    [Fact]
    public void An_empty_snapshot_is_complete_at_once()
    {
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        Receive(link, $"+FULLRESYNC {Id} 0\r\n");
        Assert.Equal("end", Receive(link, "$0\r\n")[^1]);
    }

    [Theory]
    [InlineData("-LOADING Redis is loading the dataset in memory\r\n")]
    [InlineData("-NOMASTERLINK Can't SYNC while not connected with my master\r\n")]
    [InlineData("-ERR unknown command 'PSYNC'\r\n")]
    [InlineData("+FULLRESYNC short 12\r\n")]
    [InlineData("+FULLRESYNC " + Id + " -12\r\n")]
    [InlineData("+FULLRESYNC " + Id + "\r\n")]
    [InlineData("+CONTINUE " + Id + "\r\n")]
    [InlineData("+CONTINUE\r\n")]
    [InlineData("HTTP/1.1 400 Bad Request\r\n")]
    public void An_answer_to_PSYNC_that_cannot_be_used_is_a_reason_to_try_again_later(string answer)
    {
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        Assert.Equal(["disconnect", $"say Unexpected reply to PSYNC from master: {answer.TrimEnd()}", "ask position"], Receive(link, answer));
        Assert.Equal(UpstreamState.Waiting, link.State);
    }

    [Fact]
    public void A_master_that_has_not_verified_its_data_yet_is_logged_in_plain_words()
    {
        // Masters of all releases send exactly this text.
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        var effects = Receive(link, "-NOMASTERLINK Can't SYNC before this master knows that it has everything\r\n");
        Assert.Contains("until it has verified that it has every acknowledged write", effects[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$EOF:short\r\n")]
    [InlineData("$-5\r\n")]
    [InlineData("-ERR Fork failed\r\n")]
    public void An_invalid_header_abandons_the_snapshot(string header)
    {
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        Receive(link, $"+FULLRESYNC {Id} 420\r\n");
        Assert.Equal(["abandon", "disconnect", $"say MASTER aborted replication with an error: {header.TrimEnd()}", "ask position"], Receive(link, header));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_loaded_is_asked_for_again()
    {
        var link = Transferring("$5\r\n");
        Assert.Equal(["abandon", "disconnect", "say RDB: bad", "ask position"], Step(link, new UpstreamLinkInput.SnapshotLoadFailed("RDB: bad")));
    }

    [Fact]
    public void An_overlong_reply_line_is_refused()
    {
        var link = Started(new UpstreamSettings("h", 1, 2));
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        Assert.Contains("say the master's answer is too long", Receive(link, new string('x', 5000)));
    }

    [Fact]
    public void A_master_that_is_loading_is_asked_again() => Assert.Contains(
        "say Error reply to PING from master: '-LOADING Redis is loading the dataset in memory'",
        Receive(ConnectedLink(), "-LOADING Redis is loading the dataset in memory\r\n"));

    [Fact]
    public void While_a_snapshot_arrives_the_master_sees_a_newline_each_second()
    {
        var link = Transferring("$5\r\n");
        Assert.Equal(1000, link.NextDeadline);
        Assert.Empty(Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, 999));
        Assert.Equal(["send \n"], Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, 1000));
    }

    [Fact]
    public void The_link_disconnects_from_a_master_that_is_silent_for_the_timeout()
    {
        var (link, _) = UntilSync(new(ReplicationId.Parse(Id), 420));
        Receive(link, "+CONTINUE\r\n");
        Assert.DoesNotContain("disconnect", Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, 59_999));
        Assert.Contains("disconnect", Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, 60_000));
    }

    [Fact]
    public void Stopping_disconnects_and_reports_that_the_link_is_down()
    {
        var (link, _) = UntilSync(new(ReplicationId.Parse(Id), 420));
        Receive(link, "+CONTINUE\r\n");
        Assert.Equal(
            ["disconnect", "down The link to the master is closed: this node stops following it"], Step(link, UpstreamLinkInput.StopReplicating.Instance));
        Assert.Equal((UpstreamState.Stopped, long.MaxValue), (link.State, link.NextDeadline));
        Assert.Equal(["ask position"], Step(link, UpstreamLinkInput.StartReplicating.Instance));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Garbage_from_the_master_never_breaks_the_link_core(int seed)
    {
        var random = new Random(seed);
        string[] words = ["+PONG\r\n", "+OK\r\n", "+CONTINUE\r\n", $"+FULLRESYNC {Id} 1\r\n", "$5\r\n", "$EOF:" + new string('e', 40) + "\r\n", "\n",
            "-ERR x\r\n"];
        for (var round = 0; round < 3000; round++)
        {
            var link = ConnectedLink();
            for (var piece = 0; piece < 12; piece++)
            {
                var noise = new byte[random.Next(0, 8)];
                random.NextBytes(noise);
                byte[] bytes = random.Next(4) == 0 ? noise : Encoding.ASCII.GetBytes(words[random.Next(words.Length)]);
                _outbox.Clear();
                Assert.InRange(link.Receive(0, bytes, _outbox), 0, bytes.Length);
                if (link.State == UpstreamState.Loading)
                {
                    link.Step(
                        0, random.Next(2) == 0 ? UpstreamLinkInput.SnapshotLoadCompleted.Instance : new UpstreamLinkInput.SnapshotLoadFailed("no"), _outbox);
                }
            }
        }
    }

    private string LoadInPieces(UpstreamLink link, string bytes, int first, int size, out string left)
    {
        var loaded = "";
        var at = 0;
        while (link.State == UpstreamState.ReceivesSnapshot)
        {
            var piece = Encoding.ASCII.GetBytes(bytes.Substring(at, Math.Min(at == 0 ? first : size, bytes.Length - at)));
            _outbox.Clear();
            at += link.Receive(0, piece, _outbox);
            loaded += string.Concat(_outbox.OfType<UpstreamLinkEffect.LoadSnapshotBytes>().Select(load => Encoding.ASCII.GetString(load.Bytes.Span)));
        }

        left = bytes[at..];
        return loaded;
    }

    private UpstreamLink Started(UpstreamSettings settings, UpstreamLinkInput.ReplicationPositionReported? position = null)
    {
        var link = new UpstreamLink(settings);
        Assert.Equal(["ask position"], Step(link, UpstreamLinkInput.StartReplicating.Instance));
        Assert.Contains("connect", Step(link, position ?? new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.None, 0)));
        return link;
    }

    private UpstreamLink ConnectedLink()
    {
        var link = Started(new UpstreamSettings("h", 1, 2));
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        return link;
    }

    [Fact]
    public void Failed_full_resynchronisations_are_retried_with_backoff()
    {
        var link = Started(new UpstreamSettings("h", 1, 2, RetrySpread: 0.5), new(ReplicationId.None, 0));
        List<long> pauses = [];
        for (var (now, failures) = (0L, 0); failures < 7; failures++)
        {
            Step(link, UpstreamLinkInput.ConnectedToMaster.Instance, now);
            Receive(link, "+PONG\r\n");
            Receive(link, "+OK\r\n+OK\r\n+OK\r\n");
            Receive(link, $"+FULLRESYNC {Id} 420\r\n$10\r\nREDIS");
            Step(link, new UpstreamLinkInput.DisconnectedFromMaster("cut"), now);
            Step(link, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.None, 0), now);
            pauses.Add(link.NextDeadline - now);
            now = link.NextDeadline;
            Assert.Equal("connect", Step(link, UpstreamLinkInput.UpstreamTimerTick.Instance, now)[^1]);
        }

        Assert.Equal([75, 1_500, 3_000, 6_000, 12_000, 15_000, 15_000], pauses);
    }

    [Fact]
    public void Changed_credentials_are_tried_without_waiting_for_the_pause_after_a_refusal()
    {
        var link = Started(new UpstreamSettings("h", 1, 2, Password: "old"));
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        Assert.Contains("send AUTH old", Receive(link, "-NOAUTH Authentication required.\r\n"));
        Assert.Contains("ask position", Receive(link, "-WRONGPASS invalid username-password pair or user is disabled.\r\n"));
        Step(link, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.None, 0));
        Assert.Equal(50, link.NextDeadline);
        link.Settings = link.Settings with { Password = "new" };
        Assert.Equal("connect", Step(link, UpstreamLinkInput.ReconnectNow.Instance)[^1]);
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        Assert.Contains("send AUTH new", Receive(link, "-NOAUTH Authentication required.\r\n"));
    }

    [Fact]
    public void Changed_credentials_replace_an_attempt_that_has_not_logged_in_yet()
    {
        var link = ConnectedLink();
        Assert.Equal(
            ["disconnect", "say Reconnecting to the master, because the settings have changed", "ask position"],
            Step(link, UpstreamLinkInput.ReconnectNow.Instance));
        Assert.Equal("connect", Step(link, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.None, 0))[^1]);
    }

    [Fact]
    public void Changed_credentials_disturb_neither_a_stream_nor_a_snapshot()
    {
        Assert.Empty(Step(Transferring("$5\r\n"), UpstreamLinkInput.ReconnectNow.Instance));
        var (link, _) = UntilSync(new(ReplicationId.Parse(Id), 420));
        Receive(link, "+CONTINUE\r\n");
        Assert.Empty(Step(link, UpstreamLinkInput.ReconnectNow.Instance));
    }

    [Fact]
    public void A_target_of_a_failover_is_asked_to_take_over_until_it_has_answered_once()
    {
        var position = new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.Parse(Id), 420);
        var (link, last) = UntilSync(position, TakeoverRequest.Lossless);
        Assert.Equal($"send PSYNC {Id} 421 FAILOVER", last);
        Assert.Equal("failover accepted True", Receive(link, $"+CONTINUE {OtherId}\r\n")[0]);
        Step(link, new UpstreamLinkInput.DisconnectedFromMaster("cut"));
        Assert.Equal($"send PSYNC {Id} 421", AgainUntilSync(link, position));

        (link, _) = UntilSync(position, TakeoverRequest.Lossless);
        Assert.Equal("failover accepted False", Receive(link, "-ERR PSYNC FAILOVER replid must match my replid.\r\n")[0]);
        (link, _) = UntilSync(position, TakeoverRequest.Lossless);
        Assert.Equal("failover accepted False", Receive(link, "-ERR PSYNC FAILOVER can't be sent to a master.\r\n")[0]);
    }

    [Fact]
    public void A_target_that_took_over_when_its_answer_was_lost_is_followed()
    {
        var position = new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.Parse(Id), 420);
        var (link, _) = UntilSync(position, TakeoverRequest.Lossless);
        Step(link, new UpstreamLinkInput.DisconnectedFromMaster("cut"));
        Assert.Equal($"send PSYNC {Id} 421 FAILOVER", AgainUntilSync(link, position));
        Assert.Equal("failover accepted True", Receive(link, "-ERR PSYNC FAILOVER can't be sent to a master.\r\n")[0]);
        Assert.Equal($"send PSYNC {Id} 421", AgainUntilSync(link, position));
    }

    private string AgainUntilSync(UpstreamLink link, UpstreamLinkInput.ReplicationPositionReported position)
    {
        Step(link, position, now: 5_000);
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance, now: 5_000);
        Receive(link, "+PONG\r\n");
        return Receive(link, "+OK\r\n+OK\r\n+OK\r\n")[^1];
    }

    private (UpstreamLink Link, string Last) UntilSync(UpstreamLinkInput.ReplicationPositionReported position, TakeoverRequest takeover = TakeoverRequest.None)
    {
        var link = Started(new UpstreamSettings("h", 1, 2, Takeover: takeover), position);
        Step(link, UpstreamLinkInput.ConnectedToMaster.Instance);
        Receive(link, "+PONG\r\n");
        var last = Receive(link, "+OK\r\n+OK\r\n+OK\r\n")[^1];
        return (link, last);
    }

    private UpstreamLink Transferring(string header)
    {
        var (link, _) = UntilSync(new(ReplicationId.None, 0));
        Receive(link, $"+FULLRESYNC {Id} 420\r\n{header}");
        Assert.Equal(UpstreamState.ReceivesSnapshot, link.State);
        return link;
    }

    private List<string> Step(UpstreamLink link, UpstreamLinkInput input, long now = 0)
    {
        _outbox.Clear();
        link.Step(now, input, _outbox);
        return Describe();
    }

    private List<string> Receive(UpstreamLink link, string text, int? used = null)
    {
        _outbox.Clear();
        ReadOnlyMemory<byte> bytes = Encoding.ASCII.GetBytes(text);
        var total = 0;
        while (bytes.Length > 0 && link.Receive(0, bytes, _outbox) is > 0 and var taken)
        {
            bytes = bytes[taken..];
            total += taken;
        }

        Assert.Equal(used ?? text.Length, total);
        return Describe();
    }

    private List<string> Describe() => [.. _outbox.SelectMany(Describe)];

    private static IEnumerable<string> Describe(UpstreamLinkEffect effect) => effect switch
    {
        UpstreamLinkEffect.SendBytesToMaster send => Requests(Encoding.ASCII.GetString(send.Bytes.Span)),
        UpstreamLinkEffect.LogUpstreamMessage announce => [$"say {announce.Text}"],
        UpstreamLinkEffect.ConnectToMaster => ["connect"],
        UpstreamLinkEffect.DisconnectFromMaster => ["disconnect"],
        UpstreamLinkEffect.RequestReplicationPosition => ["ask position"],
        UpstreamLinkEffect.BeginSnapshotLoad begin => [$"begin {begin.Id} {begin.Offset}"],
        UpstreamLinkEffect.LoadSnapshotBytes load => [$"load {Encoding.ASCII.GetString(load.Bytes.Span)}"],
        UpstreamLinkEffect.FinishSnapshotLoad => ["end"],
        UpstreamLinkEffect.AbandonSnapshotLoad => ["abandon"],
        UpstreamLinkEffect.ResumePartialResync continued => [$"continue {continued.Id}"],
        UpstreamLinkEffect.FailoverTargetReplied answered => [$"failover accepted {answered.Accepted}"],
        UpstreamLinkEffect.LinkUp => ["up"],
        UpstreamLinkEffect.LinkDown down => [$"down {down.Reason}"],
        _ => throw new ArgumentOutOfRangeException(nameof(effect)),
    };

    /// <summary>Shows sent RESP arrays as "send WORD WORD", and any other text unchanged.</summary>
    private static IEnumerable<string> Requests(string text) => text[0] != '*'
        ? [$"send {text}"]
        : text.Split('*', StringSplitOptions.RemoveEmptyEntries)
            .Select(request => $"send {string.Join(' ', request.Split("\r\n").Skip(2).Where((_, index) => index % 2 == 0))}".TrimEnd());
}
