using System.Text;
using AkkaKv.Engine.Cluster;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>The stream that the target of a slot move receives: a snapshot of the keys, then every change.</summary>
public sealed class SlotMoveStreamTests : IDisposable
{
    private const int Everywhere = KeySlot.Count - 1;

    private readonly TestNode _source = new();
    private readonly TestNode _target = new();

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    [Fact]
    public void Values_of_every_kind_and_size_arrive()
    {
        _source.Line("SET text hello");
        _source.Line("SET number 42");
        _source.Line("SET passing x PX 100000");
        _source.Line("SELECT 3");
        _source.Line("ZADD scores 1.5 a -inf b 3e300 c 0.1 d");
        _source.Line("XADD stream 1-1 f v");
        _source.Line("SELECT 0");
        for (int i = 0; i < 3000; i++)
        {
            _source.Line($"HSET hash f{i} v{i}");
            _source.Line($"SADD set m{i}");
            _source.Line($"ZADD zset {i / 7.0:R} m{i}");
            _source.Line($"RPUSH list {i} e{i}");
            _source.Line($"XADD events {i + 1}-0 field {i}");
        }

        _source.Line("XGROUP CREATE events group 0");
        _source.Line("XREADGROUP GROUP group me COUNT 10 STREAMS events >");
        _source.Line("PEXPIRE hash 200000");
        Copy(_ => true);
        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
        _target.Line("SELECT 0");
        Assert.Equal(_source.Line("PEXPIRETIME hash"), _target.Line("PEXPIRETIME hash"));
        Assert.Equal(_source.Line("XPENDING events group"), _target.Line("XPENDING events group"));
    }

    [Fact]
    public void Short_strings_are_batched_and_each_arrives_in_its_database()
    {
        foreach (int database in (int[])[5, 0])
        {
            _source.Line($"SELECT {database}");
            for (int i = 0; i < 1000; i++)
            {
                _source.Do("SET", $"key:{i}", i % 100 == 0 ? new string('x', 1020 + (i / 100)) : $"{database}{i}");
            }

            _source.Line("PEXPIRE key:7 100000");
        }

        Copy(_ => true);
        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
        Assert.Contains("cmdstat_set:calls=12,", _target.Line("INFO commandstats"), StringComparison.Ordinal);
    }

    [Fact]
    public void Fields_of_a_large_hash_keep_their_expiry_times()
    {
        for (int i = 0; i < 2000; i++)
        {
            _source.Line($"HSET hash f{i} v{i}");
        }

        _source.Line("HPEXPIRE hash 100000 FIELDS 2 f7 f1999");
        _source.Line("HPEXPIRE hash 200000 FIELDS 1 f8");
        Copy(_ => true);
        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
        const string Question = "HPEXPIRETIME hash FIELDS 4 f7 f8 f9 f1999";
        Assert.Contains("(integer) -1", _target.Line(Question), StringComparison.Ordinal);
        Assert.Equal(_source.Line(Question), _target.Line(Question));
    }

