using System.Text;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Tests.Benchmarking;

public sealed class BenchmarkMeasurementTests
{
    [Fact]
    public void Replies_are_counted_at_their_last_byte_however_they_are_split()
    {
        var replies = "+OK\r\n:-12\r\n$6\r\n-a\r\n*b\r\n$0\r\n\r\n*2\r\n*1\r\n:1\r\n$2\r\nab\r\n"u8.ToArray();
        for (var size = 1; size < replies.Length; size++)
        {
            var counter = new ReplyCounter();
            Assert.Equal(4, replies[..^1].Chunk(size).Sum(chunk => counter.Count(chunk)));
            Assert.Equal(1, counter.Count("\n"u8));
        }
    }

    [Theory]
    [InlineData("-ERR no\r\n")]
    [InlineData("$-1\r\n")]
    [InlineData("*-1\r\n")]
    [InlineData("*0\r\n")]
    public void An_error_or_an_empty_reply_fails_the_run(string reply) =>
        Assert.Throws<InvalidOperationException>(() => new ReplyCounter().Count(Encoding.ASCII.GetBytes($"+OK\r\n{reply}")));

    [Fact]
    public void Random_requests_reach_exactly_the_keys_that_were_filled()
    {
        Assert.Equal(Lines(new RequestBatch("GET key:#", pipeline: 50, keys: 0)), Lines(new RequestBatch("GET key:#", pipeline: 1000, keys: 50)));

        static string[] Lines(RequestBatch batch) => [.. Encoding.ASCII.GetString(batch.From(0)).Split("\r\n").Distinct().Order()];
    }

    [Theory]
    [InlineData(6, 3.5, 1, 6)]
    [InlineData(9, 5, 2, 8)]
    [InlineData(100, 50.5, 40, 61)]
    public void The_interval_of_a_median_has_the_ranks_of_the_sign_test(int rounds, double median, double low, double high) =>
        Assert.Equal(
            new MedianWithConfidenceInterval(median, low, high), MedianWithConfidenceInterval.Of(Enumerable.Range(1, rounds).Select(rank => (double)rank)));
}
