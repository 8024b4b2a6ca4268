using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>
/// The keyspace's mailbox for the slices of snapshots and slot moves. They overtake queued requests, and earn time while they wait; see
/// <see cref="BackgroundShare"/>. Each job has only a few items in the queue.
/// </summary>
internal sealed class ReservedWorkQueue(IMailbox keyspace, IClock clock) : IMailbox
{
    private readonly Lock _gate = new();
    private readonly Queue<(object Work, long SinceNanoseconds)> _items = new();
    private volatile int _count;
    private bool _isPosted;
    private long _unspentNanoseconds;
    private long _ranUntilNanoseconds = long.MinValue;

    public bool HasWork => _count > 0;

    /// <inheritdoc/>
    public void Post(object message) => Post(message, clock.Nanoseconds);

    /// <summary>Queues work that has been due since the given time.</summary>
    public void Post(object work, long sinceNanoseconds)
    {
        lock (_gate)
        {
            _items.Enqueue((work, sinceNanoseconds));
            _count = _items.Count;
            if (_isPosted)
            {
                return;
            }

            _isPosted = true;
        }

        keyspace.Post(this);
    }

    /// <summary>Runs the work for the time that it has earned. Called between two messages of the keyspace.</summary>
    /// <param name="turn">Tells the work how long its slice may be.</param>
    /// <param name="run">Handles one item as if it were a separate message.</param>
    /// <param name="isOwnMessage">Whether the queue's own message has arrived. Each item then runs once, even if it has earned nothing.</param>
    public void Run(KeyspaceWorkContext turn, Func<object, bool> run, bool isOwnMessage)
    {
        long since;
        int count;
        lock (_gate)
        {
            _isPosted &= !isOwnMessage;
            if (!_items.TryPeek(out var oldest))
            {
                return;
            }

            (since, count) = (Math.Max(oldest.SinceNanoseconds, _ranUntilNanoseconds), _count);
        }

        var started = clock.Nanoseconds;
        var earned = BackgroundShare.EarnedBy(started - since);
        if (!isOwnMessage && earned < BackgroundShare.SliceNanoseconds)
        {
            return;
        }

        // An import runs out of input now and then, and makes up for that later.
        var until = started + earned + Math.Min(_unspentNanoseconds, earned);
        _ranUntilNanoseconds = started;
        for (; HasWork && (count > 0 || _ranUntilNanoseconds < until); count--)
        {
            turn.EarnedNanoseconds = Math.Max(started + earned - _ranUntilNanoseconds, 0) / Math.Max(count, 1);
            run(Take());
            _ranUntilNanoseconds = clock.Nanoseconds;
        }

        (turn.EarnedNanoseconds, _unspentNanoseconds) = (0, Math.Max(until - _ranUntilNanoseconds, 0));
    }

    private object Take()
    {
        lock (_gate)
        {
            _count = _items.Count - 1;
            return _items.Dequeue().Work;
        }
    }
}
