using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

/// <summary>The router must find exactly the same RESP frame boundaries as the master. Otherwise it would deliver one client's replies to another.</summary>
public sealed class ShortFrameScannerTests
{
    private const int Rounds = 50_000;

    [Fact]
    public void A_request_that_the_short_scanner_accepts_is_the_same_for_the_parser()
    {
        var (random, known) = (new Random(1), 0);
        for (var round = 0; round < Rounds; round++)
        {
            var words = random.Next(4);
            var bytes = Damage(random, $"*{words}\r\n{string.Concat(Enumerable.Range(0, words).Select(_ => Bulk(random)))}");
            if (ShortFrameScanner.FindRequestEnd(bytes, 0, out var name, out var count) is not (var end and not ShortFrameScanner.Unknown))
            {
                continue;
            }

            var batch = new RequestBatch();
            Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, end, batch, out _));
            Assert.Equal((1, end, count), (batch.Count, batch[0].Raw.Length, batch[0].Count));
            Assert.True(name.SequenceEqual(batch[0][0]));
            known++;
        }

        Assert.InRange(known, Rounds / 10, Rounds - (Rounds / 10));
    }

    [Fact]
    public void A_reply_that_the_short_scanner_accepts_is_the_same_for_the_full_scanner()
    {
        var (random, known) = (new Random(2), 0);
        for (var round = 0; round < Rounds; round++)
        {
            var (bytes, position) = (Damage(random, random.Next(4) == 0 ? "+OK\r\n" : Bulk(random)), 0);
            if (ShortFrameScanner.FindReplyEnd(bytes, 0) is not (var end and not ShortFrameScanner.Unknown))
            {
                continue;
            }

            Assert.Equal((ParseStatus.Ok, end), (new ReplyScanner().Scan(bytes, ref position), position));
            known++;
        }

        Assert.InRange(known, Rounds / 10, Rounds - (Rounds / 10));
    }

    private static string Bulk(Random random)
    {
        var length = random.Next(1 << random.Next(11));
        return $"${length}\r\n{new string('1', length)}\r\n";
    }

    /// <summary>Damages a RESP frame up to twice by inserting, removing or cutting off bytes, mostly in its first lines.</summary>
    private static byte[] Damage(Random random, string frame)
    {
        const string Marks = "*$+-019\r\n";
        for (var left = random.Next(3); left > 0 && frame.Length > 0; left--)
        {
            var at = random.Next(random.Next(4) == 0 ? frame.Length : Math.Min(frame.Length, 16));
            frame = random.Next(3) switch
            {
                0 => frame.Insert(at, $"{Marks[random.Next(Marks.Length)]}"),
                1 => frame.Remove(at, 1),
                _ => frame[..at],
            };
        }

        return Encoding.ASCII.GetBytes(frame);
    }
}
