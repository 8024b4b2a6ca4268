using AkkaKv.Engine;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// Groups request batches that several clients sent at the same time into one message to the keyspace actor. All batches are received, then all executed, then
/// all answered, so that their keys can be prefetched together and no system call evicts the engine's code from the CPU caches between two commands.
/// </summary>
/// <remarks>
/// Each request batch has a turn of its own, as if it were a separate message to the keyspace actor, except as <see cref="TakeForSameTurn"/> says. A group
/// never waits for more input: it includes only sockets that were already reported as readable.
/// </remarks>
internal sealed class RequestBatchGroup
{
    /// <summary>
    /// The most request batches that are executed as one group. With more, the first buffers would drop out of the CPU caches before they are used.
    /// </summary>
    private const int BatchesMax = KeyPrefetch.KeysMax;

    private const int RequestsMax = 512;

    /// <summary>
    /// The longest time for executing one group of request batches. After this time the replies are sent, and other keyspace messages run before the remaining
    /// batches.
    /// </summary>
    private const long DurationMaxMs = 5;

    private readonly IMailbox _keyspace;
    private readonly Action _post;

    // Guards the queue of arrived request batches, which the socket threads fill and the keyspace actor drains.
    private readonly Lock _gate = new();
    private readonly Queue<ClientConnection> _arrived = new();
    private volatile int _unpostedRequests;

    // The connections whose batches the keyspace has taken for execution. Only the keyspace uses this queue.
    private readonly Queue<ClientConnection> _taken = new();
    private long? _begunAtMs;

    public RequestBatchGroup(INetwork network, IMailbox keyspace) => (Network, _keyspace, _post) = (network, keyspace, Post);

    public INetwork Network { get; }

    /// <summary>The replies that are held back until all request batches of the group have run. Only the keyspace actor uses them.</summary>
    public DeferredReplies Replies { get; } = new();

    /// <summary>
    /// Whether a request batch that the calling thread has just parsed must be grouped with other clients' batches. It must not overtake batches that already
    /// wait in a group.
    /// </summary>
    /// <param name="mayWait">Whether executing the request batch may be delayed until other clients' sockets have been read.</param>
    public bool ShouldGroup(bool mayWait) => _unpostedRequests > 0 || (mayWait && Network.HasEventsLeft);

    /// <summary>
    /// Adds a connection's request batch to the group of batches that run together, from any thread. The batch may be executed before this method returns.
    /// </summary>
    public void Add(ClientConnection connection, int requests, bool mayWait)
    {
        lock (_gate)
        {
            _arrived.Enqueue(connection);
            _unpostedRequests += Math.Max(requests, RequestsMax / BatchesMax);
        }

        // Each socket thread hands the grouped request batches to the keyspace by the end of its own event loop iteration, so that no thread has to wait for
        // another.
        if (!mayWait || _unpostedRequests >= RequestsMax || !Network.HasEventsLeft || !Network.TryAtEndOfRound(_post))
        {
            Post();
        }
    }

    /// <summary>Executes and answers the grouped request batches. Called inside the keyspace actor, while no other work item is running.</summary>
    public void Execute(KeyspaceWorkContext turn, IKeyspaceWorkRunner turns)
    {
        lock (_gate)
        {
            while (_taken.Count < BatchesMax && _arrived.TryDequeue(out var connection))
            {
                _taken.Enqueue(connection);
            }
        }

        try
        {
            PrefetchKeys(turn.Engine);
        }
        catch (Exception e)
        {
            turns.ReportDefect(e, this);
        }

        _begunAtMs = null;
        while (_taken.Count > 0)
        {
            turns.RunTurn(TakeNext(), this);
            if (IsOverdue(turn))
            {
                break;
            }
        }

        Replies.End(turns);
        if (_taken.Count > 0 || HasPostedBatches())
        {
            _keyspace.Post(this);
        }
    }

    /// <summary>
    /// Returns the next connection if its batch may run in the turn of the previous one, as if both were one pipeline. Routers' clients at a quorum do, so
    /// that their writes share one transaction of the stream, one record of results and one position in the file.
    /// </summary>
    public ClientConnection? TakeForSameTurn(ClientConnection previous, KeyspaceWorkContext turn)
    {
        // Messages that wait for the end of the turn must leave before later replies.
        if (previous.Session.Link is null || !_taken.TryPeek(out var next) || next.Session.Link is null || turn.HasOutputs)
        {
            return null;
        }

        _begunAtMs ??= turn.NowMs;
        turn.RefreshTime();
        return IsOverdue(turn) ? null : TakeNext();
    }

    private ClientConnection TakeNext()
    {
        // The last batch's replies need not wait, unless they can leave in one send with the others of their link.
        Replies.IsEnabled = _taken.Count > 1 || _taken.Peek().IsChannel;
        return _taken.Dequeue();
    }

    private bool IsOverdue(KeyspaceWorkContext turn) => turn.NowMs - (_begunAtMs ??= turn.NowMs) >= DurationMaxMs;

    /// <summary>
    /// Whether request batches are waiting and the keyspace actor has already been notified of all of them. If false, either none is waiting or a socket thread
    /// will still send a notification.
    /// </summary>
    private bool HasPostedBatches()
    {
        lock (_gate)
        {
            return _arrived.Count > 0 && _unpostedRequests == 0;
        }
    }

    private void Post()
    {
        if (_unpostedRequests == 0)
        {
            return;
        }

        lock (_gate)
        {
            _unpostedRequests = 0;
        }

        _keyspace.Post(this);
    }

    /// <summary>Prefetches the keys of single-request batches. A longer batch prefetches its own keys.</summary>
    private void PrefetchKeys(CommandEngine engine)
    {
        var requests = new RequestPrefetchBuffer();
        var count = 0;
        ClientSession? first = null;
        foreach (var connection in _taken)
        {
            if (connection.TryPeekOnlyRequest(out var request) && connection.Session.DatabaseIndex == (first ??= connection.Session).DatabaseIndex)
            {
                requests[count++] = request;
            }
        }

        if (first is not null)
        {
            engine.LookAhead(first, requests[..count]);
        }
    }
}
