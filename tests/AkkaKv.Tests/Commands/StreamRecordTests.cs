using System.Buffers;
using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;
using Google.Protobuf;

namespace AkkaKv.Tests.Commands;

public sealed class StreamRecordTests : IDisposable
{
    private const string Write = "return redis.call('SET','a','1')";
    private const string DigestOfReturn1 = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

    private readonly TestNode _master = new();
    private readonly TestNode _replica = new();
    private readonly TestClient _routed;
    private readonly TestClient _link;

    public StreamRecordTests()
    {
        _master.Replication.FeatureLevel = FeatureLevels.StreamRecords;
        _routed = _master.Connect();
        _routed.Line("CLIENT ROUTED 1099511627776");
        _link = _replica.Connect();
        _link.Session.Kind = SessionKind.Master;
    }

    public void Dispose()
    {
        _master.Dispose();
        _replica.Dispose();
    }

    [Fact]
    public void A_record_is_in_one_transaction_with_the_writes_of_its_request_also_in_the_file_of_a_replica()
    {
        _routed.DoMany("EVAL", Write, "0");
        string[][] stream = Pass();

        Assert.Equal(["MULTI", "REPLCONF", "SET", "EXEC"], stream.Select(command => command[0]).Where(name => name != "SELECT"));
        Assert.Equal(["MULTI", "REPLCONF", "SET", "EXEC"], Take(_replica).Select(command => command[0]).Where(name => name != "SELECT"));
        Assert.Equal(_master.Engine.Definitions.GetRecords(), _replica.Engine.Definitions.GetRecords());
    }

    [Fact]
    public void A_record_of_a_transaction_that_never_ends_is_not_applied()
    {
        _routed.DoMany("EVAL", Write, "0");
        Array.ForEach(Take(_master)[..^1], command => _link.DoMany(command));

        Assert.Empty(_replica.Engine.Definitions.GetRecords());
    }

    [Fact]
    public void The_stream_and_a_snapshot_build_the_same_state()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            string script = $"return {random.Next(8)}";
            _routed.DoMany(random.Next(20) switch { 0 => ["SCRIPT", "FLUSH"], < 6 => ["SCRIPT", "LOAD", script], _ => ["EVAL", script, "0"] });
            Pass();
            using var fresh = new TestNode();
            fresh.Engine.Definitions.ReplaceRecords(_master.Engine.Definitions.GetRecords());

