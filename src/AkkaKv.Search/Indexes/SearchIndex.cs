using AkkaKv.Keyspace;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>The index of the keys of database 0 that a definition covers.</summary>
public sealed class SearchIndex(IndexDefinition definition, Store store) : IDisposable
{
    /// <summary>What is indexed.</summary>
    public IndexDefinition Definition => definition;

    /// <summary>The database that has the keys.</summary>
    public Database Database => store[0];

    /// <summary>The indexed keys.</summary>
    public DocumentTable Documents { get; } = new();

    /// <summary>Counts and sizes, as they are now.</summary>
    public IndexFigures Figures => new();

    /// <summary>Whether a key has one of the prefixes.</summary>
    public bool Covers(ReadOnlySpan<byte> key) => false;

    /// <summary>Reads a key as it is now, and adds, updates or removes its document.</summary>
    /// <exception cref="OutOfMemoryException">The key is then not in the index, which is otherwise intact. It can be refreshed again.</exception>
    public void Refresh(ReadOnlySpan<byte> key, long nowMs)
    {
    }

    /// <summary>Does about 100 microseconds of background work. False if there is none.</summary>
    public bool MaintainSome() => false;

    /// <summary>Gives some free memory back to the system; to be called about ten times a second.</summary>
    public void ReleaseSomeIdleMemory()
    {
    }

    /// <summary>Frees the index, on another thread if it is large and the store has one for that.</summary>
    public void Dispose()
    {
    }
}
