using System.Text;
using AkkaKv.Network.Channels;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

public sealed class ChannelTests : IDisposable
{
    private readonly MemorySocket _nearSocket = new();
    private readonly MemorySocket _farSocket = new();
    private readonly TestChannelConnection _near;
    private readonly TestChannelConnection _far;

    public ChannelTests() => (_near, _far) = (TestChannelConnection.Carrier(_nearSocket, false), TestChannelConnection.Carrier(_farSocket, true));

    public void Dispose()
    {
        _nearSocket.Dispose();
        _farSocket.Dispose();
    }

    [Theory]
    [InlineData(1, 50)]
    [InlineData(7, 500)]
    [InlineData(5_000, 400_000)]
    public void Each_channel_gets_its_own_bytes_in_order_however_the_input_is_cut(int pieceBytes, int writeBytesMax)
    {
        var random = new Random(pieceBytes);
        var directions = Enumerable.Range(0, 4).Select(_ => Open()).SelectMany(ends => new[] { ends, (ends.Far, ends.Near) })
            .Select(ends => (From: ends.Item1, To: ends.Item2, Sent: new List<byte>())).ToList();
        for (var step = 0; step < 100; step++)
        {
            var (from, to, sent) = directions[random.Next(directions.Count)];
            var bytes = new byte[random.Next(writeBytesMax)];
            random.NextBytes(bytes);
            sent.AddRange(bytes);
            from.Write(bytes);
            from.Resume();
            to.IsSlow |= random.Next(2) == 0;
            Exchange(pieceBytes);
        }

        directions.ForEach(direction => direction.To.Resume());
        Exchange(pieceBytes);
        Assert.All(directions, direction => Assert.True(direction.Sent.SequenceEqual(direction.To.Received)));
    }

    [Theory]
    [InlineData(1, 512)]
    [InlineData(511, 512)]
    [InlineData(512, 16 * 1024)]
    public void A_short_request_that_waits_for_its_turn_holds_no_pooled_buffer(int requestBytes, int bufferBytes)
    {
        var (near, far) = Open();
        far.IsSlow = true;

        near.Write(new byte[requestBytes]);
        Exchange();

        Assert.Equal((requestBytes, bufferBytes), (far.Received.Count, far.ReceiveBufferBytes));
    }

    [Fact]
    public void A_channel_that_is_not_read_holds_one_window_and_delays_no_other()
    {
        const int Bytes = 3 * ChannelFrame.ReplyWindowBytes;
        var (slow, other) = (Open(), Open());
        slow.Near.IsSlow = true;
        slow.Far.Write(new byte[Bytes]);
        slow.Far.CloseWhenSent();
        other.Far.Write([1]);
        Exchange();
        Assert.Equal((Bytes - ChannelFrame.ReplyWindowBytes, 1), (slow.Far.UnsentBytes, other.Near.Received.Count));

        slow.Near.Resume();
        Exchange();
        Assert.Equal((Bytes, true, false), (slow.Near.Received.Count, slow.Near.IsClosed, other.Near.IsClosed));
    }

    [Fact]
    public void A_short_request_overtakes_a_large_value()
    {
        const int Bytes = 3_000_000;
        var (large, other) = (Open(), Open());
        using (ChannelSendBatch.Begin(keepsOrder: false))
        {
            large.Near.Write(new byte[Bytes]);
            other.Near.Write("short"u8);
        }

        Assert.InRange(_nearSocket.Sent.IndexOf("short", StringComparison.Ordinal), 0, Bytes / 10);
        Exchange();
        Assert.Equal(Bytes, large.Far.Received.Count);
    }

    [Fact]
    public void The_end_of_the_connection_ends_each_channel_after_its_input()
    {
        var (slow, idle) = (Open(), Open());
        slow.Near.IsSlow = true;
        slow.Far.Write([1]);
        slow.Far.Write([2]);
        Exchange();

        _nearSocket.EndInput();
        slow.Near.Resume();

        Assert.Equal([1, 2], slow.Near.Received);
        Assert.True(slow.Near.IsClosed && idle.Near.IsClosed && _near.Open().IsClosed);
    }

    [Fact]
    public void A_batch_sends_nothing_before_its_end()
    {
        var (near, _) = Open();
        using (ChannelSendBatch.Begin(keepsOrder: true))
        {
            near.Write([1]);
            near.Close();
            Assert.Empty(_nearSocket.Sent);
        }

        Assert.Equal("020100000001000000" + "01" + "040100000000000000", Convert.ToHexString(Encoding.Latin1.GetBytes(_nearSocket.Sent)));
    }

    [Theory]
    [InlineData("an unknown kind", "090100000000000000", 0)]
    [InlineData("a channel that is open already", "010100000000000000", 0)]
    [InlineData("a negative length", "0201000000FFFFFFFF", 0)]
    [InlineData("credit that was not used", "030100000001000000", 0)]
    [InlineData("more than the window", "020100000000004000", ChannelFrame.RequestWindowBytes)]
    public void A_frame_that_breaks_the_protocol_ends_the_connection(string fault, string header, int payloadBytes)
    {
        Open().Far.IsSlow = true;
        _farSocket.Arrive(Encoding.Latin1.GetString(Convert.FromHexString(header)) + new string('x', payloadBytes));
        Assert.True(_far.IsClosed, fault);
    }

    private (TestChannelConnection Near, TestChannelConnection Far) Open()
    {
        var near = _near.Open();
        near.Write([0]);
        Exchange();
        _far.Channels[^1].Received.Clear();
        return (near, _far.Channels[^1]);
    }

    private void Exchange(int pieceBytes = 10_000)
    {
        while (Pass(_nearSocket, _farSocket) + Pass(_farSocket, _nearSocket) > 0)
        {
            Assert.False(_near.IsClosed || _far.IsClosed);
        }

        int Pass(MemorySocket from, MemorySocket to)
        {
            var sent = from.TakeSent();
            for (var start = 0; start < sent.Length; start += pieceBytes)
            {
                to.Arrive(sent.Substring(start, Math.Min(pieceBytes, sent.Length - start)));
            }

            return sent.Length;
        }
    }
}
