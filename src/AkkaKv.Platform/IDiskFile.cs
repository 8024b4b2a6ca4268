namespace AkkaKv.Platform;

/// <summary>An open file of an <see cref="IDisk"/>. It has no buffer and no position.</summary>
public interface IDiskFile : IDisposable
{
    /// <summary>The file's length in bytes. Each reading is a system call.</summary>
    long Length { get; }

    /// <summary>Reads from an offset. Returns the number of bytes read, which is 0 at the end of the file.</summary>
    int Read(Span<byte> buffer, long offset);

    /// <summary>Writes bytes at an offset in the file.</summary>
    /// <exception cref="IOException">The disk is full or broken. Some of the bytes may have been written.</exception>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Cuts the file, or extends it with zeros.</summary>
    void SetLength(long length);

    /// <summary>Fsyncs the file, so that the written bytes survive a power loss.</summary>
    /// <exception cref="IOException">
    /// The fsync failed, so the written bytes may not be on the disk. A later fsync that succeeds does not prove that they are.
    /// </exception>
    void Sync();
}
