using System.Text;
using AkkaKv.Backup.Recording;

namespace AkkaKv.Simulation.Backups;

public sealed class StreamScannerTests
{
    [Fact]
    public void Only_whole_commands_and_transactions_pass_wherever_the_input_is_cut()
    {
        string[] units =
        [
            Encode("SET", "k", Encode("FLUSHALL")),
            Encode("REPLCONF", "capa", "flush 77 addr=a name=b"),
            Encode("multi") + Encode("SELECT", "3") + Encode("flushdb") + Encode("SET", "", "") + Encode("exec"),
            Encode("SWAPDB", "1", "2"),
            Encode("FLUSHALL", "ASYNC"),
        ];
        var (stream, scanner, passed) = (Encoding.ASCII.GetBytes(string.Concat(units)), new ReplicationStreamScanner(0, 0), new List<int>());

        for (var end = 0; end <= stream.Length; end++)
        {
            passed.Add(scanner.Scan(stream.AsSpan((int)scanner.Offset..end)));
        }

        Assert.Equal(units.Select(unit => unit.Length), passed.Where(length => length > 0));
        Assert.Equal(
            ["FLUSHDB|3|77|addr=a name=b", "SWAPDB|1,2|0|", "FLUSHALL||0|"],
            scanner.Events.Select(found => $"{found.Command}|{string.Join(',', found.Databases)}|{found.TimeMs}|{found.Client}"));
        Assert.Equal(units[0].Length + units[1].Length, scanner.Events[0].Offset);
    }

    [Theory]
    [InlineData("PING\r\n")]
    [InlineData("*-1\r\n")]
    [InlineData("*1\r\n$99999999999\r\n")]
    [InlineData("*1\r\n$6\r\nSELECT\r\n")]
    public void A_malformed_stream_is_refused(string stream) =>
        Assert.Throws<InvalidDataException>(() => new ReplicationStreamScanner(0, 0).Scan(Encoding.ASCII.GetBytes(stream)));

    private static string Encode(params string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";
}
