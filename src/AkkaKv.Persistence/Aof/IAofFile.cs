namespace AkkaKv.Persistence.Aof;

/// <summary>A file of commands that grows at its end. Used by one thread at a time.</summary>
public interface IAofFile : IDisposable
{
    /// <summary>Where it is, for messages.</summary>
    string FilePath { get; }

    /// <summary>How long it is, in bytes: up to the end of what was written whole. Any thread may ask.</summary>
    long Length { get; }

    /// <summary>Writes at the end. After an error it is as before: nothing of <paramref name="bytes"/> stays in it.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>When this returns, everything written survives a loss of power.</summary>
    /// <exception cref="IOException">The disk is broken.</exception>
    void Fsync();

    /// <summary>Takes away what is behind <paramref name="length"/>.</summary>
    /// <exception cref="IOException">The disk is broken.</exception>
    void Truncate(long length);
}
