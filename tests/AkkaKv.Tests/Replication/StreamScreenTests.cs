using System.Text;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Replication;

public sealed class StreamScreenTests
{
    /// <summary>Arguments that are empty, or look like commands, must not mislead it.</summary>
    private static readonly string Harmless =
        Encode("PING") + Encode("SET", "", "") + Encode("SET", "XNACK", Encode("HPERSIST", "h")) + Encode("RESTORE", "k", "0", "\u0004\u001b") + Encode("HSET", "h", "f", "\u001b");

    [Theory]
    [InlineData(Dialect.Redis70, "hpexpireat key 1 FIELDS 1 f", ValueFeature.FieldExpiry)]
    [InlineData(Dialect.Redis70, "HPERSIST key FIELDS 1 f", ValueFeature.FieldExpiry)]
    [InlineData(Dialect.Redis70, "XCFGSET key IDMP-DURATION 5", ValueFeature.StreamState)]
    [InlineData(Dialect.Redis74, "XNACK key g FAIL IDS 1 1-1", ValueFeature.StreamState)]
    [InlineData(Dialect.Redis74, "RESTORE key 0 \u001bpayload", ValueFeature.StreamState)]
    [InlineData(Dialect.Redis88, "FUNCTION LOAD REPLACE key\nserver.register_function()", ValueFeature.ValkeyLibrary)]
    [InlineData(Dialect.Valkey9, "XIDMPRECORD key p i 1-1", ValueFeature.StreamState)]
    [InlineData(Dialect.Valkey9, "RESTORE key 0 \u0019payload", ValueFeature.FieldExpiry)]
    public void The_stream_ends_before_the_last_byte_of_an_unknown_command_however_it_is_cut(Dialect dialect, string command, ValueFeature feature)
    {
        var unknown = Encode(command.Split(' '));
        var stream = Encoding.Latin1.GetBytes(Harmless + unknown + Harmless);
        for (var size = 1; size <= stream.Length; size++)
        {
            var screen = new StreamScreen(dialect);
            Assert.InRange(stream.Chunk(size).Sum(piece => screen.Pass(piece)), Harmless.Length, Harmless.Length + unknown.Length - 1);
            Assert.Equal("key"u8.ToArray(), screen.Obstacle!.Key);
            Assert.Equal(feature, screen.Obstacle.Feature);
        }
    }

    [Theory]
    [InlineData(Dialect.Redis74)]
    [InlineData(Dialect.Valkey9)]
    public void What_the_replica_understands_passes(Dialect dialect)
    {
        var stream = Encoding.Latin1.GetBytes(Harmless + Encode("HPEXPIREAT", "h", "1", "FIELDS", "1", "f") + Harmless);
        Assert.Equal(stream.Length, new StreamScreen(dialect).Pass(stream));
    }

    private static string Encode(params string[] words) => $"*{words.Length}\r\n" + string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"));
}
