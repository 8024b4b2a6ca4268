using System.Numerics;

namespace AkkaKv.Node.Operations;

/// <summary>Why a router answered an error itself, or closed a client's connection.</summary>
public enum RouterErrorKind
{
    /// <summary>No master could be reached in time.</summary>
    NoMaster,

    /// <summary>The router forwarded a write to a master and got no reply, so the write's outcome is unknown.</summary>
    UnknownOutcome,

    /// <summary>A request could not be retried, because a later write of the same client may already have been executed.</summary>
    Overtaken,

    /// <summary>Hash slots were moving between shards, and the router did not find their current owners in time.</summary>
    SlotMoved,

    /// <summary>A request had keys in several hash slots.</summary>
    CrossSlot,

    /// <summary>A command that the router does not pass on.</summary>
    Refused,

    /// <summary>The client sent input that is not valid RESP.</summary>
    Protocol,

    /// <summary>
    /// The client was disconnected because the router could not preserve its session state, for example its subscriptions after the connection to a master was
    /// lost.
    /// </summary>
    StateLost,

    /// <summary>The client was disconnected by <c>client-output-buffer-limit</c>.</summary>
    OutputLimit,

    /// <summary>The client was disconnected by the router's memory limits.</summary>
    MemoryLimit,

    /// <summary>The client was disconnected for being idle longer than <c>timeout</c>.</summary>
    IdleTimeout,
}

/// <summary>A router's counters since its start, and its gauges.</summary>
public sealed class RouterStatistics
{
    /// <summary>The number of latency histogram buckets, not counting the last one, which has no upper bound.</summary>
    public const int BoundedBuckets = 19;

    private const int FirstBoundShift = 15;

    private readonly long[] _errors = new long[Enum.GetValues<RouterErrorKind>().Length];
    private readonly long[] _latencies = new long[BoundedBuckets + 1];

    /// <summary>
    /// The number of answered requests in each bucket of the latency histogram, excluding blocking commands. The counts are not cumulative, and the last bucket
    /// has no upper bound.
    /// </summary>
    public IReadOnlyList<long> Latencies => _latencies;

    /// <summary>The sum of the answered requests' latencies, in nanoseconds.</summary>
    public long LatencySumNanoseconds { get; private set; }

    /// <summary>Requests that were received and are not sent to a master yet.</summary>
    public long WaitingRequests { get; internal set; }

    /// <summary>The number of requests that the router has sent to masters and that are still unanswered.</summary>
    public long RequestsInFlight { get; internal set; }

    /// <summary>The bytes of requests and replies that the router holds.</summary>
    public long BufferedBytes { get; internal set; }

    /// <summary>The connected clients that have asked for the cluster's status.</summary>
    public int StatusClients { get; set; }

    /// <summary>The requests that were split, and so were not atomic, because they were too large for a transaction across shards.</summary>
    public long OversizedSplits { get; internal set; }

    /// <summary>How many of the router's links and control connections to masters have failed.</summary>
    public long LostLinks { get; internal set; }

    /// <summary>The upper bound of a latency bucket: from 33 µs, doubling, to 8.6 s.</summary>
    public static long BoundNanoseconds(int bucket) => 1L << (FirstBoundShift + bucket);

    /// <summary>The number of errors of a kind.</summary>
    public long Errors(RouterErrorKind kind) => _errors[(int)kind];

    internal void Count(RouterErrorKind kind) => _errors[(int)kind]++;

    internal void RecordLatency(long nanoseconds, int count)
    {
        _latencies[Math.Min(BoundedBuckets, 64 - BitOperations.LeadingZeroCount((ulong)nanoseconds >> FirstBoundShift))] += count;
        LatencySumNanoseconds += nanoseconds * count;
    }

    internal void AddCountersTo(RouterStatistics sum)
    {
        for (var i = 0; i < _errors.Length; i++)
        {
            sum._errors[i] += _errors[i];
        }

        for (var i = 0; i < _latencies.Length; i++)
        {
            sum._latencies[i] += _latencies[i];
        }

        sum.LatencySumNanoseconds += LatencySumNanoseconds;
        sum.OversizedSplits += OversizedSplits;
        sum.LostLinks += LostLinks;
    }
}
