using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace AkkaKv.Actors.Messages;

/// <summary>
/// A sentinel's view of the cluster as it travels: the length of its JSON in four bytes, then the deflated JSON. With many masters the plain text would exceed
/// a frame.
/// </summary>
internal static class CompressedView
{
    /// <summary>A sentinel with a hundred masters needs a twentieth of this.</summary>
    private const int LengthMax = 4 * 1024 * 1024;

    public static byte[] Write(string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        using var stream = new MemoryStream();
        using (var compressing = new DeflateStream(stream, CompressionLevel.Fastest))
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(length, bytes.Length);
            stream.Write(length);
            compressing.Write(bytes);
        }

        return stream.ToArray();
    }

    public static string Read(byte[] compressed)
    {
        if (!BinaryPrimitives.TryReadUInt32LittleEndian(compressed, out var length) || length > LengthMax)
        {
            throw new InvalidDataException($"A sentinel's view is cut off, or has more than {LengthMax} bytes.");
        }

        using var decompressing = new DeflateStream(new MemoryStream(compressed[sizeof(int)..]), CompressionMode.Decompress);
        var bytes = new byte[length];
        decompressing.ReadExactly(bytes);
        return Encoding.UTF8.GetString(bytes);
    }
}
