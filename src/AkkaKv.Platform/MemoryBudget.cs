using System.Collections.Concurrent;

namespace AkkaKv.Platform;

/// <summary>Divides the memory of a process among its data, its router, its queries and its scripts. All threads may use it.</summary>
/// <remarks>
/// The data come first, and only maxmemory limits them, so no key is evicted for a query or a slow client. The router and the queries each get half of what the
/// data and the runtime leave at the moment. Fixed shares would refuse a large request on a machine that is nearly empty.
/// </remarks>
/// <param name="limitBytes">The memory that the process may use.</param>
public sealed class MemoryBudget(long limitBytes = long.MaxValue)
{
    private const long RuntimeBytes = 192 * 1024 * 1024;

    // A machine whose data leave nothing must still serve ordinary requests.
    private const long RouterBytesMin = 64 * 1024 * 1024;
    private const long QueryBytesMin = 32 * 1024 * 1024;
    private const long ScriptBytesMin = 64 * 1024 * 1024;

    private readonly ConcurrentDictionary<int, long> _bytesOfCopies = [];
    private long _dataBytes;

    /// <summary>Divides the data's own limit among the shard copies of the process.</summary>
    public SharedMaxMemory MaxMemory { get; } = new();

    /// <summary>The most bytes of requests and replies that the router may hold now.</summary>
    public long RouterBytesMax => Math.Max(SpareBytes / 2, RouterBytesMin);

    /// <summary>The most bytes that all queries may hold now, with their unfinished replies.</summary>
    public long QueryBytesMax => Math.Max(SpareBytes / 2, QueryBytesMin);

    private long SpareBytes => limitBytes - RuntimeBytes - Volatile.Read(ref _dataBytes);

    /// <summary>Records how much memory a data node uses, including what Lua holds between scripts. Each copy reports from one thread at a time.</summary>
    public void ReportData(long bytes, int copy = 0)
    {
        Interlocked.Add(ref _dataBytes, bytes - _bytesOfCopies.GetValueOrDefault(copy));
        _bytesOfCopies[copy] = bytes;
    }

    /// <summary>The limit of a Lua state for its next script. A script runs alone and briefly, so it may take all that is left.</summary>
    public long LimitScript(long usedBytes, long configuredBytes) => usedBytes + Math.Min(configuredBytes - usedBytes, Math.Max(SpareBytes, ScriptBytesMin));
}
