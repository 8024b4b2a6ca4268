using System.Buffers;
using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.Backups.Replay;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Json;

/// <summary>The numbers of JSON writes, from clients and from the streams of servers with either rules.</summary>
public sealed class JsonNumberRulesTests : BackupReplayTestBase
{
    /// <summary>A document, a write, its result in Redis 8.8, and its result in earlier releases.</summary>
    public static TheoryData<string, string, string, string> Writes => new()
    {
        { "[10000000000000000000]", "JSON.NUMINCRBY j $[0] 7", "[10000000000000000007]", "[1e19]" },
        { "[9223372036854775807,1]", "JSON.NUMINCRBY j $[?(@>1)] 1", "[9223372036854775808,1]", "[-9223372036854775808,1]" },
        { "[9223372036854775808]", "JSON.NUMMULTBY j [-9] -1", "[-9223372036854775808]", "[-9.223372036854776e18]" },
        { "[[2,-1],1]", "JSON.NUMPOWBY j $..* 63", "[[9223372036854775808,-1],1]", "[[-9223372036854775808,-1],1]" },
        { "0", "JSON.SET j $ [0.2,3,1e30] FPHA FP32", "[0.2,3.0,1e30]", "[0.20000000298023224,3.0,1.0000000150474662e30]" },
        { "[0]", "JSON.SET j $[0] [2049,0.1] XX FPHA fp16", "[[2048.0,0.1]]", "[[2048.0,0.0999755859375]]" },
    };

    [Theory]
    [InlineData("{\"n\":5000000000}", "JSON.NUMMULTBY j $.n 2000000000", "{\"n\":-8446744073709551616}")]
    [InlineData("-9223372036854775808", "JSON.NUMINCRBY j . -1", "9223372036854775807")]
    [InlineData("[0.5,9223372036854775807]", "JSON.NUMINCRBY j $.* 1", "[1.5,-9223372036854775808]")]
    [InlineData("[18446744073709551615]", "JSON.NUMINCRBY j $[0] 1", "[1.8446744073709552e19]")]
    [InlineData("[2]", "JSON.NUMPOWBY j $[0] 9223372036854775807", "[0]")]
    public void An_overflow_is_refused_unless_a_master_has_accepted_it(string document, string write, string earlier)
    {
        Source.Do($"JSON.SET j $ {document}");

        Assert.Equal("(error) ERR numeric overflow", Source.Node.Line(write));
        Assert.Equal(document, DocumentOf(Source.Node));
        Assert.Empty(Source.Node.Propagated);
        Assert.Equal(earlier, Replicate("7.0.15", document, write));
    }

    [Theory]
    [MemberData(nameof(Writes))]
    public void A_replica_ends_equal_to_a_master_of_any_kind(string document, string write, string exact, string earlier)
    {
        Source.Do($"JSON.SET j $ {document}");
        Source.Node.Line(write);

        Assert.Equal(exact, DocumentOf(Source.Node));
        Assert.Equal(exact, Replicate("7.0.15", document, Assert.Single(Source.Node.Propagated)));
        Assert.Equal(exact, Replicate("8.8.0", document, write));
        Assert.Equal(exact, Replicate("8.10.1", document, write));
        Assert.Equal(earlier, Replicate("7.0.15", document, write));
        Assert.Equal(earlier, Replicate("8.0.2", document, write));
    }

    [Theory]
    [MemberData(nameof(Writes))]
    public async Task An_archive_is_restored_with_the_values_of_its_source(string document, string write, string exact, string earlier)
    {
        Load(Other.Node.Store, Source.Node.Store, "8.8.0");
        foreach (var (shard, expected) in new[] { (Source, earlier), (Other, exact) })
        {
            shard.Do($"JSON.SET j $ {document}");
            shard.TakeBase();
            shard.Append(write);
            await AdvanceAsync(shard.At());

            Assert.Equal(expected, DocumentOf(Target.Node));
            string propagated = Target.Node.Propagated.Last(line => line.StartsWith("JSON", StringComparison.Ordinal));
            Assert.Equal((expected, expected), (Replicate("7.0.15", document, propagated), Replicate("8.8.0", document, propagated)));
        }
    }

