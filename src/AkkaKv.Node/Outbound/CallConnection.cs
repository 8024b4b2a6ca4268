using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>Receives the replies that arrive on a <see cref="CallConnection"/>.</summary>
internal interface IReplyListener
{
    /// <summary>A whole reply has arrived.</summary>
    void OnReply(byte[] reply);

    /// <summary>The connection has ended, or the peer has sent something that is not a reply.</summary>
    void OnClosed();
}

/// <summary>The connection of a <see cref="RespCall"/>. It cuts its input into replies.</summary>
/// <param name="socket">The socket.</param>
/// <param name="traffic">Counts its bytes.</param>
/// <param name="lineLengthMax">See <see cref="RespRequest.LineLengthMax"/>.</param>
/// <param name="listener">Receives the replies.</param>
internal sealed class CallConnection(ConnectedSocket socket, TrafficCounters traffic, int? lineLengthMax, IReplyListener listener)
    : TcpConnection(socket, traffic)
{
    private readonly ReplyScanner _scanner = new();

    /// <summary>How many bytes of the unfinished reply have been scanned. They stay in the buffer until it is whole.</summary>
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
