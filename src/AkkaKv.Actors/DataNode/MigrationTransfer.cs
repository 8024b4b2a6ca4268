using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using AkkaKv.Commands.Migrations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;

namespace AkkaKv.Actors.DataNode;

/// <summary>
/// MIGRATE's connection to the target: sends the keys, reads the replies, and tells the keyspace what came of it. Each step may take as long as the client said; nobody but
/// that client waits for it.
/// </summary>
internal sealed class MigrationTransfer
{
    /// <summary>The longest reply to AUTH, SELECT or RESTORE that is read: an error of a server says less.</summary>
    private const int ReplyLengthMax = 4096;

    private readonly Migration _migration;
    private readonly TrafficCounters _traffic;
    private readonly TlsContext? _tls;
    private readonly List<string> _replies = [];
    private readonly byte[] _buffer = new byte[ReplyLengthMax];
    private int _end;

    private MigrationTransfer(Migration migration, TrafficCounters traffic, TlsContext? tls)
    {
        _migration = migration;
        _traffic = traffic;
        _tls = tls;
    }

    /// <summary>Begins; <paramref name="keyspace"/> is told of the end.</summary>
    public static void Begin(Migration migration, TrafficCounters traffic, IActorRef keyspace, TlsContext? tls)
    {
        // Not on the thread of the keyspace: what completes at once would go on there.
        _ = Task.Run(async () =>
        {
            var result = await new MigrationTransfer(migration, traffic, tls).RunAsync().ConfigureAwait(false);
            keyspace.Tell(new MigrationEnded(migration, result), ActorRefs.NoSender);
        });
    }

    private async Task<MigrationResult> RunAsync()
    {
        try
        {
            return new MigrationResult(_replies, await TransferAsync().ConfigureAwait(false));
        }
        finally
        {
            _migration.Request.Clear();
        }
    }

    private async Task<MigrationFailure> TransferAsync()
    {
        using var timeout = new CancellationTokenSource();
        SystemSocket connected;
        try
        {
            connected = await ConnectAsync(timeout).ConfigureAwait(false);
        }
        catch (SocketException refused) when (refused.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset or SocketError.AddressNotAvailable)
        {
            // Redis notices when it writes.
            return MigrationFailure.Writing;
        }
        catch (Exception error) when (Connector.IsFailure(error) || error is ArgumentException)
        {
            return MigrationFailure.Connecting;
        }

        using (connected)
        {
            await using var _ = connected.CloseOn(timeout.Token).ConfigureAwait(false);
            var stream = connected.OpenStream();
            return !await SendAsync(stream, timeout).ConfigureAwait(false) ? MigrationFailure.Writing
                : !await ReceiveAsync(stream, timeout).ConfigureAwait(false) ? MigrationFailure.Reading
                : MigrationFailure.None;
        }
    }

    private async Task<SystemSocket> ConnectAsync(CancellationTokenSource timeout)
    {
        var (host, port) = (_migration.Target.Host, _migration.Target.Port);
        timeout.CancelAfter(Timeout);
        var socket = await Connector.ConnectAsync(host, port, timeout.Token).ConfigureAwait(false);
        if (_tls is null)
            return SystemSocket.Outgoing(socket, null);
        try
        {
            timeout.CancelAfter(Timeout);
            return SystemSocket.Outgoing(socket, await TlsSession.ConnectAsync(socket, host, _tls, timeout.Token).ConfigureAwait(false));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private TimeSpan Timeout => TimeSpan.FromMilliseconds(Math.Min(_migration.Target.TimeoutMs, int.MaxValue));

    private async Task<bool> SendAsync(Stream stream, CancellationTokenSource timeout)
    {
        try
        {
            while (!_migration.Request.IsEmpty)
            {
                timeout.CancelAfter(Timeout);
                var part = _migration.Request.First;
                await stream.WriteAsync(part, timeout.Token).ConfigureAwait(false);
                _traffic.AddSent(part.Length);
                _migration.Request.Consume(part.Length);
            }
            return true;
        }
        catch (Exception error) when (Connector.IsFailure(error) || error is ObjectDisposedException)
        {
            return false;
        }
    }

    private async Task<bool> ReceiveAsync(Stream stream, CancellationTokenSource timeout)
    {
        try
        {
            while (_replies.Count < _migration.ReplyCount)
            {
                timeout.CancelAfter(Timeout);
                var received = await stream.ReadAsync(_buffer.AsMemory(_end), timeout.Token).ConfigureAwait(false);
                if (received == 0)
                    return false;
                _traffic.AddReceived(received);
                _end += received;
                TakeReplies();
                if (_end == _buffer.Length)
                    return false;
            }
            return true;
        }
        catch (Exception error) when (Connector.IsFailure(error) || error is ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>All commands that are sent are answered by one line each.</summary>
    private void TakeReplies()
    {
        var start = 0;
        int length;
        while ((length = _buffer.AsSpan(start, _end - start).IndexOf((byte)'\n')) >= 0)
        {
            _replies.Add(Encoding.Latin1.GetString(_buffer.AsSpan(start, length).TrimEnd((byte)'\r')));
            start += length + 1;
        }
        _buffer.AsSpan(start, _end - start).CopyTo(_buffer);
        _end -= start;
    }
}

/// <summary>A migration is over.</summary>
internal sealed record MigrationEnded(Migration Migration, MigrationResult Result) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => turn.Engine.EndMigration(Migration, Result, turn.NowMs);
}