            Assert.Equal(_master.Engine.Definitions.GetRecords(), fresh.Engine.Definitions.GetRecords());
            Assert.Equal(_master.Engine.Definitions.GetRecords().ToHashSet(), _replica.Engine.Definitions.GetRecords().ToHashSet());
        }
    }

    [Fact]
    public void A_script_from_below_the_feature_level_is_recorded_once_when_a_replica_attaches()
    {
        _master.Replication.FeatureLevel = FeatureLevels.Initial;
        _routed.DoMany("SCRIPT", "LOAD", "return 1");
        Assert.Equal("SCRIPT", Assert.Single(Take(_master))[0]);
        Assert.Empty(_master.Engine.Definitions.GetRecords());

        _master.Replication.FeatureLevel = FeatureLevels.StreamRecords;
        _master.Engine.Events.ReplicaAttached();
        _master.Engine.Events.ReplicaAttached();
        Assert.Single(Pass());
        Assert.Equal("(integer) 1", _replica.Line($"EVALSHA {DigestOfReturn1} 0"));
    }

    [Theory]
    [InlineData("record:\u00c0\u003e\u0001")]
    [InlineData("record:\n\u007f")]
    [InlineData("record:")]
    public void An_unknown_or_damaged_record_is_an_error(string capability)
    {
        long errors = _link.Session.Reply.ErrorCount;
        _link.DoMany("REPLCONF", "capa", capability);

        Assert.Equal(errors + 1, _link.Session.Reply.ErrorCount);
    }

    [Fact]
    public void A_snapshot_with_an_unknown_record_is_refused()
    {
        using var store = new KeyValueStore(1, hashSeed: 1);
        using var snapshot = store.TryBeginSnapshot()!;
        var file = new ArrayBufferWriter<byte>();
        var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, null) { Records = [StreamRecord.Parser.ParseFrom([0xC0, 0x3E, 1])] };
        Assert.True(new StoreRdbWriter(snapshot, file, preamble).Continue(int.MaxValue));

        var reader = new RdbReader(new RdbKeyspaceLoader(_replica.Store));
        Assert.Contains(StreamRecords.Unreadable, Assert.Throws<RdbFormatException>(() => reader.Feed(file.WrittenSpan.ToArray())).Message);
    }

    [Fact]
    public void A_client_cannot_send_records_and_an_import_only_those_of_keys()
    {
        _routed.DoMany("SCRIPT", "LOAD", "return 1");
        string[] record = Assert.Single(Take(_master));
        using TestNode target = SlotMoveFixture.NodeOf("b", SlotMoveFixture.First, SlotMoveFixture.Begun);

        target.Client.DoMany(record);
        TestClient import = target.StartImport();
        Assert.StartsWith("(error)", import.Ask(record));
        Assert.Empty(target.Engine.Definitions.GetRecords());

        var tooLong = new KeyAttributes { Keys = ByteString.CopyFromUtf8("a"), KeyLengths = { uint.MaxValue, 2 }, Flags = { 0, 0 }, AccessClocks = { 0, 0 } };
        OwnedRequestArguments attributes = StreamRecords.Encode(new() { KeyAttributes = tooLong });
        Assert.Equal("(error) ERR Malformed key attributes", import.Ask("REPLCONF", "capa", Encoding.Latin1.GetString(attributes.View[2])));
    }

    [Fact]
    public void Random_records_survive_a_round_trip_and_no_damage_makes_the_parser_throw_or_accept_a_part()
    {
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            StreamRecord record = RandomRecord(random);
            Assert.True(StreamRecords.TryDecode(StreamRecords.Encode(record).View, out StreamRecord? read));
            Assert.Equal(record, read);

            byte[] payload = record.ToByteArray();
            Assert.Null(StreamRecords.Parse(payload.AsSpan(0, random.Next(payload.Length))));
            for (int left = random.Next(1, 4); left > 0; left--)
            {
                payload[random.Next(payload.Length)] = (byte)random.Next(256);
            }

            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.NotEqual(StreamRecord.KindOneofCase.None, StreamRecords.Parse(payload)?.KindCase);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
        }
    }

    private static StreamRecord RandomRecord(Random random)
    {
        ByteString Bytes() => ByteString.CopyFrom([.. Enumerable.Range(0, random.Next(200)).Select(_ => (byte)random.Next(256))]);
        return random.Next(6) switch
        {
            0 => new() { Script = new() { Source = Bytes(), IsEvictable = random.Next(2) == 0 } },
            1 => new() { ScriptsFlushed = true },
            2 => new() { QuorumMark = new() { Epoch = random.NextInt64(), Members = { "::1:7000", $"db:{random.Next()}" }, Readmitted = $"{random.Next()}" } },
            3 => new() { SlotMove = true },
            4 => new() { Flush = new() { UnixMs = random.NextInt64(), Client = $"addr=::1:{random.Next()} user=ä" } },
            _ => new() { KeyAttributes = new() { Keys = Bytes(), KeyLengths = { 1, 2 }, AccessClocks = { 7 }, Consumers = { new ConsumerSeen() } } },
        };
    }

    private static string[][] Take(TestNode node)
    {
        byte[] bytes = node.Replication.TakeStream();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        string[] Words(int index) => [.. Enumerable.Range(0, batch[index].Count).Select(word => Encoding.Latin1.GetString(batch[index][word]))];
        return [.. Enumerable.Range(0, batch.Count).Select(Words)];
    }

    /// <summary>Has the replica execute what the master has propagated, and returns that.</summary>
    private string[][] Pass()
    {
        string[][] stream = Take(_master);
        Array.ForEach(stream, command => _link.DoMany(command));
        Assert.Equal(0, _link.Session.Reply.ErrorCount);
        return stream;
    }
}