    [Theory]
    [InlineData(false, "[[0.2],[0.2]]")]
    [InlineData(true, "[[0.2],[0.20000000298023224]]")]
    public void Commands_that_were_added_to_an_append_only_file_of_Redis_have_the_earlier_rules(bool hasBaseOfRedis, string expected)
    {
        var (file, added) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        RequestWriter.Write(file, "JSON.SET j $ [[0.2],null] FPHA FP32".Split(' '));
        RequestWriter.Write(added, "JSON.SET j $[1] [0.2] FPHA FP32".Split(' '));
        file.Advance(default(AofChecksum).With(added.WrittenSpan).Write(file.GetSpan(AofChecksum.LineLengthMax), file.WrittenCount));
        file.Write(added.WrittenSpan);
        string path = Path.GetTempFileName();
        File.WriteAllBytes(path, file.WrittenSpan);
        using var store = new KeyValueStore(Source.Node.Store.DatabaseCount, hashSeed: 1) { ContinuesRedis88 = true };
        using (var handle = SystemDisk.Instance.OpenRead(path))
        using (var replay = new AofReplay(SystemClock.Instance, store, new()) { HasBaseOfRedis8 = hasBaseOfRedis })
        {
            replay.Run(handle, 0, file.WrittenCount);
        }

        File.Delete(path);
        Source.Node.Store.Adopt(store);
        Assert.Equal(expected, DocumentOf(Source.Node));
    }

    [Theory]
    [InlineData(FloatPrecision.F16)]
    [InlineData(FloatPrecision.BF16)]
    public void Every_number_of_16_bits_compares_equal_to_its_shortest_forms(FloatPrecision precision)
    {
        var parser = new JsonParser();
        for (ushort bits = 0; bits < 0x8000; bits++)
        {
            double exact = precision == FloatPrecision.F16 ? (double)BitConverter.UInt16BitsToHalf(bits) : BitConverter.Int32BitsToSingle(bits << 16);
            foreach (FloatPrecision form in double.IsFinite(exact) ? (FloatPrecision[])[precision, FloatPrecision.F32] : [])
            {
                parser.Reset();
                Assert.True(parser.TryParse(Encoding.ASCII.GetBytes(FormattableString.Invariant($"[{exact}]")), out JsonValue array, out _, form));
                double shown = array.ElementAt(0).Float;
                Assert.Equal((exact, FloatRounding.Canonical(exact)), (form.Round(shown), FloatRounding.Canonical(shown)));
            }
        }
    }

    private static string DocumentOf(TestNode node) => node.Do("JSON.GET", "j").Text;

    /// <summary>Runs a write on a replica that has loaded the snapshot of a master of some version, and then one of its own, as after a restart.</summary>
    private static string Replicate(string version, string document, string write)
    {
        using var node = new TestNode();
        node.Do("JSON.SET", "j", "$", document);
        Load(node.Store, node.Store, version);
        Load(node.Store, node.Store, RdbPreamble.CompatibleVersion);
        TestClient master = node.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany(write.Split(' '));
        return DocumentOf(node);
    }

    private static void Load(KeyValueStore target, KeyValueStore source, string version)
    {
        var file = new OutputBuffer();
        using (var snapshot = source.TryBeginSnapshot(false)!)
        {
            Assert.True(new StoreRdbWriter(snapshot, file, new RdbPreamble(version, 0, 0, Replication: null)).Continue(1 << 20));
        }

        using var loaded = new KeyValueStore(target.DatabaseCount, hashSeed: 1);
        var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
        reader.Feed(file.ToArray());
        reader.Complete();
        target.Adopt(loaded);
    }
}
