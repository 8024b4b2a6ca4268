namespace AkkaKv.Server.Cli;

/// <summary>Reads standard input as bytes, because keys and values need not be text.</summary>
internal sealed class StandardInput(Stream stream)
{
    private const int MegabytesMax = 512;
    private const int End = -1;

    private readonly BufferedStream _input = new(stream);

    /// <summary>Returns the next line without its line feed; null at the end of the input.</summary>
    public byte[]? ReadLine() => ReadUntil('\n');

    public byte[] ReadToEnd() => ReadUntil(End) ?? [];

    private byte[]? ReadUntil(int delimiter)
    {
        using var bytes = new MemoryStream();
        int next;
        while ((next = _input.ReadByte()) != End && next != delimiter)
        {
            if (bytes.Length == MegabytesMax << 20)
            {
                throw new CliException($"A line or value on standard input is longer than {MegabytesMax} MB");
            }

            bytes.WriteByte((byte)next);
        }

        return next == End && bytes.Length == 0 ? null : bytes.ToArray();
    }
}
