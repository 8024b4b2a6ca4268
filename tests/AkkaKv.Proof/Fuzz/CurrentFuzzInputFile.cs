using System.Buffers.Binary;
using System.IO.MemoryMappedFiles;

namespace AkkaKv.Proof.Fuzz;

/// <summary>Keeps the fuzz input that is being tested in a file, so that the supervising process can read it after a crash.</summary>
internal sealed class CurrentFuzzInputFile : IDisposable
{
    private const int HeaderBytes = 12;
    private const int Capacity = 1 << 20;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private long _number;

    /// <summary>Creates the file that holds the running fuzz input.</summary>
    public CurrentFuzzInputFile(string path)
    {
        _file = MemoryMappedFile.CreateFromFile(path, FileMode.Create, null, Capacity);
        _view = _file.CreateViewAccessor();
    }

    /// <summary>Records the fuzz input that is about to run.</summary>
    public void Announce(byte[] input)
    {
        int length = Math.Min(input.Length, Capacity - HeaderBytes);
        _view.WriteArray(HeaderBytes, input, 0, length);
        _view.Write(8, length);
        _view.Write(0, ++_number);
    }

    /// <summary>Reads what a fuzzing process recorded: the number of inputs that it ran, and the last input.</summary>
    public static (long Number, byte[] Input) Read(string path)
    {
        if (!File.Exists(path))
        {
            return (0, []);
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        Span<byte> header = stackalloc byte[HeaderBytes];
        file.ReadExactly(header);
        byte[] input = new byte[Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(header[8..]), 0, Capacity - HeaderBytes)];
        file.ReadExactly(input);
        return (BinaryPrimitives.ReadInt64LittleEndian(header), input);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }
}
