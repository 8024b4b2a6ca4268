using System.Text;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Persistence;

/// <summary>The two forms of a listpack entry's trailing length.</summary>
public sealed class BackLengthTests
{
    private static readonly string Boundary = new('x', 16_378);

    [Theory]
    [InlineData(16_377, "7FFE", "7FFE")]
    [InlineData(16_378, "00FFFF", "7FFF")]
    [InlineData(16_379, "018080", "018080")]
    [InlineData(2_097_146, "00FFFFFF", "7FFFFF")]
    [InlineData(2_097_145, "7FFFFE", "7FFFFE")]
    [InlineData(2_097_147, "01808080", "01808080")]
    public void Only_an_entry_at_a_boundary_has_two_forms(int length, string wide, string compact)
    {
        var pack = Pack(length);
        var converted = BackLengths.Convert(pack, BackLengthForms.Compact);

        Assert.EndsWith(wide, Convert.ToHexString(pack[^9..^1]));
        Assert.EndsWith(compact, Convert.ToHexString(converted[^9..^1]));
        Assert.True(BackLengths.Convert(converted, BackLengthForms.Wide).SequenceEqual(pack));
    }

    [Fact]
    public void A_damaged_compact_listpack_stays_damaged()
    {
        foreach (var at in (Index[])[0, 4, 6, 7, 10, 16_389, 16_390, ^3, ^2, ^1])
        {
            var pack = BackLengths.Convert(Pack(Boundary.Length), BackLengthForms.Compact).ToArray();
            pack[at] ^= 1;
            Assert.False(Listpack.Validate(BackLengths.Convert(pack, BackLengthForms.Wide), deep: true));
        }
    }

    [Theory]
    [InlineData("RPUSH k first", BackLengthForms.None)]
    [InlineData("HSET k f", BackLengthForms.None)]
    [InlineData("HSETEX k EX 100 FIELDS 1 f", BackLengthForms.None)]
    [InlineData("ZADD k 1", BackLengthForms.None)]
    [InlineData("XADD k 1-1 f", BackLengthForms.Wide)]
    public void Only_a_stream_is_saved_in_a_form_that_some_servers_misread(string command, BackLengthForms expected)
    {
        using TestNode node = new();
        node.Line("CONFIG SET list-max-listpack-size -5 hash-max-listpack-value 20000 zset-max-listpack-value 20000");
        Assert.False(node.Do([.. command.Split(' '), Boundary]).IsError);

        Assert.Equal(expected, PayloadBackLengths.Of(node.Do("DUMP", "k").Bytes));
    }

    [Fact]
    public void A_compact_payload_is_loaded()
    {
        using TestNode node = new();

        Assert.True(DumpPayload.TryLoad(CompactStream(), node.Store[0], "k"u8));
        Assert.Equal(Boundary, node.Do("XREVRANGE", "k", "+", "-")[0][1][1].Text);
    }

    [Theory]
    [InlineData(BackLengthForms.Compact, false)]
    [InlineData(BackLengthForms.Wide, true)]
    [InlineData(BackLengthForms.None, true)]
    public void A_replica_never_gets_a_payload_in_the_other_form(BackLengthForms form, bool isStopped)
    {
        var payload = CompactStream();
        byte[] stream = [.. Encoding.ASCII.GetBytes($"*4\r\n$7\r\nRESTORE\r\n$1\r\nk\r\n$1\r\n0\r\n${payload.Length}\r\n"), .. payload, .. "\r\n"u8];
        for (var size = 1; size <= stream.Length; size++)
        {
            var scanner = new ReplicaCommandCompatibilityScanner(ReceiverFormatSupport.Valkey9, form);
            Assert.Equal(isStopped, stream.Chunk(size).Sum(piece => scanner.Scan(piece)) < stream.Length);
        }
    }

    [Theory]
    [InlineData("version", "9.0.3", ReceiverFormatSupport.Valkey9, BackLengthForms.Wide)]
    [InlineData("version", "9.1.0", ReceiverFormatSupport.Valkey9, BackLengthForms.Compact)]
    [InlineData("version", "8.1.0", ReceiverFormatSupport.Redis70, BackLengthForms.Wide)]
    [InlineData("version", "9.0.0", ReceiverFormatSupport.Current, BackLengthForms.Wide)]
    [InlineData("capa", "rdb-channel-repl", ReceiverFormatSupport.Redis88, BackLengthForms.Compact)]
    [InlineData("capa", "rdb-channel-repl", ReceiverFormatSupport.Redis80, BackLengthForms.Wide)]
    [InlineData("capa", "rdb-channel-repl", ReceiverFormatSupport.Redis74, BackLengthForms.None)]
    public void The_version_of_a_replica_chooses_its_form(string option, string value, ReceiverFormatSupport dialect, BackLengthForms expected)
    {
        var handshake = new ReplicaHandshake();
        handshake.Apply(Encoding.ASCII.GetBytes(option), Encoding.ASCII.GetBytes(value));

        Assert.Equal(expected, ReplicaCapabilityProbe.BackLengthsOf(handshake, dialect));
    }

    private static byte[] CompactStream()
    {
        using TestNode node = new();
        node.Do("XADD", "k", "1-1", "f", Boundary);
        return DumpPayload.CreateCompact(node.Store[0].Find("k"u8)).ToArray();
    }

    private static byte[] Pack(int length)
    {
        var pack = new byte[(2 * length) + 100];
        Listpack.Initialize(pack);
        Listpack.Append(pack, new byte[length]);
        return pack[..Listpack.Append(pack, new byte[length])];
    }
}
