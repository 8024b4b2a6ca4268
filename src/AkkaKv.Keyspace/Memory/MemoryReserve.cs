namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Chunks mapped in advance for when the system runs out of memory, so that a command in the middle of a change can get the small blocks it needs to finish.
/// Until then they take only address space. Once one is used, commands that need memory must be refused until the reserve is refilled.
/// </summary>
internal sealed unsafe class MemoryReserve(NativeMemorySource source) : IDisposable
{
    private const int Chunks = 2;

    private readonly Stack<nint> _chunks = new(Chunks);
    private bool _isStarted;

    /// <summary>Tries to refill the emergency memory reserve, and returns true if the reserve is still not full.</summary>
    public bool IsDepleted
    {
        get
        {
            if (_isStarted && _chunks.Count < Chunks)
            {
                Fill();
            }

            return _isStarted && _chunks.Count < Chunks;
        }
    }

    /// <summary>Takes a chunk of memory from the system, or from the reserve if the system has none.</summary>
    /// <exception cref="OutOfMemoryException">Both the system's memory and the reserve are exhausted.</exception>
    public byte* Take()
    {
        if (!_isStarted)
        {
            _isStarted = true;
            Fill();
        }

        try
        {
            return source.Map(PagePool.ChunkSize);
        }
        catch (OutOfMemoryException) when (_chunks.Count > 0)
        {
            return (byte*)_chunks.Pop();
        }
    }

    /// <summary>Returns the emergency memory reserve to the operating system.</summary>
    public void Dispose()
    {
        while (_chunks.TryPop(out var chunk))
        {
            source.Unmap((byte*)chunk, PagePool.ChunkSize);
        }

        _isStarted = false;
    }

    private void Fill()
    {
        try
        {
            while (_chunks.Count < Chunks)
            {
                _chunks.Push((nint)source.Map(PagePool.ChunkSize));
            }
        }
        catch (OutOfMemoryException)
        {
            // The system is still out of memory, so leave the emergency reserve partly filled. The next check tries to refill it again.
        }
    }
}
