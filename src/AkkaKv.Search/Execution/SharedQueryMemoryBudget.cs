namespace AkkaKv.Search.Execution;

/// <summary>The memory that all running queries of a server share for their rows and groups.</summary>
public sealed class SharedQueryMemoryBudget
{
    /// <summary>The most bytes that all running queries may hold together.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    /// <summary>The bytes that all running queries hold now.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes that queries may still take.</summary>
    public long FreeBytes => Math.Max(BytesMax - Bytes, 0);

    /// <summary>Checks for room without reserving it. That suffices for memory that a query drops or reserves before it yields.</summary>
    /// <exception cref="SearchException">The bytes would exceed the memory limit for all queries.</exception>
    public void RequireRoom(long bytes)
    {
        if (bytes > FreeBytes)
        {
            throw new SearchException($"OOM Running queries need more than {BytesMax} bytes together: try again, ask for less, or raise maxmemory");
        }
    }

    /// <summary>One query's share of the query memory. Disposing of the share releases its remaining bytes.</summary>
    public sealed class QueryMemoryReservation(SharedQueryMemoryBudget all) : IDisposable
    {
        private long _bytes;

        /// <summary>Charges bytes to the query, or releases bytes if the number is negative.</summary>
        /// <exception cref="SearchException">The added bytes would exceed the memory limit for all queries.</exception>
        public void Add(long bytes)
        {
            all.RequireRoom(bytes);
            _bytes += bytes;
            all.Bytes += bytes;
        }

        /// <summary>Charges or releases the difference to a new size.</summary>
        public void Resize(long bytes) => Add(bytes - _bytes);

        /// <summary>Releases all bytes of the query.</summary>
        public void Clear() => Add(-_bytes);

        /// <inheritdoc/>
        public void Dispose() => Clear();
    }
}
