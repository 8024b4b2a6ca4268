namespace AkkaKv.Persistence.Aof;

/// <summary>An append-only file of commands. Only one thread may use it at a time.</summary>
public interface IAofFile : IDisposable
{
    /// <summary>The file's length in bytes, up to the end of the last complete write. Safe to read from any thread.</summary>
    long Length { get; }

    /// <summary>Appends bytes. After an error the file is unchanged: no part of <paramref name="bytes"/> stays in it.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Fsyncs the file, so that everything written survives a loss of power.</summary>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    void Fsync();

    /// <summary>Truncates the file to <paramref name="length"/> bytes.</summary>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    void Truncate(long length);
}
