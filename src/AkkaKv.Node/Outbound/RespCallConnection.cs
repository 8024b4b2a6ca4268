using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>Receives the replies that arrive on a <see cref="RespCallConnection"/>.</summary>
internal interface IReplyListener
{
    /// <summary>Called when a complete reply has arrived from the other server.</summary>
    void OnReply(byte[] reply);

    /// <summary>Called when the connection has ended, or the other server has sent something that is not a reply.</summary>
    void OnClosed();
}

/// <summary>The connection over which a <see cref="RespCall"/> talks to another server. It splits the received bytes into complete replies.</summary>
/// <param name="socket">The socket connected to the other server.</param>
/// <param name="traffic">Counts the bytes sent and received on the connection.</param>
/// <param name="lineLengthMax">
/// If set, replies are read as plain lines instead of RESP, and each line must be shorter than this; see <see cref="RespRequest.LineLengthMax"/>.
/// </param>
/// <param name="listener">Receives the other server's replies.</param>
internal sealed class RespCallConnection(ConnectedSocket socket, TrafficCounters traffic, int? lineLengthMax, IReplyListener listener)
    : TcpConnection(socket, traffic)
{
    private readonly ReplyScanner _scanner = new();

    /// <summary>How many bytes of the unfinished reply have been scanned. They stay in the buffer until the reply is complete.</summary>
    private int _scanned;

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        while (!IsClosed)
        {
            var input = Buffer.AsSpan(InputStart, InputEnd - InputStart);
            var status = lineLengthMax is { } lengthMax ? ScanLine(input, lengthMax) : _scanner.Scan(input, ref _scanned);
            if (status == ParseStatus.NeedMore)
            {
                return true;
            }

            if (status == ParseStatus.Error)
            {
                break;
            }

            var reply = input[.._scanned].ToArray();
            InputStart += _scanned;
            _scanned = 0;
            listener.OnReply(reply);
        }

        Close();
        return false;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => listener.OnClosed();

    private ParseStatus ScanLine(ReadOnlySpan<byte> input, int lengthMax)
    {
        _scanned = input[..Math.Min(input.Length, lengthMax)].IndexOf((byte)'\n') + 1;
        return _scanned > 0 ? ParseStatus.Ok : input.Length < lengthMax ? ParseStatus.NeedMore : ParseStatus.Error;
    }
}
