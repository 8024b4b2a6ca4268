using System.Text;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Definitions.Table;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Replication;

public sealed class ReplicaCommandCompatibilityScannerTests
{
    /// <summary>The first bytes of the DUMP payload that Redis 8.8 produces for a vector set.</summary>
    private const string VectorSetHead = "\u0007\u0081\u00bd\u00e7-\u00a2\u00bb\u001e\u00b4\0";

    /// <summary>
    /// A replication stream whose commands have arguments that are empty or look like commands. Such arguments must not mislead the filter that detects
    /// features a receiver does not support.
    /// </summary>
    private static readonly string Harmless =
        Encode("PING") + Encode("SET", "", "") + Encode("SET", "XNACK", Encode("HPERSIST", "h")) + Encode("RESTORE", "k", "0", "\u0004\u001b") + Encode(
            "HSET", "h", "f", "\u001b");

    [Theory]
    [InlineData(ReceiverFormatSupport.Redis70, "hpexpireat key 1 FIELDS 1 f", PostRedis70ValueFeature.FieldExpiry)]
    [InlineData(ReceiverFormatSupport.Redis70, "HPERSIST key FIELDS 1 f", PostRedis70ValueFeature.FieldExpiry)]
    [InlineData(ReceiverFormatSupport.Redis70, "XCFGSET key IDMP-DURATION 5", PostRedis70ValueFeature.StreamState)]
    [InlineData(ReceiverFormatSupport.Redis74, "XNACK key g FAIL IDS 1 1-1", PostRedis70ValueFeature.StreamState)]
    [InlineData(ReceiverFormatSupport.Redis74, "RESTORE key 0 \u001bpayload", PostRedis70ValueFeature.StreamState)]
    [InlineData(ReceiverFormatSupport.Redis88, "FUNCTION LOAD REPLACE key\nserver.register_function()", PostRedis70ValueFeature.ValkeyLibrary)]
    [InlineData(ReceiverFormatSupport.Valkey9, "XIDMPRECORD key p i 1-1", PostRedis70ValueFeature.StreamState)]
    [InlineData(ReceiverFormatSupport.Valkey9, "RESTORE key 0 \u0019payload", PostRedis70ValueFeature.FieldExpiry)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutModules, "JSON.SET key $ 1", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutModules, "RESTORE key 0 \u0007payload", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutSearch, "FT.CREATE key SCHEMA f TAG", PostRedis70ValueFeature.SearchIndex)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutSearch, "_FT._DROPINDEXIFX key _FORCEKEEPDOCS", PostRedis70ValueFeature.SearchIndex)]
    [InlineData(ReceiverFormatSupport.Redis88WithModules, "ft.aliasadd key index", PostRedis70ValueFeature.SearchIndex)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutTimeSeries, "FT.SUGADD key word 1", PostRedis70ValueFeature.Suggestions)]
    [InlineData(ReceiverFormatSupport.Redis88, "bf.add key x", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.Redis70, "TDIGEST.CREATE key", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.Valkey9, "RESTORE key 0 \u0007payload", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutTimeSeries, "TS.ADD key 1 1", PostRedis70ValueFeature.TimeSeries)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutTimeSeries, "ARSET key 0 a", PostRedis70ValueFeature.Array)]
    [InlineData(ReceiverFormatSupport.Redis80, "ARDEL key 0", PostRedis70ValueFeature.Array)]
    [InlineData(ReceiverFormatSupport.Redis88WithModules, "TS.CREATE key", PostRedis70ValueFeature.TimeSeries)]
    [InlineData(ReceiverFormatSupport.CurrentWithoutModules, "VADD key VALUES 1 1 a", PostRedis70ValueFeature.VectorSet)]
    [InlineData(ReceiverFormatSupport.Redis74WithModules, "vrem key a", PostRedis70ValueFeature.VectorSet)]
    [InlineData(ReceiverFormatSupport.Valkey9, "VSETATTR key a {}", PostRedis70ValueFeature.VectorSet)]
    [InlineData(ReceiverFormatSupport.Redis74WithModules, "RESTORE key 0 " + VectorSetHead + "value\n\0checksum", PostRedis70ValueFeature.VectorSet)]
    [InlineData(ReceiverFormatSupport.Valkey9, "RESTORE key 0 " + VectorSetHead + "value\n\0checksum", PostRedis70ValueFeature.VectorSet)]
    [InlineData(ReceiverFormatSupport.Redis80, "RESTORE key 0 \u0007\u0081ReJSONidvalue\n\0checksum", PostRedis70ValueFeature.ModuleType)]
    [InlineData(ReceiverFormatSupport.Redis88WithModules, "VLOAD key a {} record", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis80, "XNACK key g FAIL IDS 1 1-1", PostRedis70ValueFeature.StreamState)]
    [InlineData(ReceiverFormatSupport.Redis70WithModules, "HPERSIST key FIELDS 1 f", PostRedis70ValueFeature.FieldExpiry)]
    [InlineData(ReceiverFormatSupport.Redis74WithModules, "JSON.SET key $ [1] NX FPHA FP16", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis70, "hsetex key KEEPTTL FIELDS 1 f 1", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis70, "SET key v ifeq w", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis70, "RESTORE key 0 \0value\u000e\0checksum", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis74, "MSETEX 1 key v", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis74, "HPEXPIREAT key 1 FIELDS 1 f NX", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Valkey9, "BITOP DIFF key a b", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Valkey9, "XADD key NOMKSTREAM MAXLEN = 5 ACKED 1-1 f v", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Valkey9, "ZUNIONSTORE key 1 a AGGREGATE COUNT", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Valkey9, "HSETEX key FIELDS 1 f v KEEPTTL", PostRedis70ValueFeature.None)]
    [InlineData(ReceiverFormatSupport.Redis88, "GEOSEARCHSTORE key g BYPOLYGON 3 0 0 5 0 0 5", PostRedis70ValueFeature.None)]
    public void The_stream_ends_before_the_last_byte_of_an_unknown_command_however_it_is_cut(
        ReceiverFormatSupport dialect, string command, PostRedis70ValueFeature feature)
    {
        var unknown = Encode(command.Split(' '));
        var stream = Encoding.Latin1.GetBytes(Harmless + unknown + Harmless);
        for (var size = 1; size <= stream.Length; size++)
        {
            var screen = new ReplicaCommandCompatibilityScanner(dialect);
            Assert.InRange(stream.Chunk(size).Sum(piece => screen.Scan(piece)), Harmless.Length, Harmless.Length + unknown.Length - 1);
            Assert.Equal("key"u8.ToArray(), screen.Incompatibility!.Key);
            Assert.Equal(feature, screen.Incompatibility.Feature);
        }
    }

    [Theory]
    [InlineData(ReceiverFormatSupport.Redis70, "SET IFEQ IFEQ")]
    [InlineData(ReceiverFormatSupport.Redis70, "BITOP AND DIFF ONE")]
    [InlineData(ReceiverFormatSupport.Redis70, "XADD ACKED MAXLEN = 5 1-1 IDMP ACKED")]
    [InlineData(ReceiverFormatSupport.Redis70, "ZUNIONSTORE t 2 AGGREGATE COUNT")]
    [InlineData(ReceiverFormatSupport.Redis70, "GEOSEARCHSTORE t BYPOLYGON FROMMEMBER BYPOLYGON BYRADIUS 1 m")]
    [InlineData(ReceiverFormatSupport.Redis70, "RESTORE key 0 \0value\n\0checksum")]
    [InlineData(ReceiverFormatSupport.Redis74, "HPEXPIREAT h 1 NX FIELDS 2 FIELDS f")]
    [InlineData(ReceiverFormatSupport.Valkey9, "HPEXPIREAT h 1 FIELDS 1 f")]
    [InlineData(ReceiverFormatSupport.Valkey9, "SET k v IFEQ IFNE")]
    [InlineData(ReceiverFormatSupport.Valkey9, "HSETEX h FIELDS 2 a 1 b 2")]
    [InlineData(ReceiverFormatSupport.Redis88, "HSETEX h FIELDS 1 NX XX")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutModules, "XNACK key g FAIL IDS 1 1-1")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutModules, "DELIFEQ JSON.SET v")]
    [InlineData(ReceiverFormatSupport.Redis74WithModules, "JSON.SET FPHA FPHA 1 NX")]
    [InlineData(ReceiverFormatSupport.Redis88WithModules, "JSON.SET key $ [1] FPHA FP16")]
    [InlineData(ReceiverFormatSupport.Redis88WithModules, "RESTORE key 0 \u0007value\n\0checksum")]
    [InlineData(ReceiverFormatSupport.Redis88WithTimeSeries, "TS.ADD key 1 1")]
    [InlineData(ReceiverFormatSupport.Redis88, "ARSET key 0 a")]
    [InlineData(ReceiverFormatSupport.Redis88WithTimeSeries, "BF.ADD key a")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutTimeSeries, "FT.CREATE key SCHEMA f TAG")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutSearch, "VLOAD key a {} record")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutSearch, "JSON.SET FT.CREATE $ [1] FPHA FP16")]
    [InlineData(ReceiverFormatSupport.CurrentWithoutSearch, "RESTORE key 0 " + VectorSetHead + "value\n\0checksum")]
    [InlineData(ReceiverFormatSupport.Redis80, "VADD key VALUES 1 1 a")]
    [InlineData(ReceiverFormatSupport.Redis88, "RESTORE key 0 " + VectorSetHead + "value\n\0checksum")]
    public void Commands_that_the_replica_understands_pass(ReceiverFormatSupport dialect, string command)
    {
        var stream = Encoding.Latin1.GetBytes(Harmless + Encode(command.Split(' ')) + Harmless);
        Assert.Equal(stream.Length, new ReplicaCommandCompatibilityScanner(dialect).Scan(stream));
    }

    [Theory]
    [InlineData("LMOVEM a b LEFT LEFT")]
    [InlineData("ZMOVE a b MIN")]
    [InlineData("ZMOVEMEMBER a b MEMBERS 1 m")]
    [InlineData("RESTORE a 0 \0\u0001v\u000f\0checksum")]
    public void What_a_master_of_Redis_8_10_or_later_sends_is_relayed_only_to_this_version(string command)
    {
        var stream = Encoding.Latin1.GetBytes(Encode(command.Split(' ')));
        Assert.Equal(
            [ReceiverFormatSupport.Current],
            Enum.GetValues<ReceiverFormatSupport>().Where(dialect => new ReplicaCommandCompatibilityScanner(dialect).Scan(stream) > 0));
    }

    [Fact]
    public void No_write_of_a_module_reaches_a_replica_without_modules() => Assert.All(
        CommandTable.Default.Rows.Where(row => row.Module is not null && row.Has(CommandFlags.Write)),
        row => Assert.Equal(
            0, new ReplicaCommandCompatibilityScanner(ReceiverFormatSupport.CurrentWithoutModules).Scan(Encoding.ASCII.GetBytes(Encode(row.Name, "key")))));

    private static string Encode(params string[] words) => $"*{words.Length}\r\n" + string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"));
}
