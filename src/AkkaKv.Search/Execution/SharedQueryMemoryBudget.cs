namespace AkkaKv.Search.Execution;

/// <summary>The memory that all running queries of a server share for their rows and groups.</summary>
public sealed class SharedQueryMemoryBudget
{
    /// <summary>The most bytes that all running queries may hold together.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    /// <summary>The bytes that all running queries hold now.</summary>
    public long Bytes { get; private set; }

    /// <summary>One query's share of the query memory. Disposing of the share releases its remaining bytes.</summary>
    internal sealed class QueryMemoryReservation(SharedQueryMemoryBudget all) : IDisposable
    {
        private long _bytes;

        /// <summary>Charges bytes to the query, or releases bytes if the number is negative.</summary>
        /// <exception cref="SearchException">The added bytes would exceed the memory limit for all queries.</exception>
        public void Add(long bytes)
        {
            if (bytes > 0 && bytes > all.BytesMax - all.Bytes)
            {
                throw new SearchException($"OOM Running queries need more than {all.BytesMax} bytes together: try again, ask for less, or raise maxmemory");
            }

            _bytes += bytes;
            all.Bytes += bytes;
        }

        public void Clear() => Add(-_bytes);

        public void Dispose() => Clear();
    }
}
