using System.Security.Cryptography;
using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using Google.Protobuf;

namespace AkkaKv.Node.Rotation;

/// <summary>The file with a machine's <see cref="SecretRecord"/>, after the SHA-256 of that record. The methods throw what the disk throws.</summary>
/// <param name="disk">The disk that holds the file.</param>
/// <param name="directory">The process's directory.</param>
public sealed class SecretRecordFile(IDisk disk, string directory)
{
    /// <summary>The file's name.</summary>
    public const string Name = "secrets";

    private readonly StateFile _file = new(disk, directory, Name);

    /// <summary>Reads the record. It is empty if no secret has ever changed.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public SecretRecord Read()
    {
        if (_file.Read() is not { } bytes)
        {
            return new SecretRecord();
        }

        var record = bytes.AsSpan(Math.Min(bytes.Length, SHA256.HashSizeInBytes));
        return bytes.AsSpan().StartsWith(SHA256.HashData(record))
            ? SecretRecord.Parser.ParseFrom(record)
            : throw new FormatException($"{_file.FilePath} is damaged: {StateFile.JoinAgainRemedy}");
    }

    /// <summary>Durably replaces the record.</summary>
    public void Write(SecretRecord record)
    {
        var bytes = record.ToByteArray();
        _file.Write([.. SHA256.HashData(bytes), .. bytes]);
    }
}
