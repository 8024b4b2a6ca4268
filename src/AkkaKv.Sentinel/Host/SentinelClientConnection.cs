using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Requests;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// A client of the sentinel's RESP port. Its requests are copied and posted to the sentinel actor. Reading resumes only when they are answered, so a client
/// cannot queue work faster than it is done.
/// </summary>
internal sealed class SentinelClientConnection : TcpConnection
{
    /// <summary>The longest argument that is accepted; no command of a sentinel needs more.</summary>
    private const int ArgumentLengthMax = 64 * 1024;

    /// <summary>The limit on unsent output, beyond which a slow subscriber is disconnected. Redis's limit is 32 MB.</summary>
    private const long UnsentMax = 8 * 1024 * 1024;

    /// <summary>The longest request that is accepted.</summary>
    private const int RequestLengthMax = 8 * 1024 * 1024;

    private readonly IMailbox _sentinel;
    private readonly RequestParser _parser = new() { BulkLengthMax = ArgumentLengthMax };
    private readonly RequestBatch _batch = new();
    private bool _isFirstBatch = true;

    public SentinelClientConnection(ConnectedSocket socket, TrafficCounters traffic, IMailbox sentinel)
        : base(socket, traffic) => _sentinel = sentinel;

    /// <inheritdoc cref="SentinelSession.Member"/>
    public MemberChallenge? Member { get; init; }

    /// <summary>Whether the client has still to log in, and so gets little memory. Set it only while reading is paused.</summary>
    public bool MustLogIn
    {
        get => _parser.Unauthenticated;
        set => _parser.Unauthenticated = value;
    }

    /// <summary>Resumes reading after all posted requests are answered.</summary>
    public void ResumeReading() => ContinueReceiving();

    /// <summary>Sends replies or events; a client that lets too many of them pile up is disconnected.</summary>
    public void SendOrDisconnect(OutputBuffer output)
    {
        if (UnsentBytes + output.Length > UnsentMax)
        {
            output.Clear();
            Close();
            return;
        }
        Send(output);
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        if (InputEnd - InputStart > RequestLengthMax || (MustLogIn && UnsentBytes > RequestLimits.UnauthenticatedOutputMax))
        {
            Close();
            return false;
        }

        _batch.Clear();
        var status = _parser.Parse(Buffer, InputStart, InputEnd, _batch, out var consumed);
        var requests = new List<SentinelArguments>(_batch.Count);
        for (var index = 0; index < _batch.Count; index++)
        {
            requests.Add(new SentinelArguments(_batch[index]));
        }

        InputStart = consumed;
        if (requests.Count == 0 && status != ParseStatus.Error)
        {
            return true;
        }

        // An earlier request or the client's certificate may log it in, and lift the limit that the next request exceeds.
        HasInputLeft = status == ParseStatus.Error && _parser.IsErrorOfUnauthenticated && (requests.Count > 0 || _isFirstBatch);
        _isFirstBatch = false;
        _sentinel.Post(new RequestsArrived(this, requests, status == ParseStatus.Error && !HasInputLeft ? _parser.ErrorMessage : null));
        return false;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => _sentinel.Post(new ClientDisconnected(this));
}
