using System.Text.RegularExpressions;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Tests that a key looks the same to clients after its hash slot has moved to another shard.</summary>
public sealed class MovedKeyTests : IDisposable
{
    private static readonly string Long = new('x', 100);

    private readonly TestNode _source = new();
    private readonly TestNode _target = NodeOf("b", First, Begun);

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    [Theory]
    [InlineData("noeviction", "IDLETIME")]
    [InlineData("allkeys-lfu", "FREQ")]
    public void Every_type_keeps_its_value_expiry_encoding_and_LRU_or_LFU_data(string policy, string use)
    {
        SetPolicy(policy);
        WriteEveryKind();
        string[] keys = [.. _source.Do("KEYS", "*").Items.Select(key => key.Text)];
        for (int i = 0; i < keys.Length; i++)
        {
            _source.NowMs += 1000;
            Write(i % 7, _ => $"TOUCH {keys[i]}");
            Write(i % 2, _ => $"PEXPIRE {keys[i]} {1_000_000 + i}");
        }

        _source.NowMs += 90_000;
        MoveAll();
        foreach (string key in keys)
        {
            AssertSame($"OBJECT {use} {key}", $"TYPE {key}", $"OBJECT ENCODING {key}", $"PEXPIRETIME {key}");
        }

        Assert.Equal(DataDigest.Of(_source.Store), DataDigest.Of(_target.Store));
        Assert.All((string[])["hash", "shrunk-expiring-hash", "large-hash"], key => AssertSame($"HPEXPIRETIME {{hello}}{key} FIELDS 2 f1 f2"));
    }

