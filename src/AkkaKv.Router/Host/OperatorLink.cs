using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>The node's side of an <see cref="OperatorConnection"/>. Its state is used, and its callbacks run, only inside the router's loop.</summary>
internal sealed class OperatorLink(ConnectedSocket socket, TrafficCounters traffic, RouterLoopHost host) : RespClientConnection(socket, traffic)
{
    /// <summary>The unsent output of one side at which the router stops reading the other.</summary>
    public const int BacklogBytesMax = 256 * 1024;

    private readonly OutputBuffer _passed = new();
    private IRouterSocket? _client;
    private int _awaitedReplies;
    private bool _isPaused;

    /// <summary>Called when the node has accepted every request of the set-up.</summary>
    public required Action<OperatorLink> Accepted { get; init; }

    /// <summary>Called with the first error that the node gives during the set-up.</summary>
    public required Action<string> Refused { get; init; }

    public required Action Drained { get; init; }

    public required Action Ended { get; init; }

    public void Begin(MemberProof proof, string[][] setUp, IBackgroundWorkRunner workers)
    {
        _awaitedReplies = setUp.Length;
        Introduce(proof);
        SendCommands(setUp);

        // Receiving may call OnInput at once, which must not happen inside the loop.
        workers.Run(StartReceiving);
    }

    public void PassInputTo(IRouterSocket client) => _client = client;

    /// <summary>Goes on receiving, because the client has taken its output.</summary>
    public void Resume()
    {
        if (_isPaused)
        {
            _isPaused = false;
            ContinueReceivingLater();
        }
    }

    protected override bool OnInput()
    {
        using var turn = host.Enter();
        while (_awaitedReplies > 0 && TryReadReply(out var reply))
        {
            if (reply.IsError)
            {
                Refused(reply.Text);
                return false;
            }

            if (--_awaitedReplies == 0)
            {
                Accepted(this);
            }
        }

        if (_client is null)
        {
            return true;
        }

        _passed.Write(Unread);
        InputStart = InputEnd;
        _client.Send(_passed);
        _isPaused = _client.UnsentBytes >= BacklogBytesMax;
        return !_isPaused;
    }

    protected override void OnDrained() => host.Run(Drained);

    protected override void OnClosed() => host.Run(Ended);
}
