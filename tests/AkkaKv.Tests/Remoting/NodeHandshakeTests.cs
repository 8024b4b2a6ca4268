using System.IO.Pipelines;
using AkkaKv.Actors.Remoting;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests the handshake in which two nodes authenticate each other with the cluster secret.</summary>
public sealed class NodeHandshakeTests
{
    private const string Caller = "tcp://nodes@10.0.0.1:1";
    private const string Called = "tcp://nodes@10.0.0.2:2";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Two_nodes_with_the_same_secret_trust_each_other_and_the_acceptor_learns_the_callers_address()
    {
        var (call, answer) = await ShakeHandsAsync("a secret", "a secret");

        Assert.Null(call);
        Assert.Equal(Caller, answer);
    }

    [Fact]
    public async Task A_caller_with_another_secret_is_refused_and_learns_nothing_for_guessing_secrets()
    {
        var (near, far) = Connect();
        var answering = Record.ExceptionAsync(() => new NodeHandshake("the right one", Called).RespondAsync(far, null, default));
        var refused = await Assert.ThrowsAsync<NodeRefusedException>(() => new NodeHandshake("a wrong one", Caller).InitiateAsync(near, Called, default))
            .WaitAsync(Deadline);

        Assert.Equal("association refused by the other side: the secure cookies differ (akkakv.cluster.secret)", refused.Message);
        Assert.Equal("association refused by this side: the secure cookies differ (akkakv.cluster.secret)", (await answering.WaitAsync(Deadline))!.Message);
        // The node that accepted the connection has sent nothing but its authentication challenge and its refusal.
        Assert.Equal((4 + 34) + (4 + 2), far.Written);
    }

    [Fact]
    public async Task A_missing_previous_secret_is_not_an_empty_one() => Assert.IsType<NodeRefusedException>((await ShakeHandsAsync("", "a secret")).Answer);

    [Fact]
    public async Task A_node_called_under_another_address_refuses_so_that_proofs_cannot_be_relayed()
    {
        var (call, answer) = await ShakeHandsAsync("a secret", "a secret", meant: "tcp://nodes@10.0.0.3:3");

        Assert.Equal(ConnectionRefusalReason.OtherAddress, Assert.IsType<NodeRefusedException>(call).Reason);
        Assert.Contains("it was addressed as tcp://nodes@10.0.0.3:3, but is tcp://nodes@10.0.0.2:2", Assert.IsType<NodeRefusedException>(answer).Message);
    }

    [Fact]
    public async Task A_program_without_a_feature_level_is_refused_with_the_remedy()
    {
        var (near, far) = Connect();
        await LengthPrefixedFrames.WriteAsync(far, [2, .. new byte[32]], default);

        var refused = await Assert.ThrowsAsync<NodeRefusedException>(() => new NodeHandshake("a secret", Caller).InitiateAsync(near, Called, default))
            .WaitAsync(Deadline);
        Assert.Contains("Finish the upgrade to 1.0.0", refused.Message);
    }

    [Theory]
    [InlineData(1, 99)]
    [InlineData(99, 1)]
    public async Task Either_side_refuses_a_program_that_lacks_its_feature_level(int callersLevel, int calledOnesLevel)
    {
        var (near, far) = Connect();
        Task[] sides =
        [
            new NodeHandshake("a secret", Called) { RequiredLevel = calledOnesLevel }.RespondAsync(far, null, default),
            new NodeHandshake("a secret", Caller) { RequiredLevel = callersLevel }.InitiateAsync(near, Called, default),
        ];

        foreach (var side in sides)
        {
            Assert.Equal(ConnectionRefusalReason.OtherVersion, (await Assert.ThrowsAsync<NodeRefusedException>(() => side.WaitAsync(Deadline))).Reason);
        }
    }

    [Fact]
    public async Task The_previous_release_is_refused_as_incompatible()
    {
        var (near, far) = Connect();
        var answering = Record.ExceptionAsync(() => new NodeHandshake("a secret", Called).RespondAsync(far, null, default));
        await LengthPrefixedFrames.WriteAsync(near, [1, .. "AKKA"u8, 1, 27, .. "akka.tcp://nodes@10.0.0.1:1"u8, .. new byte[60]], default);

        Assert.Equal([5, (byte)ConnectionRefusalReason.OtherVersion], await LengthPrefixedFrames.ReadAsync(near, 100, default).WaitAsync(Deadline));
        Assert.Contains("versions of AkkaKv that cannot be in one cluster", (await answering.WaitAsync(Deadline))!.Message);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    [InlineData("*1\r\n$4\r\nPING\r\n")]
    [InlineData("\0\0\0\0\0\0\0\0")]
    [InlineData("\x05\0\0\0hello")]
    public async Task Another_protocol_is_refused_at_its_first_bytes(string said)
    {
        var (near, far) = Connect();
        var answering = Record.ExceptionAsync(() => new NodeHandshake("a secret", Called).RespondAsync(far, null, default));
        await near.WriteAsync(System.Text.Encoding.Latin1.GetBytes(said));

        Assert.IsType<InvalidDataException>(await answering.WaitAsync(Deadline));
    }

    [Fact]
    public void A_hello_survives_a_round_trip_and_an_invalid_one_is_refused()
    {
        var random = new Random(1);
        for (var round = 0; round < 2_000; round++)
        {
            var (caller, called) = (Text(random), Text(random));
            var hello = NodeHandshake.EncodeHello(caller, called, new byte[32]);
            NodeHandshake.Decode(hello, out var readCaller, out var readCalled);
            Assert.Equal((caller, called), (readCaller, readCalled));

            Assert.Throws<InvalidDataException>(() => NodeHandshake.Decode(hello.AsSpan(0, hello.Length - 1 - random.Next(32)), out _, out _));
            var noise = new byte[random.Next(100)];
            random.NextBytes(noise);
            Assert.Throws<InvalidDataException>(() => NodeHandshake.Decode(noise, out _, out _));
        }

        static string Text(Random random) => new([.. Enumerable.Range(0, random.Next(100)).Select(_ => (char)random.Next(0x800))]);
    }

    private static async Task<(Exception? Call, object? Answer)> ShakeHandsAsync(string callersSecret, string calledOnesSecret, string meant = Called)
    {
        var (near, far) = Connect();
        object? answer = null;
        var answering = Record.ExceptionAsync(async () => answer = await new NodeHandshake(calledOnesSecret, Called).RespondAsync(far, null, default));
        var call = await Record.ExceptionAsync(() => new NodeHandshake(callersSecret, Caller).InitiateAsync(near, meant, default)).WaitAsync(Deadline);
        return (call, await answering.WaitAsync(Deadline) ?? answer);
    }

    private static (PipeStream Near, PipeStream Far) Connect()
    {
        var (one, other) = (new Pipe(), new Pipe());
        return (new PipeStream(one.Reader.AsStream(), other.Writer.AsStream()), new PipeStream(other.Reader.AsStream(), one.Writer.AsStream()));
    }

    /// <summary>One end of an in-memory connection. It counts the bytes written to it.</summary>
    private sealed class PipeStream(Stream input, Stream output) : Stream
    {
        public int Written { get; private set; }

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override void Flush() => output.Flush();

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Written += buffer.Length;
            await output.WriteAsync(buffer, cancellationToken);
            await output.FlushAsync(cancellationToken);
        }
    }
}