    [Theory]
    [InlineData(10, 10, false)]
    [InlineData(5000, 10, false)]
    [InlineData(100, 100_000, false)]
    [InlineData(10, 10, true)]
    [InlineData(100_000, 1, true)]
    [Trait("Suite", "Slow")]
    public void A_stream_keeps_its_ids_groups_consumers_and_pending_entries(int entries, int size, bool isEmptied)
    {
        string text = new('x', size);
        Write(entries, i => $"XADD hello {i + 1}-1 text {text}");
        Write("XADD hello 900000-5 a b", "XGROUP CREATE hello group 0", "XGROUP CREATE hello later $", "XGROUP CREATECONSUMER hello group lazy");
        Write("XREADGROUP GROUP group me COUNT 6 STREAMS hello >", "XREADGROUP GROUP group you STREAMS hello >", "XCLAIM hello group you 0 2-1");
        Write("XACK hello group 3-1", "XDEL hello 5-1 900000-5", isEmptied ? "XTRIM hello MAXLEN 0" : "XTRIM hello MINID 2-0");
        MoveAll();
        AssertSame("XINFO GROUPS hello", "XINFO CONSUMERS hello group", "XPENDING hello group", "XPENDING hello group - + 200");

        // Leave the radix tree statistics out of the comparison, because they depend on the stream's memory layout.
        string State(TestNode node) => Regex.Replace(node.Line("XINFO STREAM hello FULL COUNT 10"), "radix-tree-keys.*?last-generated-id", "");
        Assert.Equal(State(_source), State(_target));
        AssertSame("XAUTOCLAIM hello group other 0 0 COUNT 8 JUSTID");
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public void A_stream_keeps_its_nacked_entries_and_idempotent_ids(int size)
    {
        string text = new('x', size);
        Write(100, i => $"XADD hello {i + 1}-1 text {text}");
        Write(
            "XGROUP CREATE hello group 0", "XREADGROUP GROUP group me COUNT 6 STREAMS hello >", "XNACK hello group FATAL IDS 3 5-1 2-1 4-1", "XDEL hello 2-1");
        Write("XCFGSET hello IDMP-MAXSIZE 2", "XADD hello IDMP p a * f v", "XADD hello IDMP p b * f v");
        Write($"XDEL hello {_source.NowMs}-0");
        MoveAll();
        AssertSame("XPENDING hello group - + 10", "XREADGROUP GROUP group you CLAIM 0 COUNT 3 STREAMS hello >");
        AssertSame("XADD hello IDMP p a * f v", "XADD hello IDMP p c * f v", "XADD hello IDMP p b * f v", "XADD hello IDMP p a * f v");
    }

    [Fact]
    public void A_large_stream_keeps_a_last_id_that_is_below_a_deleted_one()
    {
        string text = new('x', 100_000);
        Write(100, i => $"XADD hello {i + 1}-1 text {text}");
        Write("XADD hello 900-1 f v", "XDEL hello 900-1", "XSETID hello 500-7");
        MoveAll();
        AssertSame("XADD hello 500-* f v");
    }

    [Fact]
    public void The_replicas_of_the_target_get_pending_entries_that_were_deleted()
    {
        using TestNode replica = NodeOf("b", First, Begun);
        TestClient source = _target.StartImport(), master = replica.Follow();
        source.Line("XGROUP CREATE hello group 0 MKSTREAM");
        source.Line("XCLAIM hello group me 0 1-1 TIME 5 RETRYCOUNT 2 FORCE JUSTID");
        Array.ForEach(_target.Propagated, command => master.DoMany(command.Split(' ')));
        Assert.Equal(DataDigest.Of(_target.Store), DataDigest.Of(replica.Store));
        replica.Learn(Completed);
        replica.Promote();
        Assert.Contains("1-1", replica.Line("XPENDING hello group - + 10"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allkeys-lru", "IDLETIME", 0)]
    [InlineData("allkeys-lfu", "FREQ", 5)]
    public void A_key_from_a_source_whose_clock_is_ahead_does_not_look_unused(string policy, string use, int expected)
    {
        SetPolicy(policy);
        _source.NowMs += 300_000;
        _source.Line("SET hello 1");
        MoveAll(targetBehindMs: 300_000);
        Assert.Equal($"(integer) {expected}", _target.Line($"OBJECT {use} hello"));
    }

    [Fact]
    public void Entries_that_a_group_reads_during_the_move_are_counted()
    {
        Write("XADD hello 1-1 f a", "XADD hello 2-1 f b", "XADD hello 3-1 f c", "XGROUP CREATE hello group 0",
            "XREADGROUP GROUP group me COUNT 2 STREAMS hello >");
        TestClient connection = _target.StartImport();

        // Leave out XGROUP SETID, which carries the consumer group's read count, because earlier releases do not send it.
        foreach (string command in _source.Propagated.Where(command => !command.StartsWith("XGROUP SETID", StringComparison.Ordinal)))
        {
            connection.Line(command);
        }

        Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
        _target.Learn(Completed);
        AssertSame("XINFO GROUPS hello");
    }

    private void WriteEveryKind()
    {
        Write("SET {hello}number 42", "SET {hello}text a", $"SET {{hello}}long {Long}", "APPEND {hello}raw 1", "APPEND {hello}raw 2",
            "INCRBYFLOAT {hello}float 3");
        Write(
            "PFADD {hello}log a b", "SETBIT {hello}bits 20000 1", "GEOADD {hello}places 13.4 52.5 here", "RPUSH {hello}list a 1", "XADD {hello}stream 1-1 f v");
        Write("SADD {hello}integers 1 2", "SADD {hello}set a", "SADD {hello}shrunk-set 1 a", "SREM {hello}shrunk-set a");
        Write("ZADD {hello}zset 0.1 a -inf b", $"ZADD {{hello}}shrunk-zset 1 a 2 {Long}", $"ZREM {{hello}}shrunk-zset {Long}");
        Write("HSET {hello}hash f1 a f2 b", $"HSET {{hello}}shrunk-hash f1 {Long}", "HSET {hello}shrunk-hash f1 a");
        Write($"HSET {{hello}}shrunk-expiring-hash f1 a f2 {Long}", "HSET {hello}shrunk-expiring-hash f2 b");
        Write(3000, i => $"HSET {{hello}}large-hash f{i} {i}");
        Write(3000, i => $"SADD {{hello}}large-set {i}");
        Write(3000, i => $"ZADD {{hello}}large-zset {i / 7.0:R} m{i}");
        Write(3000, i => $"RPUSH {{hello}}large-list {i} {Long}");
        Write(3000, i => $"XADD {{hello}}large-stream {i + 1}-0 f {Long}");
        Write([.. ((string[])["hash", "shrunk-expiring-hash", "large-hash"]).Select(key => $"HPEXPIRE {{hello}}{key} 900000 FIELDS 1 f1")]);
        Write("SELECT 3", "SET {hello}elsewhere 1 PX 900000", "SELECT 0");
    }

    private void SetPolicy(string policy) => Array.ForEach([_source, _target], node => node.Line($"CONFIG SET maxmemory-policy {policy} lfu-log-factor 0"));

    private void Write(params string[] commands)
    {
        foreach (string command in commands)
        {
            _source.NowMs += 7;
            Assert.DoesNotContain("(error)", _source.Line(command), StringComparison.Ordinal);
        }
    }

    private void Write(int count, Func<int, string> command)
    {
        for (int i = 0; i < count; i++)
        {
            _source.Line(command(i));
        }
    }

    private void MoveAll(long targetBehindMs = 0)
    {
        _target.NowMs = _source.NowMs - targetBehindMs;
        TestClient connection = _target.StartImport();
        var dump = new SnapshotCommandDump(_source.Store.TryBeginSnapshot(inParts: true)!, _ => true, _source.NowMs, SystemClock.Instance,
            SystemBackgroundWorkRunner.Instance)
        { UsesLfu = _source.Settings.MaxMemoryPolicy.IsLfu };
        while (!dump.IsComplete)
        {
            _target.Send(connection, dump.WritePiece());
        }

        Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
        _target.Learn(Completed);
    }

    private void AssertSame(params string[] questions)
    {
        foreach (string question in questions)
        {
            Assert.Equal($"{question}: {_source.Line(question)}", $"{question}: {_target.Line(question)}");
        }
    }
}