    [Fact]
    public void A_stream_that_is_too_large_for_one_command_arrives()
    {
        string text = new('x', 100_000);
        for (int i = 1; i <= 100; i++)
        {
            _source.Line($"XADD events {i}-1 text {text} number {i}");
        }

        _source.Line("XADD events 200-5 a b c d e f");
        _source.Line("XDEL events 5-1 200-5");
        _source.Line("XGROUP CREATE events group 0");
        _source.Line("XGROUP CREATE events later $");
        _source.Line("XGROUP CREATECONSUMER events group lazy");
        _source.Line("XREADGROUP GROUP group me COUNT 20 STREAMS events >");
        _source.Line("XACK events group 3-1");
        Copy(_ => true);
        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
        AssertSame("XINFO GROUPS events", "XINFO CONSUMERS events group", "XPENDING events group - + 100", "XRANGE events 98-0 +");
        Assert.Equal(StreamState(_source), StreamState(_target));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public void A_stream_without_entries_keeps_its_groups_and_last_id()
    {
        for (int i = 1; i <= 100_000; i++)
        {
            _source.Line($"XADD events {i}-1 a b");
        }

        _source.Line("XGROUP CREATE events group 0");
        _source.Line("XREADGROUP GROUP group me STREAMS events >");
        _source.Line("XTRIM events MAXLEN 0");
        Copy(_ => true);
        Assert.Equal("(integer) 0", _target.Line("XLEN events"));
        Assert.Equal(StreamState(_source), StreamState(_target));
        Assert.Contains("100000-1", _target.Line("XINFO GROUPS events"), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_keys_that_are_wanted_are_sent()
    {
        _source.Line("SET hello 1");
        _source.Line("SET bar 1");
        Copy(key => key.SequenceEqual("bar"u8));
        Assert.Equal("[\"bar\"]", _target.Line("KEYS *"));
    }

    [Fact]
    public void Changes_follow_and_those_of_other_slots_do_not()
    {
        SlotMoveStream stream = Follow(new SlotRange(866, 866));
        _source.Line("SET hello 1");
        _source.Line("SET bar 1");
        _source.Line("SELECT 2");
        _source.Line("RPUSH {hello}list a b c");
        _source.Line("LPOP {hello}list");
        _source.Line("MULTI");
        _source.Line("INCR hello");
        _source.Line("INCR bar");
        _source.Line("EXEC");
        Send(stream.Output);
        Assert.Equal("\"1\"", _target.Line("GET hello"));
        Assert.Equal("(nil)", _target.Line("GET bar"));
        _target.Line("SELECT 2");
        Assert.Equal("\"1\"", _target.Line("GET hello"));
        Assert.Equal("(integer) 2", _target.Line("LLEN {hello}list"));
        Assert.False(stream.IsBroken);
    }

    [Fact]
    public void A_command_with_keys_of_other_slots_is_sent_as_its_effects()
    {
        SlotMoveStream stream = Follow(new SlotRange(866, 866));
        _source.Line("SADD bar a b");
        _source.Line("SADD foo b c");
        _source.Line("MULTI");
        _source.Line("SUNIONSTORE hello foo bar");
        _source.Line("SADD hello d");
        _source.Line("EXEC");
        _source.Line("MSET {hello}x 1 bar 2");
        _source.Line("RENAME {hello}x foo");
        Send(stream.Output);
        Assert.Equal("(integer) 4", _target.Line("SCARD hello"));
        Assert.Equal("(integer) 1", _target.Line("DBSIZE"));
    }

    /// <summary>What a job queue does for each job. The slot of "b" moves, as does that of "hello", and that of "a" stays.</summary>
    [Theory]
    [InlineData("RPOPLPUSH {b}waiting {a}active")]
    [InlineData("LMOVE {b}waiting {a}active LEFT RIGHT")]
    [InlineData("LMOVE {a}waiting {b}active RIGHT LEFT")]
    public void Taking_a_job_sends_neither_the_backlog_nor_the_log_of_events(string take)
    {
        SlotMoveStream stream = Follow(new SlotRange(0, Everywhere / 2));
        for (int i = 1; i <= 1000; i++)
        {
            _source.Line($"RPUSH {take.Split(' ')[1]} job{i}");
            _source.Line($"XADD hello {i}-0 added {i}");
        }

        Send(stream.Output);
        _source.Line("MULTI");
        _source.Line(take);
        _source.Line("XADD hello 1001-0 active 1");
        _source.Line("EXEC");

        Assert.InRange(stream.Output.Length, 1, 300);
        Send(stream.Output);
        AssertSame("LRANGE {b}waiting 0 -1", "LRANGE {b}active 0 -1", "XLEN hello");
    }

    [Fact]
    public void Random_transactions_on_moving_and_staying_keys_leave_the_moving_keys_equal()
    {
        var random = new Random(7121);
        string[] keys = [.. Enumerable.Range(0, 16).Select(i => $"{{k{i / 2}}}{i}")];
        var moving = keys.Where(key => KeySlot.Of(Encoding.ASCII.GetBytes(key)) <= Everywhere / 2).ToList();
        Assert.InRange(moving.Count, 4, 12);
        SlotMoveStream stream = Follow(new SlotRange(0, Everywhere / 2));
        for (int round = 0; round < 1500; round++)
        {
            _source.Line("MULTI");
            for (int count = random.Next(1, 8); count > 0; count--)
            {
                _source.Line(ListCommand(random, keys));
            }

            _source.Line("EXEC");
            Send(stream.Output);
            AssertSame([.. moving.Select(key => $"LRANGE {key} 0 -1")]);
        }
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("FLUSHDB")]
    [InlineData("SWAPDB 0 1")]
    public void A_command_that_changes_keys_without_naming_them_breaks_the_move(string command)
    {
        SlotMoveStream stream = Follow(new SlotRange(866, 866));
        _source.Line("SET hello 1");
        Assert.False(stream.IsBroken);
        _source.Line(command);
        Assert.True(stream.IsBroken);
    }

    /// <summary>Tests that a slot move's source and target end up with equal data, whatever commands run while the keys are being copied.</summary>
    [Fact]
    public void Random_commands_during_the_copy_leave_the_same_data_on_both_sides()
    {
        var random = new Random(2311);
        string[] keys = [.. Enumerable.Range(0, 40).Select(i => $"k{i}")];
        for (int i = 0; i < 400; i++)
        {
            _source.Line(Command(random, keys));
        }

        SlotMoveStream stream = Follow(new SlotRange(0, Everywhere));
        var dump = new SnapshotCommandDump(
            _source.Store.TryBeginSnapshot(inParts: true)!, _ => true, _source.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
        for (int i = 0; i < 800; i++)
        {
            _source.Line(Command(random, keys));
            if (i % 50 == 0 && !dump.IsComplete)
            {
                Send(dump.WritePiece());
            }
        }

        while (!dump.IsComplete)
        {
            Send(dump.WritePiece());
        }

        Send(stream.Output);
        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
    }

    private static string Command(Random random, string[] keys)
    {
        string key = random.GetItems(keys, 1)[0];
        string other = random.GetItems(keys, 1)[0];
        int number = random.Next(600);
        return random.Next(12) switch
        {
            0 => $"SET {key} {number}",
            1 => $"DEL {key}",
            2 or 3 => $"HSET {key} f{number} {number} g{number} x",
            4 or 5 => $"SADD {key} {number} m{number}",
            6 or 7 => $"ZADD {key} {number} m{number}",
            8 => $"RPUSH {key} {number} {number} {number}",
            9 => $"RENAME {key} {other}",
            10 => $"LPOP {key}",
            _ => $"INCR {key}",
        };
    }

    private static string ListCommand(Random random, string[] keys)
    {
        string key = random.GetItems(keys, 1)[0];
        string other = random.GetItems(keys, 1)[0];
        return random.Next(12) switch
        {
            0 => $"RENAME {key} {other}",
            1 => $"COPY {key} {other} REPLACE",
            2 => $"DEL {key} {other}",
            3 => $"RPOPLPUSH {key} {other}",
            4 => $"LMOVE {key} {other} left right",
            5 => $"BLMOVE {key} {other} RIGHT RIGHT 0",
            6 => $"LPOP {key}",
            _ => $"RPUSH {key} {random.Next(600)} {random.Next(600)}",
        };
    }

    /// <summary>A stream's state, without its memory layout.</summary>
    private static string StreamState(TestNode node)
    {
        string state = node.Line("XINFO STREAM events");
        int tree = state.IndexOf("radix-tree-keys", StringComparison.Ordinal);
        return state[..tree] + state[state.IndexOf("last-generated-id", StringComparison.Ordinal)..];
    }

    private void AssertSame(params string[] questions)
    {
        foreach (string question in questions)
        {
            Assert.Equal(_source.Line(question), _target.Line(question));
        }
    }

    private SlotMoveStream Follow(SlotRange slots)
    {
        _source.Engine.Propagation.ForgetSelectedDatabase();
        return _source.Replication.Moving = _source.Engine.CreateSlotMoveStream(new SlotMove("m1", "a", "b", [slots]));
    }

    private void Copy(Func<ReadOnlySpan<byte>, bool> isWanted)
    {
        var dump = new SnapshotCommandDump(
            _source.Store.TryBeginSnapshot(inParts: true)!, isWanted, _source.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
        while (!dump.IsComplete)
        {
            Send(dump.WritePiece());
        }
    }

    private void Send(OutputBuffer commands)
    {
        byte[] bytes = commands.ToArray();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        for (int i = 0; i < batch.Count; i++)
        {
            _target.Engine.Execute(_target.Client.Session, batch[i], _target.NowMs);
        }

        Assert.DoesNotContain(_target.Client.Received(), reply => reply.ToString().StartsWith("(error)", StringComparison.Ordinal));
        commands.Clear();
    }
}
