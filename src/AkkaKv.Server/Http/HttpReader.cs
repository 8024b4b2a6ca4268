namespace AkkaKv.Server.Http;

/// <summary>Reads the requests of one connection.</summary>
internal sealed class HttpReader(Stream stream)
{
    private readonly byte[] _buffer = new byte[HttpRequest.LengthMax];
    private int _filled;
    private long _bodyLeft;

    /// <summary>Whether the last request has a body that was not read.</summary>
    public bool HasUnreadBody => _bodyLeft > 0;

    /// <summary>Reads the next request's head. The status is <see cref="HttpReadStatus.Incomplete"/> if the client has closed the connection.</summary>
    public async Task<(HttpReadStatus Status, HttpRequest Request)> ReadHeadAsync(CancellationToken deadline)
    {
        while (true)
        {
            HttpReadStatus status = HttpRequest.TryRead(_buffer.AsSpan(0, _filled), out HttpRequest request, out int length);
            if (status == HttpReadStatus.Ok)
            {
                Consume(length);
                _bodyLeft = request.BodyLength;
            }

            int received = status == HttpReadStatus.Incomplete ? await stream.ReadAsync(_buffer.AsMemory(_filled), deadline).ConfigureAwait(false) : 0;
            if (received == 0)
            {
                return (status, request);
            }

            _filled += received;
        }
    }

    /// <summary>Reads the last request's body, whose length the caller has checked.</summary>
    /// <exception cref="EndOfStreamException">The client closed the connection in the middle of the body.</exception>
    public async Task<byte[]> ReadBodyAsync(CancellationToken deadline)
    {
        byte[] body = new byte[_bodyLeft];
        int buffered = Math.Min(_filled, body.Length);
        _buffer.AsSpan(0, buffered).CopyTo(body);
        Consume(buffered);
        await stream.ReadExactlyAsync(body.AsMemory(buffered), deadline).ConfigureAwait(false);
        _bodyLeft = 0;
        return body;
    }

    /// <summary>Discards input until the last request's body has ended. No further request can be read.</summary>
    public async Task SkipBodyAsync(CancellationToken deadline)
    {
        for (long left = _bodyLeft - _filled; left > 0 && await stream.ReadAsync(_buffer, deadline).ConfigureAwait(false) is > 0 and var received;)
        {
            left -= received;
        }
    }

    private void Consume(int length)
    {
        _buffer.AsSpan(length, _filled - length).CopyTo(_buffer);
        _filled -= length;
    }
}
