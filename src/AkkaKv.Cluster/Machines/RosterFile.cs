using System.Security.Cryptography;
using AkkaKv.Platform;
using Google.Protobuf;

namespace AkkaKv.Cluster.Machines;

/// <summary>The file with a machine's <see cref="MachineRecord"/>, after the SHA-256 of that record.</summary>
/// <param name="disk">The disk that holds the file.</param>
/// <param name="directory">The process's directory.</param>
public sealed class RosterFile(IDisk disk, string directory)
{
    /// <summary>The file's name.</summary>
    public const string Name = "roster";

    private readonly StateFile _file = new(disk, directory, Name);

    /// <summary>Reads the record; null if there is no file.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public MachineRecord? Read() => _file.Read() is { } bytes
        ? Decode(bytes) ?? throw new FormatException($"{_file.FilePath} is damaged: {StateFile.JoinAgainRemedy}")
        : null;

    /// <summary>Durably replaces the record. Throws what <see cref="IDisk"/> throws.</summary>
    public void Write(MachineRecord record)
    {
        var bytes = record.ToByteArray();
        _file.Write([.. SHA256.HashData(bytes), .. bytes]);
    }

    /// <summary>Decodes the file's content; null if it is damaged.</summary>
    internal static MachineRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        var record = bytes[Math.Min(bytes.Length, SHA256.HashSizeInBytes)..];
        return bytes.StartsWith(SHA256.HashData(record)) ? MachineRecord.Parser.ParseFrom(record) : null;
    }
}
