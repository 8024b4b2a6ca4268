using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Routes;

/// <summary>A connection to a replica that passes it on to its master. Its only channel then works like a socket to that master.</summary>
internal sealed class RelayedConnection(ConnectedSocket socket, Action<ConnectResult> done) : RespClientConnection(socket, new TrafficCounters())
{
    private const int KeepaliveSeconds = 10;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private Action<ConnectResult>? _done = done;

    /// <summary>Works like <see cref="INetwork.Connect"/>.</summary>
    public static void Connect(MachineServices machine, ConnectRequest master, HostPort relay, CurrentAndPreviousSecret secret, Action<ConnectResult> done) =>
        machine.Network.Connect(master with { Host = relay.Host, Port = relay.Port, MayStayInProcess = false }, result =>
        {
            if (!result.IsConnected)
            {
                done(result);
                return;
            }

            result.Socket.SetKeepalive(KeepaliveSeconds);
            var connection = new RelayedConnection(result.Socket, done);
            machine.Workers.RunAfter(AnswerTimeout, connection.FailIfUnanswered);

            // No login follows the proof, so the certificate does not matter.
            connection.Introduce(new MemberProof(secret, relay, HasPassword: true));
            connection.SendCommands(["CLIENT", "ROUTED", "RELAY", new HostPort(master.Host, master.Port).ToString()]);
            connection.StartReceiving();
        });

    /// <summary>The replica answers OK at once, and 1 when it has reached its master.</summary>
    protected override bool OnInput()
    {
        while (!IsClosed && TryReadReply(out var reply))
        {
            if (reply.IsError)
            {
                Close();
            }
            else if (reply.Integer == 1 && Interlocked.Exchange(ref _done, null) is { } connected)
            {
                connected(new ConnectResult(CarrySoleChannel()));
            }
        }

        return !IsClosed;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => FailIfUnanswered();

    private void FailIfUnanswered()
    {
        if (Interlocked.Exchange(ref _done, null) is { } failed)
        {
            Close();
            failed(new ConnectResult(new IOException($"The replica {RemoteEndPoint} does not relay to its master")));
        }
    }
}
