using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Client;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

/// <summary>Tests a node's outgoing RESP requests against a fake server on a loopback port.</summary>
public sealed class RespCallTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(60);

    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource<RespCallResult> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RespCallTests() => _server.Start();

    private ConnectRequest Target => new("127.0.0.1", ((IPEndPoint)_server.LocalEndpoint).Port) { Timeout = Long };

    private Task<RespCallResult> Outcome => _done.Task.WaitAsync(Long);

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task Replies_that_come_byte_by_byte_are_collected_after_the_first_accepted_login()
    {
        Start(RespRequest.Of(Target, Long, ["MULTI"], ["EXEC"]) with { Logins = [["AUTH", "x"], ["AUTH", "secret"], ["AUTH", "unused"]] });
        using NetworkStream peer = await AcceptAsync();
        await ExpectAsync(peer, "*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n");
        peer.Write("-WRONGPASS no\r\n"u8);
        await ExpectAsync(peer, "*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n");
        peer.Write("+OK\r\n"u8);
        await ExpectAsync(peer, "*1\r\n$5\r\nMULTI\r\n*1\r\n$4\r\nEXEC\r\n");
        foreach (byte next in "+OK\r\n*2\r\n$2\r\nab\r\n:1\r\n"u8.ToArray())
        {
            peer.WriteByte(next);
        }

        RespCallResult outcome = await Outcome;
        Assert.Equal(RespCallStage.Answered, outcome.Stage);
        Assert.Equal(["+OK\r\n", "*2\r\n$2\r\nab\r\n:1\r\n"], outcome.Replies.Select(Encoding.ASCII.GetString));
    }

    [Fact]
    public async Task Nothing_is_sent_after_a_refused_login()
    {
        Start(RespRequest.Of(Target, Long, ["INCR", "a"]) with { Preamble = [["AUTH", "x"]] });
        using NetworkStream peer = await AcceptAsync();
        await ExpectAsync(peer, "*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n");
        peer.Write("-WRONGPASS no\r\n"u8);
        RespCallResult outcome = await Outcome;
        Assert.False(outcome.WasSent);
        Assert.Equal("WRONGPASS no", outcome.Answer?.Text);
        Assert.Equal(-1, peer.ReadByte());
    }

    [Fact]
    public async Task A_call_that_is_cancelled_during_the_login_was_not_sent()
    {
        RespCall call = Start(RespRequest.Of(Target, Long, ["INCR", "a"]) with { Preamble = [["AUTH", "x"]] });
        using NetworkStream peer = await AcceptAsync();
        await ExpectAsync(peer, "*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n");
        call.Cancel();
        Assert.False((await Outcome).WasSent);
        Assert.Equal(-1, peer.ReadByte());
    }

    [Fact]
    public async Task The_outcome_is_unknown_if_the_connection_ends_after_the_request()
    {
        Start(RespRequest.Of(Target, Long, ["PING"]));
        using (NetworkStream peer = await AcceptAsync())
        {
            await ExpectAsync(peer, "*1\r\n$4\r\nPING\r\n");
        }

        RespCallResult outcome = await Outcome;
        Assert.True(outcome.WasSent);
        Assert.Null(outcome.Answer);
    }

    [Fact]
    public async Task A_silent_peer_times_out()
    {
        Start(RespRequest.Of(Target, TimeSpan.FromMilliseconds(50), ["PING"]) with { TimeoutKind = RequestTimeoutScope.Silence });
        RespCallResult outcome = await Outcome;
        Assert.True(outcome.WasSent);
        Assert.IsType<TimeoutException>(outcome.Error);
    }

    [Fact]
    public async Task A_line_that_is_too_long_ends_the_call_and_earlier_lines_are_kept()
    {
        Start(RespRequest.Of(Target, Long, ["PING"], ["PING"]) with { LineLengthMax = 8 });
        using NetworkStream peer = await AcceptAsync();
        peer.Write("hello\r\n+a very long line"u8);
        RespCallResult outcome = await Outcome;
        Assert.NotEqual(RespCallStage.Answered, outcome.Stage);
        Assert.Equal("hello\r\n", Encoding.ASCII.GetString(Assert.Single(outcome.Replies)));
    }

    private RespCall Start(RespRequest request) => RespCall.Start(MachineServices.Real.Network, MachineServices.Real.Workers, request, _done.SetResult);

    private async Task<NetworkStream> AcceptAsync()
    {
        Socket socket = await _server.AcceptSocketAsync().WaitAsync(Long);
        socket.NoDelay = true;
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static async Task ExpectAsync(NetworkStream peer, string text)
    {
        byte[] received = new byte[text.Length];
        await peer.ReadExactlyAsync(received).AsTask().WaitAsync(Long);
        Assert.Equal(text, Encoding.ASCII.GetString(received));
    }
}
