using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Clients;

/// <summary>Bounds the memory that the router holds for a client: first by backpressure, and past the hard limits by closing the connection.</summary>
internal sealed class ClientLimits(ClientEndpoint client)
{
    /// <summary>While all clients together hold more than this, each may have only <see cref="CrowdedRequestBytesMax"/> of unanswered requests.</summary>
    private const long CrowdedBytes = 64 * 1024 * 1024;

    private const long CrowdedRequestBytesMax = 256 * 1024;

    /// <summary>When this many bytes of replies wait for a client, reading from its dedicated connections is paused.</summary>
    private const long PauseBytes = 1024 * 1024;

    /// <summary>A client's memory is added to the router's total in multiples of this size, so clients that use less never touch the shared counter.</summary>
    private const long CountedStep = 64 * 1024;

    /// <summary>When this many bytes of requests wait for a client that has not logged in, reading from it is paused.</summary>
    private const long UnauthenticatedRequestBytesMax = 4 * 1024;

    private OutputBufferLimitEnforcer _output;
    private long _countedBytes;

    /// <summary>
    /// As in Redis, the router keeps reading from a client that does not read its replies: many libraries send a whole pipeline first. It also keeps reading
    /// from a blocked client, to detect a disconnect.
    /// </summary>
    public bool WantsRequests => client.IsUnauthenticated
        ? client.Queue.RequestBytes < UnauthenticatedRequestBytesMax
        : HasRoomForRequests || client.UnsentBytes > 0 || client.Queue.Head is { Blocks: true };

    private ClientLoopContext Loop => client.Loop;

    private bool HasRoomForRequests => client.Queue.RequestBytes < Loop.Limits.ParkBytesMax
        && (client.Queue.RequestBytes < CrowdedRequestBytesMax || Loop.Common.HeldBytes < Math.Min(CrowdedBytes, Loop.Limits.TotalBytesMax / 2));

    /// <summary>Of all clients of one router event loop, disconnects the client that uses the most memory.</summary>
    public static void CloseLargest(ClientLoopContext loop)
    {
        if (loop.Clients.MaxBy(client => client.Limits._countedBytes) is { Limits._countedBytes: > 0 } largest)
        {
            largest.Limits.CloseFor(
                RouterErrorKind.MemoryLimit, "all clients together exceed akkakv.router.max-bytes or the memory that is left, and it uses the most memory");
        }
    }

    /// <summary>
    /// Whether the router should stop reading a master's replies on a client's dedicated connection. It keeps reading as long as the replies are smaller than
    /// their requests, because each reply lets it free a request.
    /// </summary>
    public bool MustPause(DedicatedConnection connection)
    {
        var allowed = PauseBytes + client.Queue.RequestBytes;
        if (client.UnsentBytes > allowed && !client.State.Listens)
        {
            return true;
        }

        return client.Queue.ReplyBytes > allowed && connection.NextAwaited is { } next && next.Root != client.Queue.Head && !client.AwaitsAllReplies;
    }

    /// <summary>Disconnects the client if it exceeds a hard memory limit.</summary>
    public void Check()
    {
        var held = client.HeldBytes;
        if (held < CountedStep && _countedBytes == 0)
        {
            return;
        }

        Count(held - (held % CountedStep));
        if (held > Loop.Limits.ClientBytesMax)
        {
            CloseFor(RouterErrorKind.MemoryLimit, "its requests and replies take more than akkakv.router.client-bytes");
        }
        else if (client.IsUnauthenticated && client.UnsentBytes > RequestLimits.UnauthenticatedOutputMax)
        {
            CloseFor(RouterErrorKind.OutputLimit, "it has not logged in, and does not read its output");
        }
        else
        {
            CheckOutput();
        }
    }

    /// <summary>Applies the client limits that depend on elapsed time.</summary>
    public void Cron()
    {
        var timeoutMs = Loop.Settings.IdleTimeoutSeconds * 1000;
        if (timeoutMs > 0 && Loop.NowMs - client.ActiveAtMs > timeoutMs && client.Queue.Head is null
            && client.State is { IsSubscribed: false, IsMonitor: false })
        {
            Loop.Statistics.Count(RouterErrorKind.IdleTimeout);
            client.Abort();
            return;
        }

        CheckOutput();
    }

    /// <summary>Releases the memory counted for a disconnected client.</summary>
    public void Release() => Count(0);

    private void Count(long bytes)
    {
        Loop.Common.Hold(bytes - _countedBytes);
        _countedBytes = bytes;
    }

    private void CheckOutput()
    {
        var limit = client.State.IsSubscribed ? Loop.Settings.PubSub : Loop.Settings.Normal;
        if (_output.MustDisconnect(limit, client.UnsentBytes + client.Queue.ReplyBytes, Loop.NowMs))
        {
            CloseFor(RouterErrorKind.OutputLimit, "it does not read its output, which is more than client-output-buffer-limit allows");
        }
    }

    private void CloseFor(RouterErrorKind kind, string reason)
    {
        Loop.Host.Warn($"Client {client.Id} ({client.Address}) is disconnected: {reason}");
        Loop.Statistics.Count(kind);
        client.Abort();
    }
}
