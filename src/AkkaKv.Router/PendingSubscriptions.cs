using AkkaKv.Protocol;

namespace AkkaKv.Router;

/// <summary>
/// The subscriptions that a router has read and not yet confirmed. A later PUBLISH to one of their channels waits for them: libraries such as redis-py do not
/// wait for the confirmation, and one server would have run the subscription first. Thread-safe.
/// </summary>
internal sealed class PendingSubscriptions
{
    /// <summary>A subscription may be stuck behind its client's blocking command, or wait for a shard that has failed.</summary>
    private const long WaitMaxNanoseconds = 250_000_000;

    /// <summary>Bounds the work of a PUBLISH. Further subscriptions are not waited for.</summary>
    private const int NamesMax = 1_024;

    /// <summary>Of a longer name, only the beginning is compared.</summary>
    private const int NameBytesMax = 256;

    private readonly Lock _gate = new();
    private readonly List<Subscription> _pending = [];
    private volatile bool _hasAny;

    public bool HasAny => _hasAny;

    /// <summary>Notes the channels or patterns of a subscription command.</summary>
    /// <param name="request">Stands for the command in <see cref="Remove"/>.</param>
    /// <param name="arguments">The command.</param>
    /// <param name="arePatterns">Whether it is PSUBSCRIBE. A pattern counts for all channels that begin as it does.</param>
    /// <param name="nowNanoseconds">When the router has read it.</param>
    public void Add(object request, in RequestArguments arguments, bool arePatterns, long nowNanoseconds)
    {
        lock (_gate)
        {
            DropOverdue(nowNanoseconds);
            for (var i = 1; i < arguments.Count && _pending.Count < NamesMax; i++)
            {
                var name = arguments[i][..Math.Min(arguments[i].Length, NameBytesMax)];
                var literal = arePatterns && name.IndexOfAny("*?[\\"u8) is >= 0 and var special ? name[..special] : name;
                _pending.Add(new Subscription(request, literal.ToArray(), IsPrefix: literal.Length < arguments[i].Length, nowNanoseconds));
                _hasAny = true;
            }
        }
    }

    /// <summary>Forgets a command that is answered, and wakes the publishers that have waited for it.</summary>
    public void Remove(object request)
    {
        lock (_gate)
        {
            foreach (var subscription in _pending.Where(subscription => subscription.Request == request))
            {
                subscription.Waiters.ForEach(wake => wake());
            }

            _pending.RemoveAll(subscription => subscription.Request == request);
            _hasAny = _pending.Count > 0;
        }
    }

    /// <summary>Whether a publication must wait. If so, <paramref name="wake"/> is called on any thread, unless the time runs out first.</summary>
    public bool Delays(ReadOnlySpan<byte> channel, long readAtNanoseconds, long nowNanoseconds, Action wake)
    {
        lock (_gate)
        {
            DropOverdue(nowNanoseconds);
            foreach (var subscription in _pending)
            {
                if (subscription.ReadAtNanoseconds < readAtNanoseconds && subscription.Covers(channel))
                {
                    subscription.Waiters.Add(wake);
                    return true;
                }
            }

            return false;
        }
    }

    private void DropOverdue(long nowNanoseconds)
    {
        var overdue = 0;
        while (overdue < _pending.Count && nowNanoseconds - _pending[overdue].ReadAtNanoseconds >= WaitMaxNanoseconds)
        {
            overdue++;
        }

        _pending.RemoveRange(0, overdue);
        _hasAny = _pending.Count > 0;
    }

    private sealed record Subscription(object Request, byte[] Name, bool IsPrefix, long ReadAtNanoseconds)
    {
        public List<Action> Waiters { get; } = [];

        public bool Covers(ReadOnlySpan<byte> channel) => IsPrefix ? channel.StartsWith(Name) : channel.SequenceEqual(Name);
    }
}
