namespace AkkaKv.Search.Execution;

/// <summary>The memory that all running queries of a server share for their rows and groups.</summary>
public sealed class QueryMemory
{
    /// <summary>The most that they may hold together.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    /// <summary>What they hold now.</summary>
    public long Bytes { get; private set; }

    /// <summary>One query's part of the memory. Disposing of it gives back all that is left.</summary>
    internal sealed class Share(QueryMemory all) : IDisposable
    {
        private long _bytes;

        /// <summary>Counts more bytes, or fewer if the number is negative.</summary>
        /// <exception cref="SearchException">They do not fit.</exception>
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
